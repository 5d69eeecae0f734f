"""A cause: the links from an effect back to the first one that the evidence shows."""

from dataclasses import dataclass, replace
from typing import Literal, NamedTuple

from quorate.incident.line import Line
from quorate.site.read.source import Place


class Link(NamedTuple):
    """A statement, and the line that shows it."""

    text: str
    place: Place
    at_s: float | None = None
    """None for a setting."""
    about: tuple[str, ...] = ()
    """The nodes or resources to which an effect has happened."""
    topic: Literal["", "failback", "cut"] = ""
    """What it states, where a program has to know."""


@dataclass(frozen=True)
class Chain:
    """Each link happened because of the next one."""

    links: tuple[Link, ...] = ()
    fix: str = ""
    fetch: str = ""
    """What would show the cause of the last link. If it is empty, that link is the first cause."""
    intended: bool = False
    """Whether it begins with an order of the administrator, or with the fault of a test."""
    of_node: bool = False
    """Whether its effect is one on a node, and not on a resource."""
    is_lesser: bool = False
    """Whether its effect has hit no service and no node."""
    silent_s: float = 0
    """When a node fell silent for no known reason. Its last words come before that."""

    def __bool__(self) -> bool:
        return bool(self.links)

    def because(self, cause: Chain) -> Chain:
        """Return it with its cause. The fix nearest to the first cause counts."""
        return replace(cause, links=self.links + cause.links, fix=cause.fix or self.fix)

    def then(self, step: str) -> Chain:
        """Return it with what must be done after its fix."""
        return self if step in self.fix else replace(self, fix=f"{self.fix} {step}".strip())

    def of(self, *names: str) -> Chain:
        """Return the chain with the nodes or resources to which its effect has happened."""
        effect = (link._replace(about=names) for link in self.links[:1])
        return replace(self, links=(*effect, *self.links[1:]))

    @property
    def place(self) -> Place:
        """Where its effect stands."""
        return self.links[0].place

    @property
    def begin_s(self) -> float:
        """The time of its earliest link, or 0."""
        return self.silent_s or min(filter(None, (link.at_s for link in self.links)), default=0)

    @property
    def is_of_setting(self) -> bool:
        """Whether its first cause is a setting, so that no line of a log can add to it."""
        return bool(self) and not self.fetch and self.links[-1].at_s is None

    @property
    def cause(self) -> Chain:
        """It without its effect."""
        return replace(self, links=self.links[1:])

    @property
    def sentence(self) -> str:
        """All of it in one line, to follow `Cause: `."""
        text = ", because ".join(link.text for link in self.links)
        if not self.fetch:
            return text and f"{text}."
        return f"{f'{text}. Its cause was ' if text else ''}not found. Fetch {self.fetch}."


def logged(text: str, line: Line, fix: str = "", *, intended: bool = False) -> Chain:
    """Return a link that a log shows."""
    return Chain((Link(text, line.place, line.at_s),), fix, intended=intended)


def configured(text: str, place: Place, fix: str = "", *, intended: bool = False) -> Chain:
    """Return a link that the configuration shows."""
    return Chain((Link(text, place),), fix, intended=intended)


def not_found(fetch: str) -> Chain:
    """Return the end of a chain whose evidence is missing."""
    return Chain(fetch=fetch)

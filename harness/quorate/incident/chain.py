"""A cause: the links from an effect back to the first one that the evidence shows."""

from dataclasses import dataclass, replace
from typing import Any, Literal, NamedTuple

from quorate.incident.advice import Advice, Topic
from quorate.incident.line import Line
from quorate.site.read.source import Place

type Fix = str | Advice | tuple[Advice, ...]
"""A fix as its finder gives it: a sentence that no program needs to understand, or steps."""


class Link(NamedTuple):
    """A statement, and the line that shows it."""

    text: str
    place: Place
    at_s: float | None = None
    """None for a setting."""
    about: tuple[str, ...] = ()
    """The nodes or resources to which an effect has happened."""
    topic: Literal["", "failback", "cut", "loss"] = ""
    """What it states, where a program has to know. "loss" is that of a node or a DRBD peer."""
    rule: str = ""
    """The rule of `check` that it states as broken."""


@dataclass(frozen=True)
class Chain:
    """Each link happened because of the next one."""

    links: tuple[Link, ...] = ()
    advice: tuple[Advice, ...] = ()
    """The steps of its fix, in order."""
    fetch: str = ""
    """What would show the cause of the last link. If it is empty, that link is the first cause."""
    fetches_from_resource: bool = False
    """Whether `fetch` is what a failed resource has left itself: its log, or its core dump."""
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
        """Return this chain followed by `cause`. The fix nearest to the first cause counts."""
        return replace(cause, links=self.links + cause.links, advice=cause.advice or self.advice)

    def then(self, fix: Fix) -> Chain:
        """Return this chain with `fix` after its own fix. No step stands twice."""
        new_steps = tuple(step for step in _steps(fix) if step not in self.advice)
        return replace(self, advice=self.advice + new_steps)

    def with_fix(self, fix: Fix) -> Chain:
        """Return this chain with `fix` in place of its own fix."""
        return replace(self, advice=_steps(fix))

    def of(self, *names: str) -> Chain:
        """Return this chain with the nodes or resources to which its effect has happened."""
        return self.with_effect(about=names)

    def with_effect(self, **fields: Any) -> Chain:
        """Return this chain with other `fields` in its first link."""
        if not self.links:
            return self
        effect, *causes = self.links
        return replace(self, links=(effect._replace(**fields), *causes))

    def advises(self, topic: Topic) -> bool:
        """Return whether a step of the fix is about `topic`."""
        return any(step.topic is topic for step in self.advice)

    @property
    def fix(self) -> str:
        """The steps of the fix as one text."""
        return " ".join(step.text for step in self.advice)

    @property
    def rules(self) -> list[str]:
        """The rules of `check` that the fix mends, and then those that a link states as broken."""
        names = [step.rule for step in self.advice] + [link.rule for link in self.links]
        return [name for name in dict.fromkeys(names) if name]

    @property
    def place(self) -> Place:
        """The line or the setting that shows the effect."""
        return self.links[0].place

    @property
    def begin_s(self) -> float:
        """The time of the chain's earliest link, or 0."""
        return self.silent_s or min(filter(None, (link.at_s for link in self.links)), default=0)

    @property
    def is_of_setting(self) -> bool:
        """Whether the first cause is a setting, so that no line of a log can add to it."""
        return bool(self) and not self.fetch and self.links[-1].at_s is None

    @property
    def cause(self) -> Chain:
        """The chain without its effect."""
        return replace(self, links=self.links[1:])

    @property
    def sentence(self) -> str:
        """The whole chain in one line, to follow `Cause: `."""
        text = ", because ".join(link.text for link in self.links)
        if not self.fetch:
            return f"{text}." if text else ""
        missing = f"not found. Fetch {self.fetch}."
        return f"{text}. Its cause was {missing}" if text else missing


def logged(text: str, line: Line, fix: Fix = "", *, intended: bool = False) -> Chain:
    """Return a chain of one link: the statement `text`, which a log `line` shows."""
    return Chain((Link(text, line.place, line.at_s),), _steps(fix), intended=intended)


def configured(text: str, place: Place, fix: Fix = "", *, intended: bool = False) -> Chain:
    """Return a chain of one link: the statement `text`, which the setting at `place` shows."""
    return Chain((Link(text, place),), _steps(fix), intended=intended)


def not_found(fetch: str, *, from_resource: bool = False) -> Chain:
    """Return a chain without a cause, which names the evidence to `fetch`."""
    return Chain(fetch=fetch, fetches_from_resource=from_resource)


def _steps(fix: Fix) -> tuple[Advice, ...]:
    """Return any form of `fix` as a tuple of steps."""
    if isinstance(fix, str):
        return (Advice(fix),) if fix else ()
    if isinstance(fix, Advice):
        return (fix,)
    return fix

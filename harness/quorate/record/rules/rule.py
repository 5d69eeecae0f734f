"""A rule: a function that words a finding. Its keyword parameters are the facts of the finding.

Example:
    @rule("I13.left", TIMING)
    def left(f: Finding, *, journal: str) -> str:
        return f"{f.subject} left the cluster at {f.from_s:.1f} s, says {journal}"

    yield left(node, line.at_s, journal=line.node)
"""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Flag, auto
from functools import cached_property
from inspect import signature
from types import ModuleType
from typing import Any, Concatenate, Literal

from quorate.record.finding import Doubt, Finding

When = float | tuple[float | None, float | None] | None
"""A moment, or the beginning and the end of a period."""
Period = Literal["began", "lasted", "repeated"]
"""What the period of a finding says: it began somewhere in it, lasted so long, or came at both
ends."""


class By(Flag):
    """What can explain a finding, besides that all its witnesses were blind."""

    NOTHING = 0
    CAUSE = auto()
    """A known cause (`judge/known_causes.py`)."""
    LAB = auto()
    """A lab that failed, or injected no fault."""
    LOAD = auto()
    """Lack of CPU time, at the time of the finding."""
    FAILOVER = auto()
    """The failover that such load has caused."""
    FAULT_LEFT = auto()
    """A fault that may still be there at the end."""
    FAULT_UNPROVED = auto()
    """A fault that was not proved, or came late."""


DELIBERATE = By.CAUSE | By.LAB
"""What a cluster or an administrator decides, or has set up. Lack of time only delays it."""
TIMING = DELIBERATE | By.LOAD | By.FAILOVER


@dataclass(frozen=True)
class Rule[F: Finding, **P]:
    """What a check can find. Call it to get a finding."""

    name: str
    kind: type[F]
    write: Callable[Concatenate[Finding, P], str]
    explained_by: By = By.NOTHING
    period: Period = "began"

    def __call__(
        self,
        subject: str = "",
        when: When = None,
        value: float | None = None,
        limit: float | None = None,
        *_: P.args,
        **facts: P.kwargs,
    ) -> F:
        """Return a finding of this rule about `subject`, with `facts` for its sentence."""
        from_s, until_s = when if isinstance(when, tuple) else (when, when)
        stored: dict[str, Any] = {name.removesuffix("_"): fact for name, fact in facts.items()}
        return self.kind(
            rule=self.name,
            subject=subject,
            from_s=from_s,
            until_s=until_s,
            value=value,
            limit=limit,
            facts=stored,
        )

    @cached_property
    def facts(self) -> dict[str, str]:
        """Map the name of each fact to its parameter in the function that words the rule.

        The parameter for a keyword of Python has an underscore: `from_`.
        """
        _, *names = signature(self.write).parameters
        return {name.removesuffix("_"): name for name in names}

    def sentence(self, finding: Finding) -> str:
        """Return the words for a finding of this rule."""
        write: Callable[..., str] = self.write
        given = finding.facts.keys() & self.facts
        return write(finding, **{self.facts[name]: finding.facts[name] for name in given})


def rules_in(*modules: ModuleType) -> dict[str, Rule[Any, ...]]:
    """Return the rules of these modules by their names."""
    values = (value for module in modules for value in vars(module).values())
    return {value.name: value for value in values if isinstance(value, Rule)}


def rule[**P](
    name: str, by: By = By.NOTHING, *, period: Period = "began"
) -> Callable[[Callable[Concatenate[Finding, P], str]], Rule[Finding, P]]:
    """Return a decorator that makes the rule `name` of the function that words its findings."""
    return lambda write: Rule(name, Finding, write, by, period)


def doubt[**P](name: str) -> Callable[[Callable[Concatenate[Finding, P], str]], Rule[Doubt, P]]:
    """Return a decorator that makes the rule `name` of the function that words its doubts."""
    return lambda write: Rule(name, Doubt, write)


def says(text: str) -> Callable[[Finding], str]:
    """Return a function that words a finding by filling its fields into the format `text`.

    This is for a rule without facts.
    """
    return lambda finding: text.format(**vars(finding), length_s=finding.length_s)


def both(names: list[str]) -> str:
    """Return `names` joined by "and", as `alpha and bravo`."""
    return " and ".join(names)


def placed(subject: str, nodes: list[str]) -> str:
    """Return `subject` with its `nodes`, as `web on alpha`; without nodes, `subject` alone."""
    return f"{subject} on {both(nodes)}" if nodes else subject

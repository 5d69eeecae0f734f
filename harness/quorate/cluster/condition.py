"""What a condition is: a sentence, a pure predicate over a snapshot, and what must happen first."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass

from quorate.cluster.status import ClusterStatus


@dataclass(frozen=True)
class Awaited:
    """What Pacemaker must do before a condition can hold: run a guest on one of some nodes."""

    guest: str
    nodes: tuple[str, ...]


@dataclass(frozen=True)
class Condition:
    """A sentence that is true or false for a snapshot. `&` is "and", `|` is "or".

    Example:
        cluster.wait_until(fenced(victim) & runs_on(guest, survivor))
    """

    sentence: str
    holds: Callable[[ClusterStatus], bool]
    parts: tuple[Condition, ...] = ()
    """The combined conditions, if it is a combination."""
    awaits: tuple[Awaited, ...] = ()
    """All of this must happen first. If it cannot, a wait for the condition ends early."""
    unknown: Callable[[ClusterStatus], bool] = lambda _: False
    """Whether the snapshot cannot tell, so that the condition neither holds nor is broken."""
    fences: tuple[str, ...] = ()
    """The nodes that must be fenced first."""
    membership: bool = False
    """Whether it needs a snapshot with the votes and the links."""
    of_clients: bool = False
    """Whether it is about clients: it may come true while Pacemaker is idle and a guest boots."""
    joins: tuple[str, ...] = ()
    """The nodes that must be members."""
    needs_control: bool = False
    """Whether it cannot hold while a resource is blocked."""

    def __and__(self, other: Condition) -> Condition:
        return every(f"{self.sentence}, and {other.sentence}", [self, other])

    def __or__(self, other: Condition) -> Condition:
        return Condition(
            f"either ({self}) or ({other})",
            lambda status: self.holds(status) or other.holds(status),
            unknown=lambda status: not (self.broken(status) and other.broken(status)),
            membership=self.membership or other.membership,
        )

    def lacking(self, status: ClusterStatus) -> list[str]:
        """Return the sentences of the innermost parts that do not hold; empty if it holds."""
        return [part.sentence for part in self._failing_parts(status)]

    def broken(self, status: ClusterStatus) -> bool:
        """Return whether `status` shows that the condition is false, and not just unknown."""
        return any(not part.unknown(status) for part in self._failing_parts(status))

    def _failing_parts(self, status: ClusterStatus) -> list[Condition]:
        """Return the innermost conditions that do not hold in `status`."""
        if self.holds(status):
            return []
        return [inner for part in self.parts for inner in part._failing_parts(status)] or [self]

    def __str__(self) -> str:
        return self.sentence


def every(sentence: str, parts: Iterable[Condition]) -> Condition:
    """Combine several conditions under one sentence.

    Example:
        every("both guests are on bravo", [runs_on(guest, bravo) for guest in guests])
    """
    chosen = tuple(parts)
    awaits = tuple(awaited for part in chosen for awaited in part.awaits)
    fences = tuple(node for part in chosen for node in part.fences)
    return Condition(
        sentence,
        lambda s: all(part.holds(s) for part in chosen),
        chosen,
        awaits,
        fences=fences,
        membership=any(part.membership for part in chosen),
        joins=tuple(node for part in chosen for node in part.joins),
        needs_control=any(part.needs_control for part in chosen),
    )

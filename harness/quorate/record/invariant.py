"""What an invariant is. `judge/invariants/catalogue.py` lists them all."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass

from quorate.plan.topology import Topology
from quorate.record.finding import Finding
from quorate.record.timeline import Record


@dataclass(frozen=True)
class Invariant:
    """A property that must hold in every test, and the function that checks it."""

    number: str
    """`I1` to `I13`. Several entries may share a number. Their rules begin with it."""
    sentence: str
    """The property in words, as the manual lists it."""
    check: Callable[[Record], Iterator[Finding]]
    """Yields a finding for each breach."""
    needs: tuple[str, ...] = ()
    """The observers without which it is not tested."""
    applies: Callable[[Topology], object] = lambda _: True
    """Whether a cluster has what it is about."""
    follows_guests: bool = False
    """Whether it is tested only for the guests that the agents see."""
    otherwise: Callable[[Record], Iterator[Finding]] | None = None
    """Yields the breaches that other witnesses saw, where it is not tested in full."""

"""What is left of each limit, before a change and after it."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.compare.measures import unended_accesses
from quorate.judge.judgement import Judgement
from quorate.runs.repeats import valid


@dataclass(frozen=True)
class Margin:
    """The worst values that were measured against a limit."""

    objective: str
    """As `power_cut.hit reads`, for all guests and stores."""
    limit_s: float
    before_s: float
    after_s: float

    @property
    def left(self) -> float:
        """The share of the limit that is left after the change. Below 0, the limit is missed."""
        return 1 - self.after_s / self.limit_s


def margins(before: Iterable[Judgement], after: Iterable[Judgement]) -> Iterator[Margin]:
    """Yield the limits that both sides were measured against, the smallest margin first."""
    old, new = _longest_by_objective([*before]), _longest_by_objective([*after])
    of_both = (Margin(*key, old[key], new[key]) for key in old.keys() & new.keys())
    yield from sorted(of_both, key=lambda margin: (margin.left, margin.objective))


def _longest_by_objective(verdicts: Sequence[Judgement]) -> dict[tuple[str, float], float]:
    """Return the longest time by objective and limit."""
    worst: dict[tuple[str, float], float] = {}
    for verdict in valid(verdicts):
        untimed = [f"limit.{what}" for what in ("lost_writes", *unended_accesses(verdict))]
        for reading in verdict.limits:
            if reading.value is not None and reading.limit and not reading.is_of(*untimed):
                what = reading.facts.get("phase") or reading.rule.removeprefix("limit.")
                key = f"{reading.facts['objective']} {what}", reading.limit
                worst[key] = max(worst.get(key, 0.0), reading.value)
    return worst

"""What is left of each limit, before a change and after it."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.compare.measures import cut_short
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
    old, new = _worst([*before]), _worst([*after])
    found = (Margin(*key, old[key], new[key]) for key in old.keys() & new.keys())
    yield from sorted(found, key=lambda margin: (margin.left, margin.objective))


def _worst(verdicts: Sequence[Judgement]) -> dict[tuple[str, float], float]:
    """Return the longest time by objective and limit."""
    worst: dict[tuple[str, float], float] = {}
    for verdict in valid(verdicts):
        untimed = [f"limit.{what}" for what in ("lost_writes", *cut_short(verdict))]
        for one in verdict.limits:
            if one.value is not None and one.limit and not one.is_of(*untimed):
                what = one.facts.get("phase") or one.rule.removeprefix("limit.")
                key = f"{one.facts['objective']} {what}", one.limit
                worst[key] = max(worst.get(key, 0.0), one.value)
    return worst

"""Tests are compared only at one clock rate: slower clocks make the same cluster look quicker."""

from collections.abc import Sequence
from math import isnan

from quorate.judge.judgement import Judgement
from quorate.runs.repeats import valid

ADAPTIVE = 0.0
"""Stands for the rate of a clock that follows the work. It keeps the nodes' speed the same."""


def rate_of(judged: Judgement) -> float | None:
    """Return the clock rate of the test `judged`, or `ADAPTIVE` if that rate varied."""
    return ADAPTIVE if judged.mean_clock_rate else judged.clock_rate


def is_same_rate(rate: float | None, other: float | None) -> bool:
    """Return whether two rates are equal, as far as they are known."""
    return rate is None or other is None or rate == other


def pairs_of_same_rate(
    before: Sequence[Judgement], after: Sequence[Judgement]
) -> list[tuple[Judgement, Judgement]]:
    """Pair the valid repeats of a test in their order, each with one of the same rate."""
    pairs, left = [], valid(after)
    for old in valid(before):
        places = (
            place for place, new in enumerate(left) if is_same_rate(rate_of(old), rate_of(new))
        )
        if (place := next(places, None)) is not None:
            pairs.append((old, left.pop(place)))
    return pairs


def runs_with_shared_rate(side: Sequence[Judgement], other: Sequence[Judgement]) -> list[Judgement]:
    """Return the valid runs of `side` whose clock rate a run of `other` has too."""
    rates = {*map(rate_of, valid(other))}
    return [run for run in valid(side) if any(is_same_rate(rate_of(run), rate) for rate in rates)]


def rate_mismatch(before: Sequence[Judgement], after: Sequence[Judgement]) -> str:
    """Return the rates of both sides if one has a rate that the other lacks, else ""."""
    old, new = valid(before), valid(after)
    if not (old and new) or len(
        runs_with_shared_rate(old, new) + runs_with_shared_rate(new, old)
    ) == len(old + new):
        return ""
    return f"clock rate {_rates_in_words(old)} before, {_rates_in_words(new)} after"


def _rates_in_words(side: Sequence[Judgement]) -> str:
    """Return the distinct clock rates of the runs in `side`, as `0.5 and adaptive`."""
    return " and ".join(dict.fromkeys(_rate_in_words(rate_of(run)) for run in side))


def _rate_in_words(rate: float | None) -> str:
    """Return `rate` as a number, or as `adaptive` or `unknown`."""
    if rate is None or isnan(rate):
        return "unknown"
    return "adaptive" if rate == ADAPTIVE else f"{rate:g}"

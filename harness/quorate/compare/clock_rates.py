"""Tests are compared only at one clock rate: slower clocks make the same cluster look quicker."""

from collections.abc import Sequence
from math import isnan

from quorate.judge.judgement import Judgement
from quorate.runs.repeats import valid

ADAPTIVE = 0.0
"""Stands for the rate of a clock that follows the work. It keeps the nodes' speed the same."""


def rate_of(judged: Judgement) -> float | None:
    """Return the rate by which a test is compared with others."""
    return ADAPTIVE if judged.mean_clock_rate else judged.clock_rate


def same(one: float | None, other: float | None) -> bool:
    """Return whether two rates are equal, as far as they are known."""
    return one is None or other is None or one == other


def paired(
    before: Sequence[Judgement], after: Sequence[Judgement]
) -> list[tuple[Judgement, Judgement]]:
    """Pair the valid repeats of a test in their order, each with one of the same rate."""
    pairs, left = [], valid(after)
    for old in valid(before):
        places = (place for place, new in enumerate(left) if same(rate_of(old), rate_of(new)))
        if (place := next(places, None)) is not None:
            pairs.append((old, left.pop(place)))
    return pairs


def matching(side: Sequence[Judgement], other: Sequence[Judgement]) -> list[Judgement]:
    """Return the valid repeats whose rate the other side has too."""
    rates = {*map(rate_of, valid(other))}
    return [one for one in valid(side) if any(same(rate_of(one), rate) for rate in rates)]


def mismatch(before: Sequence[Judgement], after: Sequence[Judgement]) -> str:
    """Return the rates of both sides if one has a rate that the other lacks, else ""."""
    old, new = valid(before), valid(after)
    if not (old and new) or len(matching(old, new) + matching(new, old)) == len(old + new):
        return ""
    return f"clock rate {_rates(old)} before, {_rates(new)} after"


def _rates(side: Sequence[Judgement]) -> str:
    return " and ".join(dict.fromkeys(_in_words(rate_of(one)) for one in side))


def _in_words(rate: float | None) -> str:
    if rate is None or isnan(rate):
        return "unknown"
    return "adaptive" if rate == ADAPTIVE else f"{rate:g}"

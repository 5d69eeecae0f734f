"""Tests are compared only at one clock rate: slower clocks make the same cluster look quicker."""

from collections.abc import Mapping, Sequence
from math import isnan, nan
from pathlib import Path

from quorate.judge.judgement import Judgement
from quorate.runs.repeats import valid
from quorate.runs.run_folder import FACTS, read_values


def with_rates(run: Path, verdicts: Mapping[str, Judgement]) -> dict[str, Judgement]:
    """Give the verdicts of an earlier release the rate of their run; NaN if it had several."""
    unstated = [test for test, one in verdicts.items() if one.clock_rate is None]
    text = read_values(run / FACTS).get("clock_rate") if unstated else None
    try:
        update = {"clock_rate": None if text is None else float(str(text))}
    except ValueError:
        update = {"clock_rate": nan}
    return {**verdicts, **{test: verdicts[test].model_copy(update=update) for test in unstated}}


def same(one: float | None, other: float | None) -> bool:
    """Return whether two rates are equal, as far as they are known."""
    return one is None or other is None or one == other


def paired(
    before: Sequence[Judgement], after: Sequence[Judgement]
) -> list[tuple[Judgement, Judgement]]:
    """Pair the valid repeats of a test in their order, each with one of the same rate."""
    pairs, left = [], valid(after)
    for old in valid(before):
        places = (place for place, new in enumerate(left) if same(old.clock_rate, new.clock_rate))
        if (place := next(places, None)) is not None:
            pairs.append((old, left.pop(place)))
    return pairs


def matching(side: Sequence[Judgement], other: Sequence[Judgement]) -> list[Judgement]:
    """Return the valid repeats whose rate the other side has too."""
    rates = {one.clock_rate for one in valid(other)}
    return [one for one in valid(side) if any(same(one.clock_rate, rate) for rate in rates)]


def mismatch(before: Sequence[Judgement], after: Sequence[Judgement]) -> str:
    """Return the rates of both sides if one has a rate that the other lacks, else ""."""
    old, new = valid(before), valid(after)
    if not (old and new) or len(matching(old, new) + matching(new, old)) == len(old + new):
        return ""
    return f"clock rate {_rates(old)} before, {_rates(new)} after"


def _rates(side: Sequence[Judgement]) -> str:
    rates = (one.clock_rate or nan for one in side)
    return " and ".join(dict.fromkeys("unknown" if isnan(r) else f"{r:g}" for r in rates))

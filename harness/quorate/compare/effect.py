"""How long outages and phases took before and after a change, and whether it is only noise."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import isnan
from statistics import median

from quorate.compare.clock_rates import paired
from quorate.judge.judgement import Judgement
from quorate.runs.repeats import measures

COMPARED = re.compile(r" detection$| reads: (?!fault → membership)| (reads|writes), longest$")
"""The measures to compare. The more there are, the more runs it takes to see a difference. The
phase up to the new membership is the detection, which also exists without an outage."""
LEVEL = 0.01
"""Probability that noise alone is called a difference anywhere in a comparison."""
FEW = 30
"""Number of pairs up to which the probability is exact. For 300 pairs that would take minutes, and
the normal approximation is as good."""
Repeats = Mapping[str, Sequence[Judgement]]
"""The verdicts of a run, by test."""


@dataclass(frozen=True)
class Effect:
    """The typical difference between measurements before and after a change."""

    pairs: int
    typical: float
    """The median of all differences, after minus before."""
    low: float | None
    """Lower end of the interval that holds it with a confidence of 1 - `LEVEL`; None with too few
    pairs."""
    high: float | None
    probability: float
    """Probability that noise alone makes a difference of this kind."""

    def real(self, comparisons: int) -> bool:
        """Return whether it is more than noise, if so many effects are looked at (Bonferroni)."""
        return self.probability * comparisons < LEVEL


@dataclass(frozen=True)
class Measure:
    """How long something took in all tests that have it, as `reads: fault → fenced`."""

    name: str
    before_s: float
    """The median."""
    after_s: float
    pairs_s: tuple[tuple[float, float], ...]
    """The single values: before and after."""
    effect: Effect
    real: bool
    """Whether the difference is more than noise."""


def effect(pairs: Sequence[tuple[float, float]]) -> Effect:
    """Return the effect behind these measurements, at least one before and one after a change.

    The rank test of Mann and Whitney assumes nothing about how they are distributed. It finds a
    difference with fewer runs than a test of signs: with 5 pairs, if the ranges do not overlap.
    """
    from scipy.stats import mannwhitneyu, quantile_test  # they take half a second to import

    differences = [after - before for before, after in pairs]
    found = quantile_test(differences, q=0, p=0.5).confidence_interval(1 - LEVEL)
    low, high = (None if isnan(end) else round(float(end), 3) for end in found)
    method = "exact" if len(pairs) <= FEW else "asymptotic"
    probability = float(mannwhitneyu(*zip(*pairs, strict=True), method=method).pvalue)
    return Effect(len(pairs), round(median(differences), 3), low, high, probability)


def compared(sides: Iterable[tuple[Repeats, Repeats]]) -> Iterator[Measure]:
    """Yield what both runs of some pair measured, by name."""
    found: dict[str, list[tuple[float, float]]] = {}
    for before, after in sides:
        for name, lengths in _paired(before, after):
            found.setdefault(name, []).append(lengths)
    for name, pairs in sorted(found.items()):
        seen = effect(pairs)
        before_s, after_s = median(old for old, _ in pairs), median(new for _, new in pairs)
        yield Measure(name, before_s, after_s, tuple(pairs), seen, real=seen.real(len(found)))


def _paired(before: Repeats, after: Repeats) -> Iterator[tuple[str, tuple[float, float]]]:
    """Yield what both runs measured in each repeat of a test, unless neither had an outage."""
    for test in (test for test in before if test in after):
        for old, new in paired(before[test], after[test]):
            old_s, new_s = _longest(old), _longest(new)
            for name in old_s.keys() & new_s.keys():
                if old_s[name] or new_s[name]:
                    yield name, (old_s[name], new_s[name])


def cut_short(judged: Judgement) -> set[str]:
    """Return `reads` and `writes` if one of their outages outlasted the test: it has no length."""
    return {
        access
        for access, services in (("reads", judged.reads), ("writes", judged.writes))
        if not all(outage.over for service in services.values() for outage in service.outages)
    }


def _longest(judged: Judgement) -> dict[str, float]:
    """Return each measure in `COMPARED`, of the guest or store that it took longest.

    They are not counted one by one, since one fault hits all of them.
    """
    found: dict[str, float] = {}
    unknown = [f"{access}, longest" for access in cut_short(judged)]
    for name, length in measures(judged).items():
        if COMPARED.search(name) and (what := name.partition(" ")[2]) not in unknown:
            found[what] = max(found.get(what, 0.0), length.seconds)
    return found

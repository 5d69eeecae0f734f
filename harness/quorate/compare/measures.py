"""How long the outages and phases of each test took, before and after a change."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from statistics import median

from quorate.compare.clock_rates import pairs_of_same_rate
from quorate.compare.promises import NOISE
from quorate.judge.judgement import Judgement
from quorate.runs.repeats import measures

COMPARED = re.compile(r" detection$| reads: (?!fault → membership)| (reads|writes), longest$")
"""The phase up to the new membership is the detection, which also exists without an outage."""
LEAST_S = 1
Repeats = Mapping[str, Sequence[Judgement]]
"""The verdicts of one side, by the plain name of their test."""


@dataclass(frozen=True)
class Measure:
    """How long something took in one test, as `reads: fault → fenced`."""

    test: str
    name: str
    before_s: float
    after_s: float
    """These two are medians."""
    pairs_s: tuple[tuple[float, float], ...]
    """The single values: before and after."""

    @property
    def is_outage(self) -> bool:
        """Whether this is the longest outage, and not a phase."""
        return self.name.endswith(", longest")

    @property
    def differs(self) -> bool:
        """Whether both sides lie further apart than two runs of one cluster usually do."""
        low_s, high_s = sorted((self.before_s, self.after_s))
        return high_s > max(NOISE * low_s, low_s + LEAST_S)


def paired_measures(before: Repeats, after: Repeats, ids: Mapping[str, str]) -> Iterator[Measure]:
    """Yield what a test has measured on both sides. `ids` has the id for each plain name."""
    lengths_s: dict[tuple[str, str], list[tuple[float, float]]] = {}
    for test in (test for test in before if test in after):
        for name, pair_s in _lengths_in_pairs(before[test], after[test]):
            lengths_s.setdefault((ids[test], name), []).append(pair_s)
    for (test, name), pairs in sorted(lengths_s.items()):
        before_s, after_s = map(median, zip(*pairs, strict=True))
        yield Measure(test, name, before_s, after_s, tuple(pairs))


def _lengths_in_pairs(
    before: Sequence[Judgement], after: Sequence[Judgement]
) -> Iterator[tuple[str, tuple[float, float]]]:
    """Yield what both sides measured in each repeat of a test, unless neither had an outage."""
    for old, new in pairs_of_same_rate(before, after):
        old_s, new_s = _longest_measures(old), _longest_measures(new)
        for name in old_s.keys() & new_s.keys():
            if old_s[name] or new_s[name]:
                yield name, (old_s[name], new_s[name])


def unended_accesses(judged: Judgement) -> set[str]:
    """Return `reads` and `writes` if one of their outages outlasted the test: it has no length."""
    return {
        access
        for access, services in (("reads", judged.reads), ("writes", judged.writes))
        if not all(outage.over for service in services.values() for outage in service.outages)
    }


def _longest_measures(judged: Judgement) -> dict[str, float]:
    """Return each measure in `COMPARED`, of the guest or store that it took longest.

    They are not counted one by one, since one fault hits all of them.
    """
    longest_s: dict[str, float] = {}
    unknown = [f"{access}, longest" for access in unended_accesses(judged)]
    for name, length in measures(judged).items():
        if COMPARED.search(name) and (what := name.partition(" ")[2]) not in unknown:
            longest_s[what] = max(longest_s.get(what, 0.0), length.seconds)
    return longest_s

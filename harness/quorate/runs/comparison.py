"""The comparison of runs before and after a change: verdicts, promises, and what is left of limits.

Runs are compared in pairs, and so are the repeats of a test in them. If they ran in turn, a machine
that becomes slower meanwhile slows both sides.
"""

import re
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain
from pathlib import Path

from quorate.errors import InputError
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.write_loss import guest_of
from quorate.plan.timers import Timers
from quorate.record.finding import Finding
from quorate.runs.clock_rates import matching, mismatch, with_rates
from quorate.runs.effect import Measure, compared, cut_short
from quorate.runs.junit import cases
from quorate.runs.margins import Margin, margins
from quorate.runs.moments import from_fault
from quorate.runs.races import but_for_races, has_lines, timers_of
from quorate.runs.repeats import REPEAT, lines_of, lines_of_all, plain_name, valid
from quorate.runs.run_folder import has_hardware_timers
from quorate.runs.store import stored
from quorate.runs.test_file import by_current_ids
from quorate.runs.versions import Package, packages_of
from quorate.runs.warnings import new_warnings

FIGURE = re.compile(r"\b\d[\d.]*")
NOISE = 1.25
"""Two power cuts in emulation differ by a quarter."""
Promise = tuple[str, str, str]
"""Its rule, its subject, and the objective or the sentence."""
Verdicts = tuple[dict[str, Judgement], dict[str, Judgement]]
"""By test, before a change and after it."""
Pair = tuple[Path | None, Path]
"""The folders of a run before the change, if there was one, and of one after it."""


@dataclass(frozen=True)
class NewGap:
    """A known gap that only the changed cluster meets."""

    finding: Finding
    why: str
    times: int
    repeats: int


@dataclass(frozen=True)
class Outcome:
    """The verdicts of a test, and the promises that only the changed cluster broke."""

    test: str
    before: tuple[Verdict, ...]
    after: tuple[Verdict, ...]
    broken: tuple[Finding, ...]
    """Empty if no run before the change is valid: the same promises may have been broken then."""
    comparable: bool = True
    """Whether both sides have a verdict about the cluster, at the same clock rate."""
    rates: str = ""
    """The clock rates of both sides, if repeats were left out because of them."""
    gaps: tuple[NewGap, ...] = ()
    new_lines: tuple[str, ...] = ()
    """Errors in the logs of all repeats after the change, and of no test before it."""
    has_raced: bool = False
    """Whether it has failed only by a race that both sides can lose."""

    @property
    def worse(self) -> bool:
        """Whether it fails the gate."""
        always = any(gap.times == gap.repeats for gap in self.gaps)
        return bool(self.broken or self.new_lines or always)


@dataclass(frozen=True)
class Comparison:
    """What a change did to the cluster."""

    outcomes: tuple[Outcome, ...]
    measures: tuple[Measure, ...]
    margins: tuple[Margin, ...]
    warnings: tuple[str, ...]
    """Warnings in the journals that only the changed cluster gives."""
    packages: tuple[Package, ...] = ()


def compare(
    pairs: Sequence[Pair],
    *,
    new_guests: Collection[str] = (),
    once: bool = False,
    unchanged: Timers | None = None,
) -> Comparison:
    """Compare the stored verdicts of these runs.

    The tests of `new_guests` cannot have run before the change. With `once`, only those that have
    failed after it have. `unchanged` are the timers before it, by default those of its run.

    Raises:
        InputError: only one run of a pair has the timers of hardware.
    """
    for one, other in pairs:
        if one and has_hardware_timers(one) != has_hardware_timers(other):
            why = "only one has the profile hardware-timers; run both with it, or without it"
            raise InputError(f"{one} and {other}: {why}")
    return _compare(pairs, new_guests, once, unchanged)


def _compare(
    pairs: Sequence[Pair], new_guests: Collection[str], once: bool, unchanged: Timers | None
) -> Comparison:
    as_judged, sides = zip(*(_sides(pair, unchanged) for pair in pairs), strict=True)
    names = {plain_name(test): REPEAT.sub("", test) for side in chain(*sides) for test in side}
    old = _by_test(before for before, _ in sides)
    new = _by_test(after for _, after in sides)
    seen = lines_of(chain(*old.values()))
    outcomes = {}
    for test in sorted(names):
        before, after, is_new = old.get(test, []), new.get(test, []), is_of(test, new_guests)
        if not before and (is_new or (once and not _broken(after))):
            outcomes[test] = _alone(names[test], after)
        else:
            outcomes[test] = _outcome(names[test], before, after, seen, new_guests)
    was, now = (_by_test(side) for side in zip(*as_judged, strict=True))
    for test in outcomes:
        if (was.get(test), now.get(test)) != (old.get(test), new.get(test)):
            ran = [tuple(one.verdict for one in side.get(test, ())) for side in (was, now)]
            only = {*outcomes[test].before, *outcomes[test].after} == {Verdict.PASS}
            outcomes[test] = replace(outcomes[test], before=ran[0], after=ran[1], has_raced=only)
    shared = {test: names[test] for test, one in outcomes.items() if one.comparable and one.before}
    return Comparison(
        tuple(outcomes.values()),
        tuple(compared((_by_test([before]), _by_test([after])) for before, after in sides)),
        tuple(
            margins(
                (one for test in shared for one in matching(old[test], new[test])),
                (one for test in shared for one in matching(new[test], old[test])),
            )
        ),
        tuple(new_warnings(shared, [one for one, _ in pairs if one], [one for _, one in pairs])),
        tuple(one for pair in pairs[-1:] for one in packages_of(*pair)),
    )


def breaking_more(before: Path, after: Path) -> set[str]:
    """Return the plain names of the tests that break a promise which they had kept before."""
    outcomes = _compare([(before, after)], (), False, None).outcomes  # other timers are a change
    return {plain_name(one.test) for one in outcomes if one.broken}


def _sides(pair: Pair, unchanged: Timers | None) -> tuple[Verdicts, Verdicts]:
    """Return the verdicts of both runs as they were judged, and without the races of both."""
    before, after = pair
    old, new = verdicts(before) if before else {}, verdicts(after)
    if before and not unchanged and (has_lines(old) or has_lines(new)):
        unchanged = timers_of(before)
    fair = old | (but_for_races(before, old, unchanged) if before else {})
    return (
        (by_current_ids(old, new), new),
        (by_current_ids(fair, new), new | but_for_races(after, new, unchanged)),
    )


def is_of(test: str, guests: Collection[str]) -> bool:
    """Return whether a test was made for one of some guests."""
    return any(re.search(rf"\[{re.escape(guest)}[-\]]", test) for guest in guests)


def verdicts(run: Path) -> dict[str, Judgement]:
    """Return the verdicts of a run by test. A test that injects no fault has pytest's result."""
    results = {case.test: case.result for case in cases(run) if case.cluster_s is None}
    plain = {test: result for test, result in results.items() if result}
    return plain | with_rates(run, stored(run))


def rates_differ(pair: Pair) -> bool:
    """Return whether a test ran at another clock rate after the change than before it."""
    old, new = (_by_test([verdicts(run)] if run else []) for run in pair)
    return any(mismatch(old[test], new[test]) for test in old.keys() & new.keys())


def _by_test(runs: Iterable[dict[str, Judgement]]) -> dict[str, list[Judgement]]:
    """Return the verdicts of all repeats of each test, by its plain name."""
    found: dict[str, list[Judgement]] = {}
    for test, judged in chain.from_iterable(run.items() for run in runs):
        found.setdefault(plain_name(test), []).append(judged)
    return found


def _alone(test: str, after: Sequence[Judgement]) -> Outcome:
    """Return the outcome of a test that needs no run before the change."""
    broken, ran = tuple(_broken(after).values()), tuple(one.verdict for one in after)
    return Outcome(test, (), ran, broken, comparable=bool(valid(after)))


def _outcome(
    test: str,
    before: Sequence[Judgement],
    after: Sequence[Judgement],
    seen: set[str],
    new_guests: Collection[str],
) -> Outcome:
    """A new guest breaks nothing new if the others have broken the same rule before."""
    old, new = (tuple(one.verdict for one in side) for side in (before, after))
    if not valid(before):
        return Outcome(test, old, new, (), comparable=False)
    alike, known = matching(after, before), _broken(before)
    rules = {rule for rule, _, _ in known}
    of_new = {key: one for key, one in _broken(after).items() if guest_of(key[1]) in new_guests}
    known |= {key: one for key, one in of_new.items() if key[0] in rules}
    known |= _missed_by_others(before, after)
    untimed = {key: one for key, one in _broken(after).items() if one.rule.startswith("I")}
    return Outcome(
        test,
        old,
        new,
        tuple(one for promise, one in (_broken(alike) | untimed).items() if promise not in known),
        comparable=bool(alike),
        rates=mismatch(before, after),
        gaps=tuple(_new_gaps(valid(before), alike)),
        new_lines=tuple(sorted(lines_of_all(after) - seen)),
    )


def _missed_by_others(
    before: Sequence[Judgement], after: Sequence[Judgement]
) -> dict[Promise, Finding]:
    """Return the limits that other guests had missed as far, when the fault had hit those.

    After a change of the placement, the same test cuts another node. An outage that never ended
    has no length to compare.
    """
    if any(any(cut_short(one)) for one in (*before, *after)):
        return {}
    held = {_promise(limit) for one in valid(before) for limit in one.limits}
    worst: dict[tuple[str, str], float] = {}
    for (rule, _, objective), one in _broken(before).items():
        if one.is_of("limit") and one.value and not one.is_of("limit.lost_writes"):
            worst[rule, objective] = max(one.value, worst.get((rule, objective), 0))
    return {
        key: one
        for key, one in _broken(after).items()
        if key not in held and one.value and one.value <= NOISE * worst.get((key[0], key[2]), 0)
    }


def _new_gaps(before: Sequence[Judgement], after: Sequence[Judgement]) -> Iterator[NewGap]:
    old = [gap for one in before for gap in one.gaps]
    met = {gap.why: from_fault(one, gap.finding) for one in after for gap in one.gaps[::-1]}
    for why, finding in met.items():
        # A verdict of version 0.1.0 has the reason in the sentence.
        if not any(why in (gap.why or str(gap.finding.facts.get("text"))) for gap in old):
            times = sum(any(gap.why == why for gap in one.gaps) for one in after)
            yield NewGap(finding, why, times, len(after))


def _broken(verdicts: Iterable[Judgement]) -> dict[Promise, Finding]:
    """Return the promises that failed tests broke. An invalid test proves none."""
    failed = (verdict for verdict in verdicts if verdict.verdict is Verdict.FAIL)
    return {
        _promise(finding): from_fault(verdict, finding)
        for verdict in failed
        for finding in verdict.broken
    }


def _promise(finding: Finding) -> Promise:
    """Return which promise a finding is about, without its figures."""
    rule = finding.rule.partition(".")[0] if finding.rule.startswith("I") else finding.rule
    names = ("objective", "phase") if "objective" in finding.facts else ("reason", "text")
    details = (finding.facts.get(name) for name in names)
    return rule, finding.subject, FIGURE.sub("", " ".join(str(one) for one in details if one))

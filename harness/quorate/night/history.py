"""The results of each test over the nights, and what is new in the last one."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from functools import cache, cached_property
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from quorate.compare.clock_rates import same
from quorate.compare.comparison import by_test
from quorate.compare.one_test import CLEAN, earlier, outcome_of, unknown
from quorate.judge.accepted import is_covered_today
from quorate.judge.judgement import Judgement, Verdict
from quorate.night.stored import read_run
from quorate.risks.risk import Risk, never_accepted
from quorate.runs.night import acceptance, accepted, all_runs, begun, nights, runs_on
from quorate.runs.repeats import REPEAT, plain_name, valid
from quorate.runs.results import WORST
from quorate.runs.rows import Row, Standing, row_name
from quorate.runs.run_folder import had_longer_timers
from quorate.runs.test_file import by_current_ids, folder_name, read_selection

SLOWER, SLOWER_S = 1.5, 5.0
"""An outage is newly slow if it is so many times as long, and longer by so many seconds. Two power
cuts in emulation differ by a quarter, and a guest that no fault hits may pause for seconds."""


class Point(NamedTuple):
    """A result of a test."""

    run: Path
    verdict: Verdict
    outages_s: dict[str, float]
    """The longest outage of each service, as `web reads`. An invalid test has none."""
    clock_rate: float | None = None
    judged: Judgement = CLEAN
    """Of the test whose fault has served it."""


class Slower(NamedTuple):
    """An outage that is newly slow."""

    test: str
    service: str
    before_s: float
    after_s: float


class History:
    """All nights up to the one that began at `last`.

    With `in_turn`, that one had these tests, and not the time for all of them.
    """

    def __init__(self, reports: Path, last: datetime, in_turn: Sequence[str] = ()) -> None:
        found = {began: runs for began, runs in nights(reports).items() if began <= last}
        self.began, self._in_turn, self._runs = last, in_turn, found
        self.runs = found.setdefault(last, [])
        self.accepted = accepted(reports)
        self.last = points(self.runs)
        self._of_run = all_runs(reports)
        self.further = nights(reports, proves=True).get(last, [])
        """The runs of the last night that are no part of the history."""
        self._read_nights = {last: self.last}

    @cached_property
    def nights(self) -> dict[datetime, dict[str, Point]]:
        """The results of each night by test, the oldest night first."""
        return {began: self._results_of(began) for began in self._runs}

    def _results_of(self, began: datetime) -> dict[str, Point]:
        if began not in self._read_nights:
            self._read_nights[began] = self._points(self._runs[began])
        return self._read_nights[began]

    @cached_property
    def _earlier(self) -> list[tuple[datetime, bool, dict[str, Point]]]:
        """The results that had tonight's timers: of each earlier night, then of accepted runs."""
        timers, has_timers = any(map(had_longer_timers, self.runs)), cache(had_longer_timers)
        each = [(began, False, own) for began, own in self.nights.items() if began != self.began]
        each += ((begun(run), True, self._still_accepted(run)) for run in self.accepted)
        return [
            (began, is_accepted, {t: p for t, p in own.items() if has_timers(p.run) == timers})
            for began, is_accepted, own in each
        ]

    @cached_property
    def _before(self) -> dict[str, Point]:
        """By folder name: the valid result that was accepted last, or else the last valid one."""
        return {
            folder_name(test): point
            for _, _, results in self._earlier
            for test, point in results.items()
            if point.verdict is not Verdict.INVALID
        }

    @cached_property
    def _good(self) -> dict[str, list[Judgement]]:
        """By plain name: the passes of good nights, and the accepted results."""
        good: dict[str, list[Judgement]] = {}
        for began, is_accepted, results in sorted(self._earlier, key=lambda one: one[0]):
            own = self._runs.get(began, [])
            if is_accepted or any(self._of_run[run].is_good for run in own):
                for name, new in by_test({t: results[t].judged} for t in results).items():
                    old = good.get(name, [])
                    replaces = is_accepted and valid(new)
                    good[name] = _passes(old) + valid(new) if replaces else old + _passes(new)
                for test in _skipped(own):
                    good.pop(plain_name(test), None)
        return good

    def _still_accepted(self, run: Path) -> dict[str, Point]:
        """Return the results of an accepted run. A later pass takes the place of a failure."""
        found, since, terms = self._points([run]), begun(run), acceptance(run)
        for test in [test for test in found if found[test].verdict is Verdict.FAIL]:
            is_excused = terms and terms.excuses(test, self.began.date())
            if not is_excused or lasting_harm(found[test].judged):
                del found[test]
        later = (began for began in self._runs if since < began != self.began)
        for results in map(self._results_of, later):
            reds = (test for test in results if test in found and not found[test].verdict.is_green)
            found |= {test: results[test] for test in reds if results[test].verdict.is_green}
        return found

    def forget_removed(self) -> None:
        """Leave out the nights whose runs are gone."""
        kept = {night.began for run, night in self._of_run.items() if run.exists()} | {self.began}
        self.nights = {began: own for began, own in self.nights.items() if began in kept}
        self._runs = {began: runs for began, runs in self._runs.items() if began in kept}

    def _points(self, runs: Iterable[Path]) -> dict[str, Point]:
        return by_current_ids(points(runs), self.last)

    def before(self, test: str) -> Point | None:
        """Return the test's result that was accepted last, or else its last valid one before."""
        return self._before.get(folder_name(test))

    @property
    def tests(self) -> list[str]:
        """The tests of all nights."""
        return sorted({test for results in self.nights.values() for test in results})

    def having(self, verdict: Verdict) -> list[str]:
        """Return the tests that have a verdict in the last night."""
        return [test for test, point in self.last.items() if point.verdict is verdict]

    def newly(self, verdict: Verdict) -> list[str]:
        """Return the tests that have `verdict` in the last night, and did not have it before.

        A failure is new if the test breaks more than before. A night without a valid result of the
        test changes nothing about that.
        """
        return [test for test in self.having(verdict) if not self._was_as_tonight(test)]

    def _was_as_tonight(self, test: str) -> bool:
        verdict = self.last[test].verdict
        earlier = [
            results[test]
            for _, is_accepted, results in self._earlier
            if test in results and not is_accepted
        ]
        if verdict is not Verdict.INVALID:
            earlier = [point for point in earlier if point.verdict is not Verdict.INVALID]
        compared = earlier[-1:]
        if verdict is not Verdict.INVALID and (before := self.before(test)):
            compared.append(before)
        return any(old.verdict is verdict and not self.is_worse(test, old) for old in compared)

    def is_worse(self, test: str, old: Point) -> bool:
        """Return whether a test of the last night is red for a reason that another result lacks."""
        return self._is_worse(test, old, self.last[test])

    def _is_worse(self, test: str, old: Point, new: Point) -> bool:
        if new.verdict is not Verdict.FAIL or old.verdict.is_green:
            return new.verdict is Verdict.FAIL
        return bool(outcome_of(test, [old.judged], [new.judged]).broken)

    def slower(self) -> Iterator[Slower]:
        """Yield the outage of each passed test that has grown most, if it is newly slow."""
        for test in self.having(Verdict.PASS):
            point, rate = self.before(test), self.last[test].clock_rate
            old = point.outages_s if point and same(point.clock_rate, rate) else {}
            grown = [
                Slower(test, service, old[service], after_s)
                for service, after_s in self.last[test].outages_s.items()
                if service in old and after_s > max(SLOWER * old[service], old[service] + SLOWER_S)
            ]
            yield from sorted(grown, key=lambda one: one.after_s - one.before_s)[-1:]

    @cached_property
    def rows(self) -> list[Row]:
        """The tests of the last night against those of the good nights.

        Further runs count only to tell whether a limit of the stack or a logged error is chance.
        """
        tonight = {self._of_run[run].cluster for run in self.runs}
        old = {name: [*own] for name, own in self._good.items()}
        new = by_test({test: point.judged} for test, point in self.last.items())
        for run in (run for run in self.further if self._of_run[run].cluster):
            is_new = self._of_run[run].cluster in tonight
            for name, own in by_test([dict(read_run(run).verdicts)]).items():
                (new if is_new else old).get(name, []).extend(own if is_new else _passes(own))
        good = {n.cluster for r, n in self._of_run.items() if n.is_good or r in self.accepted}
        is_same = bool(tonight & good - {""})  # then a new limit can only be chance
        rows: list[Row] = []
        for test in dict.fromkeys(
            REPEAT.sub("", one) for one in self.last if one not in self.served
        ):
            after = new[plain_name(test)]
            rows += [*_rows(test, earlier(test, after, old), after)]
        rows += (unknown(test, "not run") for test in self.left)
        lost = (test for test in sorted(self.skipped) if self._good.get(plain_name(test)))
        rows += (unknown(test, "skipped, but it ran on the last good cluster") for test in lost)
        return [row for row in rows if not (is_same and row.is_new_limit)]

    @property
    def left(self) -> list[str]:
        """The tests that the last night was to run, and of which it has no result."""
        selections = filter(None, map(read_selection, self.runs))
        selected = (test.id for selection in selections for test in selection.selected)
        done = {*self.last, *self.skipped, *self.waiting}
        return [test for test in dict.fromkeys([*selected, *self._in_turn]) if test not in done]

    @cached_property
    def waiting(self) -> list[str]:
        """The tests that wait their turn. A red one cannot wait, unless it is accepted."""
        done = {*self.last, *self.skipped} | {*self.reds} - {*self.accepted_reds}
        return [test for test in self._in_turn if test not in done]

    @cached_property
    def judged(self) -> dict[str, tuple[datetime, Point]]:
        """The last valid result of each test, with its night."""
        judged: dict[str, tuple[datetime, Point]] = {}
        for began, runs in reversed(self._runs.items()):
            if any(read_run(run).may_have_result_beyond(judged) for run in runs):
                for test, point in self._results_of(began).items():
                    if point.verdict is not Verdict.INVALID:
                        judged.setdefault(test, (began, point))
        return judged

    @cached_property
    def turns(self) -> dict[str, datetime]:
        """The last night in which each test had a valid result, or was skipped."""
        last_skips: dict[str, datetime] = {}
        for began, runs in reversed(self._runs.items()):
            with_skips = [run for run in runs if read_run(run).may_have_skip_beyond(last_skips)]
            last_skips = dict.fromkeys(_skipped(with_skips), began) | last_skips
        skips = [(began, test) for test, began in last_skips.items()]
        results = [(began, test) for test, (began, _) in self.judged.items()]
        return {test: began for began, test in sorted(skips + results)}

    def since(self, test: str) -> tuple[datetime, datetime | None]:
        """Return since when `test` has had its last valid verdict, and when it last passed."""
        seen = [(began, own[test].verdict) for began, own in self.nights.items() if test in own]
        seen = [one for one in seen if one[1] is not Verdict.INVALID] or seen
        *_, (began, _) = takewhile(lambda one: one[1] is seen[-1][1], reversed(seen))
        return began, max((at for at, verdict in seen if verdict is Verdict.PASS), default=None)

    @property
    def reds(self) -> list[str]:
        """The tests whose last valid result is a failure."""
        return [test for test, (_, one) in self.judged.items() if one.verdict is Verdict.FAIL]

    @property
    def accepted_reds(self) -> list[str]:
        """Those of them that break no more than in their accepted result."""
        old = {
            test: point
            for run in self.accepted
            for test, point in self._still_accepted(run).items()
            if point.verdict is not Verdict.INVALID
        }
        reds = (test for test in self.reds if test in old and old[test].verdict is Verdict.FAIL)
        return [test for test in reds if not self._is_worse(test, old[test], self.judged[test][1])]

    @property
    def unproved_reds(self) -> list[str]:
        """The red tests of earlier nights of which the last night has no valid result.

        Who accepts a later night accepts its selection, so a test outside of that is left out.
        """
        accepted_since = max(map(begun, self.accepted), default=None)
        selected = {*self.last, *self.left, *self.waiting}
        unproved = []
        for test in self.reds:
            failed_on, _ = self.judged[test]
            is_given_up = accepted_since and failed_on < accepted_since and test not in selected
            if failed_on != self.began and not is_given_up:
                unproved.append(test)
        return unproved

    def rows_of_unproved_reds(self, risks: Sequence[Risk]) -> list[Row]:
        """Return a worse row for each of `unproved_reds` whose failure nobody has accepted."""
        accepted_reds = set(self.accepted_reds)
        rows = []
        for test in self.unproved_reds:
            failed_on, point = self.judged[test]
            if test not in accepted_reds and not _is_covered(point.judged, risks):
                text = f"it failed on {failed_on:%Y-%m-%d}, and has not passed since"
                rows.append(_failure_row(REPEAT.sub("", test), [point.judged], text))
        return rows

    @cached_property
    def served(self) -> dict[str, str]:
        """For a test that had no fault of its own, the one in which it was judged."""
        return {test: other for run in self.runs for test, other in read_run(run).served.items()}

    @cached_property
    def skipped(self) -> set[str]:
        """The tests that the last night skipped, as those of another design."""
        return _skipped(self.runs) - self.last.keys()


def lasting_harm(judged: Judgement) -> str:
    """Return the harm in `judged` that nobody can accept, as "a lost write", or else ""."""
    return next(filter(None, (never_accepted(one.rule) for one in judged.broken)), "")


def _skipped(runs: Iterable[Path]) -> set[str]:
    return {test for run in runs for test in read_run(run).skipped}


def _passes(runs: Iterable[Judgement]) -> list[Judgement]:
    return [one for one in runs if one.verdict.is_green]


def _rows(test: str, before: list[Judgement], after: list[Judgement]) -> Iterator[Row]:
    """A failure that nobody has accepted is worse, however close it is. A first pass is not."""
    is_red, was_red = (any(one.verdict == "fail" for one in side) for side in (after, before))
    if not valid(after):
        yield unknown(test, "no valid run")
    elif is_red and not was_red:
        yield _failure_row(test, after, "it fails")
    elif before:
        outcome = outcome_of(test, before, after)
        lacks_times = is_red and not outcome.comparable
        yield from (row for row in outcome.rows if lacks_times or not row.name.startswith("test:"))


def _failure_row(test: str, runs: Iterable[Judgement], text: str) -> Row:
    """Return the row of a failed test. If it shows what nobody can accept, that is its name."""
    row = replace(unknown(test, text), standing=Standing.WORSE)
    failed = (judged for judged in runs if judged.verdict is Verdict.FAIL)
    for finding in (finding for judged in failed for finding in judged.broken):
        if never_accepted(finding.rule):
            return replace(row, name=row_name(finding.rule, finding.subject), rule=finding.rule)
    return row


def _is_covered(judged: Judgement, risks: Sequence[Risk]) -> bool:
    """Return whether `risks` cover each failure in `judged`, which is an earlier result."""
    failures = [breach for breach in judged.breaches if breach.verdict is Verdict.FAIL]
    return bool(failures) and all(is_covered_today(breach, risks) for breach in failures)


def points(runs: Iterable[Path]) -> dict[str, Point]:
    """Return the worst result of each test in these runs. A later one replaces an invalid one."""
    found: dict[str, Point] = {}
    for run in runs:
        results, others = (stored := read_run(run)).verdicts, stored.served
        for test, judged in results.items():
            whole = results.get(others.get(test, test), judged)
            new = Point(run, judged.verdict, _outages_s(judged), judged.clock_rate, whole)
            old = found.get(test, new)
            old = new if old.verdict is Verdict.INVALID else old
            found[test] = min(old, new, key=lambda one: WORST.index(one.verdict))
    return found


def valid_results(reports: Path, cluster: str) -> dict[str, Point]:
    """Return the last valid result of each test on a cluster, in any night."""
    results: dict[str, Point] = {}
    for run in reversed(runs_on(reports, cluster)):
        if read_run(run).may_have_result_beyond(results):
            for test, point in points([run]).items():
                if point.verdict is not Verdict.INVALID:
                    results.setdefault(test, point)
    return results


def last_judged(reports: Path, since: datetime | None = None) -> dict[str, datetime]:
    """Return the last night in which each test was judged, of those from `since` on."""
    return {
        test: began
        for began, runs in nights(reports).items()
        if not since or began >= since
        for run in runs
        for test, judged in read_run(run).verdicts.items()
        if judged.verdict is not Verdict.INVALID
    }


def _outages_s(judged: Judgement) -> dict[str, float]:
    return {
        f"{name} {access}": max((outage.length_s for outage in service.outages), default=0.0)
        for access, services in (("reads", judged.reads), ("writes", judged.writes))
        for name, service in services.items()
        if judged.verdict is not Verdict.INVALID
    }

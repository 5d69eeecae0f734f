"""The results of each test over the nights, and what is new in the last one."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from functools import cached_property
from itertools import takewhile
from pathlib import Path
from typing import NamedTuple

from quorate.compare.clock_rates import is_same_rate
from quorate.compare.comparison import by_test
from quorate.compare.one_test import earlier, unknown
from quorate.judge.judgement import Judgement, Verdict
from quorate.night.points import Point, breaks_more, lasting_harm, only_valid, points, skipped_tests
from quorate.night.rows_of_tests import are_failures_covered, failure_row, rows_of_test
from quorate.night.stored import read_run
from quorate.risks.risk import Risk
from quorate.runs.night import acceptance, accepted, all_runs, begun, nights, runs_on
from quorate.runs.repeats import REPEAT, plain_name, valid
from quorate.runs.rows import Row
from quorate.runs.run_folder import had_longer_timers
from quorate.runs.test_file import by_current_ids, folder_name, read_selection

SLOWER, SLOWER_S = 1.5, 5.0
"""An outage is newly slow if it is so many times as long, and longer by so many seconds. Two power
cuts in emulation differ by a quarter, and a guest that no fault hits may pause for seconds."""


class Slower(NamedTuple):
    """An outage that is newly slow."""

    test: str
    service: str
    before_s: float
    after_s: float


class _Earlier(NamedTuple):
    """The results of an earlier night, or of an accepted run."""

    began: datetime
    is_accepted: bool
    results: dict[str, Point]


class History:
    """All nights up to the one that began at `last`.

    With `in_turn`, that one had these tests, and not the time for all of them.
    """

    def __init__(self, reports: Path, last: datetime, in_turn: Sequence[str] = ()) -> None:
        self.began = last
        self._in_turn = in_turn
        self._runs = {began: runs for began, runs in nights(reports).items() if began <= last}
        self.runs = self._runs.setdefault(last, [])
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
        """Return the results of the night that `began` then. Each night is read once."""
        if began not in self._read_nights:
            self._read_nights[began] = self._points(self._runs[began])
        return self._read_nights[began]

    @cached_property
    def _earlier(self) -> list[_Earlier]:
        """The results of earlier nights, then of accepted runs, that had tonight's timers."""
        earlier_nights = [
            _Earlier(began, is_accepted=False, results=self._with_tonights_timers(results))
            for began, results in self.nights.items()
            if began != self.began
        ]
        accepted_runs = [
            _Earlier(begun(run), is_accepted=True, results=self._with_tonights_timers(results))
            for run, results in self._accepted_results.items()
        ]
        return earlier_nights + accepted_runs

    def _with_tonights_timers(self, results: dict[str, Point]) -> dict[str, Point]:
        """Return those `results` whose runs had the same kind of timers as tonight's."""
        are_longer = any(map(had_longer_timers, self.runs))
        runs = {point.run for point in results.values()}
        alike = {run for run in runs if had_longer_timers(run) == are_longer}
        return {test: point for test, point in results.items() if point.run in alike}

    @cached_property
    def _before(self) -> dict[str, Point]:
        """Each test's last accepted result, or else its last valid one, by its folder's name."""
        return {
            folder_name(test): point
            for older in self._earlier
            for test, point in only_valid(older.results).items()
        }

    @cached_property
    def _green_before(self) -> dict[str, Point]:
        """Each test's last accepted green result, or else its last green one, by folder name."""
        return {
            folder_name(test): point
            for older in self._earlier
            for test, point in older.results.items()
            if point.verdict.is_green
        }

    @cached_property
    def _good_results(self) -> dict[str, list[Judgement]]:
        """By plain name: the passes of good nights, and the accepted results."""
        good: dict[str, list[Judgement]] = {}
        for began, is_accepted, results in sorted(self._earlier, key=lambda older: older.began):
            runs = self._runs.get(began, [])
            if not (is_accepted or any(self._of_run[run].is_good for run in runs)):
                continue
            for name, new in _by_plain_name(results).items():
                old = good.get(name, [])
                if is_accepted and valid(new):
                    good[name] = _passes(old) + valid(new)
                else:
                    good[name] = old + _passes(new)
            for test in skipped_tests(runs):
                good.pop(plain_name(test), None)
        return good

    @cached_property
    def _accepted_results(self) -> dict[Path, dict[str, Point]]:
        """The results that still count, for each accepted run."""
        return {run: self._still_accepted(run) for run in self.accepted}

    def _still_accepted(self, run: Path) -> dict[str, Point]:
        """Return the results of the accepted `run`. A later pass takes the place of a failure."""
        terms = acceptance(run)
        results = {}
        for test, point in self._points([run]).items():
            is_excused = terms and terms.excuses(test, self.began.date())
            if point.verdict is not Verdict.FAIL or (is_excused and not lasting_harm(point.judged)):
                results[test] = point
        run_began = begun(run)
        for began in self._runs:
            if began <= run_began or began == self.began:
                continue
            if all(point.verdict.is_green for point in results.values()):
                break
            for test, later in self._results_of(began).items():
                was_red = test in results and not results[test].verdict.is_green
                if was_red and later.verdict.is_green:
                    results[test] = later
        return results

    def forget_removed(self) -> None:
        """Leave out the nights whose runs are gone."""
        remaining = {night.began for run, night in self._of_run.items() if run.exists()} | {
            self.began
        }
        self.nights = {
            began: results for began, results in self.nights.items() if began in remaining
        }
        self._runs = {began: runs for began, runs in self._runs.items() if began in remaining}

    def _points(self, runs: Iterable[Path]) -> dict[str, Point]:
        """Return the results of `runs`, under the ids that their tests have tonight."""
        return by_current_ids(points(runs), self.last)

    def green_before(self, test: str) -> Point | None:
        """Return the result of `test` with which tonight's outages are compared.

        It is no failure, because a test that fails may end before its longest outage.
        """
        return self._green_before.get(folder_name(test))

    @property
    def tests(self) -> list[str]:
        """The tests of all nights."""
        return sorted({test for results in self.nights.values() for test in results})

    def having(self, verdict: Verdict) -> list[str]:
        """Return the tests that have `verdict` in the last night."""
        return [test for test, point in self.last.items() if point.verdict is verdict]

    def newly(self, verdict: Verdict) -> list[str]:
        """Return the tests that have `verdict` in the last night, and did not have it before.

        A failure is new if the test breaks more than before. A night without a valid result of the
        test changes nothing about that.
        """
        return [test for test in self.having(verdict) if not self._was_as_tonight(test)]

    def _was_as_tonight(self, test: str) -> bool:
        """Return whether `test` had tonight's verdict before, and breaks no more now."""
        verdict = self.last[test].verdict
        of_nights = [
            older.results[test]
            for older in self._earlier
            if test in older.results and not older.is_accepted
        ]
        if verdict is Verdict.INVALID:
            return bool(of_nights) and of_nights[-1].verdict is Verdict.INVALID
        compared = [point for point in of_nights if point.verdict is not Verdict.INVALID][-1:]
        if before := self._before.get(folder_name(test)):
            compared.append(before)
        return any(old.verdict is verdict and not self.is_worse(test, old) for old in compared)

    def is_worse(self, test: str, old: Point) -> bool:
        """Return whether `test` is red in the last night for a reason that `old` lacks."""
        return breaks_more(test, old, self.last[test])

    def slower(self) -> Iterator[Slower]:
        """Yield for each passed test the outage that has grown most, if one is newly slow."""
        for test in self.having(Verdict.PASS):
            old, new = self.green_before(test), self.last[test]
            if not (old and is_same_rate(old.clock_rate, new.clock_rate)):
                continue
            outages = [
                Slower(test, service, old.outages_s[service], after_s)
                for service, after_s in new.outages_s.items()
                if service in old.outages_s
            ]
            if slow := [outage for outage in outages if _is_newly_slow(outage)]:
                yield max(reversed(slow), key=lambda outage: outage.after_s - outage.before_s)

    @cached_property
    def rows(self) -> list[Row]:
        """The rows that compare the last night's tests with those of the good nights."""
        old, new = self._both_sides()
        rows: list[Row] = []
        with_own_fault = (REPEAT.sub("", test) for test in self.last if test not in self.served)
        for test in dict.fromkeys(with_own_fault):
            after = new[plain_name(test)]
            rows += rows_of_test(test, earlier(test, after, old), after)
        rows += (unknown(test, "not run") for test in self.left)
        for test in sorted(self.skipped):
            if self._good_results.get(plain_name(test)):
                rows.append(unknown(test, "skipped, but it ran on the last good cluster"))
        if self._is_on_good_cluster():  # then a new limit can only be chance
            return [row for row in rows if not row.is_new_limit]
        return rows

    def _both_sides(self) -> tuple[dict[str, list[Judgement]], dict[str, list[Judgement]]]:
        """Return the good results and tonight's, each by plain name.

        Further runs count only to tell whether a limit of the stack or a logged error is chance.
        """
        old = {name: list(results) for name, results in self._good_results.items()}
        new = _by_plain_name(self.last)
        for run in self.further:
            if not (cluster := self._of_run[run].cluster):
                continue
            for name, results in by_test([dict(read_run(run).verdicts)]).items():
                if cluster in self._tonights_clusters:
                    new.get(name, []).extend(results)
                else:
                    old.get(name, []).extend(_passes(results))
        return old, new

    @property
    def _tonights_clusters(self) -> set[str]:
        """The names of the clusters on which the runs of the last night have tested."""
        return {self._of_run[run].cluster for run in self.runs} - {""}

    def _is_on_good_cluster(self) -> bool:
        """Return whether a good or an accepted night has had tonight's cluster."""
        return any(
            night.cluster in self._tonights_clusters
            for run, night in self._of_run.items()
            if night.is_good or run in self.accepted
        )

    @property
    def left(self) -> list[str]:
        """The tests that the last night was to run, and of which it has no result."""
        selections = filter(None, map(read_selection, self.runs))
        selected = (test.id for selection in selections for test in selection.selected)
        done = {*self.last, *self.skipped, *self.waiting}
        return [test for test in dict.fromkeys([*selected, *self._in_turn]) if test not in done]

    @cached_property
    def waiting(self) -> list[str]:
        """The tests that take turns, and whose turn was not in the last night.

        A red one cannot wait, unless it is accepted.
        """
        open_reds = set(self.reds) - set(self.accepted_reds)
        cannot_wait = {*self.last, *self.skipped, *open_reds}
        return [test for test in self._in_turn if test not in cannot_wait]

    @cached_property
    def judged(self) -> dict[str, tuple[datetime, Point]]:
        """The last valid result of each test, with its night."""
        judged: dict[str, tuple[datetime, Point]] = {}
        for began, runs in reversed(self._runs.items()):
            if any(read_run(run).may_have_result_beyond(judged) for run in runs):
                for test, point in only_valid(self._results_of(began)).items():
                    judged.setdefault(test, (began, point))
        return judged

    @cached_property
    def turns(self) -> dict[str, datetime]:
        """The last night in which each test had a valid result, or was skipped."""
        last_skips: dict[str, datetime] = {}
        for began, runs in reversed(self._runs.items()):
            with_skips = [run for run in runs if read_run(run).may_have_skip_beyond(last_skips)]
            last_skips = dict.fromkeys(skipped_tests(with_skips), began) | last_skips
        skips = [(began, test) for test, began in last_skips.items()]
        results = [(began, test) for test, (began, _) in self.judged.items()]
        return {test: began for began, test in sorted(skips + results)}

    def since(self, test: str) -> tuple[datetime, datetime | None]:
        """Return since when `test` has had its last valid verdict, and when it last passed."""
        verdicts = {
            began: results[test].verdict
            for began, results in self.nights.items()
            if test in results
        }
        valid_nights = [began for began in verdicts if verdicts[began] is not Verdict.INVALID]
        counted_nights = valid_nights or list(verdicts)
        last_verdict = verdicts[counted_nights[-1]]
        streak = takewhile(lambda began: verdicts[began] is last_verdict, reversed(counted_nights))
        passes = (began for began, verdict in verdicts.items() if verdict is Verdict.PASS)
        return min(streak), max(passes, default=None)

    @property
    def reds(self) -> list[str]:
        """The tests whose last valid result is a failure."""
        return [test for test, (_, point) in self.judged.items() if point.verdict is Verdict.FAIL]

    @property
    def accepted_reds(self) -> list[str]:
        """The red tests that break no more than in their accepted result."""
        accepted_results: dict[str, Point] = {}
        for results in self._accepted_results.values():
            accepted_results |= only_valid(results)
        accepted_reds = []
        for test in self.reds:
            old, (_, new) = accepted_results.get(test), self.judged[test]
            if old and old.verdict is Verdict.FAIL and not breaks_more(test, old, new):
                accepted_reds.append(test)
        return accepted_reds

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
            if test not in accepted_reds and not are_failures_covered(point.judged, risks):
                text = f"it failed on {failed_on:%Y-%m-%d}, and has not passed since"
                rows.append(failure_row(REPEAT.sub("", test), [point.judged], text))
        return rows

    @cached_property
    def served(self) -> dict[str, str]:
        """Map each test that shared another test's fault to the id of that other test."""
        return {test: other for run in self.runs for test, other in read_run(run).served.items()}

    @cached_property
    def skipped(self) -> set[str]:
        """The tests that the last night skipped, as those of another design."""
        return skipped_tests(self.runs) - self.last.keys()


def _is_newly_slow(outage: Slower) -> bool:
    """Return whether `outage` has grown by both `SLOWER` and `SLOWER_S`."""
    return outage.after_s > max(SLOWER * outage.before_s, outage.before_s + SLOWER_S)


def _by_plain_name(results: dict[str, Point]) -> dict[str, list[Judgement]]:
    """Return the judgements of `results` by their test's plain name, so repeats come together."""
    return by_test({test: point.judged} for test, point in results.items())


def _passes(results: Iterable[Judgement]) -> list[Judgement]:
    """Return the green ones of `results`."""
    return [judged for judged in results if judged.verdict.is_green]


def valid_results(reports: Path, cluster: str) -> dict[str, Point]:
    """Return the last valid result of each test on a cluster, in any night."""
    results: dict[str, Point] = {}
    for run in reversed(runs_on(reports, cluster)):
        if read_run(run).may_have_result_beyond(results):
            for test, point in only_valid(points([run])).items():
                results.setdefault(test, point)
    return results


def last_judged(reports: Path, since: datetime | None = None) -> dict[str, datetime]:
    """Return the last night in which each test was judged, of those from `since` on."""
    last_nights: dict[str, datetime] = {}
    for began, runs in nights(reports).items():
        if since and began < since:
            continue
        for run in runs:
            verdicts = read_run(run).verdicts
            judged = (test for test in verdicts if verdicts[test].verdict is not Verdict.INVALID)
            last_nights |= dict.fromkeys(judged, began)
    return last_nights

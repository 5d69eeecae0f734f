"""The results of each test over the nights, and what is new in the last one."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from functools import cache, cached_property
from pathlib import Path
from typing import NamedTuple

from quorate.judge.judgement import Judgement, Verdict
from quorate.runs.clock_rates import same
from quorate.runs.comparison import breaking_more, verdicts
from quorate.runs.junit import cases
from quorate.runs.night import accepted, nights
from quorate.runs.repeats import REPEAT, lines_of, lines_of_all, plain_name
from quorate.runs.results import WORST
from quorate.runs.run_folder import has_hardware_timers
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
    has_gap: bool = False


class Slower(NamedTuple):
    """An outage that is newly slow."""

    test: str
    service: str
    before_s: float
    after_s: float


class History:
    """All nights up to the one that began at `last`.

    With `in_turn`, that one had these tests, and not the time for all of them.

    Raises:
        InputError: a file of a run is damaged.
    """

    def __init__(self, reports: Path, last: datetime, in_turn: Sequence[str] = ()) -> None:
        found = {began: runs for began, runs in nights(reports).items() if began <= last}
        self.began, self._in_turn = last, in_turn
        self._breaking_more = cache(breaking_more)
        self.runs = found.setdefault(last, [])
        self.accepted = accepted(reports)
        self.last = points(self.runs)
        earlier = {began: self._points(runs) for began, runs in found.items() if began != last}
        self.nights = earlier | {last: self.last}
        self._before: dict[str, Point] = {}
        timers = any(map(has_hardware_timers, self.runs))
        for results in (*earlier.values(), *(self._points([run]) for run in self.accepted)):
            runs = {point.run for point in results.values()}
            alike = {run for run in runs if has_hardware_timers(run) == timers}
            self._before |= {folder_name(t): one for t, one in results.items() if one.run in alike}

    def _points(self, runs: Iterable[Path]) -> dict[str, Point]:
        return by_current_ids(points(runs), self.last)

    def before(self, test: str) -> Point | None:
        """Return the test's result that was accepted last, or else that of its night before."""
        return self._before.get(folder_name(test))

    @property
    def tests(self) -> list[str]:
        """The tests of all nights."""
        return sorted({test for results in self.nights.values() for test in results})

    def having(self, verdict: Verdict) -> list[str]:
        """Return the tests that have a verdict in the last night."""
        return [test for test, point in self.last.items() if point.verdict is verdict]

    def newly(self, verdict: Verdict) -> list[str]:
        """Return those of them that had another one before, or none, or that now break more."""
        pairs = ((test, self.before(test)) for test in self.having(verdict))
        return [
            test
            for test, old in pairs
            if not old or old.verdict is not verdict or self.is_worse(test, old)
        ]

    def is_worse(self, test: str, old: Point) -> bool:
        """Return whether a test of the last night is red for a reason that another result lacks."""
        return self._is_worse(test, old, self.last[test])

    def _is_worse(self, test: str, old: Point, new: Point) -> bool:
        if new.verdict is not Verdict.FAIL or old.verdict is Verdict.PASS:
            return new.verdict is Verdict.FAIL
        return old.run != new.run and plain_name(test) in self._breaking_more(old.run, new.run)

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
    def new_lines(self) -> dict[str, str]:
        """Each error that all repeats of an accepted test logged, and no accepted run; its test."""
        runs = (by_current_ids(verdicts(run), self.last) for run in self.accepted)
        old = [pair for run in runs for pair in run.items()]
        tests = {plain_name(test) for test, one in old if one.verdict is not Verdict.INVALID}
        repeats: dict[str, list[Judgement]] = {}
        for test, judged in (pair for run in self.runs for pair in verdicts(run).items()):
            if plain_name(test) in tests:
                repeats.setdefault(REPEAT.sub("", test), []).append(judged)
        known = lines_of(judged for _, judged in old)
        return {line: t for t, own in repeats.items() for line in sorted(lines_of_all(own) - known)}

    @property
    def left(self) -> list[str]:
        """The tests that the last night was to run, and of which it has no result."""
        selections = filter(None, map(read_selection, self.runs))
        selected = (test.id for selection in selections for test in selection.selected)
        done = {*self.last, *self.skipped, *self.waiting}
        return [test for test in dict.fromkeys([*selected, *self._in_turn]) if test not in done]

    @cached_property
    def waiting(self) -> list[str]:
        """The tests that wait their turn. One that was red when it last ran cannot wait."""
        done = {*self.last, *self.skipped, *self.reds}
        return [test for test in self._in_turn if test not in done]

    @cached_property
    def judged(self) -> dict[str, tuple[datetime, Point]]:
        """The last valid result of each test, with its night."""
        return {
            test: (began, point)
            for began, results in self.nights.items()
            for test, point in results.items()
            if point.verdict is not Verdict.INVALID
        }

    @property
    def reds(self) -> list[str]:
        """The tests whose last valid result is a failure."""
        return [test for test, (_, one) in self.judged.items() if one.verdict is Verdict.FAIL]

    @property
    def accepted_reds(self) -> list[str]:
        """Those of them that break no more than in their accepted result."""
        old = {test: one for run in self.accepted for test, one in points([run]).items()}
        reds = (test for test in self.reds if test in old and old[test].verdict is Verdict.FAIL)
        return [test for test in reds if not self._is_worse(test, old[test], self.judged[test][1])]

    @cached_property
    def served(self) -> dict[str, str]:
        """For a test that had no fault of its own, the one in which it was judged."""
        found = (case for run in self.runs for case in cases(run) if case.judged_in)
        return {case.test: f"{case.test.rpartition('::')[0]}::{case.judged_in}" for case in found}

    @cached_property
    def skipped(self) -> set[str]:
        """The tests that the last night skipped, as those of another design."""
        skipped = (case for run in self.runs for case in cases(run) if case.skipped)
        found = {case.test for case in skipped if not case.runs_again}
        return found - self.last.keys()


def points(runs: Iterable[Path]) -> dict[str, Point]:
    """Return the worst result of each test in these runs. A later one replaces an invalid one."""
    found: dict[str, Point] = {}
    for run in runs:
        for test, judged in verdicts(run).items():
            new = Point(
                run, judged.verdict, _outages_s(judged), judged.clock_rate, bool(judged.gaps)
            )
            old = found.get(test, new)
            old = new if old.verdict is Verdict.INVALID else old
            found[test] = min(old, new, key=lambda one: WORST.index(one.verdict))
    return found


def last_judged(reports: Path) -> dict[str, datetime]:
    """Return the last night in which each test passed or failed."""
    return {
        test: began
        for began, runs in nights(reports).items()
        for run in runs
        for test, judged in verdicts(run).items()
        if judged.verdict is not Verdict.INVALID
    }


def _outages_s(judged: Judgement) -> dict[str, float]:
    return {
        f"{name} {access}": max((outage.length_s for outage in service.outages), default=0.0)
        for access, services in (("reads", judged.reads), ("writes", judged.writes))
        for name, service in services.items()
        if judged.verdict is not Verdict.INVALID
    }

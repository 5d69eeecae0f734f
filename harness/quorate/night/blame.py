"""Whose fault a red test is: it runs on the last good cluster too."""

from collections.abc import Iterator
from enum import StrEnum
from functools import cached_property
from pathlib import Path

from quorate.judge.judgement import Verdict
from quorate.night.clusters import by_name
from quorate.runs import night as nights
from quorate.runs.comparison import verdicts
from quorate.runs.history import History, Point, points
from quorate.runs.races import but_for_races, timers_of


class Blame(StrEnum):
    """What the summary says of a red test."""

    CHANGES = "since these changes"
    OLD = "also on the last good cluster"
    RACE = "by chance, which the last good cluster has too"
    UNKNOWN = "no result on the last good cluster"


class Blames:
    """For the last night of a history. Without a good night before it, there is nothing to say."""

    def __init__(self, reports: Path, history: History, tonight: nights.Night) -> None:
        self._reports, self._history, self._tonight = reports, history, tonight
        self.good = nights.last_good(reports, tonight.began)
        self.cluster = by_name(reports, self.good.cluster) if self.good else None

    @property
    def to_run(self) -> list[str]:
        """The red tests that must still run on the last good cluster, the new reds first."""
        found, new = self.by_test(), self._history.newly(Verdict.FAIL)
        tests = (t for t in found if found[t] is Blame.UNKNOWN and t not in self._history.served)
        return sorted(tests, key=lambda test: test not in new)

    @property
    def is_good(self) -> bool:
        """Whether tonight's cluster has passed a test, and broken nothing that worked before."""
        history, found = self._history, self.by_test()
        harmless = (found.get(t) in (Blame.OLD, Blame.RACE) for t in history.having(Verdict.FAIL))
        return bool(history.having(Verdict.PASS)) and not history.new_lines and all(harmless)

    def by_test(self) -> dict[str, Blame]:
        """Return the blame for each red test, those of the changes first."""
        if not (self.good and self.cluster):
            return {}
        reds, there = self._history.having(Verdict.FAIL), self._results_there()
        found = {test: self._of(test, there.get(test)) for test in reds}
        served = self._history.served
        found = {test: found.get(served.get(test, test), found[test]) for test in reds}
        return dict(sorted(found.items(), key=lambda one: one[1] is not Blame.CHANGES))

    def _of(self, test: str, there: Point | None) -> Blame:
        """A new red needs a result of tonight: this machine or Quorate may have changed."""
        if self.good and self.good.cluster == self._tonight.cluster:
            return Blame.OLD
        if test in self._raced:
            return Blame.RACE
        is_new = test in self._history.newly(Verdict.FAIL)
        if there is None or (is_new and there.run not in self._runs_there_tonight):
            return Blame.UNKNOWN
        return Blame.CHANGES if self._history.is_worse(test, there) else Blame.OLD

    @property
    def _runs_there_tonight(self) -> list[Path]:
        return nights.nights(self._reports, proves=True).get(self._tonight.began, [])

    def _results_there(self) -> dict[str, Point]:
        """Return the last valid result of each test on the last good cluster."""
        found: dict[str, Point] = {}
        for run in nights.runs_on(self._reports, self.good.cluster) if self.good else ():
            found |= {t: p for t, p in points([run]).items() if p.verdict is not Verdict.INVALID}
        return found

    @cached_property
    def _raced(self) -> set[str]:
        runs = nights.runs_on(self._reports, self.good.cluster) if self.good else []
        return {
            test
            for run in self._history.runs
            for good in [one for one in runs if any(one.glob("*/timeline.jsonl"))][-1:]
            for test in self._only_raced(run, good)
        }

    @staticmethod
    def _only_raced(run: Path, good: Path) -> Iterator[str]:
        judged = verdicts(run)
        if any(one.verdict is Verdict.FAIL for one in judged.values()):
            again = but_for_races(run, judged, timers_of(good))
            yield from (test for test, one in again.items() if one.verdict is Verdict.PASS)

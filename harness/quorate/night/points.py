"""The results of stored runs, each as one point of a test's history."""

from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple

from quorate.compare.outcome import CLEAN, outcome_of
from quorate.judge.judgement import Judgement, Verdict
from quorate.night.stored import read_run
from quorate.risks.risk import never_accepted
from quorate.runs.results import WORST


class Point(NamedTuple):
    """A result of a test."""

    run: Path
    verdict: Verdict
    outages_s: dict[str, float]
    """The longest outage of each service, as `web reads`. An invalid test has none."""
    clock_rate: float | None = None
    judged: Judgement = CLEAN
    """Of the test whose fault has served it."""


def points(runs: Iterable[Path]) -> dict[str, Point]:
    """Return the worst result of each test in `runs`. A later one replaces an invalid one."""
    worst: dict[str, Point] = {}
    for run in runs:
        stored = read_run(run)
        for test, judged in stored.verdicts.items():
            of_fault = stored.verdicts.get(stored.served.get(test, test), judged)
            new = Point(
                run, judged.verdict, _longest_outages_s(judged), judged.clock_rate, of_fault
            )
            old = worst.get(test)
            if old is None or old.verdict is Verdict.INVALID or _rank(new) < _rank(old):
                worst[test] = new
    return worst


def _rank(point: Point) -> int:
    """Return how good the verdict of `point` is, where 0 is the worst."""
    return WORST.index(point.verdict)


def _longest_outages_s(judged: Judgement) -> dict[str, float]:
    """Return the longest outage of each service, as `web reads`. An invalid run has none."""
    if judged.verdict is Verdict.INVALID:
        return {}
    return {
        f"{name} {access}": max((outage.length_s for outage in service.outages), default=0.0)
        for access, services in (("reads", judged.reads), ("writes", judged.writes))
        for name, service in services.items()
    }


def only_valid(results: Mapping[str, Point]) -> dict[str, Point]:
    """Return `results` without the invalid ones, which say nothing about the cluster."""
    return {test: point for test, point in results.items() if point.verdict is not Verdict.INVALID}


def breaks_more(test: str, old: Point, new: Point) -> bool:
    """Return whether `new` is a failure of `test` for a reason that `old` lacks."""
    if new.verdict is not Verdict.FAIL:
        return False
    return old.verdict.is_green or bool(outcome_of(test, [old.judged], [new.judged]).broken)


def skipped_tests(runs: Iterable[Path]) -> set[str]:
    """Return the tests that one of `runs` has skipped."""
    return {test for run in runs for test in read_run(run).skipped}


def lasting_harm(judged: Judgement) -> str:
    """Return the harm in `judged` that nobody can accept, as "a lost write", or else ""."""
    harms = (never_accepted(finding.rule) for finding in judged.broken)
    return next(filter(None, harms), "")

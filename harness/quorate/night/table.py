"""A night as a gate against the last good night: its rows, and whose fault a red test is."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from enum import StrEnum
from pathlib import Path

from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.report.history import Cluster
from quorate.runs import night as nights
from quorate.runs.history import History, Point, points
from quorate.runs.outcome import unknown
from quorate.runs.pytest_process import NO_TESTS
from quorate.runs.repeats import REPEAT
from quorate.runs.rows import Row, Standing, accepting, answer

PROBLEMS: dict[int, str] = {
    Exit.LAB: "the lab failed",
    Exit.OUT_OF_TIME: "the time was over",
}


class Blame(StrEnum):
    """What the summary says of a red test."""

    CHANGES = "since these changes"
    OLD = "also on the last good cluster"
    UNKNOWN = "no result on the last good cluster"


def undecided(reports: Path, tonight: nights.Night, deciding: Iterable[str]) -> Iterator[Row]:
    """Yield the deciding tests that have no result on tonight's cluster, in any night."""
    results = _valid(nights.runs_on(reports, tonight.cluster))
    for test in (test for test in deciding if test not in results):
        yield unknown(test, "no result on this cluster yet", "allow more --minutes")


def blames(reports: Path, history: History, tonight: nights.Night) -> dict[str, Blame]:
    """Return the blame for each red test, those of the changes first, then the new reds.

    A new red needs a result of tonight there: this machine or Quorate may have changed.
    """
    if not (good := nights.last_good(reports, tonight.began)):
        return {}
    there, new = _valid(nights.runs_on(reports, good.cluster)), history.newly(Verdict.FAIL)

    def blame(test: str) -> Blame:
        if good.cluster == tonight.cluster:
            return Blame.OLD
        if test not in there or (test in new and there[test].run not in history.further):
            return Blame.UNKNOWN
        return Blame.CHANGES if history.is_worse(test, there[test]) else Blame.OLD

    found = {test: blame(history.served.get(test, test)) for test in history.having(Verdict.FAIL)}
    return dict(sorted(found.items(), key=lambda one: (one[1] != Blame.CHANGES, one[0] not in new)))


def _valid(runs: Iterable[Path]) -> dict[str, Point]:
    """Return the last valid result of each test."""
    found = (pair for run in runs for pair in points([run]).items())
    return {test: point for test, point in found if point.verdict is not Verdict.INVALID}


def conclude(
    tonight: nights.Night, history: History, cluster: Cluster, statuses: Mapping[str, int]
) -> int:
    """Note a night's table and whether it is a good one, and return its exit status."""
    rows = cluster.table(history)
    status = _status(history, statuses, rows) or (Exit.INVALID if tonight.untested else Exit.OK)
    is_decided = not (tonight.untested or answer(accepting(cluster.rows, cluster.accepted)))
    tonight.is_good = status in (Exit.OK, Exit.OUT_OF_TIME) and is_decided and bool(history.last)
    tonight.rows = [row for row in rows if not row.test or row.standing != Standing.NOT_WORSE]
    return status


def problems(history: History, statuses: Mapping[str, int]) -> Iterator[str]:
    """Yield how a part ended, unless that was well or the verdicts show it."""
    shown: dict[int, object] = {
        Exit.OK: True,
        NO_TESTS: True,
        Exit.FAILED: history.having(Verdict.FAIL),
        Exit.INVALID: history.having(Verdict.INVALID),
    }
    for part, status in statuses.items():
        if (part, status) == ("prove", Exit.FAILED):
            yield "prove: not all broken clusters were caught, or the healthy one did not pass"
        elif (part, status) == ("explore", Exit.FAILED):
            yield "explore: a schedule failed; night.txt names its test"
        elif not shown.get(status):
            yield f"{part}: {PROBLEMS.get(status, f'exit status {status}')}"


def _status(history: History, statuses: Mapping[str, int], rows: Sequence[Row]) -> int:
    """Return the answer of the table, unless a part of the night has ended in another way."""
    found = {status for part, status in statuses.items() if any(problems(history, {part: status}))}
    if Exit.FAILED in (answer(rows), *found):
        return Exit.FAILED
    if found - {Exit.OUT_OF_TIME, Exit.INVALID}:
        return Exit.LAB
    ended = {REPEAT.sub("", test) for test in ("", *history.last, *history.skipped)}
    if Exit.INVALID in found or answer(row for row in rows if row.test in ended):
        return Exit.INVALID
    if found:
        return Exit.OUT_OF_TIME
    return answer(rows) if history.last or history.left else NO_TESTS

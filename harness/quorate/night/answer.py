"""Tonight's answer: its rows against the last good night, and whose fault a red test is."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from enum import StrEnum
from math import inf
from pathlib import Path
from typing import NamedTuple

from quorate.compare.one_test import unknown
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.lab.images import updates
from quorate.night import clusters
from quorate.night.context import NightContext
from quorate.night.history import History, valid_results
from quorate.night.origin import COLLECTED
from quorate.night.plan import NightPlan
from quorate.night.stored import damaged_files
from quorate.plan.plan import Plan
from quorate.plan.twin import CIB
from quorate.runs import night as nights
from quorate.runs.pytest_process import NO_TESTS
from quorate.runs.repeats import REPEAT
from quorate.runs.rows import Row, accepting, answer
from quorate.text import counted, named

PROBLEMS: dict[int, str] = {
    Exit.LAB: "the lab failed",
    Exit.OUT_OF_TIME: "the time was over",
}


class Blame(StrEnum):
    """What the summary says of a red test."""

    CHANGES = "since these changes"
    OLD = "also on the last good cluster"
    UNKNOWN = "no result on the last good cluster"


class NightAnswer(NamedTuple):
    """What a night has found."""

    status: int
    night: nights.Night
    """With its table, and whether it is a good one."""
    history: History
    context: NightContext
    problems: list[str]
    """Those that are not of a test."""
    notes: list[str]
    """Further lines for the summary."""


def answer_night(plan: NightPlan, statuses: Mapping[str, int]) -> NightAnswer:
    """Return the answer of a night from its stored runs, and from how each part ended."""
    night, request = plan.as_built(), plan.request
    in_turn = [*plan.order, *(test for test in plan.absent if test.is_usual and test.can_run)]
    ids = [test.id for test in in_turn] if request.hours.fit_s < inf else []
    history = History(request.reports, night.began, ids)
    context = _context_of_night(plan, night, history)
    rows = context.table(history)
    status = _exit_status(history, statuses, rows) or (Exit.INVALID if context.stale else Exit.OK)
    is_decided = not (context.stale or answer(accepting(context.rows, request.accepted)))
    is_sound = status in (Exit.OK, Exit.OUT_OF_TIME) and is_decided and bool(history.last)
    left_out = _uncovered_earlier_tests(plan, night, history) if is_sound else []
    night = night.but(is_good=is_sound and not left_out, rows=context.deciding_rows(history))
    all_problems = list(problems(history, statuses))
    if night.untested:
        all_problems.append(night.untested)
    return NightAnswer(
        status, night, history, context, all_problems, list(_further_notes(plan, left_out))
    )


def _context_of_night(plan: NightPlan, night: nights.Night, history: History) -> NightContext:
    """Return what is known of the cluster of `night`: its changes, its rows, and the blames."""
    reports, accepted = plan.request.reports, plan.request.accepted
    stale = list(night.silent)
    if night.untested:
        stale.append("today's files give no twin")
    if not plan.today:
        return NightContext(stale, rows=plan.rows, accepted=accepted)
    good, results = nights.last_good(reports, night.began), valid_results(reports, night.cluster)
    old = clusters.by_name(reports, good.cluster if good else "")
    why = "no result on this cluster yet", "allow more --minutes"
    return NightContext(
        stale,
        good,
        clusters.changes(old, plan.today.keep()) if old else None,
        blames(reports, history, night),
        [*plan.rows, *(unknown(test, *why) for test in plan.deciding if test not in results)],
        accepted,
        _twin_made_at(reports, plan.today.sides.unchanged),
    )


def _twin_made_at(reports: Path, plan: Plan) -> datetime | None:
    """Return when the twin was last made from the user's files."""
    places = (Path(plan.twin.folder, CIB), reports / COLLECTED) if plan.twin else ()
    at_s = min((place.stat().st_mtime for place in places if place.exists()), default=0)
    return datetime.fromtimestamp(at_s).astimezone() if at_s else None


def _uncovered_earlier_tests(plan: NightPlan, night: nights.Night, history: History) -> list[str]:
    """Return the tests of earlier nights that a narrowed night lacks to call its cluster good.

    A person who accepts a night accepts its selection, so older nights do not count.
    """
    if not (plan.today and plan.project and plan.project.is_narrowed):
        return []
    since = max(map(nights.begun, history.accepted), default=None)
    results = valid_results(plan.request.reports, night.cluster)
    covered = {test for test, point in results.items() if point.verdict.is_green}
    covered |= {test for test in history.accepted_reds if test in results}
    covered |= {test.id for test in plan.project.candidates(returns=False)}
    earlier = (test for test, (began, _) in history.judged.items() if not since or began >= since)
    return [test for test in earlier if test not in covered]


def _further_notes(plan: NightPlan, left_out: Sequence[str]) -> Iterator[str]:
    """Yield the summary's lines about damaged files, tests `left_out`, waiting VMs and updates."""
    reports = plan.request.reports
    damaged_clusters = (
        str(cluster.file) for cluster in clusters.all_kept(reports) if not cluster.is_whole
    )
    for file in (*damaged_files(reports), *damaged_clusters):
        yield f"Damaged, and left out of the history: {file}. Restore it, or delete its folder."
    if left_out:
        why = f"its selection leaves out {counted(len(left_out), 'test')} of earlier nights"
        yield f"This is not the last good night: {why}. Run those too, or accept this run."
    if absent := sorted(plan.waiting):
        yield f"VMs that were not booted, and wait their turn: {named(absent)}"
    if plan.today and plan.today.lacks_security:
        yield f"Warning: {updates.NO_SECURITY}"


def blames(reports: Path, history: History, tonight: nights.Night) -> dict[str, Blame]:
    """Return for each red test whether the cluster's changes are to blame.

    The tests for which they are come first, then the new reds. A new red needs a result of tonight
    there: this machine or Quorate may have changed.
    """
    if not (good := nights.last_good(reports, tonight.began)):
        return {}
    on_good_cluster = valid_results(reports, good.cluster)
    new_reds = history.newly(Verdict.FAIL)

    def blame_for(test: str) -> Blame:
        """Return whether the changes made `test` red, it was red before, or that is unknown."""
        if good.cluster == tonight.cluster:
            return Blame.OLD
        old = on_good_cluster.get(test)
        if old is None or (test in new_reds and old.run not in history.further):
            return Blame.UNKNOWN
        return Blame.CHANGES if history.is_worse(test, old) else Blame.OLD

    reds = history.having(Verdict.FAIL)
    by_test = {test: blame_for(history.served.get(test, test)) for test in reds}
    reds.sort(key=lambda test: (by_test[test] != Blame.CHANGES, test not in new_reds))
    return {test: by_test[test] for test in reds}


def problems(history: History, statuses: Mapping[str, int]) -> Iterator[str]:
    """Yield a line for each part of the night whose bad exit status no verdict accounts for."""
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


def _exit_status(history: History, statuses: Mapping[str, int], rows: Sequence[Row]) -> int:
    """Return the night's exit status, from its `rows` and the `statuses` of its parts."""
    bad_ends = set()
    for part, status in statuses.items():
        if any(problems(history, {part: status})):
            bad_ends.add(status)
    if Exit.FAILED in (answer(rows), *bad_ends):
        return Exit.FAILED
    if bad_ends - {Exit.OUT_OF_TIME, Exit.INVALID}:
        return Exit.LAB
    ended = {REPEAT.sub("", test) for test in ("", *history.last, *history.skipped)}
    if Exit.INVALID in bad_ends or answer(row for row in rows if row.test in ended):
        return Exit.INVALID
    if bad_ends:
        return Exit.OUT_OF_TIME
    return answer(rows) if history.last or history.left else NO_TESTS

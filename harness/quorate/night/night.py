"""A whole night, step by step, and the list of its tests."""

import fcntl
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from quorate.compare.answer import open_rows
from quorate.errors import Exit, InputError, LabError
from quorate.exploration import Exploration, new_seed
from quorate.night.answer import answer_night
from quorate.night.hours import ENDING_S, LAST_TEST_S
from quorate.night.inputs import PLUGIN, Request
from quorate.night.listing import listing
from quorate.night.morning import end_night
from quorate.night.origin import Origin, begin_night
from quorate.night.plan import NightPlan, plan_night, with_ordered_tests
from quorate.night.project import Project
from quorate.night.running import prove_night, run_night, run_tests
from quorate.progress import reporter
from quorate.project.launch import Launch
from quorate.runs.night import Night
from quorate.runs.pytest_process import ORDINARY, Ended

PYTESTS_LIST = re.compile(r"-[qv]+|--(quiet|verbose|setup-plan|fixtures|markers)")


def whole_night(
    start: Launch,
    request: Request,
    keep: int,
    proves: Sequence[str] | None,
    exploration: Exploration | None,
) -> tuple[int, str]:
    """Run a night, and return its exit status and its summary.

    `proves` are the options for `--prove`. An `exploration` takes the time that is left.
    """
    end_s = request.hours.end_s
    with _exclusive_lock(request.reports):
        night = begin_night(request, Origin.of(request))
        plan = plan_night(request, night, Project.of(start, request))
        for line in open_rows(plan.rows):
            reporter.say(line)
        statuses, explored = run_night(plan), list[str]()
        if proves is not None and {*statuses.values()} <= {*ORDINARY}:
            statuses["prove"] = prove_night(plan, proves)
        if exploration and end_s and {*statuses.values()} <= {*ORDINARY}:
            statuses["explore"], explored = _explore(exploration, plan, end_s)
        answer = answer_night(plan, statuses)
        return answer.status, end_night(plan, answer, keep, explored)


def list_tests(start: Launch, request: Request) -> tuple[int, list[str]]:
    """Return the exit status and the lines that list tonight's tests, for the cluster as it is."""
    if (origin := Origin.of(request)) and not origin.twin.exists():
        why = "the first nightly run makes it; to list tests before, write it with `quorate twin`"
        raise InputError(f"{origin.twin}: there is no twin yet; {why}")
    plan = with_ordered_tests(NightPlan(request, Night(), Project.of(start, request)))
    asks_pytest = any(map(PYTESTS_LIST.fullmatch, request.arguments))
    asked = replace(request.of_pytest, chosen=[test.id for test in plan.first()])
    status = run_tests(request.words(), asked, None) if asks_pytest or not plan.order else Exit.OK
    return status, [*listing(plan)] if plan.order else []


@contextmanager
def _exclusive_lock(reports: Path) -> Iterator[None]:
    """Keep other nightly runs out of `reports`.

    Raises:
        LabError: another one is there.
    """
    reports.mkdir(exist_ok=True)
    with (reports / ".night.lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabError(f"another nightly run writes to {reports}; wait until it ends") from None
        yield


def _explore(exploration: Exploration, plan: NightPlan, end_s: float) -> tuple[int, list[str]]:
    """Run schedules in the spare time. One that is invalid or cut short does not spoil a night."""
    plan.night.but(proves=True, cluster="").write(plan.request.reports)
    spare_s = end_s - LAST_TEST_S - time.time()
    status, lines = exploration.run(new_seed(), spare_s, more=PLUGIN, end_s=end_s - ENDING_S)
    if status == Exit.INTERRUPTED:
        raise Ended(status)
    return Exit.OK if status in (Exit.INVALID, Exit.OUT_OF_TIME) else status, lines

"""`quorate night`: it lets pytest collect, takes the steps of `night/`, and prints."""

import fcntl
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Self

from quorate.cli.output import write
from quorate.compare.answer import open_rows
from quorate.errors import Exit, InputError, LabError
from quorate.exploration import Exploration, new_seed
from quorate.gate.collecting import Collecting, take_down
from quorate.gate.labs import Labs
from quorate.judge.derived_limits import DEFAULT
from quorate.night.answer import answer_night
from quorate.night.hours import ENDING_S, LAST_TEST_S
from quorate.night.inputs import PLUGIN, Request
from quorate.night.listing import listing
from quorate.night.morning import end_night
from quorate.night.origin import Origin, begin_night
from quorate.night.plan import NightPlan, ordered, plan_night
from quorate.night.running import prove_night, run_night, run_tests
from quorate.progress import reporter
from quorate.project.launch import Launch
from quorate.runs.night import Night
from quorate.runs.pytest_process import LISTS, ORDINARY, Ended

SELECTING = ("keyword", "deselect", "ignore", "ignore_glob", "quorate_shard")
PYTESTS_LIST = re.compile(r"-[qv]+|--(quiet|verbose|setup-plan|fixtures|markers)")


class NightProject(Collecting):
    """The `Project` of `night/inputs.py`."""

    may_order: bool
    """Shards must cut the same list, and the faults of an existing cluster have their order."""
    has_own_limits: bool
    is_narrowed: bool
    labs: Labs

    @classmethod
    def of(cls, start: Launch, request: Request) -> Self | None:
        """Return None if pytest finds a mistake. The run then reports that."""
        words = [word for word in request.words() if word not in LISTS]
        found = cls(start, [*PLUGIN, *words], replace(request.of_pytest, limits_of="unchanged"))
        if found.status or not found.has_options:
            return None
        is_shard = found.config.getoption("quorate_shard", None)
        found.may_order = not (is_shard or found.settings.inventory)
        found.has_own_limits = found.settings.objectives.resolve() != DEFAULT.resolve()
        selects = any(found.config.getoption(name, None) for name in SELECTING)
        found.is_narrowed = selects or request.has_marks or not request.has_suites
        has_a_choice = found.needs_lab and found.may_order
        found.labs = Labs.for_plans([found.sides.built], found.config) if has_a_choice else Labs()
        return found

    def on_twin(self, twin: Path, request: Request) -> Self | None:
        """Return the project with the tests of another twin."""
        arguments = [*request.arguments, f"--quorate-plan={twin}"]
        return self.of(self.start, replace(request, arguments=arguments))

    def stop_lab(self) -> None:
        """Take the project's lab down."""
        take_down(self.settings.state)


def whole_night(
    start: Launch, request: Request, keep: int, proves: Sequence[str] | None, *, explore: bool
) -> int:
    """Run a night, and return its exit status. `proves` are the options for `--prove`."""
    exploration, end_s = Exploration(start, write) if explore else None, request.hours.end_s
    with _alone(request.reports):
        night = begin_night(request, Origin.of(request))
        plan = plan_night(request, night, NightProject.of(start, request))
        for line in open_rows(plan.rows):
            reporter.say(line)
        statuses, explored = run_night(plan), list[str]()
        if proves is not None and {*statuses.values()} <= {*ORDINARY}:
            statuses["prove"] = prove_night(plan, proves)
        if exploration and end_s and {*statuses.values()} <= {*ORDINARY}:
            statuses["explore"], explored = _explore(exploration, plan, end_s)
        answer = answer_night(plan, statuses)
        write(end_night(plan, answer, keep, explored))
    return answer.status


def list_tests(start: Launch, request: Request) -> int:
    """List the tests for the cluster as it is, and estimate their time."""
    if (origin := Origin.of(request)) and not origin.twin.exists():
        why = "the first nightly run makes it; to list tests before, write it with `quorate twin`"
        raise InputError(f"{origin.twin}: there is no twin yet; {why}")
    plan = ordered(NightPlan(request, Night(), NightProject.of(start, request)))
    asks_pytest = any(map(PYTESTS_LIST.fullmatch, request.arguments))
    asked = replace(request.of_pytest, chosen=[test.id for test in plan.first()])
    status = run_tests(request.words(), asked, None) if asks_pytest or not plan.order else Exit.OK
    for line in listing(plan) if plan.order else ():
        write(line)
    return status


@contextmanager
def _alone(reports: Path) -> Iterator[None]:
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

"""The VMs that tonight's twin boots. The others keep their constraints and their memory."""

from collections.abc import Collection, Mapping, Sequence
from math import inf
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.gate.choice import Candidate
from quorate.gate.twins import Twins, with_one_on_each_node
from quorate.night import files
from quorate.night.history import History
from quorate.night.inputs import Project, Request
from quorate.paths import project_at
from quorate.plan.plan import Plan
from quorate.plan.twin import FEW_GUESTS
from quorate.project.keys import keys_of
from quorate.runs.night import Night


class Smaller(NamedTuple):
    """A twin that boots only some VMs."""

    twin: Path
    project: Project
    absent: list[Candidate]
    """The tests of the other VMs."""


def smaller_twin(
    request: Request, night: Night, project: Project, history: History, concerned: Sequence[str]
) -> Smaller | None:
    """Return tonight's twin, if its VMs take turns.

    A test of the project may use any VM, and the user's own limits are for the start of all.
    """
    is_short = request.has_suites and request.hours.fit_s < inf and project.needs_lab
    is_renewed = not (request.frozen or night.untested or keys_of(project_at(request.home)).guests)
    todays = files.by_name(request.reports, night.files)
    if not (is_short and is_renewed and todays) or project.has_own_limits:
        return None
    tests, plan, reds = [*project.candidates(returns=False)], project.sides.unchanged, history.reds
    needed = [*concerned, *(test.guest for test in tests if test.guest and test.id in reds)]
    earlier = ((test, began) for test, (began, _) in history.judged.items() if began != night.began)
    booted = booted_vms(plan, needed, tests, {test: began.timestamp() for test, began in earlier})
    if booted == [*plan.guests] or any(test.is_own for test in tests):
        return None
    try:
        [twin] = Twins.of([todays], booted, request.reports, Path(plan.twin.folder)).folders
        absent = [test for test in tests if test.guest not in ("", *booted)]
        return Smaller(twin, project.on_twin(twin), absent)
    except InputError:
        return None


def booted_vms(
    plan: Plan, needed: Collection[str], tests: Sequence[Candidate], judged_s: Mapping[str, float]
) -> list[str]:
    """Return the needed VMs, and those whose last test is longest ago.

    The first VM is always booted: most tests run only for it, and their history has its name.
    """
    last_s = dict.fromkeys(plan.guests, 0.0)
    for test in (test for test in tests if test.guest):
        last_s[test.guest] = max(last_s[test.guest], judged_s.get(test.id, 0.0))
    by_age = sorted(plan.guests, key=last_s.__getitem__)
    booted = with_one_on_each_node({next(iter(plan.guests)), *needed}, plan, by_age)
    waiting = [name for name in by_age if name not in booted]
    is_due = bool(waiting) and last_s[waiting[0]] < min(last_s[name] for name in booted)
    booted.update(waiting[: max(int(is_due), FEW_GUESTS - len(booted))])
    return [name for name in plan.guests if name in booted]

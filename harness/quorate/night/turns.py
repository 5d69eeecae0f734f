"""The VMs that tonight's twin boots. The others keep their constraints and their memory."""

from collections.abc import Mapping, Sequence
from math import inf
from pathlib import Path
from typing import NamedTuple

from quorate.errors import InputError
from quorate.gate.choice import Candidate
from quorate.gate.twins import Twins
from quorate.gate.vms import Lineup
from quorate.night import files
from quorate.night.history import History
from quorate.night.inputs import Request
from quorate.night.project import Project
from quorate.paths import project_at
from quorate.plan.twin import FEW_GUESTS
from quorate.project.keys import keys_of
from quorate.runs.night import Night
from quorate.site.site import Site


class Smaller(NamedTuple):
    """A twin that boots only some VMs."""

    twin: Path
    project: Project
    absent: list[Candidate]
    """The tests of the other VMs of the project's twin."""
    waiting: list[str]
    """The VMs that are not booted."""


def smaller_twin(
    request: Request, night: Night, project: Project, history: History, concerned: Sequence[str]
) -> Smaller | None:
    """Return tonight's twin, if its VMs take turns: the night is short, or not all fit.

    A test of the project may use any VM, and the user's own limits are for the start of all.
    """
    todays = files.by_name(request.reports, night.files)
    is_renewed = not (request.frozen or night.untested or keys_of(project_at(request.home)).guests)
    if not (request.has_suites and project.needs_lab and is_renewed and todays):
        return None
    site = Site(todays)
    lineup, is_short = Lineup.of(site), request.hours.fit_s < inf
    tests, plan = [*project.candidates(returns=False)], project.sides.unchanged
    if project.has_own_limits or any(test.is_own for test in tests):
        return None
    if not lineup.vms or (lineup.fits and not is_short):
        return None
    red = (vm for vm in lineup.vms if any(_is_test_of_vm(test, vm) for test in history.reds))
    needed = [*concerned, *red, *(guest.name for guest in plan.guests.values() if guest.image)]
    earlier = ((test, began) for test, (began, _) in history.judged.items() if began != night.began)
    judged_s = {test: began.timestamp() for test, began in earlier}
    booted = booted_vms(lineup, needed, judged_s, FEW_GUESTS if is_short else lineup.most)
    if booted == [*plan.guests]:
        return None
    try:
        [twin] = Twins.of([site], booted, request.reports, Path(plan.twin.folder)).folders
    except InputError:
        return None
    absent = [test for test in tests if test.guest not in ("", *booted)]
    waiting = [name for name in lineup.vms if name not in booted]
    on_twin = project.on_twin(twin, request)
    return Smaller(twin, on_twin, absent, waiting) if on_twin else None


def booted_vms(
    lineup: Lineup, needed: Sequence[str], judged_s: Mapping[str, float], usual: int
) -> list[str]:
    """Return the `needed` VMs, and up to `usual` with those whose last test is longest ago.

    The first VM is always booted: most tests run only for it, and their history has its name.
    """
    last_s = {
        vm: max((at_s for test, at_s in judged_s.items() if _is_test_of_vm(test, vm)), default=0.0)
        for vm in lineup.vms
    }
    by_age, first = sorted(lineup.vms, key=last_s.__getitem__), next(iter(lineup.vms))
    booted = lineup.with_one_on_each_node({first, *needed} & {*lineup.vms}, by_age)
    waiting = [name for name in by_age if name not in booted]
    is_due = bool(waiting) and last_s[waiting[0]] < min(last_s[name] for name in booted)
    booted.update(waiting[: max(int(is_due), usual - len(booted))])
    fitting = lineup.first(name for name in (first, *needed, *by_age) if name in booted)
    return [name for name in lineup.vms if name in booted and name in fitting]


def _is_test_of_vm(test: str, vm: str) -> bool:
    """Return whether the id `test` has `vm` as its first parameter."""
    return f"[{vm}]" in test or f"[{vm}-" in test

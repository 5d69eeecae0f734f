"""What the gate finds out without a lab: the check of a change, its parts, and its twins."""

import os
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import NamedTuple

from quorate.changes.change import load_change
from quorate.compare.story import accepted_findings
from quorate.errors import InputError
from quorate.gate.fixes import Fixes
from quorate.gate.gating import Gating
from quorate.gate.request import Request
from quorate.gate.twins import Twins, rows_and_twins
from quorate.gate.vms import few_vms
from quorate.plan.load import profile_file
from quorate.project.options import with_project
from quorate.runs.rows import Row
from quorate.site.check.compare import Difference, both_sides, compare, one_cluster
from quorate.site.site import Site


class Prepared(NamedTuple):
    """A change before its tests."""

    rows: list[Row]
    gating: Gating | None
    """None if no test can tell both sides apart."""
    difference: Difference | None = None
    """None for a change of the plan."""
    fixes: Fixes | None = None
    why_all_vms: str = ""
    """What keeps the twins from booting only a few VMs, as `your test test_x.py::test_y`."""


def prepare(request: Request) -> Prepared:
    """Check the change of `request`, make its twins, and let pytest collect.

    Raises:
        InputError: the request has a mistake.
        Ended: pytest has found one.
    """
    if request.guests and not request.against:
        raise InputError("--guest chooses the VMs of a new twin; add --against FILES")
    change = request.change
    is_of_plan = change.endswith((".yml", ".yaml")) or (
        "=" in change and not os.path.lexists(change)
    )
    if request.against and not is_of_plan:
        return _prepare_change_of_files(request)
    return _prepare_change_of_plan(request)


def _prepare_change_of_files(request: Request) -> Prepared:
    """Check the new files against the old ones, and make a twin of each."""
    difference = compare(*both_sides([Path(request.change)], request.against))
    fixes = Fixes.of(Path(request.change), difference.old.site)

    def prepare_with_vms(vms: Sequence[str]) -> Prepared:
        """Return the gate prepared with twins of both versions that boot `vms`."""
        fixed = fixes.site if fixes else None
        rows, twins = rows_and_twins(difference, vms, request.reports, request.plan, fixed)
        gating = Gating(request.selection, "", twins, request.accepted) if twins else None
        return Prepared([*rows, *accepted_findings(difference)], gating, difference, fixes)

    versions = [difference.old.site, difference.new.site]
    return _with_few_vms(request, prepare_with_vms, versions, "", by_value=not fixes)


def _prepare_change_of_plan(request: Request) -> Prepared:
    """Prepare a change of the project's plan, or of the twin of the files in `--against`."""
    if Path(request.change).is_dir() and not Path(request.change, "plan.yml").exists():
        raise InputError(f"{request.change}: for the files of a cluster, add --against OLD")
    change = load_change(request.change)  # its mistakes are told before pytest starts
    site = Site(one_cluster(request.against)) if request.against else None

    def prepare_with_vms(vms: Sequence[str]) -> Prepared:
        """Return the gate prepared for the plan's change. A twin, if any, boots `vms`."""
        twins = Twins.of([site], vms, request.reports, request.plan) if site else None
        gating = Gating(request.selection, request.change, twins, request.accepted)
        return Prepared(gating.plan_rows(gating.sides), gating)

    if not site:
        return prepare_with_vms(())
    return _with_few_vms(request, prepare_with_vms, [site], str(change.plan), by_value=True)


def _with_few_vms(
    request: Request,
    prepare_with_vms: Callable[[Sequence[str]], Prepared],
    versions: list[Site],
    change: str,
    *,
    by_value: bool,
) -> Prepared:
    """Call `prepare_with_vms` for few VMs, and again for all if a test may need the others.

    Only pytest can tell that, and it needs a twin to collect the tests.
    """
    if request.guests:
        return prepare_with_vms(request.guests)
    options = with_project(request.selection)
    profiles = [*map(profile_file, options.values("profile"))]
    texts = [file.read_text(errors="replace") for file in profiles if file.is_file()]
    mentioning = " ".join([change, *options.values("set"), *options.others, *texts])
    vms, has_others = few_vms(versions, mentioning, by_value=by_value)
    prepared = prepare_with_vms(vms)
    if has_others and prepared.gating and (why := prepared.gating.why_any_vm):
        return prepare_with_vms(())._replace(why_all_vms=why)
    return prepared

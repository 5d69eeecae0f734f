"""The making of a twin: its VMs, its files, its plan and its limits, and what the user is told."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from quorate.errors import InputError, LabError
from quorate.judge.derived_limits import timed_limits
from quorate.plan.load import merge, plan_from
from quorate.plan.timers import Timers
from quorate.plan.twin import DRBD_9, FEW_GUESTS
from quorate.risks.risk import Risk
from quorate.site import tools
from quorate.site.check.accepted import risks_of
from quorate.site.check.check import Checked, check_site, secrets_of
from quorate.site.read.files import Files
from quorate.site.site import Site
from quorate.site.topology.topology import topology_of
from quorate.site.twin.differences import certain_failures, note_differences
from quorate.site.twin.features import lacking_features
from quorate.site.twin.machines import machines_of
from quorate.site.twin.memory import most_vms, sizes_of
from quorate.site.twin.names import with_host_names
from quorate.site.twin.notes import Notes, Topics
from quorate.site.twin.own_vm import SMALL_VM, Entries, label_of
from quorate.site.twin.placement import placement_of
from quorate.site.twin.plan_keys import (
    keys_of_cluster,
    keys_of_settings,
    keys_of_vms,
    keys_of_waits,
)
from quorate.site.twin.refusals import INSTEAD, WHOLE, Refused, reasons_to_refuse
from quorate.site.twin.servers import page_of
from quorate.site.twin.translation import as_installed, translate_files
from quorate.site.twin.versions import versions_of
from quorate.site.twin.workloads import Workload, bootable_workloads
from quorate.text import named

ON_PAGE = 12
"""Names for each sentence in the plan, and so on the first screen of a report."""


class UnknownGuest(InputError):
    """The user has named a VM that the cluster lacks."""


@dataclass(frozen=True)
class Made:
    """The files, the plan and the limits of a twin that is not yet written."""

    files: dict[str, str]
    plan: dict[str, Any]
    objectives: dict[str, Any]
    sentences: dict[str, list[str]]
    """What the README tells the user, by heading."""
    failures: Sequence[str] = ()
    """Why a power cut of the twin must fail, each with the way out."""
    timers: Timers = field(default_factory=Timers)
    """Those of its files, from which its limits follow."""
    risks: Sequence[Risk] = ()
    """What the cluster's owner has accepted."""


def limits_for(timers: Timers) -> dict[str, Any]:
    """Return the time limits that a twin's tests must keep, derived from the cluster's `timers`.

    Only the twin's user promises a time until redundancy.
    """
    classes = timed_limits(timers)
    for limits in classes.values():
        limits.get("hit", {}).pop("redundant_again_s", None)
    return {"kvm": classes}


def make(files: Files, wanted: Sequence[str] = (), own_vms: Entries | None = None) -> Made:
    """Return the twin of a site. `wanted` names the booted VMs; by default all are.

    `own_vms` has the entry of the user's own VM. It changes only what the user is told.

    Raises:
        InputError: the lab cannot build it.
        LabError: a program that reads or checks the files is missing.
    """
    return make_of_site(Site(files), wanted, own_vms or {})


def make_of_site(
    original: Site, wanted: Sequence[str], own_vms: Entries, checked: Checked | None = None
) -> Made:
    """Return the twin of the site `original`, as `make` does for files.

    `checked` saves the time of a check. It counts only if it is that of `original`.
    """
    notes = Notes()
    site = with_host_names(original, notes)
    try:
        if site.failed:
            raise tools.Failed(site.failed[0])
        if reason := next(reasons_to_refuse(site), ""):
            raise Refused(reason)
        vms, unbootable = bootable_workloads(site)
        booted = _vms_to_boot(site, vms, unbootable, wanted)
        is_of_site = checked is not None and checked.site is site
        return _build_twin(
            site, booted, unbootable, notes, own_vms, checked if is_of_site else None
        )
    except (Refused, InputError) as error:
        kind = UnknownGuest if isinstance(error, UnknownGuest) else InputError
        raise kind(secrets_of(site).hide(f"no twin of {original.files.name}: {error}")) from None
    except tools.Failed as error:
        raise LabError(secrets_of(site).hide(str(error))) from None


def guest_names(site: Site) -> list[str]:
    """Return each name by which `--guest` can choose a VM of `site`."""
    try:
        return [*_vms_by_any_name(bootable_workloads(with_host_names(site, Notes()))[0])]
    except Refused, tools.Failed:  # `make` says why
        return []


def _vms_by_any_name(vms: Sequence[Workload]) -> dict[str, Workload]:
    """Return `vms` by their names in Pacemaker, in libvirt and in the plan."""
    return {
        name: vm for vm in vms for name in (f"with-{vm.owner.id}", vm.owner.id, vm.domain, vm.name)
    }


def _vms_to_boot(
    site: Site, vms: list[Workload], unbootable: dict[str, str], wanted: Sequence[str]
) -> list[Workload]:
    """Return the `wanted` ones of `vms`, or all if none is named.

    Raises:
        Refused: one cannot be booted, or this machine holds too few.
        UnknownGuest: `wanted` has an unknown name.
    """
    for name, why in unbootable.items():
        if name in wanted or not vms:
            raise Refused(f"{name}: {why}")
    if not vms:
        way_out = INSTEAD if site.cib.whole else f"if the files are a part, {WHOLE}"
        raise Refused(f"it has only clones and fence devices, so nothing fails over; {way_out}")
    known = _vms_by_any_name(vms)
    listed = named([vm.name for vm in vms], 30)
    if unknown := [name for name in wanted if name not in known]:
        raise UnknownGuest(f"--guest {unknown[0]}: no such VM or service; name some of {listed}")
    chosen = [vm for vm in vms if not wanted or vm in map(known.get, wanted)]
    if len(chosen) > (most := most_vms(site)):
        way_out = f"choose with --guest NAME which to boot: {listed}"
        raise Refused(f"a lab on this machine holds {most} of the {len(chosen)} VMs; {way_out}")
    return chosen


def _build_twin(
    site: Site,
    vms: Sequence[Workload],
    unbootable: Mapping[str, str],
    notes: Notes,
    own_vms: Entries,
    original: Checked | None,
) -> Made:
    """Return the twin of `site` that boots `vms`. `original` is the check of `site`, if made."""
    hide = (original.secrets if original else secrets_of(site)).hide
    plan_keys = merge(machines_of(site, vms, notes), sizes_of(site, vms, notes))
    cluster_name = hide(topology_of(site, {}).name or named(site.nodes))
    plan_keys = merge(plan_keys, {"twin": {"of": cluster_name}})
    plan, versions = plan_from(plan_keys, "its plan"), versions_of(site, notes)

    files, twin, wrapper_nodes = translate_files(site, vms, unbootable, plan, notes)
    checked = check_site(as_installed(twin, plan, vms), forecast=True, with_fixes=False)
    original = original or check_site(site, forecast=True, with_fixes=False)
    note_differences(original, checked, notes)

    timers = topology_of(twin, {}).timers
    objectives = limits_for(timers)
    plan_keys["twin"] |= {
        "pages": {vm.name: page_of(vm, vm.service).model_dump() for vm in vms if vm.service},
        "replaced": notes.replaced.lines(hide, ON_PAGE),
        "left_out": notes.left_out.lines(hide, ON_PAGE),
        **keys_of_vms(site, vms, hide),
        **keys_of_settings(twin),
        "lacks": lacking_features(site, vms),
        "versions": versions,
        "stand_in_wrapper": wrapper_nodes is None,
        "wrapper_on": wrapper_nodes or [],
        "is_small": len(vms) <= FEW_GUESTS,
    }
    if DRBD_9 in files:
        plan_keys["twin"]["has_drbd_9"] = True
    for part in (placement_of(twin, vms), keys_of_cluster(twin), keys_of_waits(plan, objectives)):
        plan_keys = merge(plan_keys, part)
    planned = dict(plan_from(plan_keys, "its plan").topology.timers)
    plan_keys["twin"]["timers"] = {
        key: value for key, value in timers if value not in (0, planned[key])
    }

    by_heading = _notes_by_heading(vms, notes, own_vms, plan_keys["twin"]["unmatched"])
    sentences = {heading: topics.lines(hide) for heading, topics in by_heading.items()}
    failures = [*certain_failures(checked, [vm.id for vm in vms])]
    return Made(files, plan_keys, objectives, sentences, failures, timers, risks_of(site))


def _notes_by_heading(
    vms: Sequence[Workload], notes: Notes, own_vms: Entries, unmatched: Mapping[str, Sequence[str]]
) -> dict[str, Topics]:
    """Return the sentences of the twin's README by their heading.

    Only these name the user's image. The plan does not, since the image may go again.
    """
    for vm in vms:
        if vm.name in own_vms:
            label = label_of(vm.name, vm.id)
            notes.replaced.remove(SMALL_VM, label)
            notes.own.add(label, f"a copy of {own_vms[vm.name]['image']}")
    of_images = Topics()
    for name in own_vms or unmatched:
        for sentence in unmatched.get(name, ()):
            of_images.add(sentence, name)
    by_heading = {"Your own": notes.own, "Replaced": notes.replaced, "Left out": notes.left_out}
    if of_images.lines(str):
        heading = "Your own VM in the lab" if own_vms else "Before you copy a disk for an own VM"
        by_heading[heading] = of_images
    return by_heading

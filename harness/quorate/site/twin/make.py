"""Makes the files of a twin, and lets Pacemaker's and DRBD's programs check them."""

from collections.abc import Mapping, Sequence
from copy import deepcopy
from dataclasses import dataclass, field
from math import ceil
from typing import Any

from quorate.errors import InputError, LabError
from quorate.judge.derived_limits import timed_limits
from quorate.plan.load import merge, nested, plan_from
from quorate.plan.plan import Plan
from quorate.plan.timers import Timers
from quorate.plan.twin import CIB, COROSYNC, DRBD, DRBD_9, FEW_GUESTS
from quorate.risks.risk import Risk
from quorate.site import tools
from quorate.site.check.accepted import risks_of
from quorate.site.check.check import Checked, check_site, secrets_of
from quorate.site.pacemaker.scheduler_input import set_option
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.site import Site
from quorate.site.topology.settings import mixed_in, settings_of
from quorate.site.topology.topology import topology_of
from quorate.site.twin.cib import cib_of, with_ties_broken
from quorate.site.twin.corosync import corosync_of
from quorate.site.twin.differences import certain_failures, note_differences
from quorate.site.twin.disks import note_unused_replicas
from quorate.site.twin.drbd import drbd_of, wrapper_of
from quorate.site.twin.features import lacking
from quorate.site.twin.machines import machines_of
from quorate.site.twin.memory import most_vms, sizes_of
from quorate.site.twin.names import with_host_names
from quorate.site.twin.notes import Notes, Topics
from quorate.site.twin.own_vm import SMALL_VM, Entries, devices_of, label_of
from quorate.site.twin.placement import placement_of, unsettled
from quorate.site.twin.reading import read_back
from quorate.site.twin.refusals import INSTEAD, WHOLE, Refused, reasons
from quorate.site.twin.servers import page_of
from quorate.site.twin.syntax import text_of
from quorate.site.twin.systems import PACEMAKER
from quorate.site.twin.unmatched import unmatched
from quorate.site.twin.versions import versions_of
from quorate.site.twin.workloads import Workload, candidates
from quorate.storage.catalogue import storage_of
from quorate.text import named

ON_PAGE = 12
"""Names for each sentence in the plan, and so on the first screen of a report."""
DOMAIN = """<domain type="kvm"><name>{vm.domain}</name><devices><disk>
<driver cache="{vm.disk.cache}" error_policy="{vm.disk.error_policy}"/><source dev="{path}"/>
</disk></devices></domain>"""
WHY = "`quorate check` says why"
PROBES = {"echo_period_ms": 96, "write_period_ms": 192}
"""At the moments of the reads, so that a VM wakes once for all. With the periods of hardware, the
probes of three VMs take two thirds of an emulated node."""


class UnknownGuest(InputError):
    """The user has named a VM that the cluster lacks."""


@dataclass(frozen=True)
class Made:
    """A twin that is not yet written."""

    files: dict[str, str]
    plan: dict[str, Any]
    objectives: dict[str, Any]
    told: dict[str, list[str]]
    """Sentences for the user, by their heading."""
    failures: Sequence[str] = ()
    """Why a power cut of the twin must fail, each with the way out."""
    timers: Timers = field(default_factory=Timers)
    """Those of its files, from which its limits follow."""
    risks: Sequence[Risk] = ()
    """What the cluster's owner has accepted."""


def limits_for(timers: Timers) -> dict[str, Any]:
    """Return the objectives of a twin. Only its user promises a time until redundancy."""
    classes = timed_limits(timers)
    for limits in classes.values():
        limits.get("hit", {}).pop("redundant_again_s", None)
    return {"kvm": classes}


def make(files: Files, wanted: Sequence[str] = (), own: Entries | None = None) -> Made:
    """Return the twin of a site. `wanted` names the booted VMs; by default all are.

    `own` has the entry of the user's own VM. It changes only what the user is told.

    Raises:
        InputError: the lab cannot build it.
        LabError: a program that reads or checks the files is missing.
    """
    return make_of_site(Site(files), wanted, own or {})


def make_of_site(
    original: Site, wanted: Sequence[str], own: Entries, checked: Checked | None = None
) -> Made:
    """Return the twin of a site that has been read, as `make` does.

    `checked` saves the time of a check. It counts only if it is that of `original`.
    """
    notes = Notes()
    site = with_host_names(original, notes)
    try:
        if site.failed:
            raise tools.Failed(site.failed[0])
        if reason := next(reasons(site), ""):
            raise Refused(reason)
        vms, others = candidates(site)
        booted = _chosen(site, vms, others, wanted)
        is_of_site = checked is not None and checked.site is site
        return _made(site, booted, others, notes, own, checked if is_of_site else None)
    except (Refused, InputError) as error:
        kind = UnknownGuest if isinstance(error, UnknownGuest) else InputError
        raise kind(secrets_of(site).hide(f"no twin of {original.files.name}: {error}")) from None
    except tools.Failed as error:
        raise LabError(secrets_of(site).hide(str(error))) from None


def guest_names(site: Site) -> list[str]:
    """Return all names that `wanted` may have."""
    try:
        return [*_by_name(candidates(with_host_names(site, Notes()))[0])]
    except Refused, tools.Failed:  # `make` says why
        return []


def _by_name(vms: Sequence[Workload]) -> dict[str, Workload]:
    return {
        name: vm for vm in vms for name in (f"with-{vm.owner.id}", vm.owner.id, vm.domain, vm.name)
    }


def _chosen(
    site: Site, vms: list[Workload], others: dict[str, str], wanted: Sequence[str]
) -> list[Workload]:
    for name, why in others.items():
        if name in wanted or not vms:
            raise Refused(f"{name}: {why}")
    if not vms:
        way_out = INSTEAD if site.cib.whole else f"if the files are a part, {WHOLE}"
        raise Refused(f"it has only clones and fence devices, so nothing fails over; {way_out}")
    known = _by_name(vms)
    listed = named([vm.name for vm in vms], 30)
    if unknown := [name for name in wanted if name not in known]:
        raise UnknownGuest(f"--guest {unknown[0]}: no such VM or service; name some of {listed}")
    chosen = [vm for vm in vms if not wanted or vm in map(known.get, wanted)]
    if len(chosen) > (most := most_vms(site)):
        way_out = f"choose with --guest NAME which to boot: {listed}"
        raise Refused(f"a lab on this machine holds {most} of the {len(chosen)} VMs; {way_out}")
    return chosen


def _made(
    site: Site,
    vms: Sequence[Workload],
    others: Mapping[str, str],
    notes: Notes,
    own: Entries,
    original: Checked | None,
) -> Made:
    hide = (original.secrets if original else secrets_of(site)).hide
    raw = merge(machines_of(site, vms, notes), sizes_of(site, vms, notes))
    raw = merge(raw, {"twin": {"of": hide(topology_of(site, {}).name or named(site.nodes))}})
    plan, versions = plan_from(raw, "its plan"), versions_of(site, notes)
    files = {
        CIB: cib_of(site, vms, plan, notes),
        COROSYNC: corosync_of(site, plan, notes),
        **drbd_of(site, plan, notes),
    }
    of_9 = {DRBD_9: files.pop(DRBD_9)} if DRBD_9 in files else {}
    wrapper_on, own_wrapper = wrapper_of(site, plan, files[DRBD], notes)
    _note_unreal(site, vms, others, notes)
    _verify(files, plan)
    sbd = {"sbd": f"SBD_WATCHDOG_TIMEOUT={plan.fencing.watchdog_s}"} if "sbd" in plan.stack else {}
    twin = read_back(files | sbd | own_wrapper)
    for drbd in twin.drbds:
        if name := drbd.against_protocol:
            conflict = f"{name} of {drbd.name} with protocol {drbd.protocol}"
            raise Refused(f"DRBD refuses {conflict}; {WHY}")
    if any(unsettled(twin, vms)):
        files[CIB] = with_ties_broken(files[CIB], plan.data_nodes[0].name, notes)
        twin = read_back(files | sbd | own_wrapper)
    if why := next(unsettled(twin, vms), ""):
        raise Refused(f"{why}; {WHY}, and --guest chooses others")
    topology, settings = topology_of(twin, {}), settings_of(twin)
    objectives = limits_for(topology.timers)
    checked = check_site(_as_installed(twin, plan, vms), forecast=True, with_fixes=False)
    original = original or check_site(site, forecast=True, with_fixes=False)
    note_differences(original, checked, notes)
    raw["twin"] |= {
        "pages": {vm.name: page_of(vm, vm.service).model_dump() for vm in vms if vm.service},
        "replaced": notes.replaced.lines(hide, ON_PAGE),
        "left_out": notes.left_out.lines(hide, ON_PAGE),
        "disks": {vm.name: vm.disk.model_dump(exclude_defaults=True) for vm in vms},
        "devices": {
            vm.name: devices_of(one) for vm in vms if (one := site.definition_of(vm.owner))
        },
        "unmatched": {vm.name: [*map(hide, found)] for vm in vms if (found := unmatched(site, vm))},
        "ping_attribute": topology.ping_attribute,
        "tie_breaker": topology.quorum.tie_breaker,
        "as_read": settings,
        "mixed": mixed_in(twin, settings),
        "lacks": lacking(site, vms),
        "versions": versions,
        "stand_in_wrapper": wrapper_on is None,
        "wrapper_on": wrapper_on or [],
        "is_small": len(vms) <= FEW_GUESTS,
        **({"has_drbd_9": True} if of_9 else {}),
    }
    for part in (placement_of(twin, vms), _facts(twin), _timings(plan, objectives)):
        raw = merge(raw, part)
    planned = dict(plan_from(raw, "its plan").topology.timers)
    raw["twin"]["timers"] = {
        key: value for key, value in topology.timers if value not in (0, planned[key])
    }
    told = _told(vms, notes, own, raw["twin"]["unmatched"])
    lines = {title: topics.lines(hide) for title, topics in told.items()}
    failures = [*certain_failures(checked, [vm.id for vm in vms])]
    return Made(
        files | of_9 | own_wrapper,
        raw,
        objectives,
        lines,
        failures,
        topology.timers,
        risks_of(site),
    )


def _note_unreal(
    site: Site, vms: Sequence[Workload], others: Mapping[str, str], notes: Notes
) -> None:
    for name, why in others.items():
        notes.left_out.add(f"Not real, because {why.partition(';')[0]}", name)
    note_unused_replicas(site, [vm.replica for vm in vms if vm.replica], notes)


def _told(
    vms: Sequence[Workload], notes: Notes, own: Entries, lacks: Mapping[str, Sequence[str]]
) -> dict[str, Topics]:
    """Return the sentences by their heading. The plan names no image, since that may go again."""
    for vm in (vm for vm in vms if vm.name in own):
        notes.replaced.remove(SMALL_VM, label := label_of(vm.name, vm.id))
        notes.own.add(label, f"a copy of {own[vm.name]['image']}")
    images = Topics()
    for name in (name for name in own or lacks if name in lacks):
        for sentence in lacks[name]:
            images.add(sentence, name)
    told = {"Your own": notes.own, "Replaced": notes.replaced, "Left out": notes.left_out}
    heading = "Your own VM in the lab" if own else "Before you copy a disk for an own VM"
    return told | ({heading: images} if images.lines(str) else {})


def _as_installed(twin: Site, plan: Plan, vms: Sequence[Workload]) -> Site:
    """Return the twin with what only its nodes will have: a version, and the VMs' definitions."""
    root = deepcopy(twin.cib.root)
    set_option(root, "dc-version", PACEMAKER[plan.release])
    sources = [
        Source(CIB, "cib", text_of(root)),
        *twin.files.of("corosync", "drbd", "sbd", "wrapper"),
    ]
    for vm in (vm for vm in vms if vm.domain):
        path = vm.disk.path(storage_of(plan.topology).device_of(plan.volumes[vm.volume]), vm.name)
        sources.append(Source(f"{vm.name}.xml", "guest", DOMAIN.format(vm=vm, path=path)))
    return Site(Files("the twin", sources))


def _verify(files: Mapping[str, str], plan: Plan) -> None:
    for error in tools.verify(files[CIB].encode()):
        if not error.startswith(("Ignoring", "Using default", "Resetting")):  # as on the site
            raise Refused(f"crm_verify refuses its CIB ({error}); {WHY}")
    if files[DRBD]:
        for _, error in next(tools.drbd_complaints(files[DRBD], plan.data_nodes[0].name)):
            raise Refused(f"DRBD 8.4 refuses an option ({' '.join(error.split())}); correct it")


def _facts(twin: Site) -> dict[str, Any]:
    topology = topology_of(twin, {})
    devices = {name: one.model_dump(mode="json") for name, one in topology.fencing.devices.items()}
    fencing: dict[str, object] = {"fencing.devices": devices, "fencing.per_node": False}
    if topology.fencing.watchdog_s:  # a plan lists only the devices that switch power
        fencing = {"fencing.delay_s": max(one["delay_s"] for one in devices.values())}
    return nested({**settings_of(twin), **fencing, "ping.enabled": topology.ping_rule})


def _timings(plan: Plan, objectives: dict[str, Any]) -> dict[str, Any]:
    """Let a test wait for longer than any limit."""
    hits = (of["hit"] for of in objectives["kvm"].values() if "hit" in of)
    usual = plan.at("timings.kvm")
    patience_s = max(usual.patience_s, 30 + max(ceil(hit["writes"]["longest_s"]) for hit in hits))
    rejoin_s = usual.rejoin_patience_s + patience_s - usual.patience_s
    return {"timings": {"kvm": PROBES | {"patience_s": patience_s, "rejoin_patience_s": rejoin_s}}}

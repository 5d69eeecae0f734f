"""Makes the files of a twin, and lets Pacemaker's and DRBD's programs check them."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.errors import InputError, LabError
from quorate.plan.load import merge, plan_from, profile_file
from quorate.plan.plan import Plan
from quorate.plan.strict_yaml import content
from quorate.plan.twin import CIB, COROSYNC, DRBD
from quorate.site import tools
from quorate.site.check import check_site, secrets_of
from quorate.site.limits import limits_of
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.settings import nested, settings_of
from quorate.site.simulation import present
from quorate.site.site import Site
from quorate.site.topology import topology_of
from quorate.site.twin.cib import cib_of, with_ties_broken
from quorate.site.twin.corosync import corosync_of
from quorate.site.twin.drbd import drbd_of
from quorate.site.twin.machines import machines_of, most_vms
from quorate.site.twin.notes import Notes
from quorate.site.twin.refusals import INSTEAD, WHOLE, Refused, reasons
from quorate.site.twin.vms import Vm, candidates
from quorate.site.unchecked import named

KINDS = {CIB: "cib", COROSYNC: "corosync", DRBD: "drbd", "sbd": "sbd"}
ON_PAGE = 12
"""Names for each sentence in the plan, and so on the first screen of a report."""
WHY = "`quorate check` says why"


@dataclass(frozen=True)
class Made:
    """A twin that is not yet written."""

    files: dict[str, str]
    plan: dict[str, Any]
    objectives: dict[str, Any]
    told: dict[str, list[str]]
    """Sentences for the user, by their heading."""


def make(files: Files, wanted: Sequence[str] = ()) -> Made:
    """Return the twin of a site. `wanted` names the real VMs; by default all are.

    Raises:
        InputError: the lab cannot build it.
        LabError: a program that reads or checks the files is missing.
    """
    site = Site(files)
    hide = secrets_of(site).hide
    try:
        for failure in site.failed:
            raise tools.Failed(failure)
        for reason in reasons(site):
            raise Refused(reason)
        vms, others = candidates(site)
        return _made(site, _chosen(site, vms, others, wanted), others)
    except (Refused, InputError) as error:
        raise InputError(hide(f"no twin of {files.name}: {error}")) from None
    except tools.Failed as error:
        raise LabError(hide(str(error))) from None


def read_back(files: Mapping[str, str]) -> Site:
    """Return the site that files of a twin describe."""
    return Site(Files("the twin", [Source(n, KINDS[n], text) for n, text in files.items()]))


def _chosen(site: Site, vms: list[Vm], others: dict[str, str], wanted: Sequence[str]) -> list[Vm]:
    for name, why in others.items():
        if name in wanted or not vms:
            raise Refused(f"{name}: {why}")
    if not vms:
        way_out = INSTEAD if site.cib.find("constraints/*") else f"if they are a part, {WHOLE}"
        raise Refused(
            f"the files have no VM, and no service on a promoted DRBD resource; {way_out}"
        )
    known = {name: vm for vm in vms for name in (vm.owner.id, vm.domain, vm.name)}
    listed = named([vm.name for vm in vms], 30)
    for name in (name for name in wanted if name not in known):
        raise Refused(f"--guest {name}: no such VM; name some of {listed}")
    chosen = [vm for vm in vms if not wanted or vm in map(known.get, wanted)]
    if len(chosen) > (most := most_vms(site)):
        way_out = f"choose with --guest NAME which are real: {listed}"
        raise Refused(f"a lab on this machine holds {most} of the {len(chosen)} VMs; {way_out}")
    return chosen


def _made(site: Site, vms: Sequence[Vm], others: Mapping[str, str]) -> Made:
    notes, hide = Notes(), secrets_of(site).hide
    raw = machines_of(site, vms, notes)
    raw = merge(raw, {"twin": {"of": hide(topology_of(site, {}).name or named(site.nodes))}})
    plan = plan_from(raw, "its plan")
    files = {
        CIB: cib_of(site, vms, plan, notes),
        COROSYNC: corosync_of(site, plan, notes),
        DRBD: drbd_of(site, plan, notes),
    }
    for name, why in others.items():
        notes.left_out.add(f"No real VM, because {why.partition(';')[0]}", name)
    for error in check_site(site, forecast=False).of("error"):
        notes.left_out.add("A test may not show these errors of `quorate check`", error.rule.name)
    _verify(files, plan)
    sbd = {"sbd": f"SBD_WATCHDOG_TIMEOUT={plan.fencing.watchdog_s}"} if "sbd" in plan.stack else {}
    twin = read_back(files | sbd)
    if not all(vm.id in present(twin).running for vm in vms):
        files[CIB] = with_ties_broken(files[CIB], plan.data_nodes[0].name, notes)
        twin = read_back(files | sbd)
    objectives = limits_of(twin)
    raw["twin"] |= {
        "replaced": notes.replaced.lines(hide, ON_PAGE),
        "left_out": notes.left_out.lines(hide, ON_PAGE),
        "disks": {vm.name: vm.disk.model_dump(exclude_defaults=True) for vm in vms},
        "as_read": settings_of(twin),
    }
    for part in (_placement(twin, vms), _facts(twin), _timings(plan, objectives)):
        raw = merge(raw, part)
    plan_from(raw, "its plan")
    told = {"Your own": notes.own, "Replaced": notes.replaced, "Left out": notes.left_out}
    return Made(files, raw, objectives, {title: one.lines(hide) for title, one in told.items()})


def _verify(files: Mapping[str, str], plan: Plan) -> None:
    for error in tools.verify(files[CIB].encode()):
        if not error.startswith(("Ignoring", "Using default", "Resetting")):  # as on the site
            raise Refused(f"crm_verify refuses its CIB ({error}); {WHY}")
    if files[DRBD]:
        for _, error in next(tools.drbd_complaints(files[DRBD], plan.data_nodes[0].name)):
            raise Refused(f"DRBD 8.4 refuses an option ({' '.join(error.split())}); correct it")


def _placement(twin: Site, vms: Sequence[Vm]) -> dict[str, Any]:
    """Return where each VM starts. A twin that would never settle is refused now."""
    state = present(twin)
    for vm in vms:
        hosts = state.running.get(vm.id)
        if not hosts:
            raise Refused(f"{vm.id} would run nowhere; {WHY}, and --guest chooses other VMs")
        for one in vm.storage:
            if hosts[0] not in state.running.get(one.id, ()):
                raise Refused(f"{vm.id} would start on {hosts[0]} without {one.id}; {WHY}")
            if one.type == "drbd" and len(state.active[one.id]) < 2:
                raise Refused(f"{one.id} would run on one node only; {WHY}")
    return {"guests": {vm.name: {"prefers": state.running[vm.id][0]} for vm in vms}}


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
    patience_s = max(usual.patience_s, 30 + max(hit["writes"]["longest_s"] for hit in hits))
    rejoin_s = usual.rejoin_patience_s + patience_s - usual.patience_s
    measured = content(profile_file("hardware-timers"), Plan)["timings"]["kvm"]
    return {
        "timings": {"kvm": measured | {"patience_s": patience_s, "rejoin_patience_s": rejoin_s}}
    }

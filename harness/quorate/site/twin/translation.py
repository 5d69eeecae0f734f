"""The files of a twin together. Pacemaker's and DRBD's own programs must accept them."""

from collections.abc import Mapping, Sequence
from copy import deepcopy

from quorate.plan.plan import Plan
from quorate.plan.twin import CIB, COROSYNC, DRBD, DRBD_9
from quorate.site import tools
from quorate.site.pacemaker.scheduler_input import set_option
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.site.site import Site
from quorate.site.twin.cib import cib_of, with_ties_broken
from quorate.site.twin.corosync import corosync_of
from quorate.site.twin.disks import note_unused_replicas
from quorate.site.twin.drbd import drbd_of, wrapper_of
from quorate.site.twin.notes import Notes
from quorate.site.twin.placement import reasons_not_to_settle
from quorate.site.twin.reading import read_back
from quorate.site.twin.refusals import Refused
from quorate.site.twin.syntax import text_of
from quorate.site.twin.systems import PACEMAKER
from quorate.site.twin.workloads import Workload
from quorate.storage.catalogue import storage_of

DOMAIN = """<domain type="kvm"><name>{vm.domain}</name><devices><disk>
<driver cache="{vm.disk.cache}" error_policy="{vm.disk.error_policy}"/><source dev="{path}"/>
</disk></devices></domain>"""
WHY = "`quorate check` says why"


def translate_files(
    site: Site, vms: Sequence[Workload], unbootable: Mapping[str, str], plan: Plan, notes: Notes
) -> tuple[dict[str, str], Site, list[str] | None]:
    """Translate the configuration of `site` into the twin's CIB, corosync.conf and DRBD files.

    Return them by name, the site that they describe, and the nodes of `wrapper_of`.

    Raises:
        Refused: Pacemaker or DRBD would refuse the files, or a VM would not start.
    """
    files = {
        CIB: cib_of(site, vms, plan, notes),
        COROSYNC: corosync_of(site, plan, notes),
        **drbd_of(site, plan, notes),
    }
    file_of_9 = {DRBD_9: files.pop(DRBD_9)} if DRBD_9 in files else {}
    wrapper_nodes, wrapper = wrapper_of(site, plan, files[DRBD], notes)
    _note_unbooted(site, vms, unbootable, notes)
    _verify_files(files, plan)
    sbd = {"sbd": f"SBD_WATCHDOG_TIMEOUT={plan.fencing.watchdog_s}"} if "sbd" in plan.stack else {}
    twin = read_back(files | sbd | wrapper)
    for drbd in twin.drbds:
        if name := drbd.against_protocol:
            conflict = f"{name} of {drbd.name} with protocol {drbd.protocol}"
            raise Refused(f"DRBD refuses {conflict}; {WHY}")
    if any(reasons_not_to_settle(twin, vms)):
        files[CIB] = with_ties_broken(files[CIB], plan.data_nodes[0].name, notes)
        twin = read_back(files | sbd | wrapper)
    if why := next(reasons_not_to_settle(twin, vms), ""):
        raise Refused(f"{why}; {WHY}, and --guest chooses others")
    return files | file_of_9 | wrapper, twin, wrapper_nodes


def as_installed(twin: Site, plan: Plan, vms: Sequence[Workload]) -> Site:
    """Return `twin` as its nodes will show it: with a dc-version and the VMs' definitions."""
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


def _note_unbooted(
    site: Site, vms: Sequence[Workload], unbootable: Mapping[str, str], notes: Notes
) -> None:
    """Note the VMs that the lab cannot boot, and the replicas that no test writes to."""
    for name, why in unbootable.items():
        notes.left_out.add(f"This is not booted, because {why.partition(';')[0]}", name)
    note_unused_replicas(site, [vm.replica for vm in vms if vm.replica], notes)


def _verify_files(files: Mapping[str, str], plan: Plan) -> None:
    """Raise `Refused` if crm_verify or drbdadm rejects the twin's `files`."""
    for error in tools.verify(files[CIB].encode()):
        if not error.startswith(("Ignoring", "Using default", "Resetting")):  # as on the site
            raise Refused(f"crm_verify refuses its CIB ({error}); {WHY}")
    if files[DRBD]:
        for _, error in next(tools.drbd_complaints(files[DRBD], plan.data_nodes[0].name)):
            raise Refused(f"DRBD 8.4 refuses an option ({' '.join(error.split())}); correct it")

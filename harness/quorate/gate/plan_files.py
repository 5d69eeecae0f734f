"""The files that a cluster with some plan would have, so that the check can read a plan."""

from collections.abc import Iterator

from lxml import etree

from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes
from quorate.plan.twin import CIB, COROSYNC
from quorate.site.read.files import Files
from quorate.site.read.source import Source
from quorate.storage.catalogue import storage_of

DOMAIN = '<domain type="kvm"><name>{}</name><memory unit="MiB">{}</memory>{}</domain>'
DISK = """<devices><disk><driver cache="{0.cache}" error_policy="{0.error_policy}"/>
<source dev="{1}"/></disk></devices>"""


def files_of(plan: Plan, cib: str, corosync: str, drbd: dict[str, str]) -> Files:
    """Return the files that the lab loads, with the real sizes of all VMs and nodes."""
    root = etree.fromstring(cib.encode())
    for primitive in root.iter("primitive"):
        if primitive.get("id") in plan.twin.others_mib:
            primitive.attrib.update({"provider": "heartbeat", "type": "VirtualDomain"})
    sources = [
        Source(CIB, "cib", etree.tostring(root, encoding="unicode")),
        Source(COROSYNC, "corosync", corosync),
        *(Source(name, "drbd", text) for name, text in drbd.items() if text),
    ]
    return Files("the plan", [*sources, *_files_of_machines(plan)])


def _files_of_machines(plan: Plan) -> Iterator[Source]:
    """Yield a definition for each VM of `plan`, a meminfo for each node, and SBD's settings."""
    for vm in plan.vms:
        disk = plan.disk_of(vm)
        path = disk.path(storage_of(plan.topology).device_of(plan.volumes[vm.volume]), vm.name)
        text = DOMAIN.format(vm.domain, vm.memory_mib, DISK.format(disk, path))
        yield Source(f"{vm.name}.xml", "guest", text)
    for name, mib in plan.twin.others_mib.items():
        yield Source(f"{name}.xml", "guest", DOMAIN.format(name, mib, ""))
    for node in plan.data_nodes:
        if Sizes(plan).room_mib(node):
            yield Source(f"{node.name}/meminfo", "meminfo", f"MemTotal: {node.memory_mib} MiB")
    if "sbd" in plan.stack:
        yield Source("sbd", "sbd", f"SBD_WATCHDOG_TIMEOUT={plan.fencing.watchdog_s}")

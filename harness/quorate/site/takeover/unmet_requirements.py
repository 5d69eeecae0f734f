"""What a node lacks of that which a resource needs there. See `start_requirements.py`."""

from collections.abc import Collection, Iterator
from functools import partial
from typing import Literal, NamedTuple

from quorate.site.names import quotable
from quorate.site.once import once
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.hypervisor import Capabilities, machine_of
from quorate.site.read.source import Place
from quorate.site.read.xml import Guest
from quorate.site.remedy import Code
from quorate.site.site import Site
from quorate.site.takeover import server_starts, start_requirements
from quorate.site.takeover.start_requirements import Want

Kind = Literal["file", "program", "interface", "network", "hardware", "start"]
KINDS: dict[str, Kind] = {
    "path": "file",
    "agent": "program",
    "unit": "program",
    "interface": "interface",
    "network": "network",
    "address": "interface",
}
KNOWN_AGENTS = ("ocf:heartbeat:", "ocf:pacemaker:", "ocf:linbit:", "systemd:", "lsb:", "service:")
UNTOLD = ("iscsi", "rbd", "ZFS", "nvme", "multipath")
"""Agents whose parameters do not tell which paths they make."""


class Lack(NamedTuple):
    """Why a resource does not start on a node."""

    kind: Kind
    name: str
    why: str
    place: Place


@once
def hypervisors(site: Site) -> dict[str, Capabilities]:
    """Return libvirt on each node that was read."""
    return {node: Capabilities(running) for node, running in site.running.items()}


@once
def every(site: Site) -> dict[tuple[Resource, str], list[Lack]]:
    """Return what each resource lacks on each node that was read."""
    return {
        (resource, node): lacks
        for resource in site.resources
        for node in site.running
        if (lacks := _lacks_on_node(site, resource, node))
    }


def _lacks_on_node(site: Site, resource: Resource, node: str) -> list[Lack]:
    """Return what `node` lacks for `resource`, or else why its server would not start there."""
    lacks = [*of_wants(site, resource, start_requirements.of(site, resource, node), node)]
    if definition := start_requirements.definition_on(site, resource, node):
        lacks += of_guest(site, resource, definition, node)
    if lacks:  # a missing file fails the server's test too
        return lacks
    refusals = server_starts.refusals(site, resource, node, partial(may_appear, site, resource))
    return [Lack("start", "", why, place) for why, place in dict.fromkeys(refusals)]


def of_wants(site: Site, resource: Resource, wanted: list[Want], node: str) -> Iterator[Lack]:
    """Yield which of the `wanted` things `node` is known to lack."""
    for want in wanted:
        if why := _why_missing(site, resource, want, node):
            kind = "program" if want.noun == "emulator" else KINDS[want.kind]
            name = Code(f"the network of {want.name}") if want.kind == "address" else want.name
            yield Lack(kind, name, why, want.place)


def _why_missing(site: Site, resource: Resource, want: Want, node: str) -> str:
    """Return a sentence if the outputs of `node` show that it lacks `want`, or else ""."""
    running, name = site.running[node], quotable(want.name)
    if want.kind == "interface":
        is_missing = bool(running.interfaces) and want.name not in running.interfaces
    elif want.kind == "address":  # without `nic`, the agent finds the interface by a route
        routed = {member: seen.is_on_link(want.name) for member, seen in site.running.items()}
        is_missing = "routes" in running.outputs and not routed[node] and any(routed.values())
    elif want.kind == "network":
        is_missing = "virsh-net-list" in running.outputs and want.name not in running.networks(
            "active"
        )
        name = f"{name} running"
    elif want.kind == "unit":
        state = (
            running.units[want.name]["LoadState"].text if want.name in running.units else "loaded"
        )
        if state not in ("loaded", "not-found"):
            return f"the unit {name} is {state} on {node}"
        is_missing = state == "not-found"
    else:
        state, target, _ = running.paths.get(want.name, ("", "", ""))
        may_come = want.kind == "path" and may_appear(site, resource, target)
        is_missing = state == "missing" and not may_come
    return f"{node} has no {want.noun} {name}" if is_missing else ""


def may_appear(site: Site, resource: Resource, path: str) -> bool:
    """Return whether `path` may come into being when a resource starts before `resource`."""
    if start_requirements.is_on_storage(site, path):
        return True
    volumes = (*storage_dependencies.VOLUMES, "drbd")
    has_devices = any(leader.type in volumes for leader in _earlier_resources(site, resource))
    is_device = path.startswith(("/dev/disk/", "/dev/mapper/", "/dev/md"))
    return (has_devices and is_device) or follows_untold_storage(site, resource)


def follows_untold_storage(site: Site, resource: Resource) -> bool:
    """Return whether `resource` starts after a resource that may provide unknown paths."""
    return any(
        leader.type in UNTOLD
        or leader.type.endswith(".mount")
        or not leader.agent.startswith(KNOWN_AGENTS)
        for leader in _earlier_resources(site, resource)
    )


def _earlier_resources(site: Site, resource: Resource) -> list[Resource]:
    """Return the resources that start before `resource`, but no plain clones."""
    leaders = (site.cib.resources[end.id] for end in site.constraints.orders.leaders(resource.id))
    return [leader for leader in leaders if leader.is_promotable or not leader.is_clone]


def of_guest(site: Site, resource: Resource, guest: Guest, node: str) -> Iterator[Lack]:
    """Yield why a node's libvirt, CPU or memory do not take a VM."""
    if guest.root.get("type") not in ("kvm", "qemu"):
        return
    libvirt, place = hypervisors(site)[node], guest.place
    if libvirt.is_absent:
        yield Lack("program", "libvirtd", f"libvirt does not run on {node}", place)
    elif libvirt.runs_type(guest) is False:
        what = "KVM" if guest.root.get("type") == "kvm" else "QEMU"
        yield Lack("hardware", what, f"{node} has no {what}", place)
    elif libvirt.has_machine(guest) is False:
        machine = quotable(machine_of(guest))
        yield Lack("hardware", machine, f"QEMU on {node} has no machine type {machine}", place)
    if (lacking := libvirt.cpu_refusal(guest)) and not _runs_despite_cpu_refusal(
        site, resource, guest
    ):
        yield Lack("hardware", "CPU", f"the CPU of {node} lacks {lacking}", place)
    yield from _memory_lacks(site, guest, node)


def _runs_despite_cpu_refusal(site: Site, resource: Resource, guest: Guest) -> bool:
    """Return whether the VM runs with this CPU model on a node whose libvirt refuses it too.

    libvirt's comparison is stricter than a start, as for `svm` in the model qemu64.
    """
    node, live = start_requirements.running_guests(site).get(resource, ("", guest))
    is_same = live.root.findtext("cpu/model") == guest.root.findtext("cpu/model")
    return bool(node and is_same and hypervisors(site)[node].cpu_refusal(guest))


def _memory_lacks(site: Site, guest: Guest, node: str) -> Iterator[Lack]:
    """Yield a lack if `guest` alone is larger than the memory or the huge pages of `node`."""
    total_kib = site.meminfo(node, "MemTotal")
    what, room_mib = "memory and swap", (total_kib + site.meminfo(node, "SwapTotal")) >> 10
    if guest.root.find("memoryBacking/hugepages") is not None:
        usual_kib = site.meminfo(node, "HugePages_Total") * site.meminfo(node, "Hugepagesize")
        what, room_mib = "huge pages", max(usual_kib, site.meminfo(node, "Hugetlb")) >> 10
    if total_kib and guest.maximum_mib > room_mib:
        why = f"{node} has {room_mib} MiB of {what}, and it needs {guest.maximum_mib} MiB"
        yield Lack("hardware", what, why, guest.place)


def unasked(site: Site, resource: Resource, node: str) -> Iterator[str]:
    """Yield the name of each need of `resource` of which it is not known whether `node` has it."""
    running = site.running[node]
    known: dict[str, Collection[str]] = {
        "path": running.paths,
        "agent": running.paths,
        "unit": running.units,
    }
    for want in start_requirements.of(site, resource, node):
        if want.kind in known and want.name not in known[want.kind]:
            yield quotable(want.name)
    guest, libvirt = start_requirements.definition_on(site, resource, node), hypervisors(site)[node]
    if guest and not libvirt.is_absent:
        if libvirt.has_machine(guest) is None:
            yield "its machine type"
        if libvirt.cpu_refusal(guest) is None:
            yield "its CPU"

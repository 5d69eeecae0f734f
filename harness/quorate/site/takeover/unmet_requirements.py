"""What a node lacks of that which a resource needs there. See `wants.py`."""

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
    return {node: Capabilities(own) for node, own in site.running.items()}


@once
def every(site: Site) -> dict[tuple[Resource, str], list[Lack]]:
    """Return what each resource lacks on each node that was read."""
    found = {}
    for resource in site.resources:
        for node in site.running:
            own = [*of_wants(site, resource, start_requirements.of(site, resource, node), node)]
            if definition := start_requirements.definition_on(site, resource, node):
                own += of_guest(site, resource, definition, node)
            if not own:  # a missing file fails the server's test too
                refusals = server_starts.refusals(
                    site, resource, node, partial(may_appear, site, resource)
                )
                own += (Lack("start", "", *one) for one in dict.fromkeys(refusals))
            if own:
                found[resource, node] = own
    return found


def of_wants(site: Site, resource: Resource, wanted: list[Want], node: str) -> Iterator[Lack]:
    """Yield those of some things that a node is known to lack."""
    for want in wanted:
        if why := _why_missing(site, resource, want, node):
            kind = "program" if want.noun == "emulator" else KINDS[want.kind]
            name = Code(f"the network of {want.name}") if want.kind == "address" else want.name
            yield Lack(kind, name, why, want.place)


def _why_missing(site: Site, resource: Resource, want: Want, node: str) -> str:
    own, name = site.running[node], quotable(want.name)
    if want.kind == "interface":
        is_missing = bool(own.interfaces) and want.name not in own.interfaces
    elif want.kind == "address":  # without `nic`, the agent finds the interface by a route
        routed = {n: one.is_on_link(want.name) for n, one in site.running.items()}
        is_missing = "routes" in own.outputs and not routed[node] and any(routed.values())
    elif want.kind == "network":
        is_missing = "virsh-net-list" in own.outputs and want.name not in own.networks("active")
        name = f"{name} running"
    elif want.kind == "unit":
        state = own.units[want.name]["LoadState"].text if want.name in own.units else "loaded"
        if state not in ("loaded", "not-found"):
            return f"the unit {name} is {state} on {node}"
        is_missing = state == "not-found"
    else:
        state, target, _ = own.paths.get(want.name, ("", "", ""))
        may_come = want.kind == "path" and may_appear(site, resource, target)
        is_missing = state == "missing" and not may_come
    return f"{node} has no {want.noun} {name}" if is_missing else ""


def may_appear(site: Site, resource: Resource, path: str) -> bool:
    """Return whether a resource that starts earlier may bring a path with it."""
    if start_requirements.is_on_storage(site, path):
        return True
    volumes = (*storage_dependencies.VOLUMES, "drbd")
    has_devices = any(leader.type in volumes for leader in _leaders(site, resource))
    is_device = path.startswith(("/dev/disk/", "/dev/mapper/", "/dev/md"))
    return (has_devices and is_device) or follows_untold_storage(site, resource)


def follows_untold_storage(site: Site, resource: Resource) -> bool:
    """Return whether a resource starts after one that may bring any path with it."""
    return any(
        one.type in UNTOLD or one.type.endswith(".mount") or not one.agent.startswith(KNOWN_AGENTS)
        for one in _leaders(site, resource)
    )


def _leaders(site: Site, resource: Resource) -> list[Resource]:
    leaders = (site.cib.resources[end.id] for end in site.constraints.orders.leaders(resource.id))
    return [one for one in leaders if one.is_promotable or not one.is_clone]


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
    if (lacking := libvirt.cpu_refusal(guest)) and not _runs_despite(site, resource, guest):
        yield Lack("hardware", "CPU", f"the CPU of {node} lacks {lacking}", place)
    yield from _of_memory(site, guest, node)


def _runs_despite(site: Site, resource: Resource, guest: Guest) -> bool:
    """libvirt's comparison is stricter than a start, as for `svm` in the model qemu64."""
    node, live = start_requirements.running_guests(site).get(resource, ("", guest))
    is_same = live.root.findtext("cpu/model") == guest.root.findtext("cpu/model")
    return bool(node and is_same and hypervisors(site)[node].cpu_refusal(guest))


def _of_memory(site: Site, guest: Guest, node: str) -> Iterator[Lack]:
    kib = site.meminfo(node, "MemTotal")
    what, room_mib = "memory and swap", (kib + site.meminfo(node, "SwapTotal")) >> 10
    if guest.root.find("memoryBacking/hugepages") is not None:
        usual_kib = site.meminfo(node, "HugePages_Total") * site.meminfo(node, "Hugepagesize")
        what, room_mib = "huge pages", max(usual_kib, site.meminfo(node, "Hugetlb")) >> 10
    if kib and guest.maximum_mib > room_mib:
        why = f"{node} has {room_mib} MiB of {what}, and it needs {guest.maximum_mib} MiB"
        yield Lack("hardware", what, why, guest.place)


def unasked(site: Site, resource: Resource, node: str) -> Iterator[str]:
    """Yield what a resource needs on a node, where the outputs do not tell."""
    own = site.running[node]
    known: dict[str, Collection[str]] = {"path": own.paths, "agent": own.paths, "unit": own.units}
    for want in start_requirements.of(site, resource, node):
        if want.kind in known and want.name not in known[want.kind]:
            yield quotable(want.name)
    guest, libvirt = start_requirements.definition_on(site, resource, node), hypervisors(site)[node]
    if guest and not libvirt.is_absent:
        if libvirt.has_machine(guest) is None:
            yield "its machine type"
        if libvirt.cpu_refusal(guest) is None:
            yield "its CPU"

"""Consistency checks of a plan. Each finding has the form `key: what is wrong; what to write`."""

import re
from collections import Counter
from collections.abc import Iterator
from ipaddress import IPv4Address, IPv4Network
from itertools import combinations

from quorate.plan import own_vm
from quorate.plan.names import check_names
from quorate.plan.plan import DIRECT, INTERFACES, NETWORKS, Plan, Role
from quorate.plan.shared_disk import check_shared_disk
from quorate.plan.sizes import Sizes
from quorate.plan.sources import wrong_sources

NEEDED_COMPONENTS = ("packages", "network", "membership", "lvm", "drbd", "guests", "resources")
OPTIONAL_COMPONENTS = ("processor", "memory", "qdevice", "migration")
SHARED_DISK = {"shared_disk": ("lvm", "drbd"), "sbd": ()}
"""Its components, with those that each stands for."""
SSH_PORT = 22
PACKAGE = re.compile(r"[a-z0-9][a-z0-9+.-]+")
VERSION = re.compile(r"[0-9A-Za-z.+:~*?-]+")
PRIVATE = tuple(map(IPv4Network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")))
"""RFC 1918."""


def inconsistencies(plan: Plan) -> list[str]:
    """Return each contradiction in `plan`; an empty list if a lab can be built from it."""
    checks = (
        _check_roles,
        _check_qdevice,
        _check_timings,
        check_names,
        _check_networks,
        _check_addresses,
        own_vm.mistakes,
        _check_guests,
        _check_volumes,
        _check_placement,
        _check_tiebreaker,
        _check_migration,
        _check_services,
        _check_stack,
        check_shared_disk,
        _check_packages,
    )
    return [finding for check in checks for finding in check(plan)]


def _check_roles(plan: Plan) -> Iterator[str]:
    """Yield the mistakes in the number, roles and votes of the plan's nodes, and in its rings."""
    data_count = len(plan.data_nodes)
    device_count = len(plan.nodes) - len(plan.members)
    if data_count < 2 or len(plan.members) > 3 or len(plan.nodes) > data_count + 1:
        yield (
            "nodes: write two nodes with `role: data`, and at most one arbitrator or qdevice; "
            "or three, and no arbitrator"
        )
    elif data_count == 3 and (device_count or plan.corosync.two_node) and not plan.twin:
        yield "nodes: three data nodes have a majority; write no qdevice and no `two_node`"
    for role in (Role.DATA, Role.ARBITRATOR):
        if role not in plan.packages:
            yield f"packages.{role}: missing; write `{role}: {{}}`"
    if plan.corosync.two_node and len(plan.members) < len(plan.nodes):
        yield "corosync.two_node: Corosync refuses it beside a quorum device; write false"
    if plan.members and not any(node.votes for node in plan.members):
        yield "nodes: no member has a vote; write `votes: 1`"
    if len({*plan.corosync.rings}) < len(plan.corosync.rings):
        yield "corosync.rings: a network is there twice; write each once"


def _check_qdevice(plan: Plan) -> Iterator[str]:
    """Yield a mistake if the plan's quorum device, its component and the votes do not agree."""
    has_device = len(plan.members) < len(plan.nodes)
    if "qdevice" not in plan.stack:
        if has_device and "membership" in plan.stack:
            yield "stack: no component builds a quorum device; write --profile qdevice"
    elif not has_device:
        yield "nodes: the component qdevice has no machine; write a node with `role: qdevice`"
    else:
        why = "a quorum device needs one vote for each machine"
        for node in plan.nodes.values():
            if node.votes != 1:
                yield f"nodes.{node}.votes: {why}; write 1"


def _check_timings(plan: Plan) -> Iterator[str]:
    """Yield each timeout or interval of `plan` that contradicts another one."""
    if plan.twin:  # its timers are the user's, right or wrong
        return
    longest_s = plan.ping.attempts * plan.ping.timeout_s
    ops = plan.operations
    timings = plan.timings.kvm
    limit_s = min(ops.ping_start_timeout_s, ops.ping_monitor_timeout_s) * timings.agent_scale
    if longest_s > limit_s:
        why = f"all attempts take {longest_s} s, and ping is given {limit_s:g} s"
        more = "a larger timings.kvm.agent_scale or operations.ping_*_timeout_s"
        yield f"ping.timeout_s: {why}; write less, or {more}"
    if timings.drbd_ping_timeout_ds > timings.drbd_timeout_ds:
        yield "timings.kvm.drbd_ping_timeout_ds: write drbd_timeout_ds or less"
    yield from _check_intervals(plan)


def _check_intervals(plan: Plan) -> Iterator[str]:
    """Yield each scaled monitor interval that is zero, or equal to another one of DRBD.

    Pacemaker refuses two monitors of a resource with the same interval.
    """
    scale, ops = plan.timings.kvm.monitor_scale, plan.operations
    names = [name for name in type(ops).model_fields if re.search(r"_monitor(_\w+moted)?_s$", name)]
    seconds = {name: int(getattr(ops, name) * scale) for name in names}
    larger = "a larger timings.kvm.monitor_scale"
    for name, interval_s in seconds.items():
        if not interval_s:
            yield f"operations.{name}: less than a second; write more, or {larger}"
    if seconds["drbd_monitor_promoted_s"] == seconds["drbd_monitor_unpromoted_s"]:
        same = "the same interval as drbd_monitor_unpromoted_s"
        yield f"operations.drbd_monitor_promoted_s: {same}; write another one, or {larger}"


def _check_networks(plan: Plan) -> Iterator[str]:
    """Yield each network of `plan` that is unknown, unusable, or overlaps another one."""
    for name, subnet in plan.networks.items():
        if name not in NETWORKS:
            known = ", ".join(NETWORKS)
            yield f"networks.{name}: unknown key; remove it or write one of {known}"
        if not _is_usable(name, subnet):
            sizes = f"from /16 to /{DIRECT if name == 'backplane' else DIRECT - 1}"
            yield f"networks.{name}: write a private network {sizes}, as 10.77.9.0/24"
    for network, other in combinations(plan.networks, 2):
        if plan.segment(network).overlaps(plan.segment(other)):
            yield f"networks.{network}: overlaps {other}; write a free network"


def _is_usable(name: str, subnet: IPv4Network) -> bool:
    """Return whether `subnet` is private, and of a size that the network `name` can have."""
    longest = DIRECT if name == "backplane" else DIRECT - 1
    return 16 <= subnet.prefixlen <= longest and any(map(subnet.subnet_of, PRIVATE))


def _check_addresses(plan: Plan) -> Iterator[str]:
    """Yield each address or interface of a node or guest that is missing or wrong."""
    for node in plan.nodes.values():
        if node.interfaces != INTERFACES:
            yield f"nodes.{node}.interfaces: a lab has eth0 to eth2; remove the key"
        for network in NETWORKS:
            if network not in node.addresses:
                key = f"nodes.{node}.addresses"
                yield f"{key}: {network} is missing; write `{network}: <address>`"
    uses = Counter(address for _, _, address in _addresses(plan))
    for key, network, address in _addresses(plan):
        if problem := _address_problem(plan, network, address, used=uses[address]):
            yield f"{key}: {problem}"


def _address_problem(plan: Plan, network: str, address: IPv4Address, *, used: int) -> str | None:
    """Return what is wrong with `address` on `network`, which `used` machines have; or None."""
    subnet = plan.networks.get(network)
    if subnet is None:
        return f"no network {network!r}; write one of {', '.join(plan.networks)}"
    if not _is_usable(network, subnet):
        return None  # `_check_networks` reports the network itself
    first = subnet[1 if subnet.prefixlen == DIRECT else 2]
    if not first <= address < subnet[-1]:
        return f"write an address of {subnet} from {first} on"
    if used > 1:
        return f"{address} is used twice; write a free address of {subnet}"
    return None


def _addresses(plan: Plan) -> Iterator[tuple[str, str, IPv4Address]]:
    """Yield key, network and address of each node and guest."""
    for node in plan.nodes.values():
        for network, address in node.addresses.items():
            yield f"nodes.{node}.addresses.{network}", network, address
    for guest in plan.guests.values():
        if not guest.image or guest.address in plan.networks["lan"]:
            yield f"guests.{guest}.address", "lan", guest.address


def _check_guests(plan: Plan) -> Iterator[str]:
    """Yield the mistakes in the guests' kind and preferred node, and in the nodes' memory.

    A data node needs memory for the guests that start there, and for no others.
    """
    for guest in plan.guests.values():
        if guest.kind != "vm" and not plan.twin:
            yield f"guests.{guest}.kind: a lab's guests are VMs; write vm"
        if guest.prefers and guest.prefers not in guest.nodes:
            names = ", ".join(guest.nodes)
            yield f"guests.{guest}.prefers: no data node {guest.prefers!r}; write one of {names}"
    for node in plan.data_nodes:
        needed_mib = sum(vm.memory_mib for vm in plan.vms if vm.prefers == node.name)
        room_mib = Sizes(plan).room_mib(node)
        if room_mib is None or room_mib >= needed_mib:
            continue
        if plan.twin.without_sizes:
            yield f"memory_mib: {plan.twin.without_sizes}"
        else:
            least = f"write {node.memory_mib + needed_mib - room_mib} or more"
            yield f"nodes.{node}.memory_mib: the guests that start on it do not fit; {least}"


def _check_placement(plan: Plan) -> Iterator[str]:
    """Yield each volume or guest whose `nodes` are too few, too many, or not possible."""
    data = tuple(node.name for node in plan.data_nodes)
    if len(data) < 2:  # `_check_roles` reports it
        return
    parts = [(f"volumes.{volume}", volume.nodes, data) for volume in plan.volumes.values()]
    for guest in plan.guests.values():
        possible = guest.disk.nodes if guest.volume else data
        parts.append((f"guests.{guest}", guest.nodes, possible))
    for key, nodes, possible in parts:
        all_possible_and_distinct = len(set(nodes) & set(possible)) == len(nodes)
        if len(nodes) < 2 or not all_possible_and_distinct:
            yield f"{key}.nodes: write two or more of {', '.join(possible)}, each once"
            return
        if len(nodes) > 2 and plan.storage == "drbd" and key.startswith("volumes"):
            yield f"{key}.nodes: the lab's DRBD has two replicas; write two nodes"


def _check_volumes(plan: Plan) -> Iterator[str]:
    """Yield each volume with a wrong port or too little room, and a data disk that is too small."""
    for name, volume in plan.volumes.items():
        guests = [vm for vm in plan.vms if vm.volume == name]
        if volume.port == SSH_PORT:
            yield f"volumes.{name}.port: sshd listens there; write another one, as 7789"
        if len(guests) > 1 and not (volume.mount or plan.twin):
            yield f"volumes.{name}: several guests need a file system; write `mount: <path>`"
        elif volume.size_mib < (least := len(guests) * plan.guest_disk_mib):
            yield f"volumes.{name}.size_mib: its guests do not fit; write {least} or more"
    disks_mib = sum(volume.size_mib + 8 for volume in plan.volumes.values()) + 64
    if disks_mib > plan.data_disk_mib:
        yield f"data_disk_mib: the guests' disks do not fit; write {disks_mib} or more"


def _check_tiebreaker(plan: Plan) -> Iterator[str]:
    """Yield the mistakes in DRBD's diskless tiebreakers and thin volumes."""
    if plan.drbd.tiebreaker and not plan.third_machines:
        yield "drbd.tiebreaker: it needs an arbitrator or a quorum device; write one under `nodes`"
    for name, volume in plan.volumes.items():
        if volume.diskless not in ((), plan.third_machines):
            yield f"volumes.{name}.diskless: write [{', '.join(plan.third_machines)}]"
    if plan.storage != "drbd" and any(
        volume.diskless or volume.thin for volume in plan.volumes.values()
    ):
        yield "storage: a tiebreaker and thin volumes are for DRBD; write drbd"


def _check_migration(plan: Plan) -> Iterator[str]:
    """Yield the settings of `plan` that rule out its live migration or its two primaries."""
    if plan.twin:  # its settings are the user's, right or wrong
        return
    live_guests = [guest for guest in plan.guests.values() if guest.live]
    if live_guests and "migration" not in plan.stack:
        yield "stack: no component builds live migration; write --profile live-migration"
    elif plan.storage == "drbd" and any(
        guest.volume and guest.disk.primaries == 1 for guest in live_guests
    ):
        yield "drbd.primaries: a live migration opens the disk on both nodes; write 2"
    if live_guests and plan.guest_disk.cache not in ("none", "directsync"):
        yield "guest_disk.cache: the node's page cache can be stale after a migration; write none"
    has_two_primaries = plan.storage == "drbd" and any(
        volume.primaries == 2 for volume in plan.volumes.values()
    )
    if has_two_primaries and plan.drbd.protocol != "C":
        yield "drbd.protocol: DRBD allows two primaries only with protocol C; write C"


def _check_services(plan: Plan) -> Iterator[str]:
    """Yield each guest that lists a service twice, or has none that takes writes.

    The names are checked later, when each conftest.py has added its own.
    """
    for guest in plan.guests.values():
        for name, uses in Counter(guest.services).items():
            if uses > 1:
                yield f"guests.{guest}.services: {name} is there twice; remove one of them"
        if guest.services == ("http",) and guest.kind == "vm" and not guest.image:
            yield f"guests.{guest}.services: nothing takes writes; write one more, as [http, file]"


def _check_stack(plan: Plan) -> Iterator[str]:
    """Yield what the plan asks for, and no component of its stack builds.

    An unknown component may stand for any other, so a stack with one is not checked.
    """
    for name in plan.components:
        if name not in plan.stack:
            yield f"components.{name}: no such place; write one of {', '.join(plan.stack)}"
    known = {*NEEDED_COMPONENTS, *OPTIONAL_COMPONENTS, *SHARED_DISK}
    if plan.twin or not known.issuperset(plan.stack):
        return
    built = {*plan.stack, *(part for name in plan.stack for part in SHARED_DISK.get(name, ()))}
    if lacking := [name for name in NEEDED_COMPONENTS if name not in built]:
        yield f"stack: builds no cluster; write also {', '.join(lacking)}"
    if built & {*SHARED_DISK}:  # `check_shared_disk` has the rest
        return
    wanted = {
        f"`storage: {plan.storage}`": plan.storage != "drbd",
        "a guest without a volume": not all(guest.volume for guest in plan.guests.values()),
        "a file system on a volume": any(volume.mount for volume in plan.volumes.values()),
        "a watchdog": plan.fencing.watchdog_s,
    }
    if unbuilt := [what for what, is_wanted in wanted.items() if is_wanted]:
        what = unbuilt[0]
        shipped = "--profile shared-disk, or " if re.search("shared|watchdog", what) else ""
        yield f"stack: no component builds {what}; write {shipped}one under `components`"
    if plan.pacemaker.stonith_enabled and not (plan.fencing.devices or plan.fencing.per_node):
        yield "fencing: Pacemaker starts nothing without a device; write `per_node: true`"


def _check_packages(plan: Plan) -> Iterator[str]:
    """Yield each malformed source, package name and version in `plan`."""
    yield from wrong_sources(plan.sources)
    for name, version in plan.twin.versions.items():
        if not (PACKAGE.fullmatch(name) and VERSION.fullmatch(version)):
            yield "twin.versions: write the names of Debian packages, each with its version"
    for role, packages in plan.packages.items():
        if not packages:
            yield f"packages.{role}: empty; write the packages of the stack"
        for name, version in packages.items():
            if not PACKAGE.fullmatch(name):
                yield f"packages.{role}.{name}: write the name of a Debian package"
            if not VERSION.fullmatch(version):
                yield f"packages.{role}.{name}: write a version, as 2.1.* or 1:4.12.*"

"""The real sizes of a twin's nodes and VMs, and the scale at which the lab keeps them."""

from collections.abc import Sequence
from math import ceil
from typing import Any

import psutil

from quorate.plan.load import MOST_MEMORY
from quorate.plan.sizes import GUEST_MIB, QEMU_MIB, node_mib_for
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.topology.topology import data_nodes
from quorate.site.twin.notes import Notes
from quorate.site.twin.workloads import Workload
from quorate.survival.node_memory import headroom, headroom_in_words

THIRD_MIB = 512
"""The memory of a machine that only votes."""
MOST_VMS = 16
ROOM_MIB, LEAST_ROOM_MIB = 384, 1024
"""The scaled memory of a node: at most so much for each VM, unless that is less than the second."""
LEAST_VM_MIB, LEAST_NODE_MIB = 96, 384
"""What a plan accepts."""
NO_SHORTAGE = "No test shows a lack of memory"


def most_vms(site: Site) -> int:
    """Return how many VMs a twin of `site` can boot in the memory of this machine.

    Each data node needs memory for all.
    """
    return max(1, min(MOST_VMS, _spare_mib(site, 0) // (GUEST_MIB + QEMU_MIB)))


def _spare_mib(site: Site, vms: int) -> int:
    """Return the MiB that this machine can spare for each data node, beyond `vms` minimal VMs."""
    hosts = len(data_nodes(site))
    others_mib = THIRD_MIB * (len(site.nodes) - hosts + bool(site.corosync.device))
    node_mib = (int(psutil.virtual_memory().total * MOST_MEMORY) // 2**20 - others_mib) // hosts
    return node_mib - node_mib_for(vms * (GUEST_MIB + QEMU_MIB))


def sizes_of(site: Site, vms: Sequence[Workload], notes: Notes) -> dict[str, Any]:
    """Return the real memory of the nodes and of `vms`, and the lab's scale, as keys of a plan.

    Only sizes that the files state are given.
    """
    real = {vm.name: vm for vm in vms if vm.owner.is_guest}
    notes.replaced.add("Each node and each VM has one CPU, so no test shows a lack of CPUs")
    sizes = {name: _real_mib(site, vm.owner) for name, vm in real.items()}
    if unknown := [name for name, mib in sizes.items() if mib < LEAST_VM_MIB]:
        notes.left_out.add(f"{NO_SHORTAGE} without `virsh dumpxml` of", *unknown)
    if unknown or len(real) < len(vms):
        return {}
    for name, vm in real.items():
        if (
            definition := site.definition_of(vm.owner)
        ) and definition.maximum_mib > definition.memory_mib:
            size = f"{name} has {definition.memory_mib} of {definition.maximum_mib} MiB"
            notes.left_out.add("The memory that a balloon holds back is not counted", size)
    booted = {vm.id for vm in vms}
    unbooted = [guest for guest in site.guests if not (guest.id in booted or guest.is_stopped)]
    others = {guest.id: _real_mib(site, guest) for guest in unbooted}
    rooms = _rooms_mib(site, others, notes)
    scale = _scale(site, [*sizes.values()], max(rooms.values(), default=sum(sizes.values())))
    if rooms:
        needs = f"the VMs have {sum([*sizes.values(), *others.values()])} MiB in all"
        notes.own.add("Memory", needs, *(f"{node} has {mib} MiB" for node, mib in rooms.items()))
        notes.replaced.add(
            f"Nodes and VMs have 1/{scale} of their memory, and each VM fills its part at its start"
        )
        _note_headroom(site, [*rooms], [*sizes.values(), *others.values()], notes)
    rest = {"others_mib": others} if others and all(others.values()) else {}
    if rooms and others:
        notes.replaced.add("Each node keeps the memory of the VMs that are not booted", *others)
    return {
        "twin": {"scale": scale, "node_mib": rooms, "vm_mib": sizes, **rest},
        "guests": {name: {"memory_mib": mib} for name, mib in sizes.items()},
        "nodes": {name: {"memory_mib": mib} for name, mib in rooms.items()},
    }


def _note_headroom(site: Site, nodes: list[str], vms_mib: list[int], notes: Notes) -> None:
    """Note what the smallest real node has left with all VMs. A test measures only the lab's."""
    rooms = {node: headroom(vms_mib, site.ram_mib(node), site.room_mib(node)) for node in nodes}
    smallest = min(nodes, key=rooms.__getitem__)
    notes.replaced.add(
        "The free memory in a test's result is the lab's. By your files, with all VMs",
        f"{smallest} has {headroom_in_words(rooms[smallest])}",
    )


def _real_mib(site: Site, vm: Resource) -> int:
    """Return the memory of `vm`: that in its definition, or else Pacemaker's utilization."""
    definition = site.definition_of(vm)
    return (definition.memory_mib if definition else 0) or site.memory_mib(vm)


def _rooms_mib(site: Site, others: dict[str, int], notes: Notes) -> dict[str, int]:
    """Return the real memory of each data node. It is empty if no test can show a shortage."""
    rooms = {node: site.room_mib(node) for node in data_nodes(site)}
    if unknown := [node for node, mib in rooms.items() if mib < LEAST_NODE_MIB]:
        notes.left_out.add(f"{NO_SHORTAGE} until `quorate collect` has read the RAM of", *unknown)
    elif unknown := [name for name, mib in others.items() if not mib or len(rooms) > 2]:
        notes.left_out.add(f"{NO_SHORTAGE} while these VMs are not booted", *unknown)
    return {} if unknown else rooms


def _scale(site: Site, sizes_mib: Sequence[int], room_mib: int) -> int:
    """Return the number by which the lab divides all real memory sizes.

    The smallest VM gets the size of the lab's guest, if the nodes then fit into this machine.
    """
    most_mib = min(max(LEAST_ROOM_MIB, ROOM_MIB * len(sizes_mib)), _spare_mib(site, len(sizes_mib)))
    return max(1, min(sizes_mib) // GUEST_MIB, ceil(room_mib / max(1, most_mib)))

"""The memory that the lab gives to nodes and VMs.

A twin's plan states the real sizes, and the lab divides them by `twin.scale`. A VM takes memory
only when it writes to it, and a node's own need varies by more than a small VM has. So where the
sizes matter, each VM takes all of its memory at its start, and the VMs of a node share one limit.
The user's own VM cannot be scaled, so each node of its lab holds all VMs.
"""

from dataclasses import dataclass

from quorate.plan.lab_elements import OVERHEAD_MIB, GuestPlan, NodePlan
from quorate.plan.plan import Plan
from quorate.survival.node_memory import Headroom, headroom

GUEST_MIB = 128
"""The smallest VM of a twin."""
QEMU_MIB = 64
"""What a node has for the QEMU of each VM."""
OWN_MIB, SHARED_MIB = 32, 48
"""What the limit has for each QEMU, and for the files that all share. They took 29 and 28 MiB."""
CACHE_MIB = 256
"""For the page cache of a twin's data node."""


def node_mib_for(vms_mib: int) -> int:
    """Return the MiB of a twin's data node whose VMs take `vms_mib`, with their QEMU."""
    return OVERHEAD_MIB + CACHE_MIB + vms_mib


@dataclass(frozen=True)
class Sizes:
    """The sizes of a plan in the lab."""

    plan: Plan

    def vms_on(self, node: NodePlan) -> list[GuestPlan]:
        """Return the VMs that may run on a node."""
        return [vm for vm in self.plan.vms if node.name in vm.nodes]

    def need_mib(self, node: NodePlan) -> int:
        """Return the memory of all VMs that may run on a node, as the plan states it."""
        others_mib = sum(self.plan.twin.others_mib.values())
        return others_mib + sum(vm.memory_mib for vm in self.vms_on(node))

    def room_mib(self, node: NodePlan) -> int | None:
        """Return the MiB that `node` has for VMs, as the plan states it; None if it is unknown."""
        twin = self.plan.twin
        if not twin.scale:
            return node.guests_mib
        return node.memory_mib if node.name in twin.node_mib else None

    def real_headroom(self, node: NodePlan) -> Headroom | None:
        """Return what the real node of a twin has left with all VMs; None if that is not known."""
        if not (self.plan.twin.scale and self.room_mib(node)):
            return None
        vms_mib = [
            *self.plan.twin.others_mib.values(),
            *(vm.memory_mib for vm in self.vms_on(node)),
        ]
        return headroom(vms_mib, node.memory_mib, node.memory_mib)

    @property
    def unknown(self) -> list[str]:
        """The data nodes of a twin whose real memory no file states. They hold any VMs."""
        twin = self.plan.twin
        return [
            node.name for node in self.plan.data_nodes if twin and node.name not in twin.node_mib
        ]

    @property
    def are_enforced(self) -> bool:
        """Whether VMs take all of their memory, and share the limit of their node."""
        if self.plan.twin.scale:
            return not (self.unknown or self.plan.own_vm)
        return any(node.guests_mib < self.need_mib(node) for node in self.plan.data_nodes)

    def vm_mib(self, vm: GuestPlan) -> int:
        """Return the MiB that `vm` gets in the lab."""
        if vm.image or not (scale := self.plan.twin.scale):
            return vm.memory_mib
        return max(GUEST_MIB, vm.memory_mib // scale) if self.are_enforced else GUEST_MIB

    def limit_mib(self, node: NodePlan) -> int:
        """Return the MiB that all VMs on `node` may use: their size and the scaled spare room.

        It is below what they take if the node is overfull.
        """
        taken_mib = SHARED_MIB + sum(self.vm_mib(vm) + OWN_MIB for vm in self.vms_on(node))
        left_mib = (self.room_mib(node) or 0) - self.need_mib(node)
        return taken_mib + left_mib // (self.plan.twin.scale or 1)

    def node_mib(self, node: NodePlan) -> int:
        """Return the memory of a node's machine."""
        if not (self.plan.twin.scale and node in self.plan.data_nodes):
            return node.memory_mib
        smallest_mib = sum(self.vm_mib(vm) + QEMU_MIB for vm in self.vms_on(node))
        return node_mib_for(self.limit_mib(node) if self.are_enforced else smallest_mib)

    @property
    def lab_mib(self) -> int:
        """The memory of all machines."""
        return sum(map(self.node_mib, self.plan.nodes.values()))

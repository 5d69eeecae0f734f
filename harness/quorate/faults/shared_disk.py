"""Faults of a shared disk."""

from collections.abc import Iterable
from dataclasses import KW_ONLY, replace
from typing import Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.impact import NODE_LOST, Impact
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.storage.shared_disk import DISK
from quorate.target.target import Capability, Needs

DRIVER = "/sys/bus/virtio/drivers/virtio_blk"
KEPT = "/run/quorate.shared-disk"
FIND = f"disk=$(realpath -e {DISK}) && slot=$(realpath -e /sys/block/${{disk##*/}}/device)"
READABLE = f"dd if={DISK} of=/dev/null iflag=direct count=1"
UNREADABLE = (
    r"^sbd: .*(Short IO|Failed to submit IO|Unable to read header|No longer found a valid header"
    r"|read failed in servant)"
)
FAILED_IO = r"^libvirt: \S+: io-error|^kernel: .*(I/O error|EXT4-fs error|filesystem read-only)"
NOT_OF_THE_SYSTEM_DISK = r"^(?!kernel: .*\b(vda\d*|md\d+)\b)"
"""The fault leaves the node's own file systems alone. In a guest, vda is the lost disk."""


@dataclass(frozen=True)
class LostSharedDisk(NodeFault):
    """A node loses the shared disk, until the fault is reverted or the node boots.

    The kernel removes the device and fails all I/O, as when the last path to a LUN has timed out.

    Example:
        with inject(LostSharedDisk(victim)):
            cluster.wait_until(fenced(victim))
    """

    _: KW_ONLY
    kind: Literal["lost_shared_disk"] = "lost_shared_disk"

    NAME = "loss of the shared disk on $node"
    INJECT = f"{FIND} && echo ${{slot##*/}} > {KEPT} && echo ${{slot##*/}} > {DRIVER}/unbind"
    GONE = READABLE
    BITES = f"! {GONE}"
    LIFT = f"""
read -r card < {KEPT} || exit 0
test -e {DRIVER}/$card || echo $card > {DRIVER}/bind || exit
rm {KEPT}"""

    needs = Needs({Capability.HOST})
    features = ("shared disk",)
    fencing_allowed = True

    def effects(self, plan: Plan) -> Effects:
        """Return that the node may leave the cluster, and that a watchdog may reset it."""
        resets = plan.topology.fencing.watchdog_s
        return Effects(leave=(self.node.name,), power="may be cut" if resets else "kept")

    def impact(self, topology: Topology) -> Impact | None:
        """Return that the node is lost if the cluster fences by a watchdog; or else None."""
        return replace(NODE_LOST, limits="lost_disk") if topology.fencing.watchdog_s else None

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that SBD, the node and its guests log without the disk."""
        yield self.logs(UNREADABLE, "SBD cannot read its slot")
        why = "the node and its guests have lost their disk"
        yield self.logs(f"{NOT_OF_THE_SYSTEM_DISK}(?:{FAILED_IO})", why, Alarm.IO_ERROR)
        yield ExpectedError(
            pattern=FAILED_IO,
            why=why,
            machines=tuple(f"{self.node}-{guest}" for guest in plan.guests),
            alarms=(Alarm.IO_ERROR,),
        )

"""The thin pool below the replicas of a node is full."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from datetime import timedelta
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.block_device import failed_disk_of, stalled_peer_of
from quorate.faults.fault import NodeFault
from quorate.faults.impact import Impact
from quorate.plan.plan import Plan
from quorate.plan.references import Name
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm
from quorate.storage.thin import POOL

STATUS = f"dmsetup status $device-{POOL}-tpool"
IS_FULL = f"{STATUS} | grep -q out_of_data_space"
WRITE = "dd if=/dev/zero of=/dev/$group/quorate_fill bs=64k oflag=direct status=none"
"""The pool's blocks have 64 KiB."""
FULL = (
    r"^(kernel: (device-mapper: thin: (?!.*switching pool to (read-only|fail))"
    r"|.*I/O error.* dm-\d+)|lvm: |dmeventd: )"
)
"""A pool without space works again when it gets some. One that is read-only needs a repair."""


@dataclass(frozen=True)
class FullThinPool(NodeFault):
    """Each replica of a node has a snapshot, and another volume takes all space of their pool.

    Each write to a replica then needs a new block. The pool holds it for 60 s, and then fails it
    (`no_space_timeout` in lvmthin(7)). The revert removes the snapshots and that volume, and
    attaches the replicas again.

    Example:
        outcome.verify(FullThinPool(cluster.host_of(guest)))
    """

    group: Name = "vg_guests"
    _: KW_ONLY
    kind: Literal["full_thin_pool"] = "full_thin_pool"

    IMPACT = Impact("full_thin_pool", guests="leave")
    NAME = "thin pool full on $node"
    INJECT = f"""set -e
lvcreate -q -y --addtag quorate --thinpool {POOL} -V 1T -n quorate_fill $group 2> /dev/null
read -r _ _ _ _ _ blocks _ < <({STATUS})
free=$((${{blocks#*/}} - ${{blocks%/*}} - 32))
{WRITE} count=$free
for volume in $volumes; do lvcreate -q --addtag quorate -s -n quorate_$volume $group/$volume; done
nohup {WRITE} seek=$free > /dev/null 2>&1 &
"""
    """The last blocks are taken in the background, because that write hangs too."""
    BITES = IS_FULL
    GONE = f"! test -e /dev/$group/quorate_fill && ! {IS_FULL}"
    LIFT = """pkill -f '^dd .*quorate_fill'
blkdiscard -f -l 64M /dev/$group/quorate_fill 2> /dev/null
lvremove -q -y @quorate || exit
for volume in $volumes; do
  ! drbdadm dstate $volume | grep -q ^Diskless/ || drbdadm attach $volume || exit
done"""
    """Without a timeout, `dd` hangs and keeps that volume open until `blkdiscard` frees space."""

    features = ("thin pool",)
    ends_with_boot = False
    deadline = timedelta(minutes=5)

    def effects(self, plan: Plan) -> Effects:
        """Return that guests may move, but no node may leave the cluster."""
        return Effects(leave=())

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the node's `$volumes` and LVM's `$device`."""
        volumes = " ".join(volume.name for volume in plan.topology.volumes_on(self.node))
        return {**super().words(plan), "volumes": volumes, "device": self.group.replace("-", "--")}

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that the pool, and DRBD for each guest on it, log."""
        yield self.logs(FULL, "the pool has no free block", Alarm.IO_ERROR)
        for guest in plan.topology.guests.values():
            if self.node.name in guest.nodes:
                yield failed_disk_of(guest)
                yield stalled_peer_of(guest, self.node, plan)

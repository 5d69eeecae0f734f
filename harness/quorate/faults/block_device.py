"""Faults of the disk under a replica, injected with a node's device mapper."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from typing import Any, ClassVar, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault, effects_of_moving
from quorate.faults.impact import GUESTS_MOVE, HARMLESS, Impact
from quorate.plan.plan import Plan
from quorate.plan.references import Guest, Name, Node
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.events.effects import Effects
from quorate.record.expected_lines import Alarm

SUSPEND = "dmsetup suspend --noflush --nolockfs $device"
"""Does not wait for a file system, nor for I/O that cannot end."""
STATE = "dmsetup info -c --noheadings -o suspended $device"
SWAP = f"dmsetup load $device && {SUSPEND} && dmsetup resume $device"
"""Replaces the table of a device with the one on standard input, while the device is open."""
KEPT = "/run/quorate.table-$volume"
KEEP = f"dmsetup table $device > {KEPT}.new && mv {KEPT}.new {KEPT} || exit"
DETACHED = "drbdadm dstate $volume | grep -q ^Diskless/"
READER = r"^kernel: Buffer I/O error on dev dm-\d+, logical block \d+, async page read"
SLOW_MS = 200
"""Time that each I/O of a slow disk takes longer. A write of a guest needs several."""
TABLES = {
    "slow": f"delay $lower $offset {SLOW_MS}",
    "forgetful": "flakey $lower $offset 0 86400 1 drop_writes",
}
"""Targets of the device mapper (Documentation/admin-guide/device-mapper of Linux). `flakey` is up
for no second and down for a day: it confirms each write and drops it."""


class ReplicaFault(NodeFault):
    """What faults of a replica's device have in common: `$device` is its name."""

    features: ClassVar[tuple[str, ...]] = ("drbd",)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the replica's `$volume` and `$device`."""
        fields = super().words(plan)
        group, guest = fields["volume_group"], fields["guest"]
        return {**fields, "volume": guest.disk, "device": device_of(group, guest)}


@dataclass(frozen=True)
class StalledReplica(ReplicaFault):
    """The disk under one replica of a guest accepts no I/O and reports no error.

    Example:
        with inject(StalledReplica(peer, guest)):
            probe.wait_while_asking(timedelta(seconds=60))
    """

    guest: Guest
    volume_group: Name = "vg_guests"
    _: KW_ONLY
    kind: Literal["stalled_replica"] = "stalled_replica"

    IMPACT = Impact("stalled_disk", guests="wait", outdates=True)
    NAME = "stalled disk of $guest's replica on $node"
    INJECT = SUSPEND
    BITES = f'[ "$({STATE})" = Suspended ]'
    GONE = f'[ "$({STATE})" = Active ]'
    LIFT = "dmsetup resume $device"

    disturbs_guests = False

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that DRBD's peers log about the stalled replica."""
        yield stalled_peer_of(self.guest, self.node, plan)


@dataclass(frozen=True)
class FailedReplica(ReplicaFault):
    """The device under a guest's replica on a node fails all I/O, until the fault is reverted.

    DRBD detaches from it (`on-io-error detach`, drbd.conf-8.4(5)). Pacemaker then moves the guest
    away from this node. The revert attaches the device again.

    Example:
        with inject(FailedReplica(cluster.host_of(guest), guest)):
            probe.wait_until_answered()
    """

    guest: Guest
    _: KW_ONLY
    volume_group: Name = "vg_guests"
    kind: Literal["failed_replica"] = "failed_replica"

    IMPACT = GUESTS_MOVE
    NAME = "failed disk of $guest's replica on $node"
    INJECT = f"""
{KEEP}
read -r _ sectors _ < {KEPT}
echo "0 $sectors error" | {{ {SWAP}; }}"""
    BITES = f"dmsetup table $device | grep -q ' error' && {DETACHED}"
    GONE = f"! test -e {KEPT} && ! {{ {DETACHED}; }}"
    LIFT = f"""
test -e {KEPT} || exit 0
{{ {SWAP}; }} < {KEPT} || exit
! {{ {DETACHED}; }} || drbdadm attach $volume || exit
rm {KEPT}"""

    def effects(self, plan: Plan) -> Effects:
        """Return that the guest may move, with others on its volume."""
        return effects_of_moving(self.guest, plan)

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that DRBD and the kernel log about the failed disk."""
        yield failed_disk_of(self.guest)
        yield self.logs(READER, "udev reads each device whose table has changed", Alarm.IO_ERROR)


@dataclass(frozen=True)
class BadReplica(ReplicaFault):
    """The disk under one replica of a guest is slow, or confirms writes and forgets them.

    After the revert a forgetful disk lacks the writes of the meantime. Only a verification by DRBD
    finds them (drbdadm(8), verify).

    Example:
        with inject(BadReplica(peer, guest, "slow")):
            cluster.holds(runs_on(guest, host))
    """

    guest: Guest
    how: Literal["slow", "forgetful"]
    _: KW_ONLY
    volume_group: Name = "vg_guests"
    kind: Literal["bad_replica"] = "bad_replica"

    NAME = "$how disk of $guest's replica on $node"
    INJECT = f"""
{KEEP}
read -r _ sectors _ lower offset < {KEPT}
echo "0 $sectors $table" | {{ {SWAP}; }}"""
    BITES = "dmsetup table $device | grep -q ' $target '"
    GONE = f"! test -e {KEPT}"
    LIFT = f"""
test -e {KEPT} || exit 0
{{ {SWAP}; }} < {KEPT} && rm {KEPT}"""

    features = ("drbd", "linear volumes")
    disturbs_guests = False

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates, with the device mapper's `$table` and `$target`."""
        table = TABLES[self.how]
        return {**super().words(plan), "table": table, "target": table.partition(" ")[0]}

    def impact(self, topology: Topology) -> Impact | None:
        """Return that a slow disk harms nobody; None for a forgetful one."""
        return HARMLESS if self.how == "slow" else None


def failed_disk_of(guest: Guest) -> ExpectedError:
    """Return the error lines that DRBD logs when the disk under a replica of `guest` fails."""
    failed = r"(-> Failed |Failed -> |error=|(?i:\b(IO error|IO failed|local|disk)\b))"
    why = "DRBD reports the failed disk under its replica"
    pattern = rf"^kernel: {drbd_log_prefix(guest)}: .*{failed}"
    return ExpectedError(pattern=pattern, why=why, alarms=(Alarm.IO_ERROR,))


def stalled_peer_of(guest: Guest, node: Node, plan: Plan) -> ExpectedError:
    """Return the error lines of DRBD's peers when the disk of `guest` stalls on `node`."""
    pattern = rf"^kernel: {drbd_log_prefix(guest)}: Remote failed to finish a request within "
    peers = tuple(other.name for other in plan.topology.data_nodes if other != node)
    return ExpectedError(pattern=pattern, why="DRBD drops the stalled peer", machines=peers)


def device_of(volume_group: str, guest: Guest) -> str:
    """Return the name of a replica's device. The device mapper doubles dashes (lvm(8))."""
    return "-".join(name.replace("-", "--") for name in (volume_group, guest.volume))


def drbd_log_prefix(guest: Guest) -> str:
    """Return a regular expression for the guest's resource in lines of DRBD.

    Linux 6.1 names only the device, Linux 6.12 the resource and volume too. DRBD 9 adds a peer.
    """
    return rf"(block drbd{guest.minor}|drbd {guest.volume}(/\d+ drbd{guest.minor})?( [\w.-]+)?)"

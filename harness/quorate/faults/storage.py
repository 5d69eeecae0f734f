"""Faults of a node's disks and file systems: full, or one of two has failed."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from datetime import timedelta
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import NodeFault
from quorate.faults.impact import HARMLESS, Impact
from quorate.plan.plan import Plan
from quorate.plan.references import AbsolutePath, Name
from quorate.record.events import ExpectedError
from quorate.record.expected_lines import Alarm

UNWRITTEN = r"^(pacemaker\S*|systemd\S*|corosync): .*(No space left on device|couldn't be written)"
"""Single writes that fail. That Pacemaker then stops saving the CIB is an alarm of its own."""
LEGS = {"first": "/dev/vda", "second": "/dev/disk/by-id/virtio-system2-part"}
"""The partitions of each system disk, without their numbers."""


class FullDisk(NodeFault):
    """What full file systems have in common. One that cannot be asked is full as before."""

    IMPACT = Impact("full_disk", member="may be fenced", guests="may leave")
    ends_with_boot = False
    fencing_allowed = True
    bites_in_silence = True

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines about writes that fail on the full file system."""
        yield self.logs(UNWRITTEN, "a write to the full file system fails", Alarm.CRIT)


@dataclass(frozen=True)
class FullFilesystem(FullDisk):
    """A file system of a node is full to the last block, also for root.

    Example:
        with inject(FullFilesystem(victim, "/var")):
            probe.wait_until_answered()
    """

    path: AbsolutePath
    _: KW_ONLY
    kind: Literal["full_filesystem"] = "full_filesystem"

    NAME = "$path full on $node"
    INJECT = """
file=$path/quorate.fill; at=0; size=1073741824
while [ $size -ge 4096 ]; do
  if fallocate --offset $at --length $size $file 2>/dev/null; then at=$((at + size))
  else size=$((size / 2)); fi
done
dd if=/dev/zero of=$file.rest bs=1024 2>/dev/null; sync -f $path; true"""
    """fallocate takes blocks quickly, including those reserved for root. dd takes the remainder."""
    GONE = """
dd if=/dev/zero of=$path/quorate.try bs=1M count=1 conv=fsync 2>/dev/null; code=$?
rm -f $path/quorate.try; [ $code = 0 ]"""
    """A whole megabyte: a node frees some blocks in minutes, when it rotates its logs."""
    BITES = f"! {{ {GONE}; }}"
    LIFT = "rm -f $path/quorate.fill $path/quorate.fill.rest $path/quorate.try"


@dataclass(frozen=True)
class ExhaustedInodes(FullDisk):
    """A file system of a node has no inode left, so that no file can be created on it.

    Example:
        with inject(ExhaustedInodes(victim, "/var")):
            probe.wait_until_answered()
    """

    path: AbsolutePath
    _: KW_ONLY
    kind: Literal["exhausted_inodes"] = "exhausted_inodes"

    NAME = "no inode left in $path on $node"
    INJECT = """
mkdir -p $path/quorate.inodes && cd $path/quorate.inodes || exit
round=0
while free=$(stat --file-system --format %d .) && [ $free -gt 0 ]; do
  seq --format "$((round += 1)).%.0f" $free | xargs touch 2>/dev/null
done; rm -f $path/quorate.try"""
    """In rounds, because the node creates files meanwhile."""
    GONE = "touch $path/quorate.try && rm $path/quorate.try"
    BITES = f"! {{ {GONE}; }}"
    LIFT = "rm -rf $path/quorate.inodes $path/quorate.try"

    deadline = timedelta(minutes=5)
    """An emulated node creates a few thousand files a second."""


@dataclass(frozen=True)
class FullVolumeGroup(NodeFault):
    """The volume group of the replicas has no free extent on a node.

    Example:
        with inject(FullVolumeGroup(host)):
            probe.wait_while_asking(timedelta(minutes=1))
    """

    group: Name = "vg_guests"
    _: KW_ONLY
    kind: Literal["full_volume_group"] = "full_volume_group"

    IMPACT = HARMLESS
    NAME = "volume group $group full on $node"
    INJECT = "lvcreate --quiet --name quorate_fill --extents 100%FREE $group"
    BITES = '[ "$(vgs --noheadings --options vg_free_count $group | tr -d " ")" = 0 ]'
    GONE = "! test -e /dev/$group/quorate_fill"
    LIFT = f"{GONE} || lvremove --quiet --yes $group/quorate_fill"
    features = ("drbd",)
    disturbs_guests = False
    ends_with_boot = False


@dataclass(frozen=True)
class FailedSystemDisk(NodeFault):
    """A disk under a node's operating system fails, and its arrays are degraded.

    The revert puts the disk back. md then copies what was written in the meantime, by its bitmap.
    The plan needs `system_disks: 2`, as in the profile raid1.

    Example:
        with inject(FailedSystemDisk(node)):
            cluster.holds(nobody_fenced_but())
    """

    disk: Literal["first", "second"] = "second"
    _: KW_ONLY
    kind: Literal["failed_system_disk"] = "failed_system_disk"

    IMPACT = HARMLESS
    NAME = "$disk system disk of $node failed"
    INJECT = """
set -e
for array in 0 1; do
    mdadm --quiet /dev/md$array --fail $(realpath $legs$((array + 1))) --remove failed
done"""
    """Does to both arrays what md does after an I/O error."""
    BITES = "grep -c '[[]2/1[]]' /proc/mdstat | grep -qx 2"
    GONE = "grep -c '[[]2/2[]]' /proc/mdstat | grep -qx 2"
    LIFT = """
for array in 0 1; do
    leg=$(realpath $legs$((array + 1)))
    mdadm --quiet /dev/md$array --remove failed
    grep -q "^md$array .*${leg#/dev/}" /proc/mdstat ||
        mdadm --quiet /dev/md$array --re-add $leg || exit
done"""

    disturbs_guests = False
    ends_with_boot = False

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the error lines that md logs about the failed disk."""
        pattern = r"^kernel: md/raid1:md[01]: (Disk failure on |Operation continuing on )"
        why = "md reports the failed disk, and goes on with the other one"
        yield self.logs(pattern, why, Alarm.IO_ERROR)

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: `$legs`, the disk's partitions without numbers."""
        return {"legs": LEGS[self.disk]}

"""The host of a lab: observation of the nodes from outside, independent of their reports."""

import shutil
import tempfile
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import psutil

from quorate.lab.capsule import Capsule
from quorate.lab.hypervisor import Hypervisor
from quorate.lab.images.disk import extract, first_difference
from quorate.lab.state import State
from quorate.plan.plan import Plan
from quorate.target.target import Shell

LOGS = ("expiry.log", "fence_virtd.log", "libvirtd.log")
"""Log files of the lab's own processes: expiry of a fault, fence device, libvirtd."""


@dataclass(frozen=True)
class LabHost:
    """The `Host` of a lab that is up."""

    plan: Plan
    state: State
    capsule: Capsule
    hypervisor: Hypervisor
    shell: Shell

    @property
    def pid(self) -> int | None:
        """See `Host.pid`. It is the capsule's PID 1, because libvirt makes each QEMU its child."""
        init = self.capsule.init
        return None if init is None else init.pid

    def neighbours(self) -> set[int]:
        """See `Host.neighbours`. They are the other labs of this lab's folder."""
        found: set[int] = set()
        for other in self.state.others:
            for root in filter(None, (other.user, Capsule(other).init)):
                with suppress(psutil.Error):  # it ends
                    found |= {root.pid, *(one.pid for one in root.children(recursive=True))}
        return found

    def consoles(self) -> Mapping[str, Path]:
        """See `Host.consoles`."""
        files = sorted(self.state.consoles.glob("*.log"), key=lambda file: file.stem)
        return {file.stem: file for file in files}

    def logs(self) -> Mapping[str, Path]:
        """See `Host.logs`."""
        return {name: self.state.folder / name for name in LOGS}

    def compare_copies(self) -> dict[str, int | None]:
        """See `Host.compare_copies`."""
        return compare_copies(self.plan, self.shell, self.hypervisor, self.state.disks)


class Cables:
    """The `Links` of a lab. Finds a network card by its MAC address in the plan."""

    def __init__(self, hypervisor: Hypervisor, plan: Plan) -> None:
        self._hypervisor = hypervisor
        self._plan = plan

    def carrier(self, node: str, network: str) -> bool:
        """See `Links.carrier`."""
        return self._hypervisor.carrier(node, self._mac(node, network))

    def set_carrier(self, node: str, network: str, *, up: bool) -> None:
        """See `Links.set_carrier`."""
        self._hypervisor.set_carrier(node, self._mac(node, network), up=up)

    def _mac(self, node: str, network: str) -> str:
        return self._plan.mac(self._plan.nodes[node], network)


VOLUMES = "dmsetup table"
DATA = "vdb"
SECTOR = 512


def compare_copies(
    plan: Plan, shell: Shell, hypervisor: Hypervisor, disks: Path
) -> dict[str, int | None]:
    """Return by volume the first offset in bytes at which its replicas differ, or None.

    One that is not in one piece on each of its nodes is left out. The machines are paused only
    while their disks' files are copied. The comparison reads the copies.

    Raises:
        ShellError: a data node does not list its volumes.
        LabError, OSError: this machine cannot copy the disks, for lack of space for instance.
    """
    tables = shell.each(plan.data_nodes, lambda node: shell.check(node, VOLUMES))
    differ = {}
    with tempfile.TemporaryDirectory(dir=disks.parent) as folder:
        copies = _copy_disks(plan, hypervisor, disks, Path(folder))
        for name, volume in plan.volumes.items():
            size = volume.size_mib << 20
            found = {node: parse_volumes(tables[node], size=size) for node in volume.nodes}
            if all(name in offsets for offsets in found.values()):
                differ[name] = _compare(copies, {n: found[n][name] for n in found}, size=size)
    return differ


def parse_volumes(table: str, *, size: int) -> dict[str, int]:
    """Return the offset on the disk, in bytes, of each volume in one piece of at least `size`.

    A line of `dmsetup table` has the device's name, first sector, number of sectors, target, disk
    and offset: `vg_guests-web: 0 1056768 linear 254:16 2048`. LVM doubles a hyphen within a name:
    the volume `web-db` is `vg_guests-web--db`. A disk that is slow or forgets writes has another
    target with the same disk and offset.
    """
    offsets = {}
    for line in table.splitlines():
        match line.split():
            case [name, "0", sectors, "linear" | "delay" | "flakey", _, offset, *_] if (
                int(sectors) * SECTOR >= size
            ):
                volume = name.rstrip(":").replace("--", "\0").rpartition("-")[2]
                offsets[volume.replace("\0", "-")] = int(offset) * SECTOR
    return offsets


def _copy_disks(plan: Plan, hypervisor: Hypervisor, disks: Path, folder: Path) -> dict[str, Path]:
    """Copy each data node's disk, all at one moment. Return the files by node."""
    copies = {node.name: folder / f"{node}.qcow2" for node in plan.data_nodes}
    running = [name for name in plan.nodes if hypervisor.is_running(name)]
    with hypervisor.paused(running):
        for name, copy in copies.items():
            shutil.copyfile(disks / f"{name}-{DATA}.qcow2", copy)
    return copies


def _compare(disks: dict[str, Path], offsets: dict[str, int], *, size: int) -> int | None:
    first, second = (disks[node].with_suffix(".raw") for node in offsets)
    for (node, offset), volume in zip(offsets.items(), (first, second), strict=True):
        extract(disks[node], volume, offset=offset, size=size)
    return first_difference(first, second)

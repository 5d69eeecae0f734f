"""The host of a lab: observation of the nodes from outside, independent of their reports."""

import shutil
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import psutil

from quorate.errors import LabError
from quorate.lab.capsule import Capsule
from quorate.lab.hypervisor import Hypervisor
from quorate.lab.regions import (
    Pieces,
    Replica,
    first_difference,
    missed_writes,
    regions_of,
    regions_of_volume,
)
from quorate.lab.state import State
from quorate.plan.elements import Guest, Node
from quorate.plan.plan import Plan
from quorate.storage import thin
from quorate.storage.thin import SECTOR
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
        """The id of the process whose children run the nodes: the capsule's PID 1, or None."""
        init = self.capsule.init
        return None if init is None else init.pid

    def neighbours(self) -> set[int]:
        """Return the processes of the other labs in this lab's folder, and of their runs."""
        pids: set[int] = set()
        for other in self.state.others:
            for root in filter(None, (other.user, Capsule(other).init)):
                with suppress(psutil.Error):  # it ends
                    pids |= {root.pid, *(child.pid for child in root.children(recursive=True))}
        return pids

    def consoles(self) -> Mapping[str, Path]:
        """Return each machine's console file: `alpha` for a node, `alpha-web` for a guest."""
        files = sorted(self.state.consoles.glob("*.log"), key=lambda file: file.stem)
        return {file.stem: file for file in files}

    @property
    def private(self) -> Path:
        """The folder for what the user's own VM shows. No report gets any of it."""
        return self.state.own_vm

    def console_of(self, node: Node, guest: Guest) -> Path:
        """Return the file with the console output of `guest` on `node`."""
        return self.state.console(node.name, guest.name, private=bool(guest.image))

    def logs(self) -> Mapping[str, Path]:
        """Return the log files of the programs that run the nodes, by name."""
        return {name: self.state.folder / name for name in LOGS}

    def end_boot_delay(self, node: Node) -> None:
        """Let `node` boot on at once, by pressing the key for which its initrd waits."""
        self.hypervisor.press_enter(node.name)

    def compare_copies(self, sizes_mib: Mapping[str, int] | None = None) -> dict[str, int | None]:
        """Return by volume the first offset at which its copies differ. See `Host` for more."""
        with self._replicas(sizes_mib) as volumes:
            return {
                name: first_difference(*(replica.now for replica in replicas.values()), size=size)
                for name, (replicas, size) in volumes.items()
            }

    def missed_writes(
        self, volume: str, sizes_mib: Mapping[str, int] | None = None
    ) -> dict[int, str]:
        """Return the pages of `volume` that a replica may have missed. See `Host` for more."""
        with self._replicas(sizes_mib, with_saved=True) as volumes:
            if volume not in volumes:
                raise LabError(f"the volume {volume} is gone from a data node")
            replicas, size = volumes[volume]
            return missed_writes(replicas, size=size)

    @contextmanager
    def _replicas(
        self, sizes_mib: Mapping[str, int] | None, *, with_saved: bool = False
    ) -> Iterator[dict[str, tuple[dict[str, Replica], int]]]:
        """Yield for each volume the replicas by node, and the size in bytes.

        One that is too small on a node, or neither linear nor thin, is left out. The machines are
        paused only while their disks' files are copied. The regions lie in the copies.
        """
        plan, shell, disks = self.plan, self.shell, self.state.disks
        tables = shell.each(plan.data_nodes, lambda node: shell.check(node, VOLUMES))
        with_pool = (node for node in plan.data_nodes if " thin-pool " in tables[node.name])
        dumps = shell.each(with_pool, lambda node: shell.check(node, thin.DUMP))
        volumes = {}
        with tempfile.TemporaryDirectory(dir=disks.parent) as folder:
            copies = _copy_disks(plan, self.hypervisor, disks, Path(folder))
            now = {node: regions_of(copy) for node, copy in copies.items()}
            saved = {n: regions_of(copies[n], saved=True) for n in now} if with_saved else now
            for name, volume in plan.volumes.items():
                size = (sizes_mib or {}).get(name, volume.size_mib) << 20
                replicas = {}
                for node in volume.nodes:
                    pieces = parse_volumes(tables[node], size=size)
                    if node in dumps:
                        pieces |= thin_volumes(tables[node], dumps[node])
                    if name in pieces:
                        replicas[node] = Replica(
                            now=regions_of_volume(now[node], pieces[name], size),
                            saved=regions_of_volume(saved[node], pieces[name], size),
                        )
                if len(replicas) == len(volume.nodes):
                    volumes[name] = replicas, size
            yield volumes


class Cables:
    """The `Links` of a lab. Finds a network card by its MAC address in the plan."""

    def __init__(self, hypervisor: Hypervisor, plan: Plan) -> None:
        self._hypervisor = hypervisor
        self._plan = plan

    def carrier(self, node: str, network: str) -> bool:
        """Return whether the cable of `node` on `network` is plugged, now and at its next start."""
        return self._hypervisor.carrier(node, self._mac(node, network))

    def set_carrier(self, node: str, network: str, *, up: bool) -> None:
        """Plug or pull the cable of `node` on `network`, now and for its next start."""
        self._hypervisor.set_carrier(node, self._mac(node, network), up=up)

    def _mac(self, node: str, network: str) -> str:
        """Return the MAC address of the card that `node` has on `network`."""
        return self._plan.mac(self._plan.nodes[node], network)


VOLUMES = "dmsetup table"
DATA = "vdb"


def parse_volumes(table: str, *, size: int) -> dict[str, Pieces]:
    """Return the pieces of each volume of at least `size` bytes. One that has grown has several.

    A line of `dmsetup table` has the device's name, first sector, number of sectors, target, disk
    and offset: `vg_guests-web: 0 1056768 linear 254:16 2048`. LVM doubles a hyphen within a name:
    the volume `web-db` is `vg_guests-web--db`. A disk that is slow or forgets writes has another
    target with the same disk and offset.
    """
    pieces: dict[str, Pieces] = {}
    ends: dict[str, int] = {}
    for line in table.splitlines():
        match line.split():
            case [name, first, sectors, "linear" | "delay" | "flakey", _, offset, *_]:
                volume = _volume_name(name)
                if (begin := int(first) * SECTOR) in (0, ends.get(volume)):
                    pieces.setdefault(volume, {})[begin] = int(offset) * SECTOR
                    ends[volume] = begin + int(sectors) * SECTOR
    return {volume: pieces[volume] for volume in pieces if ends[volume] >= size}


def thin_volumes(table: str, dump: str) -> dict[str, Pieces]:
    """Return the pieces of each thin volume. The pool's data must be one linear piece."""
    lines = [line.split() for line in table.splitlines()]
    data = [int(words[5]) * SECTOR for words in lines if words[0].endswith("_tdata:")]
    volumes: dict[str, Pieces] = {}
    for words in (words for words in lines if words[3:4] == ["thin"] and len(data) == 1):
        pieces = volumes[_volume_name(words[0])] = {0: None}
        for begin, offset, length in thin.extents(dump, words[5]):
            pieces[begin] = data[0] + offset
            pieces.setdefault(begin + length, None)
    return volumes


def _volume_name(device: str) -> str:
    """Return the logical volume in a `device` of dmsetup: `vg-my--web:` gives `my-web`."""
    return device.rstrip(":").replace("--", "\0").rpartition("-")[2].replace("\0", "-")


def _copy_disks(plan: Plan, hypervisor: Hypervisor, disks: Path, folder: Path) -> dict[str, Path]:
    """Copy each data node's disk, all at one moment. Return the files by node."""
    copies = {node.name: folder / f"{node}.qcow2" for node in plan.data_nodes}
    running = [name for name in plan.nodes if hypervisor.is_running(name)]
    with hypervisor.paused(running):
        for name, copy in copies.items():
            shutil.copyfile(disks / f"{name}-{DATA}.qcow2", copy)
    return copies

"""Programs that use up a resource of a node, or a part of it, each as a service of systemd."""

from collections.abc import Iterable
from dataclasses import KW_ONLY
from typing import Any, Literal

from pydantic.dataclasses import dataclass

from quorate.faults.fault import EXPIRY, NodeFault
from quorate.faults.impact import HARMLESS, Impact
from quorate.plan.plan import Plan
from quorate.plan.topology import Topology
from quorate.record.events import ExpectedError
from quorate.record.expected_lines import Alarm

Resource = Literal[
    "memory",
    "protected_memory",
    "processors",
    "page_cache",
    "disk",
    "files",
    "tasks",
    "log",
]
Limited = Literal["memory", "processors", "replica_disk"]
UNIT = "quorate-stress.service"
ACTIVE = f"systemctl is-active --quiet {UNIT}"


@dataclass(frozen=True)
class Load:
    """A program for a service of systemd, and how the node shows that a resource is used up."""

    command: str
    """A shell of the node expands it."""
    used_up: str
    """Succeeds while the resource is used up."""
    properties: tuple[str, ...] = ()
    """Properties of the service, as in systemd.exec(5)."""
    killed: str = ""
    """Program that the kernel ends to free memory."""


KILLED = """
kills() { sed -n 's/^oom_kill //p' /proc/vmstat; }
before=$(kills)
for _ in $(seq 10); do sleep 1; [ $(($(kills) - before)) -gt 0 ] && exit; done; false"""
"""The OOM killer ended a program within 10 s. Memory is free again for some seconds after that."""
WAITED = """
total() { sed -n 's/^some.*total=//p' /proc/pressure/cpu; }
before=$(total); sleep 1; [ $(($(total) - before)) -gt 500000 ]"""
"""Some program waited for a processor for half of a second (accounting/psi in Linux)."""
TRANSFERRED = """
total() { awk '{sectors += $6 + $10} END {print sectors}' /proc/diskstats; }
before=$(total); sleep 1; [ $(($(total) - before)) -gt 20480 ]"""
"""10 MiB in a second, read or written: stress-ng reads each file that it has written. An emulated
processor is busy before its disk is."""
READ = """
total() {{ awk '{{sectors += $6}} END {{print sectors}}' /proc/diskstats; }}
before=$(total); sleep 1; [ $(($(total) - before)) -gt $((2048 * {mib})) ]"""
OPEN_FILES = (
    "python3 -c 'import os, signal; [os.open(\"/\", 0) for _ in range(16000)]; signal.pause()'"
)
"""Nearly all that its limit allows. They stay open; stress-ng closes its files at the limit."""
BUSY = "sh -c 'for _ in $(seq {programs}); do while :; do :; done & done; wait'"
"""These need little memory, and start at once. A program of stress-ng takes 2.5 MiB, and the OOM
killer may not end it: 100 of them made it end services of the arbitrator."""
UNTIL_A_KILL = (
    "python3 -c 'import mmap, signal, sys\n"
    "take = lambda kib: mmap.mmap(-1, kib * 1024, mmap.MAP_PRIVATE | mmap.MAP_POPULATE)\n"
    'kills = lambda: [line for line in open("/proc/vmstat") if "oom_kill" in line]\n'
    "before, kept = kills(), [take(int(sys.argv[1]))]\n"
    "while kills() == before: kept.append(take(32768))\n"
    "signal.pause()' $(awk '/^MemAvailable/ {printf \"%d\", $2 * 1.05}' /proc/meminfo)"
)
"""It takes more until the kernel kills. A large node has reserves that MemAvailable leaves out."""
REPLICA_DISK = "$(echo $(pvs --noheadings --options=pv_name))"
READ_REPLICAS = f'sh -c "while dd if={REPLICA_DISK} of=/dev/null bs=1M iflag=direct; do :; done"'
DISKS = "$(lsblk --nodeps --noheadings --paths --output=NAME | paste -sd ' ')"

LOADS: dict[Resource, Load] = {
    # The OOM killer ends it before all other programs. stress-ng then starts it again.
    "memory": Load("stress-ng --bigheap 1", KILLED, ("OOMPolicy=continue",), "stress-ng"),
    # The OOM killer may not end it, so it ends the guest, which takes the most memory.
    "protected_memory": Load(
        UNTIL_A_KILL,
        "grep -q '^oom_kill [1-9]' /proc/vmstat",
        ("OOMScoreAdjust=-1000",),
        "qemu-system",
    ),
    # Beside 100, monitors ended in time even if Pacemaker had no processor weight.
    "processors": Load(BUSY.format(programs=300), WAITED),
    "page_cache": Load(
        f'sh -c "while cat {DISKS}; do :; done > /dev/null"',
        "awk '/^MemTotal/ {total = $2} /^MemFree/ {exit $2 > total / 8}' /proc/meminfo",
    ),
    "disk": Load(
        "stress-ng --hdd 1 --hdd-opts direct,wr-rnd --hdd-bytes 64M --temp-path /var/tmp",
        TRANSFERRED,
        ("PrivateTmp=yes",),
    ),
    "files": Load(
        OPEN_FILES, "awk '{exit $1 < 16000}' /proc/sys/fs/file-nr", ("LimitNOFILE=16384",)
    ),
    "tasks": Load(
        "stress-ng --zombie 1 --zombie-max 1000000",
        f"[ $(cat /sys/fs/cgroup/system.slice/{UNIT}/pids.current) -gt 500 ]",
    ),
    "log": Load(
        "yes 'a program that writes without end'",
        "[ $(journalctl --quiet --unit=quorate-stress --lines=500 | wc -l) -eq 500 ]",
    ),
}


def partial_load(resource: Limited, level: int) -> Load:
    """Return a load that takes only a part of a resource.

    The level is the memory left in MiB, the number of programs that compute, or the MiB that are
    read from the replicas' disk in a second.
    """
    match resource:
        case "memory":
            taken = (
                f"$(awk '/^MemAvailable/ {{printf \"%dK\", $2 - {1024 * level}}}' /proc/meminfo)"
            )
            return Load(
                f"stress-ng --vm 1 --vm-populate --vm-keep --vm-hang 0 --vm-bytes {taken}",
                f"awk '/^MemAvailable/ {{exit $2 > {1024 * (level + 60)}}}' /proc/meminfo",
                killed="stress-ng",
            )
        case "processors":
            return Load(BUSY.format(programs=level), WAITED)
        case "replica_disk":
            most = f"IOReadBandwidthMax={REPLICA_DISK} {level}M"
            return Load(READ_REPLICAS, READ.format(mib=level // 2), (most,))


class LoadFault(NodeFault):
    """What `Stress` and `Pressure` have in common. A subclass implements `_load`."""

    INJECT = (
        f"systemd-run --quiet --collect --unit={UNIT} "
        f"--property=RuntimeMaxSec={EXPIRY.total_seconds():.0f}$properties $command"
    )
    BITES = f"{ACTIVE} && {{ $used_up\n}}"
    GONE = f"! {ACTIVE}"
    LIFT = f"systemctl stop {UNIT} 2> /dev/null; ! {ACTIVE}"

    @property
    def _load(self) -> Load:
        """The program that takes the resource."""
        raise NotImplementedError

    def expects(self, plan: Plan) -> Iterable[ExpectedError]:
        """Yield the OOM killer's line, if the load makes it end a program."""
        if killed := self._load.killed:
            pattern = rf"^kernel: Out of memory: Killed process \d+ \({killed}"
            yield self.logs(
                pattern, "the kernel frees the memory that the fault takes", Alarm.OUT_OF_MEMORY
            )

    def words(self, plan: Plan) -> dict[str, Any]:
        """Return the words of the templates: the fields of the `Load`."""
        properties = "".join(f' --property="{setting}"' for setting in self._load.properties)
        return {**vars(self._load), "properties": properties}


@dataclass(frozen=True)
class Stress(LoadFault):
    """A program uses up a resource of a node, as one that has gone wild.

    Example:
        with inject(Stress(host, "processors")):
            cluster.holds(nobody_fenced_but())
    """

    resource: Resource
    _: KW_ONLY
    kind: Literal["stress"] = "stress"

    @property
    def name(self) -> str:
        """The name, as `page cache of alpha used up`."""
        return f"{self.resource.replace('_', ' ')} of {self.node} used up"

    @property
    def _load(self) -> Load:
        """The program that uses up the whole resource."""
        return LOADS[self.resource]

    def impact(self, topology: Topology) -> Impact | None:
        """Return that a guest crashes if the memory is protected, or else no harm."""
        return Impact("guest_crash") if self.resource == "protected_memory" else HARMLESS


@dataclass(frozen=True)
class Pressure(LoadFault):
    """A program takes a part of a resource.

    The level is the memory left in MiB, the number of busy programs, or the MiB that are read from
    the replicas' disk in a second.

    Example:
        for left_mib in (300, 150, 75):
            with inject(Pressure(host, "memory", left_mib)):
                cluster.holds(nobody_fenced_but())
    """

    resource: Limited
    level: int
    _: KW_ONLY
    kind: Literal["pressure"] = "pressure"

    IMPACT = HARMLESS

    @property
    def name(self) -> str:
        """The name, as `memory of alpha: 150 MiB left`."""
        units = {"memory": "MiB left", "processors": "busy programs", "replica_disk": "MiB/s read"}
        what = self.resource.replace("_", " ")
        return f"{what} of {self.node}: {self.level} {units[self.resource]}"

    @property
    def _load(self) -> Load:
        """The program that takes the resource up to the level."""
        return partial_load(self.resource, self.level)

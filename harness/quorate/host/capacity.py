"""How many labs this machine holds at once, by the CPUs and the memory that a run may use."""

import os
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import psutil

from quorate.plan.plan import Plan
from quorate.plan.sizes import Sizes

MIB = 2**20
LEAST_CPUS = 2
"""For one lab. On two CPUs, five tests took 512 s in two labs, and 469 s in one."""
HARNESS_MIB = 512
"""What a lab needs beside its machines: pytest, libvirt and the emulators."""
OWN_GROUPS, CGROUPS = Path("/proc/self/cgroup"), Path("/sys/fs/cgroup")


@dataclass(frozen=True)
class Resources:
    """What a run may use of a machine."""

    cpus: float
    """A control group's quota may be a part of a CPU."""
    available_mib: int


@dataclass(frozen=True)
class Capacity:
    """How many labs run side by side."""

    labs: int
    reason: str
    """A sentence for the user."""


def capacity_for(plan: Plan, resources: Resources) -> Capacity:
    """Return how many labs of `plan` fit into `resources`. It is at least one.

    Each CPU of a data node needs one of the machine, because all of them work in a failover.
    """
    cpus_per_lab = max(LEAST_CPUS, sum(node.cpus for node in plan.data_nodes))
    mib_per_lab = Sizes(plan).lab_mib + HARNESS_MIB
    labs_by_cpus = int(resources.cpus // cpus_per_lab)
    labs_by_memory = resources.available_mib // mib_per_lab
    if labs_by_memory < labs_by_cpus:
        limit = f"{mib_per_lab} MiB of memory, and {resources.available_mib} MiB are available"
    else:
        limit = f"{cpus_per_lab} CPUs, and this run may use {resources.cpus:g}"
    labs = max(1, min(labs_by_cpus, labs_by_memory))
    how_many = "One lab runs at a time" if labs == 1 else f"{labs} labs run side by side"
    return Capacity(labs, f"{how_many}, because each needs {limit}.")


def resources_of_this_machine() -> Resources:
    """Return what this process may use now, by its affinity and its control groups."""
    whole = Resources(len(os.sched_getaffinity(0)), psutil.virtual_memory().available // MIB)
    return within_control_groups(whole, OWN_GROUPS.read_text(), CGROUPS)


def within_control_groups(whole: Resources, own_groups: str, cgroups: Path) -> Resources:
    """Return what the control groups of a process leave of `whole`; see cgroups(7).

    `own_groups` is the text of /proc/PID/cgroup, and `cgroups` is where they are mounted.
    """
    cpus, available_mib = whole.cpus, whole.available_mib
    for group in _group_folders(own_groups, cgroups):
        if (quota := _cpu_quota(group)) is not None:
            cpus = min(cpus, quota)
        if (left_mib := _memory_left_mib(group)) is not None:
            available_mib = min(available_mib, left_mib)
    return Resources(cpus, available_mib)


def _group_folders(own_groups: str, cgroups: Path) -> Iterator[Path]:
    """Yield the folder of each group and of its parents. In a container, only the top exists."""
    for line in own_groups.splitlines():
        _, controllers, path = line.split(":", 2)
        group = Path(path.lstrip("/"))
        for level in (group, *group.parents):
            yield cgroups / controllers / level


def _cpu_quota(group: Path) -> float | None:
    """Return how many CPUs a group of version 2 or 1 may use, or None without a limit."""
    match _words_in(group, "cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us"):
        case [quota_us, period_us] if quota_us.isdigit():
            return int(quota_us) / int(period_us)
    return None


def _memory_left_mib(group: Path) -> int | None:
    """Return how much more memory a group of version 2 or 1 may take, or None without a limit.

    The cache of files counts as free, as it does in MemAvailable.
    """
    files = ("memory.max", "memory.current", "memory.limit_in_bytes", "memory.usage_in_bytes")
    match _words_in(group, *files):
        case [limit, used] if limit.isdigit():
            words = _words_in(group, "memory.stat")
            figures = dict(zip(words[::2], map(int, words[1::2]), strict=True))
            cached = sum(
                figures.get(f"total_{name}", figures.get(name, 0))
                for name in ("active_file", "inactive_file")
            )
            return max(0, int(limit) - int(used) + cached) // MIB
    return None


def _words_in(group: Path, *file_names: str) -> list[str]:
    """Return the words in those of `file_names` that exist in the control group folder `group`."""
    files = [group / name for name in file_names if (group / name).exists()]
    return [word for file in files for word in file.read_text().split()]

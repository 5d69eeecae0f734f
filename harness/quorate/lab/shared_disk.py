"""The lab's SAN: one file that several machines have as a disk.

It is raw, because each QEMU would keep its own copy of the tables of a qcow2 file. So it can have
no overlay, and a restore copies it.
"""

import os
from pathlib import Path

from quorate.command import run
from quorate.lab.images.disk import SEE_LOG
from quorate.plan.plan import Plan

FILE = "shared.raw"
SBD_MIB = 4
"""SBD needs 1 MiB, or 4 MiB with sectors of 4 KiB (sbd(8))."""


def users(plan: Plan) -> list[str]:
    """Return the machines that see the shared disk. With SBD, an arbitrator needs it too."""
    nodes = plan.members if plan.fencing.watchdog_s else plan.data_nodes
    return [node.name for node in nodes] if plan.storage == "shared-disk" else []


def create(file: Path, plan: Plan) -> None:
    """Create the disk with empty partitions: the first for SBD, then one for each volume."""
    sizes = {name: volume.size_mib for name, volume in plan.volumes.items()}
    volumes = "".join(f'size={size}MiB, name="{name}"\n' for name, size in sizes.items())
    file.touch()
    os.truncate(file, (SBD_MIB + sum(sizes.values()) + 2) * 2**20)  # GPT has a table at each end
    table = f"label: gpt\nsize={SBD_MIB}MiB\n{volumes}"
    run(["sfdisk", "-q", "--no-tell-kernel", file], stdin=table, hint=SEE_LOG)


def copy(source: Path, target: Path, *, hint: str) -> None:
    """Copy the shared disk `source` to `target`, without its unused blocks."""
    run(["cp", "--reflink=auto", "--sparse=auto", source, target], hint=hint)

"""The disks of a physical machine and of a Xen guest, from which suites/migration starts.

They are built when a test first needs them.
"""

import os
import shutil
import sys
from pathlib import Path

from quorate.command import run
from quorate.lab.images import debian
from quorate.lab.images.disk import SEE_LOG
from quorate.lab.images.image import RECIPES, cached, digest_of
from quorate.lab.state import State
from quorate.plan.plan import Plan

MIB = 2**20
ROOT_OFFSET = MIB
ROOT_MIB, SWAP_MIB = 240, 4
BOOT_CODE, SECTOR = 440, 512
"""The first sector has that many bytes of code before the partition table."""


def images(state: State, plan: Plan) -> Path:
    """Return the folder of the raw disks `physical.img` and `xen.img`.

    Raises:
        LabError: Debian's packages cannot be downloaded, or disk space is lacking.
    """
    recipe = RECIPES / "old-machine"

    def build(work: Path) -> None:
        rootfs = debian.unpack(plan.release, recipe, work, variant="essential")
        _physical(rootfs, work / "physical.img")
        _xen(rootfs, work / "xen.img")

    digest = digest_of(recipe, (sys.modules[__name__],), plan.release)
    return cached(state, "old machine image", digest, build).folder


def _physical(rootfs: Path, disk: Path) -> None:
    """Write two partitions, and GRUB where grub-install puts it: in the sectors before them."""
    (rootfs / "etc/fstab").write_text("/dev/sda1 / ext4 defaults 0 1\n/dev/sda2 none swap sw 0 0\n")
    first, core = ((rootfs / "boot/grub" / name).read_bytes() for name in ("boot.img", "core.img"))
    disk.write_bytes(first[:BOOT_CODE].ljust(SECTOR, b"\0") + core)
    os.truncate(disk, ROOT_OFFSET + (ROOT_MIB + SWAP_MIB) * MIB)
    table = f"label: dos\n{ROOT_OFFSET // SECTOR},{ROOT_MIB}MiB,L,*\n,,S\n"
    run(["sfdisk", "-q", disk], stdin=table, hint=SEE_LOG)
    _write_filesystem(rootfs, disk, ROOT_OFFSET)


def _xen(rootfs: Path, disk: Path) -> None:
    (rootfs / "etc/fstab").write_text("/dev/xvda / ext4 defaults 0 1\n")
    shutil.rmtree(rootfs / "boot/grub")
    _write_filesystem(rootfs, disk, 0)


def _write_filesystem(rootfs: Path, disk: Path, offset: int) -> None:
    options = f"offset={offset},nodiscard,lazy_itable_init=0,lazy_journal_init=0"
    ext4 = ["-t", "ext4", "-b", "4096", "-m", "0", "-N", "12000", "-J", "size=8", "-E", options]
    run(["mke2fs", "-q", "-F", *ext4, "-d", rootfs, disk, f"{ROOT_MIB}M"], hint=SEE_LOG)

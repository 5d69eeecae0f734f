"""An emulated hypervisor: a Debian machine with SVM, in which KVM works, slowly.

It needs no hardware virtualization. Its `/dev/kvm` is real, and so are the nodes under it and the
guests in them.
"""

import os
import platform
import sys
from pathlib import Path

from quorate.command import run
from quorate.host.doctor import HOST_PACKAGES
from quorate.lab.images import debian, node
from quorate.lab.images.image import RECIPES, Image, cached, digest_of
from quorate.lab.images.wanted import CLOUD_KERNEL
from quorate.lab.state import State
from quorate.paths import CHECKOUT

ROOT_MIB, WORK_MIB = 8192, 20480
LOCK = CHECKOUT / "requirements.lock"
INSTALL = Path(__file__).with_name("install.sh")


def own_release() -> str:
    """Return this machine's Debian release. The hypervisor has the same, and gets its Python."""
    return platform.freedesktop_os_release()["VERSION_CODENAME"]


def build(state: State) -> Image:
    """Return an image of Debian with the packages of a lab's host, cached like the nodes' image.

    Raises:
        LabError: its packages cannot be downloaded.
    """
    release = own_release()
    lines = [line.split() for line in HOST_PACKAGES.read_text().splitlines()]
    packages = {words[1] for words in lines if len(words) == 2 and words[0] != "#"}
    packages.add(CLOUD_KERNEL)

    def assemble(work: Path) -> None:
        wheels = work / "wheels"
        fetch = [sys.executable, "-m", "pip", "download", "-q", "--no-deps", "--require-hashes"]
        run([*fetch, "-r", LOCK, "-d", wheels], hint="is the Python registry reachable?")
        run([*fetch[:-1], "setuptools", "wheel", "-d", wheels], hint="libvirt-python needs them")
        hook = f'sh {INSTALL} "$1" {wheels} {LOCK} {sys.base_prefix}'
        rootfs = debian.unpack(release, RECIPES / "node", work, more=packages, hooks=[hook])
        node.assemble(rootfs, work, root_mib=ROOT_MIB)

    inputs = (release, sys.version, *sorted(packages), LOCK.read_text(), INSTALL.read_text())
    return cached(
        state, "hypervisor image", digest_of(RECIPES / "node", (node,), *inputs), assemble
    )


def fill(disk: Path, tree: Path) -> None:
    """Make a disk with a file system that holds the files of `tree`."""
    disk.unlink(missing_ok=True)
    disk.touch()
    os.truncate(disk, WORK_MIB * 2**20)
    run(["mke2fs", "-q", "-F", "-t", "ext4", "-d", tree, disk], hint="is the disk full?")


def take(disk: Path, folder: str, target: Path) -> None:
    """Copy a folder of a disk made by `fill` to `target`. The machine must be off."""
    target.mkdir(parents=True, exist_ok=True)
    run(["debugfs", "-R", f"rdump {folder} {target}", disk], hint="is the disk full?")

"""An emulated hypervisor: a Debian machine with SVM, in which KVM works, slowly.

It needs no hardware virtualization. Its `/dev/kvm` is real, and so are the nodes under it and the
guests in them.
"""

import os
import re
import sys
from pathlib import Path

from quorate.command import run
from quorate.errors import LabError
from quorate.host.doctor import HOST_PACKAGES
from quorate.lab.images import debian, node
from quorate.lab.images.image import RECIPES, Image, cached, digest_of
from quorate.lab.images.wanted import CLOUD_KERNEL
from quorate.lab.state import State
from quorate.paths import CHECKOUT

RELEASES = {(3, 11): "bookworm", (3, 13): "trixie"}
"""Debian release by Python version. This machine's Python downloads the wheels, so the hypervisor
needs the same version."""
ROOT_MIB, WORK_MIB = 8192, 20480
LOCK = CHECKOUT / "requirements.lock"
MARKER = re.compile(r" ; [^\\\n]*")
"""A condition on the Python release in the lock file. It is removed, because the two machines may
have different releases."""
INSTALL = Path(__file__).with_name("install.sh")


def release_for_python() -> str:
    """Return the Debian release that has this Python.

    Raises:
        LabError: there is none.
    """
    if release := RELEASES.get(sys.version_info[:2]):
        return release
    raise LabError("no Debian release has this Python; make .venv anew with Python 3.11 or 3.13")


def build(state: State) -> Image:
    """Return an image of Debian with the packages of a lab's host, cached like the nodes' image.

    Raises:
        LabError: no Debian release has this Python, or its packages cannot be downloaded.
    """
    release = release_for_python()
    lines = [line.split() for line in HOST_PACKAGES.read_text().splitlines()]
    packages = {words[1] for words in lines if len(words) == 2 and words[0] != "#"}
    packages.add(CLOUD_KERNEL)

    def assemble(work: Path) -> None:
        wheels, unconditional = work / "wheels", work / "requirements.lock"
        unconditional.write_text(MARKER.sub("", LOCK.read_text()))
        fetch = [sys.executable, "-m", "pip", "download", "-q", "--no-deps", "--require-hashes"]
        run([*fetch, "-r", unconditional, "-d", wheels], hint="is the Python registry reachable?")
        run([*fetch[:-1], "setuptools", "wheel", "-d", wheels], hint="libvirt-python needs them")
        hook = f'sh {INSTALL} "$1" {wheels} {LOCK}'
        rootfs = debian.unpack(release, RECIPES / "node", work, more=packages, hooks=[hook])
        node.assemble(rootfs, work, root_mib=ROOT_MIB)

    inputs = (release, *sorted(packages), LOCK.read_text(), INSTALL.read_text())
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

"""The small host: an emulated Debian with what a user's machine has (small_host.sh)."""

import os
import shutil
import sys
import sysconfig
import tempfile
from collections.abc import Sequence
from itertools import groupby
from pathlib import Path

from quorate.errors import Exit
from quorate.lab.images import debian, node
from quorate.lab.images.image import RECIPES, Image, cached, digest_of, for_nodes
from quorate.lab.images.wanted import CLOUD_KERNEL
from quorate.lab.probe import probe_command
from quorate.lab.state import State
from quorate.plan.load import load
from quorate.plan.plan import Acceleration

from suites.checks.checkout import copy_checkout
from suites.checks.kvm_proof import emulator, hypervisor

PACKAGES = (
    *("apparmor", "dnsmasq-base", "gcc", "iptables", "libc6-dev", "libvirt-daemon-system"),
    *("qemu-system-x86", CLOUD_KERNEL),
)
UNUSED = shutil.ignore_patterns("mypy", "pip", "site-packages")
"""Large libraries that stay out."""
SCRIPT = Path(__file__).with_suffix(".sh")


def prove(state: State, target: Path, checks: Sequence[str]) -> int:
    """Run checks in the host, show and store its console, and return their exit status.

    Raises:
        LabError: the host cannot be built, or ended before its checks.
    """
    image, status = _image(state), 0
    with tempfile.TemporaryDirectory(dir=state.root, prefix=".kvm-proof-") as scratch:
        _fill(Path(scratch), for_nodes(state, load()))
        more = ["-m", "2048", "-drive", f"if=virtio,format=raw,file={scratch}/work.raw"]
        for is_nested, names in groupby(checks, "nesting".__eq__):
            script = f"set -- {' '.join(names)}\n{SCRIPT.read_text()}"
            probe = probe_command(image, Acceleration.TCG, script, Path(scratch))
            options = [*probe[probe.index("-machine") :], *more]
            status += emulator.run_host(state, options, target / "console.log", slow=is_nested)
    return Exit.FAILED if status else Exit.OK


def _image(state: State) -> Image:
    release, recipe = hypervisor.own_release(), RECIPES / "node"

    def assemble(work: Path) -> None:
        node.assemble(debian.unpack(release, recipe, work, more=PACKAGES), work)

    digest = digest_of(recipe, (node,), release, *PACKAGES)
    return cached(state, "small host image", digest, assemble)


def _fill(scratch: Path, image: Image) -> None:
    """Make a disk with this checkout, its Python and libraries, and the nodes' image."""
    tree = scratch / "tree"
    copy_checkout(("harness", "fixtures", "suites"), tree)
    shutil.copytree(sys.base_prefix, tree / "python", symlinks=True, ignore=UNUSED)
    shutil.copytree(sysconfig.get_path("purelib"), tree / "libraries", ignore=UNUSED)
    shutil.copytree(image.folder, tree / "image", copy_function=os.link)
    hypervisor.fill(scratch / "work.raw", tree)

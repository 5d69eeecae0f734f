"""Debian images for nodes and guests, cached by the content of their inputs.

An image is a folder named after the hash of its inputs, so it is built again only when an input has
changed. mmdebstrap unpacks Debian, `mke2fs -d` writes the file systems, and machines boot the
kernel directly. This needs no loop device, mount or boot loader.
"""

import fcntl
import hashlib
import json
import re
import shutil
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from types import ModuleType

from quorate.errors import LabError
from quorate.lab.images import apt, debian, disk, guest, media, node, servers
from quorate.lab.images.wanted import Wanted
from quorate.lab.state import State
from quorate.paths import FIXTURES
from quorate.plan.plan import Plan
from quorate.progress import reporter
from quorate.services.catalogue import packaged_in

RECIPES = FIXTURES / "images"
NEEDED_MIB = 4096
"""Free disk space needed to build both images."""
VERSIONS, SOURCES = "versions.json", "sources.list"
DISABLED = {"sbd": "sbd", "dlm-controld": "dlm", "ocfs2-tools": "o2cb ocfs2"}
"""By package, the services that Debian enables. SBD would arm the watchdog before it is configured,
and the others are Pacemaker's to start."""


@dataclass(frozen=True)
class Image:
    """The folder of a built image."""

    folder: Path

    @property
    def disk(self) -> Path:
        """Disk in qcow2 format. Machines write to overlays of it only."""
        return self.folder / "disk.qcow2"

    @property
    def kernel(self) -> Path:
        """Kernel for a direct boot."""
        return self.folder / "vmlinuz"

    @property
    def initrd(self) -> Path:
        """Initial RAM disk of the kernel."""
        return self.folder / "initrd"

    @property
    def repository(self) -> Path:
        """The packages of the stack as a repository for apt. Only a bare node image has it."""
        return self.folder / "repository"

    @property
    def sources(self) -> Path:
        """The sources of Debian from which a node image was built."""
        return self.folder / SOURCES

    @property
    def versions(self) -> dict[str, str]:
        """The version of each package in a node image."""
        return dict(json.loads((self.folder / VERSIONS).read_text()))


def of_nodes(state: State, plan: Plan, *, bare: bool = False) -> Image:
    """Return the image of all nodes with the newest packages. It may not be built yet."""
    if plan.node_image and not bare:
        return Image(state.images / plan.node_image)
    boot, wanted = ["mdadm"] if plan.system_disks == 2 else [], Wanted.by(plan).digest
    inputs = (plan.release, *boot, wanted, str(bare), SOURCES)
    kind = "bare-node-image" if bare else "node-image"
    name = f"{kind}-{digest_of(RECIPES / 'node', (node, apt), *inputs)}"
    return Image([state.images / name, *versions_of(state, name)][-1])


def versions_of(state: State, name: str) -> list[Path]:
    """Return an image and those with its updates, which are `NAME.1` and so on; the newest last."""
    folders = (
        folder
        for folder in state.images.glob(f"{name}*")
        if re.fullmatch(r"(\.\d+)?", folder.suffix)
    )
    return sorted(folders, key=_number)


def _number(folder: Path) -> int:
    return int(folder.suffix[1:] or 0)


def for_nodes(state: State, plan: Plan, *, bare: bool = False, anew: bool = False) -> Image:
    """Return the image of all nodes. Build it if it does not exist, or beside the old one `anew`.

    A `bare` image lacks the packages of the stack, and has them in its `repository` instead.

    Raises:
        LabError: Debian's packages cannot be downloaded, or disk space is lacking.
    """
    wanted, recipe = Wanted.by(plan), RECIPES / "node"
    stack, boot = wanted.stack, ["mdadm"] if plan.system_disks == 2 else []

    def build(work: Path) -> None:
        hooks = [*wanted.hooks]
        if bare:
            hooks.append(debian.download_hook(stack, work / "repository"))
        more = [*boot, *wanted.kernels, *([] if bare else stack)]
        hooks += [f'chroot "$1" systemctl disable {DISABLED[n]}' for n in more if n in DISABLED]
        with wanted.configured(work / "apt") as apt_folder:
            rootfs = debian.unpack(
                plan.release, recipe, work, more=more, hooks=hooks, apt=apt_folder
            )
        versions = apt.installed((rootfs / "var/lib/dpkg/status").read_text("utf-8"))
        (work / VERSIONS).write_text(json.dumps(versions, indent=1))
        shutil.copyfile(rootfs / "etc/apt" / SOURCES, work / SOURCES)
        wanted.check(versions)
        node.assemble(rootfs, work)
        if bare:
            debian.index(work / "repository")

    folder = of_nodes(state, plan, bare=bare).folder
    if folder.name == plan.node_image and not folder.is_dir():
        raise LabError(f"node_image: {folder} is gone; leave the key out to build a new one")
    folder = folder.with_suffix(f".{_number(folder) + 1}") if anew else folder
    label = "bare node image" if bare else "node image"
    return cached(state, label, folder.name.rpartition("-")[2], build)


def for_guests(state: State, plan: Plan) -> Image:
    """Return the image of every guest: small Debian, root on LVM, and the plan's services.

    Raises:
        LabError: as `for_nodes`.
        InputError: a service is unknown, or does not fit on a guest's disk.
    """
    recipe, services = RECIPES / "guest", packaged_in(plan)

    def build(work: Path) -> None:
        rootfs = debian.unpack(plan.release, recipe, work, variant="extract")
        if services:
            archive = with_packages(state, plan.release, services)
            servers.add(archive, services, rootfs, disk_mib=plan.guest_disk_mib)
        guest.assemble(rootfs, work, size_mib=plan.guest_disk_mib)
        media.pack(work)

    inputs = [plan.release, str(plan.guest_disk_mib)]
    if services:
        inputs.append(digest_of(RECIPES / "services", (servers,), *servers.inputs_of(services)))
    return cached(state, "guest image", digest_of(recipe, (guest, media), *inputs), build)


def with_packages(state: State, release: str, services: servers.Services) -> Path:
    """Return an archive of Debian with the packages of services. It outlasts their settings."""
    recipe = RECIPES / "services"
    digest = digest_of(recipe, (), release, *servers.packages_of(services))
    install = partial(servers.install, release, recipe, services)
    return cached(state, "packages of the services", digest, install).folder / servers.ARCHIVE


def both(state: State, plan: Plan, *, bare: bool = False) -> tuple[Image, Image]:
    """Return the node and the guest image. Missing ones are built in parallel.

    Raises:
        LabError: as `for_nodes`.
    """
    packaged_in(plan)  # refuses an unknown service before anything is built
    with ThreadPoolExecutor(max_workers=2) as pool:
        node = pool.submit(for_nodes, state, plan, bare=bare)
        guest = pool.submit(for_guests, state, plan)
        return node.result(), guest.result()


def cached(state: State, label: str, digest: str, build: Callable[[Path], None]) -> Image:
    """Return the image with a digest. If there is none, build it in a temporary folder.

    Raises:
        LabError: disk space is lacking, or `build` failed.
    """
    kind = label.replace(" ", "-")
    target = state.images / f"{kind}-{digest}"
    if target.is_dir():
        return Image(target)
    _check_space(state.images)
    work = state.images / f".{kind}"
    with (state.images / f"{kind}.lock").open("w") as lock, reporter.step(f"building the {label}"):
        fcntl.flock(lock, fcntl.LOCK_EX)  # another lab may be building the same image
        if not target.is_dir():
            shutil.rmtree(work, ignore_errors=True)  # left by a killed build
            work.mkdir()
            build(work)
            shutil.rmtree(work / "rootfs")
            work.rename(target)
    return Image(target)


def _check_space(folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    free = shutil.disk_usage(folder).free // 2**20
    if free < NEEDED_MIB:
        raise LabError(
            f"{folder}: {free} MiB free, the images need {NEEDED_MIB}; "
            "free some, or move the lab with --lab-dir or QUORATE_LAB_DIR"
        )


def built(state: State, kind: str) -> Image | None:
    """Return the newest built image of a kind (`node` or `guest`), or None."""
    folders = [path for path in state.images.glob(f"{kind}-image-*") if path.is_dir()]
    newest = sorted(folders, key=lambda folder: folder.stat().st_mtime)
    return Image(newest[-1]) if newest else None


def digest_of(recipe: Path, builders: tuple[ModuleType, ...], *inputs: str) -> str:
    """Return the hash of a recipe's files and modes, of the building modules, and of `inputs`."""
    files = sorted(p for p in recipe.rglob("*") if p.is_file() and "__pycache__" not in p.parts)
    total = hashlib.sha256()
    for module in (debian, disk, *builders):
        total.update(Path(str(module.__file__)).read_bytes())
    for file in files:
        total.update(f"{file.relative_to(recipe)} {file.stat().st_mode & 0o100:o}\n".encode())
        total.update(file.read_bytes())
    total.update("\n".join(inputs).encode())
    return total.hexdigest()[:12]

"""Newer packages for nodes that are installed, downloaded with apt on this machine.

apt gets a node's own sources and its list of installed packages, so it chooses what it would choose
on the node. The nodes themselves reach no archive.
"""

import gzip
import lzma
import re
import shutil
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from quorate.command import run
from quorate.lab.images import debian
from quorate.lab.images.apt import LOG, configure, in_folders
from quorate.lab.images.debian import TRUSTED, keyrings
from quorate.plan.sources import Sources

INSTALLED = re.compile(r"^Inst (\S+) .*?\((\S+)", re.MULTILINE)
"""A package in the output of a simulation, as `Inst lvm2 [2.03.31-1] (2.03.31-2 Debian …)`."""


def download(
    folder: Path,
    sources: str,
    status: str,
    packages: Sequence[str],
    *,
    action: Sequence[str] = ("install",),
    own: Sources | None = None,
) -> list[str]:
    """Download packages with all that a node lacks for them. Return each as `name=version`.

    `sources` is the content of /etc/apt/sources.list on the node, `status` that of
    /var/lib/dpkg/status. A package may name another suite of the release, as
    `qemu-system-x86/backports`, or a version, as `lvm2=2.03.31-2`. `own` are further sources.
    The folder `archives` in `folder` becomes a repository for apt. It keeps the packages for the
    next time. `action` is that of apt-get.

    Raises:
        LabError: an archive is out of reach, or apt cannot install the packages.
    """
    release = sources.splitlines()[0].split()[-2]
    pinned = [package.partition("=")[2] for package in packages if "=" in package]
    _drop_packages_of_folders(folder, own or {})
    options = refreshed(folder, _with_suites(sources, release, packages), status, pinned, own or {})
    apt = ["apt-get", "--yes", "--allow-downgrades", *options]
    names = [package.replace("/", f"/{release}-") for package in packages]
    install = [*apt, *action, "--no-install-recommends", *names]
    chosen = INSTALLED.findall(run([*install, "--simulate"], hint=LOG))
    if chosen:
        run([*install, "--download-only"], hint=LOG)
        debian.index(folder / "archives")
    return [f"{name}={version}" for name, version in chosen]


def _drop_packages_of_folders(folder: Path, sources: Sources) -> None:
    """Remove the kept packages that a folder has, or had last time. apt compares only the size."""
    listed = "".join(index.read_text("utf-8") for index in folder.glob("own/*/Packages"))
    for name in {*in_folders(sources), *re.findall(r"(?m)^Package: (.*)", listed)}:
        for file in folder.glob(f"archives/{name}_*.deb"):
            file.unlink()


def refreshed(
    folder: Path, sources: str, status: str, pinned: Iterable[str], own: Sources
) -> list[str]:
    """Fetch the lists of all sources into a folder, and return the options with which apt uses it.

    Raises:
        LabError: a source is out of reach.
    """
    for inner in ("lists", "archives"):
        (folder / inner / "partial").mkdir(parents=True, exist_ok=True)
    (folder / "sources.list").write_text("" if own else sources)
    (folder / "status").write_text(status)
    configure(folder, own, pinned)
    (folder / debian.LAST_SOURCES).write_text(sources if own else "")
    # Without the option, apt would go on with old lists if an archive is out of reach.
    run(
        ["apt-get", *_options_for_folder(folder), "update", "--error-on=any"],
        hint=f"{LOG}; are all sources within reach, and their keys right?",
    )
    return _options_for_folder(folder)


def _with_suites(sources: str, release: str, packages: Sequence[str]) -> str:
    """Return the sources, and the first archive again for each suite that a package names."""
    first = sources.splitlines()[0]
    suites = sorted({package.partition("/")[2] for package in packages} - {""})
    more = [first.replace(f" {release} ", f" {release}-{suite} ") for suite in suites]
    return "\n".join([sources, *more, ""])


def _options_for_folder(folder: Path) -> list[str]:
    """Return the options with which apt leaves the packages of this machine alone."""
    return [
        *(f"--option=Dir::{name}={folder}" for name in ("Etc", "State", "Cache")),
        f"--option=Dir::State::status={folder}/status",
        "--option=Acquire::http::Timeout=20",
        "--option=Acquire::Languages=none",
        f"--option=Dir::Etc::trustedparts={TRUSTED}",
        *(f"--option=Dir::Etc::trusted={file}" for file in keyrings()),
    ]


EXT4 = ("crc32c_generic", "crc16", "mbcache", "jbd2", "ext4")
DRIVERS = tuple(f"{name}.ko*" for name in ("virtio*", "md-mod", "raid1", *EXT4))
"""Modules that the nodes' initrd may load (fixtures/images/node/customize.sh)."""


def unpack_kernel(packages: Iterable[Path], initrd: Path, target: Path) -> bool:
    """Write `vmlinuz` and `initrd` into `target`. Return False if no package contains a kernel.

    The new initrd is `initrd`, the one of the node image, with the drivers of the new kernel.
    """
    work = target / "unpacked"
    work.mkdir(parents=True, exist_ok=True)
    for package in packages:
        run(["dpkg-deb", "--extract", package, work], hint="see the run's log")
    kernel = next(work.rglob("vmlinuz*"), None)
    if kernel:
        shutil.copyfile(kernel, target / "vmlinuz")
        files = [file for pattern in DRIVERS for file in sorted(work.rglob(pattern))]
        drivers = cpio(
            {
                f"modules/{file.name.removesuffix('.xz')}": _decompressed_module(file)
                for file in files
            }
        )
        (target / "initrd").write_bytes(initrd.read_bytes() + gzip.compress(drivers))
    shutil.rmtree(work)
    return kernel is not None


def _decompressed_module(module: Path) -> bytes:
    content = module.read_bytes()
    return lzma.decompress(content) if module.suffix == ".xz" else content


def cpio(files: Mapping[str, bytes]) -> bytes:
    """Return a cpio archive of files. The kernel unpacks it over those of the archive before it.

    The format is `newc` (driver-api/early-userspace/buffer-format in Linux's documentation).
    """
    whole = b""
    for name, content in {**files, "TRAILER!!!": b""}.items():
        fields = (0, 0o100644, 0, 0, 1, 0, len(content), 0, 0, 0, 0, len(name) + 1, 0)
        head = "070701" + "".join(f"{field:08x}" for field in fields) + f"{name}\0"
        for part in (head.encode(), content):
            whole += part + b"\0" * (-len(part) % 4)
    return whole

"""The build of a tree. Debian's own mmdebstrap does it, from packages that are only unpacked.

All happens in a folder beside the tree, which gets its name last. So an interrupted build leaves
no tree, and the next one takes over its downloads.
"""

import io
import os
import platform
import re
import shutil
import tarfile
import time
from pathlib import Path

from . import archive
from .common import HERE, MARK, RELEASE, Meter, TreeError, inside, replace, say
from .entry import sealed

INSTALLER = ("base-files", "mawk", "apt", "mount", "mmdebstrap", "ca-certificates")
"""With the essential packages. The first one makes /bin and /lib links, so it is unpacked first."""
NEEDED_MIB = 2000
ARCHIVES = "var/cache/apt/archives"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
NO_SERVICES = b"#!/bin/sh\nexit 101\n"
NO_SETUID = "find /usr -xdev -type f -perm /6000 -exec chmod ug-s {} +"
"""Each user of the machine can start the tree's programs, and nobody updates them."""
AFTER_APT = f'DPkg::Post-Invoke:: "{NO_SETUID}";\n'
STEPS = {"Get:": "fetching", "Unpacking ": "unpacking", "Setting up ": "setting up"}


def build(tree: Path) -> None:
    """Build the tree with the packages of the lab.

    Raises:
        TreeError: this machine cannot hold it, or the mirror failed.
    """
    work, log, began = tree.with_suffix(".part"), tree.with_suffix(".log"), time.monotonic()
    installer, cache = work / "installer", work / "packages"
    _check_machine(tree.parent)
    say(f"building a Debian 13 tree in {tree}, from {archive.mirror()} (a few minutes; log: {log})")
    work.mkdir(mode=0o700, exist_ok=True)
    shutil.rmtree(installer, ignore_errors=True)
    listed = archive.package_list(cache)
    essential = [name for name, package in listed.items() if "Essential" in package.fields]
    files = archive.fetch(archive.with_needs([*INSTALLER, *essential], listed), cache)
    meter = Meter()
    for number, file in enumerate(files, start=1):
        meter.show(f"unpacking Debian's installer: package {number} of {len(files)}")
        unpack(file, installer)
    _install(installer, cache, log)
    new_tree = installer / "new"
    replace(inside(new_tree, "/usr/sbin/policy-rc.d"), NO_SERVICES, 0o755)
    replace(inside(new_tree, "/etc/apt/apt.conf.d/90no-setuid"), AFTER_APT.encode())
    inside(new_tree, MARK).touch()
    os.sync()  # dpkg did not wait for the disk
    new_tree.rename(tree)
    shutil.rmtree(work)
    say(f"the Debian tree is built ({time.monotonic() - began:.0f} s)")


def _check_machine(folder: Path) -> None:
    """Raise TreeError unless this machine can build and run the Debian tree in `folder`."""
    elsewhere = "name another folder in QUORATE_LAB_DIR"
    if (platform.system(), platform.machine()) != ("Linux", "x86_64"):
        raise TreeError("the lab needs Linux on x86-64; `make check` works without it")
    if os.statvfs(folder).f_flag & os.ST_NOEXEC:
        raise TreeError(f"{folder} is mounted with noexec; {elsewhere}")
    if (free := shutil.disk_usage(folder).free >> 20) < NEEDED_MIB:
        why = f"{folder} has {free} MiB free, and the Debian tree needs {NEEDED_MIB}"
        raise TreeError(f"{why}; free some, or {elsewhere}")


def unpack(package: Path, root: Path) -> None:
    """Unpack the files of a package, which is an `ar` archive with a tar archive in it."""
    content, place = package.read_bytes(), 8
    while not content.startswith(b"data.tar", place):
        place += 60 + (int(content[place + 48 : place + 58]) + 1) // 2 * 2
    data = content[place + 60 :][: int(content[place + 48 : place + 58])]
    with tarfile.open(fileobj=io.BytesIO(data)) as files:
        files.extraction_filter = lambda member, _: member  # the loop below filters
        for member in files:
            target = root / member.name
            if not target.parent.resolve().is_relative_to(root) and target != root:
                raise TreeError(f"{package.name}: {member.name} would lie outside {root}")
            if not member.name.startswith(("./usr/share/doc/", "./usr/share/locale/")):
                files.extract(member, root, numeric_owner=True)


def _mmdebstrap() -> list[str]:
    """Return the mmdebstrap command that builds the tree, to run in the installer's folder."""
    names = re.findall(r"(?m)^[^#\s]+ (\S+)$", (HERE.parent / "packages.txt").read_text())
    is_default = archive.mirror() == archive.DEFAULT_MIRROR  # then it adds the security updates
    return [
        *("mmdebstrap", "--verbose", "--mode=root", "--variant=apt", f"--keyring={KEYRING}"),
        *('--aptopt=Acquire::Retries "2"', '--aptopt=Acquire::Languages "none"'),
        *(f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("man", "locale", "doc")),
        "--dpkgopt=force-unsafe-io",
        f"--include={','.join([*names, 'ca-certificates', 'netbase'])}",
        "--skip=essential/unlink",
        f"--setup-hook=mkdir -p $1/{ARCHIVES} && mount --bind /mnt $1/{ARCHIVES}",
        f"--customize-hook=umount $1/{ARCHIVES} && chroot $1 {NO_SETUID}",
        *(RELEASE, "/new", *([] if is_default else [archive.mirror()])),
    ]


def _install(installer: Path, cache: Path, log: Path) -> None:
    """Run mmdebstrap in the folder `installer`, with its output in `log`. Raises TreeError.

    The scripts of its packages have not run, so it gets what they would have made.
    """
    for name, line in (("passwd", "root:x:0:0::/root:/bin/sh\n"), ("group", "root:x:0:\n")):
        inside(installer, f"/etc/{name}").write_text(line)
    (installer / "usr/bin/awk").symlink_to("mawk")
    meter = Meter()
    with log.open("w") as file, sealed(installer, _mmdebstrap(), cache, file) as process:
        while process.poll() is None:
            _show(log.read_text(errors="replace"), meter)
            time.sleep(0.5)
    if process.returncode:
        errors = re.findall(r"(?m)^(?:E|quorate): (.*)", log.read_text(errors="replace"))
        raise TreeError(f"the Debian tree cannot be built ({[*errors, '?'][0]}); see {log}")


def _show(log: str, meter: Meter) -> None:
    """Show on `meter` which package apt has reached, by its output `log`."""
    *_, total, since = ["", "", *re.split(r"(\d+) newly installed", log)]
    counts = {step: since.count(f"\n{start}") for start, step in STEPS.items()}
    if total and (step := next(filter(counts.get, reversed(counts)), None)):
        meter.show(f"{step} package {min(counts[step], int(total))} of {total}")

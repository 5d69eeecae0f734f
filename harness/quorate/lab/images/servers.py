"""The servers of packaged services in a guest's image.

A plan that names one gets a whole Debian, with the packages installed as usual. The files of the
small image are added to it, so such a guest boots and stops like any other.
"""

import shutil
from collections.abc import Sequence
from pathlib import Path

from quorate.command import run
from quorate.errors import InputError
from quorate.lab.images import debian
from quorate.lab.images.disk import SEE_LOG
from quorate.services.guest_service import GuestService

Services = Sequence[type[GuestService]]
ARCHIVE = "debian.tar"
SCRIPTS = "/etc/services.d"
"""The guest's init runs `KIND.1`, `KIND.2` and so on of each of its services."""
PATH = "PATH=/usr/sbin:/usr/bin"
PREPARE = """\
# What Debian's servers expect of an init. With noatime, a read does not wait for DRBD's peer.
mount -o remount,noatime /
mkdir -p /dev/shm /run/lock
mount -t tmpfs shm /dev/shm
ln -sf /proc/self/fd/2 /dev/stderr
echo "127.0.0.1 localhost $(hostname)" > /run/hosts
syslogd -l 5 -O /dev/console
"""
SETUP_S = 600
FREE_MIB = 96
"""Space on a guest's disk for its file system's own tables, and for what a test writes."""


def packages_of(services: Services) -> list[str]:
    """Return the packages of all services."""
    return sorted({package for service in services for package in service.packages})


def inputs_of(services: Services) -> list[str]:
    """Return all that these services put into an image, for its digest."""
    return [repr((s.kind, s.packages, dict(s.files), s.setup, s.start)) for s in services]


def install(release: str, recipe: Path, services: Services, work: Path) -> None:
    """Install Debian with the services' packages, and write it to `ARCHIVE` in `work`."""
    rootfs = debian.unpack(release, recipe, work, more=packages_of(services), variant="essential")
    run(["tar", "--numeric-owner", "-C", rootfs, "-cf", work / ARCHIVE, "."], hint=SEE_LOG)


def configure(archive: Path, services: Services, root: Path) -> None:
    """Unpack that archive into a new folder, and set up each service in it.

    Raises:
        LabError: the `setup` of a service failed.
    """
    root.mkdir()
    run(["tar", "--numeric-owner", "-C", root, "-xpf", archive], hint=SEE_LOG)
    _write(root, f"{SCRIPTS}/prepare", PREPARE)
    _inside(root, "ln -sf /run/hosts /etc/hosts; chmod 1777 /dev/shm", hint=SEE_LOG)
    for service in services:
        for path, text in service.files.items():
            _write(root, path, text)
        starts = (service.start,) if isinstance(service.start, str) else service.start
        for number, start in enumerate(starts, start=1):
            script = f"#!/bin/sh -e\nexport {PATH}\n{start}\n"
            _write(root, f"{SCRIPTS}/{service.kind}.{number}", script, mode="755")
        setup = f"busybox ip link set lo up\n{service.setup}"
        _inside(root, setup, hint=f"fix `setup` of the service {service.kind}")


def add(archive: Path, services: Services, rootfs: Path, *, disk_mib: int) -> None:
    """Turn the root folder of the small image into one with these services.

    Raises:
        InputError: it does not fit on a guest's disk.
    """
    small = rootfs.with_name("small.tar")
    run(["tar", "-C", rootfs, "-cf", small, "."], hint=SEE_LOG)
    shutil.rmtree(rootfs)
    configure(archive, services, rootfs)
    _inside(rootfs, "rm -f /sbin/init /etc/nginx/nginx.conf /etc/redis/redis.conf", hint=SEE_LOG)
    missing_only = ("--skip-old-files", "--keep-directory-symlink")
    run(["tar", *missing_only, "-C", rootfs, "-xpf", small], hint=SEE_LOG)
    small.unlink()
    needed_mib = int(run(["du", "-sm", rootfs], hint=SEE_LOG).split()[0]) + FREE_MIB
    if needed_mib > disk_mib:
        raise InputError(f"guest_disk_mib: the services do not fit; write {needed_mib} or more")


def _write(root: Path, path: str, text: str, mode: str = "644") -> None:
    """Write a file from inside the image: an absolute link there must not lead to this machine."""
    script = 'mkdir -p "$(dirname "$1")"; cat > "$1"; chmod "$2" "$1"'
    _inside(root, script, path, mode, stdin=text, hint="fix `files` of the service")


def _inside(root: Path, script: str, *arguments: str, hint: str, stdin: str = "") -> None:
    """Run a script in the image, without a network. Whatever it starts ends with it."""
    apart = (*debian.OWN_NAMESPACES, "--net", "--ipc", "--uts", f"--root={root}")
    shell = ("env", "-i", PATH, "sh", "-ec", f"umask 022\n{script}", "sh")
    run([*apart, *shell, *arguments], stdin=stdin, hint=hint, deadline_s=SETUP_S)

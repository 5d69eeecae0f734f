"""A mount namespace whose root folder is the tree. Nothing is ever mounted outside of it.

It is no chroot, which `nsenter --mount` would leave. It has no PID namespace, because a lab's
process id must hold for later commands.
"""

import ctypes
import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from .common import HOST, TreeError, inside

OWN = frozenset(
    ("bin", "boot", "etc", "host", "lib", "lib32", "lib64", "run", "sbin", "usr", "var")
)
"""The tree's folders. All others, such as /home, /tmp and /dev, are the machine's. With its /run,
a program of the tree would command the machine's systemd."""
DEVICES = ("null", "zero", "full", "random", "urandom", "tty")
READ_ONLY, BIND, RECURSIVE, SLAVE = 0x1, 0x1000, 0x4000, 0x80000
PIVOT_ROOT = 155
"""The number of the system call on x86-64."""
_libc = ctypes.CDLL(None, use_errno=True)


def enter(tree: Path, shared: Iterable[Path]) -> None:
    """Move this process into the tree, with the machine's folders and `shared` at their own paths.

    A shared folder does not hide one in which the tree has files.
    """
    tops = [top for top in Path("/").iterdir() if not is_own(top) and os.access(f"{top}/", os.F_OK)]
    real = {path: path.resolve() for path in (*tops, *sorted(shared)) if os.access(path, os.F_OK)}
    _pivot(tree)
    for path, source in real.items():
        if path in tops or (is_own(path) and _is_free(path)):
            with suppress(PermissionError):  # only root can make a new mount point
                bind(inside(HOST, source), path)
    if Path("/sys/fs/selinux").is_dir():  # else useradd wants a policy that the tree lacks
        _mount("tmpfs", "/sys/fs/selinux", "tmpfs", READ_ONLY)


def enter_sealed(tree: Path, folder: Path) -> None:
    """Move this process into the tree, which sees `folder` as /mnt and no other of the machine.

    The scripts of packages run here. They would make /root/.ssh, and set the modes of devices.
    """
    _pivot(tree)
    bind(inside(HOST, folder), Path("/mnt"))
    bind(HOST / "proc", Path("/proc"))
    _mount("tmpfs", "/dev", "tmpfs")
    for name in DEVICES:
        bind(HOST / "dev" / name, Path("/dev", name))
    for name in ("pts", "shm"):
        Path("/dev", name).mkdir()
    for name, target in (("fd", ""), ("stdin", "/0"), ("stdout", "/1"), ("stderr", "/2")):
        Path("/dev", name).symlink_to(f"/proc/self/fd{target}")


def is_own(path: Path) -> bool:
    """Return whether the absolute `path` is in a top folder that the Debian tree provides."""
    return not OWN.isdisjoint(path.parts[1:2])


def bind(source: Path, target: Path) -> None:
    """Mount a file, or a folder with its mounts, at another path."""
    if not target.exists():
        target.parent.mkdir(parents=True, exist_ok=True)
        target.mkdir(exist_ok=True) if source.is_dir() else target.touch()
    _mount(source, target, "", BIND | RECURSIVE)


def _is_free(path: Path) -> bool:
    """Return whether `path` is empty or missing, so that a mount there hides nothing."""
    with suppress(OSError):
        return not any(path.iterdir()) if path.is_dir() else not path.stat().st_size
    return True


def _pivot(tree: Path) -> None:
    """Make `tree` the root folder of this process, in a mount namespace of its own."""
    user, group = os.geteuid(), os.getegid()
    try:
        os.unshare(os.CLONE_NEWNS | (os.CLONE_NEWUSER if user else 0))
        if user:
            Path("/proc/self/setgroups").write_text("deny")
            Path("/proc/self/uid_map").write_text(f"{user} {user} 1")
            Path("/proc/self/gid_map").write_text(f"{group} {group} 1")
        _mount("none", "/", "", SLAVE | RECURSIVE)
        _mount(tree, tree, "", BIND)
        inside(tree, HOST).mkdir(exist_ok=True)
        _raise_if_failed(
            _libc.syscall(PIVOT_ROOT, bytes(tree), bytes(inside(tree, HOST))), "pivot_root"
        )
    except OSError as error:
        way_out = "type the same with sudo" if user else "a container needs `--privileged`"
        why = f"{error.filename or 'unshare'}: {error.strerror}"
        raise TreeError(f"the Debian tree cannot be entered ({why}); {way_out}") from None
    os.chdir("/")
    _mount("tmpfs", "/run", "tmpfs")
    Path("/run/lock").mkdir()


def _mount(source: str | Path, target: str | Path, kind: str, flags: int = 0) -> None:
    """Call mount(2). `kind` is the type of file system. Raises OSError."""
    words = (os.fsencode(word) for word in (source, target, kind))
    _raise_if_failed(_libc.mount(*words, ctypes.c_ulong(flags), b"mode=755"), f"mount {target}")


def _raise_if_failed(result: int, what: str) -> None:
    """Raise OSError with errno if `result`, that of the system call `what`, is not 0."""
    if result:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), what)


def end_with_parent() -> None:
    """Have this process killed when its parent ends."""
    _libc.prctl(1, 9)  # PR_SET_PDEATHSIG, SIGKILL

"""Make the copy of a physical machine or of a Xen guest boot in KVM."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import mkdtemp

from .hosts import HERE, Failure, Host, Refusal, quorate_disk

KERNELS = "/var/lib/libvirt/boot"
ROOT_TYPES = {"ext2": "ro", **dict.fromkeys(("ext3", "ext4", "xfs"), "ro,norecovery")}
"""The file systems that may be a root, with the options that keep a mount from writing."""


def physical(target: str, dry_run: bool) -> None:
    """Make the copy of a physical machine boot from a virtio disk."""
    quorate_disk("require-free", target, "0")
    if not _blkid_value(target, 0, "PTTYPE"):
        raise Refusal(f"{target} has no partitions; copy the whole disk, or use adapt-xen")
    starts = HERE.run("partx", "--noheadings", "--output=START", target).split()
    offset = _find_root_offset(target, [512 * int(start) for start in starts])
    if not dry_run:
        with _mounted(target, offset, "rw") as root:
            quorate_disk("adapt", str(root))


def xen(vm: str, target: str, peers: list[Host], dry_run: bool) -> None:
    """Make the copy of a Xen guest boot from a virtio disk, and give each node its kernel."""
    quorate_disk("require-free", target, "0")
    if _blkid_value(target, 0, "PTTYPE"):
        raise Refusal(f"{target} has partitions; use adapt-physical")
    _find_root_offset(target, [0])
    files = {"vmlinuz": f"{KERNELS}/{vm}.vmlinuz", "initrd.img": f"{KERNELS}/{vm}.initrd"}
    with _mounted(target, 0, ROOT_TYPES[_blkid_value(target, 0, "TYPE")]) as root:
        if not all(HERE.succeeds("chroot", str(root), "test", "-f", name) for name in files):
            raise Refusal("the copy lacks /vmlinuz or /initrd.img; install a kernel in it")
        if re.search(rb"(?m)^/dev/xvd[a-z]\d", (root / "etc/fstab").read_bytes()):
            raise Refusal("the copy's fstab names partitions, but it has none; write UUID=… there")
    for node in (HERE, *peers):
        node.run("ls", KERNELS)
    if dry_run:
        return
    with _mounted(target, 0, "rw") as root:
        quorate_disk("adapt", str(root))
        for name, file in files.items():
            HERE.run("sh", "-c", 'chroot "$1" cat "$2" > "$3" && sync', "-", str(root), name, file)
    _send_kernel([*files.values()], peers)


def _send_kernel(files: list[str], peers: list[Host]) -> None:
    """Copy the kernel's `files` to each of `peers`. Raises Failure if one does not get them."""
    for peer in peers:
        if subprocess.call(["scp", "--", *files, peer.place(KERNELS)]):
            raise Failure(f"{peer} did not get the kernel; repeat the command")
        peer.run("sync")


def _find_root_offset(target: str, offsets: list[int]) -> int:
    """Return at which of `offsets` on `target` the root file system begins.

    Raises Refusal unless there is exactly one root, and quorate-disk can adapt it.
    """
    roots = []
    for offset in offsets:
        if options := ROOT_TYPES.get(_blkid_value(target, offset, "TYPE")):
            with _mounted(target, offset, options) as folder:
                if (folder / "etc/fstab").exists():
                    quorate_disk("--dry-run", "adapt", str(folder))
                    roots.append(offset)
    if len(roots) != 1:
        raise Refusal(
            f"{target} has {len(roots)} roots on plain ext4 or XFS;"
            " mount the root yourself, and type `quorate-disk adapt ROOT`"
        )
    print(f"The root file system begins at byte {roots[0]} of {target}", flush=True)
    return roots[0]


def _blkid_value(target: str, offset: int, tag: str) -> str:
    """Return blkid's value of `tag`, such as TYPE, at `offset` on `target`; "" without one."""
    command = ["blkid", "--probe", f"--offset={offset}", "-o", "value", "-s", tag, target]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout.strip()


@contextmanager
def _mounted(target: str, offset: int, options: str) -> Iterator[Path]:
    """Mount the file system at `offset` on `target` in a temporary folder, and yield that."""
    folder = mkdtemp(prefix="quorate-migrate-")
    try:
        _mount(target, offset, options, folder)
        try:
            yield Path(folder)
        finally:
            HERE.run("umount", "--recursive", folder)
    finally:
        Path(folder).rmdir()


def _mount(target: str, offset: int, options: str, folder: str) -> None:
    """Mount the file system at `offset` on `target` at `folder`, through a new loop device.

    The loop device ends with the mount.

    `mount -o loop` would reuse a read-only one that udev still has open, and mount it read-only.
    """
    mode = ["--read-only"] if options.startswith("ro") else []
    device = HERE.run("losetup", "--find", "--show", f"--offset={offset}", *mode, target).strip()
    try:
        HERE.run("mount", "-o", options, device, folder)
    finally:
        HERE.run("losetup", "--detach", device)

"""The user's disk image: its checks, and its copy below the data nodes' disks.

The image is only ever read. The copy, and all that is made of it, stays in the lab's own folder.
"""

import fcntl
import hashlib
import json
import os
import re
import shutil
import struct
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO

lazy from paramiko import SSHException
lazy from paramiko.pkey import PKey, UnknownKeyType

from quorate.command import run
from quorate.errors import AS_ROOT, InputError, LabError, one_line
from quorate.lab.images.disk import SEE_LOG
from quorate.lab.state import State
from quorate.plan.lab_elements import LARGEST_MIB, GuestPlan
from quorate.plan.own_vm import QCOW2, image_size_and_stamp
from quorate.plan.plan import Plan
from quorate.plan.probed import Probed
from quorate.plan.sizes import Sizes
from quorate.services import probes

OFFSET, SECTOR = 2**20, 512
"""LVM's first extent begins at this byte of a disk."""
LARGE_SECTOR = 4096
GPT, BOOT_CODE = b"EFI PART", 440
"""The signature in the second sector, and the bytes of the first that a BIOS runs."""
CONVERT = "make a plain copy with `qemu-img convert -O qcow2`"
CUT = "is cut off or damaged; copy it again"
DIRTY, DATA_FILE = 1 << 0, 1 << 2
"""Among the incompatible features of qcow2."""
LAZY_COUNT = re.compile(
    r"ERROR (cluster \d+ refcount=0 reference=1|OFLAG_COPIED .* refcount=0)$|Leaked cluster "
)
"""With lazy refcounts, an open image is dirty, and has not counted its new clusters yet."""
WRITER = 101
"""QEMU locks this byte of each image that it may write."""
FLOCK = struct.Struct("hhqqi4x")
CORRUPT, ONLY_LEAKS = 2, 3
"""Statuses of `qemu-img check`. Unused clusters do no harm."""


def check(state: State, plan: Plan) -> None:
    """Check the services and the files of the plan's own VM, if it has one.

    Raises:
        InputError: the image cannot be used, or this machine has no room for it.
    """
    if not (vm := plan.own_vm):
        return
    for wrong in probes.mistakes({vm.name: Probed.of(vm)}, "guests"):
        raise InputError(wrong)
    check_files(state, plan)


def check_files(state: State, plan: Plan) -> None:
    """Check the image and the key of the plan's own VM, if it has one. It changes nothing.

    Raises:
        InputError: one cannot be used, or this machine has no room for the image.
        LabError: the content cannot be checked, because qemu-img is missing.
    """
    if not (vm := plan.own_vm):
        return
    if vm.key and not os.path.isfile(vm.key):  # noqa: PTH113  # it never raises
        raise InputError(one_line(f"guests.{vm}.key: there is no file {vm.key}; correct the path"))
    if vm.key and not _is_plain_key(vm.key):
        why = "is no private SSH key without a passphrase; make one with `ssh-keygen -N ''`"
        raise InputError(one_line(f"guests.{vm}.key: {vm.key} {why}"))
    if os.path.isfile(_base_path(state, plan, vm)):  # noqa: PTH113  # only root may look
        return
    try:
        problem = next(_problems(vm), "") or _lack_of_room(state, plan, vm)
    except OSError as error:
        way_out = AS_ROOT if isinstance(error, PermissionError) else "correct the path"
        problem = f"cannot be read ({error.strerror}); {way_out}"
    if problem:
        raise InputError(one_line(f"guests.{vm}.image: {vm.image} {problem}"))


def _is_plain_key(file: str) -> bool:
    """Return whether `file` is a private SSH key that needs no passphrase."""
    with suppress(OSError, ValueError, TypeError, SSHException, UnknownKeyType):
        return Path(file).stat().st_size < 2**16 and PKey.from_path(file).can_sign()
    return False


def _problems(vm: GuestPlan) -> Iterator[str]:
    """Yield what is wrong with the image of `vm`. Take only the first problem.

    Each check relies on those before it. qemu-img would open the files that a header names.
    """
    image = Path(vm.image)
    if not image.is_file():
        other = "is no regular file; copy the disk to one with `qemu-img convert`"
        yield other if image.exists() else "does not exist; correct the path"
    with image.open("rb") as file:
        if _is_written(file):
            yield "is in use by a VM; name a copy of a snapshot, or shut the VM down"
        head = file.read(2 * SECTOR)
    if image_size_and_stamp(image)[1] != vm.image_stamp:
        yield "has changed since this plan was read; wait until its copy is complete"
    if len(head) < 2 * SECTOR:
        yield CUT
    if head.startswith(QCOW2) and vm.format == "raw":
        yield "is a qcow2 file; write `format: qcow2`"
    if vm.image_mib > LARGEST_MIB:
        size = f"a disk of {vm.image_mib} MiB, more than {LARGEST_MIB >> 10} GiB"
        yield f"has {size}; test a VM with the same software on a smaller disk"
    if not shutil.which("qemu-img"):
        raise LabError("qemu-img is not installed; it is in the package qemu-utils")
    if vm.format == "qcow2":
        yield from _problems_of_qcow2(head, image)
    yield from _problems_of_partitions(vm, _first_sectors(vm))


def _is_written(file: BinaryIO) -> bool:
    """Return whether another program holds QEMU's write lock on the image `file`."""
    asked = FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, WRITER, 1, 0)
    return bool(FLOCK.unpack(fcntl.fcntl(file, fcntl.F_OFD_GETLK, asked))[0] != fcntl.F_UNLCK)


def _first_sectors(vm: GuestPlan) -> bytes:
    """Return the first two large sectors of the disk in the image of `vm`."""
    with tempfile.TemporaryDirectory(prefix="quorate-") as folder:
        file, size = Path(folder, "sectors"), f"bs={2 * LARGE_SECTOR}"
        words = ["-f", vm.format, size, "count=1", f"if={vm.image}", f"of={file}"]
        run(["qemu-img", "dd", *words], hint=SEE_LOG)
        return file.read_bytes().ljust(2 * LARGE_SECTOR, b"\0")


def _problems_of_partitions(vm: GuestPlan, start: bytes) -> Iterator[str]:
    """Yield what is wrong with the partition table or boot code in the first sectors `start`."""
    if start[SECTOR - 2 : SECTOR] != b"\x55\xaa":
        other = f", or if it has another format, {CONVERT}" if vm.format == "raw" else ""
        yield f"has no partition table; copy the whole disk from which the VM boots{other}"
    if sizes := [size for size in (SECTOR, LARGE_SECTOR) if start[size:].startswith(GPT)]:
        if vm.sector_size not in sizes:
            needs = ", which needs a lab with KVM" if sizes[0] == LARGE_SECTOR else ""
            yield f"has sectors of {sizes[0]} bytes; write `sector_size: {sizes[0]}`{needs}"
        sectors = struct.unpack_from("<Q", start, vm.sector_size + 32)[0] + 1  # with GPT's backup
    else:
        sectors = max(map(sum, struct.iter_unpack("<8xII", start[446:510])))
    size = Path(vm.image).stat().st_size if vm.format == "raw" else vm.image_mib << 20
    if sectors * vm.sector_size > size:
        yield CUT
    if sizes and vm.firmware == "bios" and not any(start[:BOOT_CODE]):
        yield "has no boot loader for a BIOS; write `firmware: uefi`"


def _problems_of_qcow2(head: bytes, image: Path) -> Iterator[str]:
    """Yield why `image`, which begins with `head`, is no complete and usable qcow2 file."""
    if not head.startswith(QCOW2):
        yield f"is no qcow2 file; write `format: raw` if it is that, or else {CONVERT}"
    version, backing, encryption, features = struct.unpack_from(">4xIQ16xI36xQ", head)
    if backing or (version > 2 and features & DATA_FILE):
        yield f"needs a {'backing' if backing else 'data'} file; {CONVERT}"
    if encryption:
        yield f"is encrypted; {CONVERT}"
    command = ["qemu-img", "check", "-q", "-f", "qcow2", str(image)]
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    is_dirty = version > 2 and features & DIRTY and done.returncode == CORRUPT
    is_behind = is_dirty and all(map(LAZY_COUNT.match, done.stderr.splitlines()))
    if done.returncode not in (0, ONLY_LEAKS) and not is_behind:
        yield CUT


def _lack_of_room(state: State, plan: Plan, vm: GuestPlan) -> str:
    """Return how much disk space the image and the checkpoint lack, in words, or ""."""
    measure = ["qemu-img", "measure", "--output=json", "-O", "qcow2", "-f", vm.format, vm.image]
    needed_mib = (json.loads(run(measure, hint=SEE_LOG))["required"] >> 20) + Sizes(plan).lab_mib
    folder = next(parent for parent in state.folder.absolute().parents if parent.exists())
    free_mib = shutil.disk_usage(folder).free >> 20
    lack = f"needs {needed_mib} MiB in {folder}, which has {free_mib}"
    return f"{lack}; free some, or move the lab with --lab-dir" if free_mib < needed_mib else ""


def _base_path(state: State, plan: Plan, vm: GuestPlan) -> Path:
    """Return the path of the data disk with the copy of the image of `vm`, named by its inputs."""
    inputs = repr((vm.image, vm.format, vm.image_stamp, plan.data_disk_mib))
    return state.own_vm / f"{hashlib.sha256(inputs.encode()).hexdigest()[:12]}.qcow2"


def base_disk(state: State, plan: Plan, vm: GuestPlan) -> Path:
    """Return the path of a data disk with the image of `vm`, and make that disk if it is missing.

    The image is where the first logical volume will lie.

    Both replicas are overlays of it, so they are equal without a first resync.

    Raises:
        LabError: it cannot be made, or the image changed meanwhile.
    """
    base, part = _base_path(state, plan, vm), state.own_vm / "part"
    if base.is_file():
        return base
    shutil.rmtree(state.own_vm, ignore_errors=True)
    state.own_vm.mkdir(mode=0o700)
    region = f"driver=raw,offset={OFFSET},file.driver=qcow2,file.file.filename={part}"
    copy = ["convert", "-n", "--target-is-zero", "--target-image-opts", "-f", vm.format]
    run(["qemu-img", "create", "-f", "qcow2", part, f"{plan.data_disk_mib}M"], hint=SEE_LOG)
    run(["qemu-img", *copy, vm.image, region], hint="is the disk full?")
    if image_size_and_stamp(Path(vm.image))[1] != vm.image_stamp:
        raise LabError(f"{vm.image} has changed while it was copied; name a file that is at rest")
    return part.rename(base)


def delete_copies(state: State) -> None:
    """Delete all that can hold data of an image. The lab must be down."""
    saved = (state.checkpoint, state.derived, state.frozen)
    for folder in (*saved, state.disks, state.consoles, state.own_vm):  # the last one tells of all
        if folder.exists():
            shutil.rmtree(folder)

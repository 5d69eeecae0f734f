"""What a node has left when it runs some VMs. The host and each QEMU need memory too."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

LEAST_HOST_MIB = 2048
"""For the kernel, the cluster stack, libvirt and the page cache. It is an estimate."""
QEMU_MIB, QEMU_SHARE = 64, 128
"""A QEMU takes this much beside its VM, and one part in so many of the VM for page tables."""


def host_mib(ram_mib: int) -> int:
    """Return what a node keeps for itself: a sixteenth or 2 GiB, but at most a quarter."""
    return min(max(LEAST_HOST_MIB, ram_mib // 16), ram_mib // 4)


def with_qemu_mib(vm_mib: int) -> int:
    """Return what a VM of `vm_mib` takes from its node."""
    return vm_mib + QEMU_MIB + vm_mib // QEMU_SHARE


class Headroom(NamedTuple):
    """What a node has left beside its VMs, their QEMUs and the host itself."""

    left_mib: int
    """It is negative if the node has too little."""
    next_vm_mib: int
    """The size of the largest VM that would still fit."""


def headroom(vms_mib: Sequence[int], ram_mib: int, limit_mib: int) -> Headroom:
    """Return the memory that a node has left beside `vms_mib`, and the largest VM that fits.

    The node has `ram_mib`. Pacemaker gives its VMs at most `limit_mib`.
    """
    left_mib = ram_mib - host_mib(ram_mib) - sum(map(with_qemu_mib, vms_mib))
    fitting_mib = (left_mib - QEMU_MIB) * QEMU_SHARE // (QEMU_SHARE + 1)
    return Headroom(left_mib, max(0, min(fitting_mib, limit_mib - sum(vms_mib))))


def in_gib(mib: int) -> str:
    """Return a size as `46.8 GiB` or `512 MiB`. It is rounded down, so that what is said fits."""
    return f"{mib * 10 // 1024 / 10:g} GiB" if mib >= 1024 else f"{mib} MiB"


def headroom_in_words(room: Headroom) -> str:
    """Return the spare memory `room` in words, with the size that the next VM may have.

    The text is the end of a sentence.
    """
    if room.left_mib < 0:
        return f"{in_gib(-room.left_mib)} too little for the host and QEMU"
    left = f"{in_gib(room.left_mib)} left beside the host and QEMU"
    if not room.next_vm_mib:
        return f"{left}, and no room for another VM"
    return f"{left}, so the next VM may have {in_gib(room.next_vm_mib)}"

"""What an emulated node cannot give to the user's own VM."""

import re
import subprocess
from contextlib import suppress

from quorate.lab.this_machine import QEMU
from quorate.plan.plan import GuestPlan

NO_X86_64_V2 = (
    "without KVM, a VM that needs CMPXCHG16B cannot boot, such as RHEL 9 (x86-64-v2) or 64-bit "
    "Windows from 8.1 and Server 2012 R2 on: QEMU before 8.0 emulates it wrongly, so the lab hides "
    "it; use Debian 13, or set QUORATE_TREE=yes"
)


def emulates_x86_64_v2() -> bool:
    """Return whether this machine's QEMU emulates CMPXCHG16B with the right flags."""
    with suppress(OSError):
        answer = subprocess.run([QEMU, "--version"], capture_output=True, text=True, check=False)
        if major := re.search(r"version (\d+)\.", answer.stdout):
            return int(major[1]) >= 8
    return False


def refusal_in_emulation(vm: GuestPlan) -> str:
    """Return why the VM cannot boot in an emulated lab, or "" if its keys show no reason."""
    if vm.sector_size == 512:
        return ""
    why = f"only UEFI reads sectors of {vm.sector_size} bytes, and an emulated node cannot run it"
    return f"guests.{vm}.sector_size: {why}; use a machine with KVM"

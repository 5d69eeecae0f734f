"""Facts about the machine that runs the lab."""

import hashlib
import platform
import shutil
from pathlib import Path

CPUINFO = Path("/proc/cpuinfo")
QEMU = "qemu-system-x86_64"
ZEN_4_CLIENTS = (*range(0x18, 0x20), *range(0x60, 0x80))
"""Models of AMD's family 25."""


def cpu() -> dict[str, str]:
    """Return the fields of the first CPU in /proc/cpuinfo."""
    lines = CPUINFO.read_text().partition("\n\n")[0].splitlines()
    return {name.strip(): value.strip() for name, _, value in (x.partition(":") for x in lines)}


def cpu_flags() -> set[str]:
    """Return the features of the CPU."""
    return {*cpu().get("flags", "").split()}


def is_virtual() -> bool:
    """Return whether this machine is a VM itself."""
    return "hypervisor" in cpu_flags()


def reboots_with_nested_guests() -> bool:
    """Return whether a nested guest can reboot this machine (CVE-2024-53114).

    With some firmware, Zen 4 client CPUs offer a virtual VMLOAD and VMSAVE that is broken. A kernel
    with the fix hides that feature, so no version has to be known.
    """
    fields = cpu()
    is_family = (fields.get("vendor_id"), fields.get("cpu family")) == ("AuthenticAMD", "25")
    is_zen_4 = is_family and fields.get("model", "") in map(str, ZEN_4_CLIENTS)
    return is_zen_4 and "v_vmsave_vmload" in cpu_flags()


def qemu_build() -> str:
    """Return a text that changes with each upgrade of QEMU, without starting it."""
    if program := shutil.which(QEMU):
        status = Path(program).stat()
        return f"{status.st_size} {status.st_mtime:.0f}"
    return "none"


def digest() -> str:
    """Return a digest of CPU, QEMU and kernel. A saved machine depends on all three."""
    fields = cpu()
    model = (fields.get(name, "") for name in ("model name", "cpu family", "model", "flags"))
    facts = "\n".join([*model, qemu_build(), platform.release()])
    return hashlib.sha256(facts.encode()).hexdigest()[:8]

"""How much memory a VM takes, by its definition."""

from __future__ import annotations

from typing import Any

TAKES_ALL = (
    "devices/memballoon[@model='none']",
    "memoryBacking/hugepages",
    "memoryBacking/locked",
    "devices/hostdev[@type='pci']",
    "devices/interface[@type='hostdev']",
)
"""A guest gives no memory back without a balloon, or if its memory is pinned."""


def taken_mib(domain: Any) -> int:
    """Return the memory at which the balloon holds `domain`; 0 if the definition does not say."""
    takes_all = any(domain.find(path) is not None for path in TAKES_ALL)
    current_mib = 0 if takes_all else _stated_mib(domain, "currentMemory")
    return min(current_mib, boot_mib(domain)) or boot_mib(domain)


def boot_mib(domain: Any) -> int:
    """Return the memory that `domain` boots with; 0 if the definition does not say."""
    return _stated_mib(domain, "memory") or _stated_mib(domain, "currentMemory")


def _stated_mib(domain: Any, tag: str) -> int:
    """Return the size in the element `tag` of libvirt's `domain` in MiB; 0 if there is none."""
    for memory in domain.iterfind(tag):
        unit, size = memory.get("unit", "k").lower(), (memory.text or "").strip()
        factor = (1000 if len(unit) == 2 else 1024) ** "bkmgt".find(unit[:1])
        return int(int(size[:18]) * factor) >> 20 if size.isdecimal() else 0
    return 0

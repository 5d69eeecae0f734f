"""Whether a node has the memory for the VMs that it gets. By default, Pacemaker does not ask."""

from __future__ import annotations

import re
from collections.abc import Iterator
from shlex import quote
from xml.etree.ElementTree import Element, ParseError, fromstring

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import pairs, placement
from quorate.programs.safe.scheduler import Simulation
from quorate.programs.safe.shell import Unanswered
from quorate.survival.guest_memory import taken_mib

MEMINFO = "cat /proc/meminfo && { cat /proc/spl/kstat/zfs/arcstats 2>/dev/null || true; }"


def definition_of(nodes: Members, resource: Element, node: str) -> Element | None:
    """Return the libvirt XML of the VM `resource` on `node`; None if it is no VM or unreadable.

    A file on storage that moves is read where it is now.
    """
    path = pairs(resource, "instance_attributes/nvpair").get("config", "")
    if resource.get("type") != "VirtualDomain" or not path.startswith("/"):
        return None
    read = f"cat -- {quote(path)} 2>/dev/null || true"
    texts = (nodes.run(read, member) for member in (node, *nodes.online))
    try:
        return fromstring(next(filter(None, texts), "").strip())
    except ParseError:
        return None


def short_of_memory(nodes: Members, result: Simulation) -> Iterator[Harm]:
    """Yield each node that would get more VMs than fit. The OOM killer may then take any one."""
    before = placement(nodes.status)
    for node in nodes.online:
        old = {name for name, places in before.items() if node in places}
        new = {name for name, places in result.runs.items() if node in places}
        if not new - old:
            continue
        for in_huge_pages in (False, True):
            sizes = dict(_vm_sizes_mib(nodes, result, node, old | new, in_huge_pages=in_huge_pages))
            coming = sorted(sizes.keys() & (new - old))
            if not coming:
                continue
            all_mib, free_mib = _room_mib(nodes, node, in_huge_pages=in_huge_pages)
            staying_mib = sum(sizes.get(name, 0) for name in old & new)
            leaving_mib = sum(sizes.get(name, 0) for name in old - new)
            has_mib = max(0, min(all_mib - staying_mib, free_mib + leaving_mib))
            needed_mib = sum(sizes[name] for name in coming)
            if needed_mib > has_mib:
                what = f"{needed_mib} MiB of {'huge pages' if in_huge_pages else 'memory'}"
                vms = " and ".join(coming)
                text = f"{vms} would need {what}, and {node} has {has_mib} MiB left"
                yield Harm("memory", node, text)


def _vm_sizes_mib(
    nodes: Members, result: Simulation, node: str, names: set[str], *, in_huge_pages: bool
) -> Iterator[tuple[str, int]]:
    """Yield the name and MiB of each VM among `names` that takes this kind of memory on `node`."""
    for name in sorted(names & result.layout.resources.keys()):
        domain = definition_of(nodes, result.layout.resources[name], node)
        if domain is not None and (size_mib := taken_mib(domain)):
            is_huge = domain.find("memoryBacking/hugepages") is not None
            if is_huge == in_huge_pages:
                yield name, size_mib


def _room_mib(nodes: Members, node: str, *, in_huge_pages: bool) -> tuple[int, int]:
    """Return the total and the free MiB of `node`, of huge pages if `in_huge_pages`.

    ZFS gives its cache back, down to `c_min`.
    """
    lines = re.findall(r"(?m)^(\w+)(?::| +4) +(\d+)", nodes.run(MEMINFO, node))
    meminfo = {name: int(number) for name, number in lines}
    if "MemAvailable" not in meminfo:
        raise Unanswered(f"{node} does not tell its free memory")
    if in_huge_pages:
        page_kib = meminfo.get("Hugepagesize", 0)
        total_kib = meminfo.get("HugePages_Total", 0) * page_kib
        free_kib = meminfo.get("HugePages_Free", 0) * page_kib
        return total_kib // 1024, free_kib // 1024
    cache_kib = max(0, meminfo.get("size", 0) - meminfo.get("c_min", 0)) // 1024
    return meminfo["MemTotal"] // 1024, (meminfo["MemAvailable"] + cache_kib) // 1024

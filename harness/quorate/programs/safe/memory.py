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
    """Return a VM as `node` defines it. A file on storage that moves is read where it is now."""
    path = pairs(resource, "instance_attributes/nvpair").get("config", "")
    if resource.get("type") != "VirtualDomain" or not path.startswith("/"):
        return None
    read = f"cat -- {quote(path)} 2>/dev/null || true"
    texts = (nodes.run(read, each) for each in (node, *nodes.online))
    try:
        return fromstring(next(filter(None, texts), "").strip())
    except ParseError:
        return None


def short_of_memory(nodes: Members, result: Simulation) -> Iterator[Harm]:
    """Yield each node that would get more VMs than fit. The OOM killer may then take any one."""
    before = placement(nodes.status)
    for node in nodes.online:
        old, new = ({n for n, own in runs.items() if node in own} for runs in (before, result.runs))
        for in_huge_pages in (False, True) if new - old else ():
            sizes = dict(_sizes(nodes, result, node, old | new, in_huge_pages=in_huge_pages))
            if not (coming := sorted(sizes.keys() & new - old)):
                continue
            all_mib, free_mib = _room_mib(nodes, node, in_huge_pages=in_huge_pages)
            stay_mib, leave_mib = (sum(sizes.get(n, 0) for n in s) for s in (old & new, old - new))
            has_mib = max(0, min(all_mib - stay_mib, free_mib + leave_mib))
            if (needed_mib := sum(sizes[name] for name in coming)) > has_mib:
                what = f"{needed_mib} MiB of {'huge pages' if in_huge_pages else 'memory'}"
                text = (
                    f"{' and '.join(coming)} would need {what}, and {node} has {has_mib} MiB left"
                )
                yield Harm("memory", node, text)


def _sizes(
    nodes: Members, result: Simulation, node: str, names: set[str], *, in_huge_pages: bool
) -> Iterator[tuple[str, int]]:
    for name in sorted(names & result.layout.resources.keys()):
        domain = definition_of(nodes, result.layout.resources[name], node)
        if domain is not None and (size_mib := taken_mib(domain)):
            is_huge = domain.find("memoryBacking/hugepages") is not None
            yield from [(name, size_mib)] if is_huge == in_huge_pages else []


def _room_mib(nodes: Members, node: str, *, in_huge_pages: bool) -> tuple[int, int]:
    """Return all memory of a node, and what is free. ZFS gives its cache back, down to `c_min`."""
    lines = re.findall(r"(?m)^(\w+)(?::| +4) +(\d+)", nodes.run(MEMINFO, node))
    told = {name: int(number) for name, number in lines}
    if "MemAvailable" not in told:
        raise Unanswered(f"{node} does not tell its free memory")
    if in_huge_pages:
        page_kib = told.get("Hugepagesize", 0)
        pages = told.get("HugePages_Total", 0), told.get("HugePages_Free", 0)
        return pages[0] * page_kib >> 10, pages[1] * page_kib >> 10
    cache_kib = max(0, told.get("size", 0) - told.get("c_min", 0)) >> 10
    return told["MemTotal"] >> 10, told["MemAvailable"] + cache_kib >> 10

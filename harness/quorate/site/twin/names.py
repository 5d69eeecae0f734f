"""Names that the lab can use, for those of a site that it cannot."""

import re
import zlib
from collections.abc import Collection
from dataclasses import replace
from itertools import count

from quorate.plan.names import LVM_WORDS, NAMES
from quorate.site.read.source import Source
from quorate.site.site import Site
from quorate.site.twin.notes import Notes


def plan_name(name: str) -> str:
    """Return `name` with only those characters that a plan takes for a guest."""
    plain = re.sub(r"[^A-Za-z0-9-]|(?<=-)-", "_", name)
    return (plain if plain[:1].isalpha() else f"vm{plain}")[:31].rstrip("-")


def distinct_name(name: str) -> str:
    """Return `name` as a plan takes it, with a checksum if it had to change, so it stays unique."""
    return (
        name
        if plan_name(name) == name
        else f"{plan_name(name)[:22]}_{zlib.crc32(name.encode()):08x}"
    )


def volume_name(name: str) -> str:
    """Return `name` for a volume, or another one if LVM or a plan would refuse it."""
    if re.fullmatch(NAMES["volumes"][0], name) and not LVM_WORDS.search(name):
        return name
    return f"lv{re.sub(r'[^A-Za-z0-9]', '', name)[:22]}_{zlib.crc32(name.encode()):08x}"


def unused_name(name: str, taken: Collection[str]) -> str:
    """Return `name` as a plan takes it, with a number if it is `taken`."""
    if plan_name(name) not in taken:
        return plan_name(name)
    numbered = (f"{plan_name(name)[:26]}_{number}" for number in count(2))
    return next(candidate for candidate in numbered if candidate not in taken)


def with_host_names(site: Site, notes: Notes) -> Site:
    """Return the site with a host name for each node that has none, as `node_1` or `192.0.2.1`."""
    sources = site.files.sources
    for number, node in enumerate(site.nodes, start=1):
        if re.fullmatch(NAMES["nodes"][0], node) or node.isdecimal():
            continue
        is_address = bool(re.fullmatch(r"[\d.]+|.*:.*", node))
        host = re.sub(r"[^A-Za-z0-9.]+", "-", node).strip("-")
        if is_address or host in site.nodes or not re.fullmatch(NAMES["nodes"][0], host):
            host = f"lab-node{number}"
        notes.replaced.add(
            "These nodes are renamed, because their names are no host names", f"{host} ({node})"
        )
        sources = [
            _with_node_renamed(source, node, host, is_address=is_address) for source in sources
        ]
        if is_address:
            sources.append(Source(f"hosts of {host}", "hosts", f"{node} {host}"))
    return site if sources is site.files.sources else Site(replace(site.files, sources=sources))


def _with_node_renamed(source: Source, node: str, host: str, *, is_address: bool) -> Source:
    """Return `source` with `host` in place of `node`. DRBD and `hosts` keep an address."""
    if is_address and source.kind in ("drbd", "hosts"):
        return source
    whole = re.compile(rf"(?<![\w.-]){re.escape(node)}(?![\w.-])")
    return replace(source, name=whole.sub(host, source.name), text=whole.sub(host, source.text))

"""The programs that DRBD calls, and that a node cannot run: missing, empty or cut off."""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.site.drbd import installed_wrappers, replication
from quorate.site.once import once
from quorate.site.read.drbd import Options
from quorate.site.read.source import Place
from quorate.site.site import Site

END = re.compile(r'^exit "\$status"$', re.MULTILINE)
"""The last line of the wrapper. A copy that is cut between two commands has no syntax error."""


class BrokenHandler(NamedTuple):
    """A program that a node cannot run."""

    place: Place
    node: str
    """Empty for a file outside the nodes' folders, which counts for all."""
    program: str
    why: str


@once
def find_broken(site: Site) -> list[BrokenHandler]:
    """Return each handler of `site` that a node cannot run, once for each node and program."""
    broken = [
        BrokenHandler(place, site.owner_of(source.name), line[0], "cannot be run")
        for source in site.files.of("missing")
        for place, line in source.matches(".+")
    ]
    calls = {link.word("fence-peer"): link for link in replication.links(site) if link.fences}
    for link in calls.values():
        broken += (*_damaged_copies(site, link), *_missing_wrappers(site, link))
    return [*{(handler.node, handler.program): handler for handler in reversed(broken)}.values()]


def can_run(site: Site, program: str, node: str) -> bool:
    """Return whether nothing shows that `node` cannot run `program`."""
    return not any(
        handler.program == program and handler.node in ("", node) for handler in find_broken(site)
    )


def _damaged_copies(site: Site, link: Options) -> Iterator[BrokenHandler]:
    """Yield each copy of the handler of `link` that is empty, cut off or a text of Windows."""
    program, files = link.word("fence-peer"), site.files
    skipped = (name for names in files.skipped.values() for name in names)
    alike = (name for name in skipped if PurePosixPath(name).name == PurePosixPath(program).name)
    reasons = {name: "is empty" for name in alike if name not in files.digests}
    refused = {remark.place.file for remark in files.encodings}
    for copy in installed_wrappers.copies(site, link):
        if copy.name in refused:
            reasons[copy.name] = "was saved as a text of Windows"
        elif not (installed_wrappers.faulty_release(copy) or END.search(copy.text)):
            reasons[copy.name] = "is cut off"
    for name, why in reasons.items():
        yield BrokenHandler(Place(name), site.owner_of(name), program, why)


def _missing_wrappers(site: Site, link: Options) -> Iterator[BrokenHandler]:
    """Yield each node of `link` whose files should have the fence-peer wrapper, and lack it."""
    if not installed_wrappers.is_called(site, link):
        return
    program = link.word("fence-peer")
    owners = {site.owner_of(copy.name) for copy in installed_wrappers.copies(site, link)}
    folders = {
        site.owner_of(copy.place.file) for copy in site.drbd_copies if copy.name == link.name
    }
    hosts = [replication.hosts_by_node(site, drbd) for drbd in site.drbds if drbd.name == link.name]
    nodes = [node for by_node in hosts for node, host in by_node.items() if host in link.hosts]
    for node in nodes:
        if node in site.running:
            listed = site.running[node].lines("own-handlers", f"{re.escape(program)}$")
            is_expected = not any(listed)
        else:
            is_expected = bool(owners) and node in folders
        if is_expected and not owners & {node, ""}:
            yield BrokenHandler(link.handler.place, node, program, "is missing")

"""Edits of the files on the nodes: drop-ins, corosync.conf, SBD's settings, and VMs."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import PurePosixPath

from quorate.programs.quorate_edit import texts
from quorate.site import node_settings
from quorate.site.edits.fix import ByHand, Edit
from quorate.site.read.cib import Resource, Value
from quorate.site.site import Site
from quorate.site.takeover import vm_parts


def nodes_with_file(site: Site, file: str) -> tuple[str, ...]:
    """Return the node that `file` is from. A file outside the nodes' folders is from all."""
    node = site.owner_of(file)
    return (node,) if node else tuple(site.nodes)


def nodes_with_vms(site: Site, guests: Iterable[Resource]) -> tuple[str, ...]:
    """Return the nodes that may run one of `guests`, so no arbitrator."""
    hosts = {node for guest in guests for node in vm_parts.possible_nodes(site, guest)}
    return tuple(node for node in site.nodes if node in hosts)


def drop_in_path(unit: str, topic: str) -> str:
    """Return the path of Quorate's drop-in about `topic` for the service `unit`."""
    return f"/etc/systemd/system/{unit}.service.d/quorate-{topic}.conf"


def node_file(site: Site, nodes: Iterable[str], path: str, text: str) -> Iterator[Edit]:
    """Yield the edits that write `text` to `path`, on those of `nodes` that lack it."""
    for node in nodes:
        copy = node_settings.file_on(site, node, path)
        old = copy.text if copy else ""
        if old.split() != text.split():
            yield Edit("file", "", path, old, text, (node,))


def corosync_key(site: Site, section: str, key: str, new: object) -> Iterator[Edit]:
    """Yield the edit that gives `key` in `section` of corosync.conf the value `new`."""
    if not site.files.of("corosync"):
        raise ByHand("add /etc/corosync/corosync.conf")
    entry = site.corosync.file
    for name in (*section.split(), key):
        entry = entry[name]
    yield Edit("corosync", section, key, entry.value, str(new), tuple(site.nodes))


def sbd_variable(site: Site, old: Value, new: str) -> Edit:
    """Return the edit that gives the variable `old` of SBD's file the value `new`."""
    folder = "sysconfig" if "sysconfig/" in old.place.file else "default"
    nodes = nodes_with_file(site, old.place.file)
    return Edit("variable", f"/etc/{folder}/sbd", old.name, old.text, new, nodes)


def vm_attribute(site: Site, file: str, attribute: str, new: str) -> Iterator[Edit]:
    """Yield the edit of the definition in `file`, for each node that may run its VM."""
    ending = f"/{PurePosixPath(file).name}"
    guests = [guest for guest in site.guests if guest.param("config").endswith(ending)]
    sources = {source.name: source.text for source in site.files.of("guest") if source.name == file}
    if len(guests) != 1 or not sources:
        raise ByHand("the path of the file on the nodes is not known")
    edit = Edit("vm", guests[0].param("config"), attribute, "", new, nodes_with_vms(site, guests))
    old, *others = texts.values(sources, edit)
    if others:
        raise ByHand("the VM's devices differ in that")
    yield replace(edit, old=old)

"""Whether files that lie together are of two clusters, and so no copies of one another."""

import re
from collections.abc import Iterator
from itertools import combinations
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.errors import InputError
from quorate.site.names import node_named, quotable
from quorate.site.read import drbd
from quorate.site.read.configuration import Configuration
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.files import Files
from quorate.site.read.source import PACEMAKER
from quorate.text import named

WAY_OUT = "give each cluster a folder, and name that instead"


class Identity(NamedTuple):
    """What one file says about which cluster it belongs to. An empty field is not known."""

    file: str
    name: str
    nodes: tuple[str, ...]
    marks: frozenset[str]
    """The addresses of the nodes, or the ids of the resources."""
    has_true_names: bool = False
    """Whether `nodes` are the nodes' own names, and not perhaps those of their interfaces."""

    def __str__(self) -> str:
        nodes = named([quotable(node) for node in self.nodes], 3)
        return (
            f"{self.file} ({': '.join(filter(None, (self.name and quotable(self.name), nodes)))})"
        )


def refuse_two_clusters(files: Files) -> None:
    """Raise InputError if two of `files` describe different clusters.

    What one `quorate collect` has fetched is one cluster, whatever a node's files say.
    """
    collections = {PurePosixPath(source.name).parent.parent for source in files.of("missing")}
    if len(collections) == 1:
        return
    pairs = [*combinations(_of_pacemaker(files), 2), *combinations(_of_corosync(files), 2)]
    if not files.of(*PACEMAKER, "corosync"):  # a large cluster may use one name on two pairs
        for alike in _of_drbd_by_resource(files).values():
            pairs += combinations(alike, 2)
    for first, second in pairs:
        is_wrong_copy = _is_on_node_of(first, second) or _is_on_node_of(second, first)
        if first.file != second.file and _are_different(first, second) and not is_wrong_copy:
            raise InputError(f"{first} and {second} are of two clusters; {WAY_OUT}")


def _are_different(first: Identity, second: Identity) -> bool:
    """Return whether `first` and `second` differ in more than a mistake in a copy would explain."""
    shares_node = any(node_named(node, [other]) for node in first.nodes for other in second.nodes)
    other_nodes = bool(first.nodes and second.nodes) and not shares_node
    other_name = bool(first.name and second.name) and first.name != second.name
    other_marks = bool(first.marks and second.marks) and first.marks.isdisjoint(second.marks)
    if other_nodes and first.has_true_names and second.has_true_names:
        return True
    return [other_nodes, other_name, other_marks].count(True) >= 2


def _is_on_node_of(stray: Identity, cluster: Identity) -> bool:
    """Return whether the file of `stray` is in the folder of a node that only `cluster` has."""
    folders = PurePosixPath(stray.file).parts[:-1]
    return any(
        node_named(folder, cluster.nodes) and not node_named(folder, stray.nodes)
        for folder in folders
    )


def _read_if_several(files: Files, *kinds: str) -> Configuration:
    """Return the configuration in the `files` of `kinds`; an empty one if all have one text."""
    sources = files.of(*kinds)
    are_several = len({source.text for source in sources}) > 1
    return Configuration(Files(files.name, sources if are_several else []))


def _of_pacemaker(files: Files) -> Iterator[Identity]:
    """Yield the identity of each copy of Pacemaker's configuration. A part may lack nodes."""
    for cib in _read_if_several(files, *PACEMAKER).cibs:
        name, resources = cib.options["cluster-name"].text, frozenset(cib.resources)
        yield Identity(cib.file, name, (*cib.nodes,), resources, has_true_names=cib.whole)


def _of_corosync(files: Files) -> Iterator[Identity]:
    """Yield the identity of each corosync.conf. A node may be written by name or by address."""
    for corosync in _read_if_several(files, "corosync").corosyncs:
        names = [name_of(node) for node in corosync.nodes]
        rings = [entry.value for node in corosync.nodes for entry in addresses(node)]
        yield Identity(
            corosync.file.place.file,
            corosync.totem["cluster_name"].value,
            tuple(name for name in names if name and not _is_address(name)),
            frozenset(filter(_is_address, rings)),
        )


def _of_drbd_by_resource(files: Files) -> dict[str, list[Identity]]:
    """Return the identity of each copy of a DRBD resource, by the resource's name."""
    by_resource: dict[str, list[Identity]] = {}
    for resource in drbd.resources(_read_if_several(files, "drbd").drbd_files):
        hosts = tuple(resource.hosts)
        identity = Identity(resource.place.file, "", hosts, frozenset(), has_true_names=True)
        by_resource.setdefault(resource.name, []).append(identity)
    return by_resource


def _is_address(text: str) -> bool:
    """Return whether `text` is an IP address, and no host name."""
    return ":" in text or bool(re.fullmatch(r"[\d.]+", text))

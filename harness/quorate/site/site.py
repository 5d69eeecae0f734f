"""A site: all that its files say, and how they fit together."""

from collections.abc import Callable, Iterable
from copy import copy
from functools import cached_property
from pathlib import PurePosixPath

from lxml import etree

from quorate.site import tools
from quorate.site.names import node_named
from quorate.site.read import drbd, sections, xml
from quorate.site.read.cib import Cib, Resource, Values
from quorate.site.read.configuration import Configuration
from quorate.site.read.constraints import Constraints
from quorate.site.read.corosync import Corosync, name_of
from quorate.site.read.files import Files
from quorate.site.read.running import Running, snapshots
from quorate.site.read.source import Place

MEMORY = ("hv_memory", "host_memory", "memory")
"""Names of a utilization in MiB."""
KIB_IN = {"": 1, "M": 2**10, "G": 2**20, "T": 2**30}


class Site:
    """A user's cluster. Of several copies of a file the first counts, and of CIBs the newest."""

    def __init__(
        self,
        files: Files,
        scores: Callable[[bytes], bytes] = tools.scores,
        read: Configuration | None = None,
    ) -> None:
        """`scores` returns the scheduler's report on a CIB. `read` is what `files` say."""
        self.files, self.scores = files, scores
        self.read = read or Configuration(files)
        self.unread, self.failed = self.read.unread, self.read.failed
        self.unchecked = self.read.unchecked
        """What could not be done, each with the way out."""
        self.cibs = self.read.cibs
        self.cib = self.cibs[0] if self.cibs else Cib(etree.Element("cib"), files.name, whole=False)
        self.options, self.resources = self.cib.options, [*self.cib.resources.values()]
        self.constraints = Constraints(self.cib)
        self.corosyncs = self.read.corosyncs
        empty = sections.Directive("", Place(files.name))
        self.corosync = self.corosyncs[0] if self.corosyncs else Corosync(empty)
        self.drbd_copies = [*drbd.resources(self.read.drbd_files)]
        self._drbd = {one.name: one for one in reversed(self.drbd_copies)}
        self.drbds = [*reversed(self._drbd.values())]
        self.definitions = self.read.definitions
        self._filed = {PurePosixPath(one.file).name: one for one in reversed(self.definitions)}
        self._named = {one.name: one for one in reversed(self.definitions)}
        self.guests = [one for one in self.resources if one.is_guest]
        self.replicas = [one for one in self.cib.of_type("drbd") if one.standard == "ocf"]

    def with_cib(self, root: xml.Element) -> Site:
        """Return this site with `root` in place of its CIB."""
        read = copy(self.read)
        read.cibs = [Cib(root, self.cib.file, whole=self.cib.whole)]
        return Site(self.files, self.scores, read)

    def lacks_drbd(self, node: str, name: str) -> bool:
        """Return whether another node's files have a DRBD resource, and this node's do not."""
        known = self._drbd_names
        elsewhere = any(name in names for names in known.values())
        if node in known:
            return elsewhere and name not in known[node]
        return self._folder_lacks(node, name, self._drbds_by_owner)

    def lacks_definition(self, node: str, guest: Resource) -> bool:
        """Return whether a VM's definition is missing among the files of a node."""
        if (has := self.files.has(node, guest.params["config"].text)) is not None:
            return not has
        if self.files.on_node(node) is not None or not (own := self.definition_of(guest)):
            return False
        return self._folder_lacks(node, own.name, self._definitions_by_owner)

    def _folder_lacks(self, node: str, name: str, by_owner: dict[str, set[str]]) -> bool:
        """Return whether a node's folder repeats another node's, but without a name.

        Folders that share no name are mere selections.
        """
        if self.files.on_node(node) is not None:
            return False
        own = by_owner.get(node, set())
        if name in own or name in by_owner.get("", ()):
            return False
        return any(name in names and not own.isdisjoint(names) for names in by_owner.values())

    @cached_property
    def _drbds_by_owner(self) -> dict[str, set[str]]:
        return self._by_owner((one.name, one.place.file) for one in self.drbd_copies)

    @cached_property
    def _definitions_by_owner(self) -> dict[str, set[str]]:
        return self._by_owner((one.name, one.file) for one in self.definitions)

    def _by_owner(self, copies: Iterable[tuple[str, str]]) -> dict[str, set[str]]:
        found: dict[str, set[str]] = {}
        for name, file in copies:
            found.setdefault(self.owner_of(file), set()).add(name)
        return found

    @cached_property
    def _drbd_names(self) -> dict[str, set[str]]:
        """The DRBD resources of each node whose files were collected."""
        found = {}
        for node in self.nodes:
            own = {source.name for source in self.files.on_node(node) or ()}
            if own and not any("/drbd." in path for path in self.files.unreadable_on(node)):
                found[node] = {one.name for one in self.drbd_copies if one.place.file in own}
        return found

    @cached_property
    def nodes(self) -> list[str]:
        """The names of the members, from the first file that has them."""
        members = [name for name, node in self.cib.nodes.items() if not node.is_remote]
        hosts = [*dict.fromkeys(host for one in self.drbds for host in one.hosts)]
        listed = [*map(name_of, self.corosync.nodes)]
        are_named = listed and all(node["name"] for node in self.corosync.nodes)
        return members or (listed if are_named or len(listed) > len(hosts) else hosts)

    @cached_property
    def running(self) -> dict[str, Running]:
        """What `quorate collect` saw running, by member. A member's name may not be its host's."""
        by_id = {node.id: name for name, node in self.cib.nodes.items()}
        found = {}
        for one in snapshots(self.files.of("running")):
            if node := by_id.get(one.node_id) or node_named(one.host, self.nodes):
                found[node] = one
        return {node: found[node] for node in self.nodes if node in found}

    def node_of(self, file: str) -> str:
        """Return the member that `quorate collect` has read a file from, or ""."""
        return next((node for node, own in self.running.items() if file.startswith(own.folder)), "")

    def owner_of(self, file: str) -> str:
        """Return the member that a file is from, also by a folder with its name; or ""."""
        named = (node_named(folder, self.nodes) for folder in reversed(file.split("/")[:-1]))
        return self.node_of(file) or next(filter(None, named), "")

    @property
    def votes(self) -> int:
        """All votes: as corosync.conf says, or else one for each node."""
        return max(self.corosync.votes, 0 if self.corosync.nodes else len(self.nodes))

    def drbd_of(self, replica: Resource) -> drbd.Drbd | None:
        """Return DRBD's side of a replica that Pacemaker manages."""
        return self._drbd.get(replica.params["drbd_resource"].text)

    @cached_property
    def managed(self) -> list[tuple[Resource, drbd.Drbd]]:
        """The replicas of which both sides are known."""
        return [(replica, own) for replica in self.replicas if (own := self.drbd_of(replica))]

    def definition_of(self, guest: Resource) -> xml.Guest | None:
        """Return libvirt's side of a guest."""
        stem = PurePosixPath(guest.params["config"].text).stem
        return self._filed.get(f"{stem}.xml") or self._named.get(stem) or self._named.get(guest.id)

    def memory_mib(self, guest: Resource) -> int:
        """Return the memory that a guest takes; 0 if no file says.

        VirtualDomain writes the maximum into the utilization, so only a larger one tells more.
        """
        definition, stated_mib = self.definition_of(guest), _memory_mib(guest.utilization)
        if definition and stated_mib <= definition.maximum_mib:
            return definition.memory_mib
        return stated_mib

    def maximum_mib(self, guest: Resource) -> int:
        """Return the memory that a guest takes without its balloon; 0 if no file says."""
        definition = self.definition_of(guest)
        return max(_memory_mib(guest.utilization), definition.maximum_mib if definition else 0)

    def room_mib(self, node: str) -> int:
        """Return a node's memory for guests, or else all that it has; 0 if no file says."""
        known = self.cib.nodes.get(node)
        rooms = _memory_mib(known.utilization) if known else 0, self.meminfo(node, "MemTotal") >> 10
        return min(filter(None, rooms), default=0)

    def ram_mib(self, node: str) -> int:
        """Return all memory of a node. Without its meminfo, its utilization may be all of it."""
        return self.meminfo(node, "MemTotal") >> 10 or self.room_mib(node)

    def meminfo(self, node: str, name: str) -> int:
        """Return a number in a node's meminfo, a size in KiB; 0 if no file says.

        A person may write the file too, with a line such as `MemTotal: 48 GiB`.
        """
        for source in self.files.of("meminfo"):
            if self.owner_of(source.name) == node:
                for _, line in source.matches(rf"{name}:\s*(\d{{1,15}}(?:\.\d+)?)\s*([MGT]?)"):
                    return int(float(line[1]) * KIB_IN[line[2].upper()])
        return 0


def short(name: str) -> str:
    """Return a node's name as people and programs confuse it: in small letters, without domain."""
    return name.lower().partition(".")[0]


def _memory_mib(utilization: Values) -> int:
    return next((utilization[name].number for name in MEMORY if utilization[name]), 0)

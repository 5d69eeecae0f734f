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
        """Read `files`, unless `read` has them already. `scores` gives the scheduler's report."""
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
        self._drbd = {resource.name: resource for resource in reversed(self.drbd_copies)}
        self.drbds = [*reversed(self._drbd.values())]
        self.definitions = self.read.definitions
        self._filed = {
            PurePosixPath(definition.file).name: definition
            for definition in reversed(self.definitions)
        }
        self._named = {definition.name: definition for definition in reversed(self.definitions)}
        self.guests = [resource for resource in self.resources if resource.is_guest]
        self.replicas = [
            resource for resource in self.cib.of_type("drbd") if resource.standard == "ocf"
        ]

    def with_cib(self, root: xml.Element) -> Site:
        """Return this site with `root` in place of its CIB."""
        read = copy(self.read)
        read.cibs = [Cib(root, self.cib.file, whole=self.cib.whole)]
        return Site(self.files, self.scores, read)

    def lacks_drbd(self, node: str, name: str) -> bool:
        """Return whether the DRBD resource `name` is in another node's files, but not on `node`."""
        known = self._drbd_names
        elsewhere = any(name in names for names in known.values())
        if node in known:
            return elsewhere and name not in known[node]
        return self._folder_lacks(node, name, self._drbds_by_owner)

    def lacks_definition(self, node: str, guest: Resource) -> bool:
        """Return whether libvirt's definition of `guest` is missing among the files of `node`."""
        if (has := self.files.has(node, guest.params["config"].text)) is not None:
            return not has
        if self.files.on_node(node) is not None or not (definition := self.definition_of(guest)):
            return False
        return self._folder_lacks(node, definition.name, self._definitions_by_owner)

    def _folder_lacks(self, node: str, name: str, by_owner: dict[str, set[str]]) -> bool:
        """Return whether the folder of `node` lacks `name`, which a similar folder of a peer has.

        Folders that share no name are mere selections.
        """
        if self.files.on_node(node) is not None:
            return False
        on_node = by_owner.get(node, set())
        if name in on_node or name in by_owner.get("", ()):
            return False
        return any(name in names and not on_node.isdisjoint(names) for names in by_owner.values())

    @cached_property
    def _drbds_by_owner(self) -> dict[str, set[str]]:
        """The names of the DRBD resources in each node's folder; under "" those outside of any."""
        return self._group_by_owner(
            (resource.name, resource.place.file) for resource in self.drbd_copies
        )

    @cached_property
    def _definitions_by_owner(self) -> dict[str, set[str]]:
        """The names of the VMs that each node's folder defines; under "" those outside of any."""
        return self._group_by_owner(
            (definition.name, definition.file) for definition in self.definitions
        )

    def _group_by_owner(self, copies: Iterable[tuple[str, str]]) -> dict[str, set[str]]:
        """Group the names in `copies`, pairs of a name and a file, by the node of the file."""
        names: dict[str, set[str]] = {}
        for name, file in copies:
            names.setdefault(self.owner_of(file), set()).add(name)
        return names

    @cached_property
    def _drbd_names(self) -> dict[str, set[str]]:
        """The DRBD resources of each node whose files were collected."""
        by_node = {}
        for node in self.nodes:
            file_names = {source.name for source in self.files.on_node(node) or ()}
            if file_names and not any("/drbd." in path for path in self.files.unreadable_on(node)):
                by_node[node] = {
                    resource.name
                    for resource in self.drbd_copies
                    if resource.place.file in file_names
                }
        return by_node

    @cached_property
    def nodes(self) -> list[str]:
        """The names of the members, from the first file that has them."""
        members = [name for name, node in self.cib.nodes.items() if not node.is_remote]
        hosts = [*dict.fromkeys(host for resource in self.drbds for host in resource.hosts)]
        listed = [*map(name_of, self.corosync.nodes)]
        are_named = listed and all(node["name"] for node in self.corosync.nodes)
        return members or (listed if are_named or len(listed) > len(hosts) else hosts)

    @cached_property
    def running(self) -> dict[str, Running]:
        """What `quorate collect` saw running, by member. A member's name may not be its host's."""
        by_id = {node.id: name for name, node in self.cib.nodes.items()}
        by_node = {}
        for snapshot in snapshots(self.files.of("running")):
            if node := by_id.get(snapshot.node_id) or node_named(snapshot.host, self.nodes):
                by_node[node] = snapshot
        return {node: by_node[node] for node in self.nodes if node in by_node}

    def node_of(self, file: str) -> str:
        """Return the member that `quorate collect` has read `file` from, or ""."""
        return next(
            (node for node, running in self.running.items() if file.startswith(running.folder)), ""
        )

    def owner_of(self, file: str) -> str:
        """Return the member that `file` is from, also by a folder with its name; or ""."""
        named = (node_named(folder, self.nodes) for folder in reversed(file.split("/")[:-1]))
        return self.node_of(file) or next(filter(None, named), "")

    @property
    def votes(self) -> int:
        """The total of the cluster's votes: as corosync.conf says, or else one for each node."""
        return max(self.corosync.votes, 0 if self.corosync.nodes else len(self.nodes))

    def drbd_of(self, replica: Resource) -> drbd.Drbd | None:
        """Return the resource in DRBD's files for Pacemaker's primitive `replica`, or None."""
        return self._drbd.get(replica.params["drbd_resource"].text)

    @cached_property
    def managed(self) -> list[tuple[Resource, drbd.Drbd]]:
        """Each DRBD primitive of Pacemaker that DRBD's files define too, with that definition."""
        return [
            (replica, resource) for replica in self.replicas if (resource := self.drbd_of(replica))
        ]

    def definition_of(self, guest: Resource) -> xml.Guest | None:
        """Return libvirt's definition for Pacemaker's primitive `guest`, or None."""
        stem = PurePosixPath(guest.params["config"].text).stem
        return self._filed.get(f"{stem}.xml") or self._named.get(stem) or self._named.get(guest.id)

    def memory_mib(self, guest: Resource) -> int:
        """Return the memory that `guest` takes; 0 if no file says.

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
        """Return the memory of `node` for guests, or else all that it has; 0 if no file says."""
        known = self.cib.nodes.get(node)
        stated_mib = _memory_mib(known.utilization) if known else 0
        total_mib = self.meminfo(node, "MemTotal") >> 10
        return min(filter(None, (stated_mib, total_mib)), default=0)

    def ram_mib(self, node: str) -> int:
        """Return all memory of a node. Without its meminfo, its utilization may be all of it."""
        return self.meminfo(node, "MemTotal") >> 10 or self.room_mib(node)

    def meminfo(self, node: str, name: str) -> int:
        """Return the number `name` in the meminfo of `node`, a size in KiB; 0 if no file says.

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
    """Return the memory that `utilization` states under any of its usual names, or 0."""
    return next((utilization[name].number for name in MEMORY if utilization[name]), 0)

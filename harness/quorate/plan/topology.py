"""What a cluster is, apart from how a lab builds it. A plan gives a topology, and so can a site."""

from collections.abc import Collection
from typing import Annotated, Self

from pydantic import Field

from quorate.plan.elements import (
    LAX,
    FenceDevice,
    Guest,
    Host,
    Node,
    Role,
    StorageKind,
    Volume,
    attach,
)
from quorate.plan.monitors import Monitor, ResourceKind, ResourceTimers
from quorate.plan.settings import Id, Setting
from quorate.plan.strict_yaml import StrictModel
from quorate.plan.timers import Timers
from quorate.survival.votes import TIE_BREAKER, TWO_NODE, Votes


class Ring(StrictModel):
    """A link of Corosync."""

    network: str
    port: int = 5405


class Quorum(StrictModel):
    """The options of votequorum(5), and Pacemaker's no-quorum-policy."""

    two_node: bool = False
    wait_for_all: bool = False
    tie_breaker: str = ""
    """With `auto_tie_breaker`, the member whose half has quorum."""
    policy: str = "stop"


class Stonith(StrictModel):
    """How a node is fenced."""

    enabled: bool = True
    devices: dict[Id, FenceDevice] = Field(default={})
    watchdog_s: int = 0
    """The timeout of SBD's watchdog; 0 without one."""


class Topology(StrictModel):
    """A cluster. Conditions, faults, observers and the judge ask it, and derive no name.

    Networks are named by their use: `lan` for clients, `backplane` between the nodes, `mgmt` for
    SSH and fencing, and `link0` to `link9` for any other.
    """

    name: str = ""
    nodes: dict[Id, Node]
    """The members."""
    qdevices: dict[Id, Node] = Field(default={}, max_length=1)
    """The quorum device, if there is one."""
    quorum: Quorum = Quorum()
    token_ms: int = 3000
    """With what `token_coefficient` adds."""
    timers: Timers = Timers()
    rings: Annotated[tuple[Ring, ...], LAX] = ()
    replication: str = ""
    """The network of the storage's replication, if it has one."""
    gateways: dict[str, Host] = Field(default={})
    """By network: an address that answers pings, and is no node's."""
    ping_rule: bool = False
    """Whether guests leave a node that has lost the gateway of `lan`."""
    ping_attribute: str = "pingd"
    """The node attribute that this rule reads."""
    fencing: Stonith = Stonith()
    storage: StorageKind = "none"
    unseen_storage: str = ""
    """The name of a storage that the cluster has, but that no observer can read."""
    volumes: dict[Id, Volume] = Field(default={})
    guests: dict[Annotated[str, Field(pattern=r"^[^.]+$")], Guest] = Field(default={})
    """The workloads. A name has no dot, because `web.file` is a service of `web`."""
    lacks: Annotated[tuple[str, ...], LAX] = ()
    """The features that its configuration rules out, though it has the parts for them."""
    from_templates: bool = False
    """Whether the configuration is that of Quorate's templates, and not a user's own."""
    releases: dict[Id, str] = Field(default={})
    """By member: its Debian release, if that is known."""
    sizes_mib: dict[Id, int] = Field(default={})
    """By volume: the size of its data, if that is known."""
    resources: dict[str, ResourceTimers] = Field(default={})
    """By their ids in Pacemaker. Like `settings`, it is empty until the files have been read."""
    settings: dict[str, Annotated[tuple[Setting, ...], LAX]] = Field(default={})
    """By a key of the plan: each value that the files have for it. Resources may differ."""
    resync_floors_kib: dict[str, int] = Field(default={})
    """By volume: the KiB a second to which a resync falls while it is written; 0 if it does not."""

    def model_post_init(self, _: object) -> None:
        """Give each element its name. A guest has it in Pacemaker and libvirt too, by default."""
        for nodes in (self.nodes, self.qdevices):
            nodes.update({name: node.named(name) for name, node in nodes.items()})
        self.volumes.update({name: volume.named(name) for name, volume in self.volumes.items()})
        for name, guest in self.guests.items():
            self.guests[name] = guest.named(name, resource=name, domain=name)
        attach(self.guests, self.volumes, self.storage, self.data_nodes)

    @property
    def machines(self) -> dict[str, Node]:
        """The members and the quorum device."""
        return self.nodes | self.qdevices

    @property
    def data_nodes(self) -> tuple[Node, ...]:
        """The nodes that run guests."""
        return tuple(node for node in self.nodes.values() if node.role is Role.DATA)

    @property
    def arbitrator(self) -> Node | None:
        """The member that votes and fences, but runs no guest."""
        return next((node for node in self.nodes.values() if node.role is Role.ARBITRATOR), None)

    @property
    def by_id(self) -> dict[str, str]:
        """The name of each member, by its id as Corosync logs it."""
        return {str(node.id): name for name, node in self.nodes.items()}

    @property
    def by_domain(self) -> dict[str, str]:
        """The name of each guest that is a VM, by its name in libvirt."""
        return {guest.domain: name for name, guest in self.guests.items() if guest.kind == "vm"}

    @property
    def disks(self) -> dict[str, Volume]:
        """Each volume by the name of each guest on it, or else by its own name.

        Snapshots and records name the volumes so.
        """
        disks = {name: guest.disk for name, guest in self.guests.items() if guest.volume}
        for volume in self.volumes.values():
            if not self.guests_on(volume):
                name = f"volume {volume}" if volume.name in self.guests else volume.name
                disks[name] = volume
        return disks

    @property
    def ignores_quorum(self) -> bool:
        """Whether two nodes go on without quorum, as was usual before `two_node`."""
        return self.quorum.policy == "ignore" and len(self.machines) == 2

    def with_settings(self, read: Topology) -> Self:
        """Return this cluster with the settings that were read from its files.

        Its parts and their roles stay as they were meant: a broken cluster is judged by them.
        Only a twin's tiebreakers depend on its packages.
        """
        volumes = {
            name: volume.model_copy(update={"diskless": read.volumes[name].diskless})
            for name, volume in self.volumes.items()
            if name in read.volumes and not self.from_templates
        }
        return self.model_copy(
            update={
                "volumes": self.volumes | volumes,
                "quorum": read.quorum,
                "token_ms": read.token_ms,
                "timers": read.timers.model_copy(update={"boot_s": self.timers.boot_s}),
                "fencing": self.fencing.model_copy(update={"enabled": read.fencing.enabled}),
                "resources": read.resources,
                "settings": read.settings,
                "resync_floors_kib": read.resync_floors_kib,
            }
        )

    def monitor(self, *kinds: ResourceKind, promoted: bool | None = None) -> Monitor:
        """Return the longest interval and timeout among the monitors of some kinds of resource.

        Example:
            cluster.topology.monitor("drbd", promoted=True).interval_s
        """
        guest_ids = {guest.resource for guest in self.guests.values() if "guest" in kinds}
        monitors: list[Monitor] = []
        for name, resource in self.resources.items():
            if resource.kind in kinds or name in guest_ids:
                monitors += resource.monitors
        if promoted is not None:
            monitors = [monitor for monitor in monitors if monitor.promoted == promoted]
        return Monitor(
            interval_s=max((monitor.interval_s for monitor in monitors), default=0),
            timeout_s=max((monitor.timeout_s for monitor in monitors), default=0),
            promoted=bool(promoted),
        )

    def nodes_of(self, part: Guest | Volume) -> tuple[Node, ...]:
        """Return the nodes on which a guest may run, or those that have a volume."""
        return tuple(self.nodes[name] for name in part.nodes)

    def volumes_on(self, node: Node) -> list[Volume]:
        """Return the volumes that a node has."""
        return [volume for volume in self.volumes.values() if node.name in volume.nodes]

    def guests_on(self, volume: Volume) -> list[Guest]:
        """Return the guests with their data on a volume."""
        return [guest for guest in self.guests.values() if guest.volume == volume.name]

    def is_majority(self, names: Collection[str]) -> bool:
        """Return whether the machines `names` have quorum, so that no others can have it."""
        return self._has_quorum(names, two_node=False)

    def may_be_quorate(self, names: Collection[str]) -> bool:
        """Return whether the members `names` can have quorum, with `two_node` or a qdevice."""
        return self._has_quorum({*names, *self.qdevices}, two_node=self.quorum.two_node)

    def keeps_quorum_without(self, lost: Collection[str]) -> bool:
        """Return whether the other machines go on without the machines `lost`."""
        left = self.machines.keys() - lost
        return self.ignores_quorum or self._has_quorum(left, two_node=self.quorum.two_node)

    def _has_quorum(self, names: Collection[str], *, two_node: bool) -> bool:
        """Return whether the machines `names` have quorum, with or without `two_node`."""
        ids = {name: str(number) for number, name in enumerate(self.machines, start=1)}
        votes_by_id = {ids[name]: node.votes for name, node in self.machines.items()}
        winner = ids.get(self.quorum.tie_breaker, "")
        flags = []
        if two_node:
            flags.append(TWO_NODE)
        if winner:
            flags.append(TIE_BREAKER)
        total = sum(votes_by_id.values())
        votes = Votes(votes_by_id, total, len(votes_by_id), flags, lambda _: winner)
        return not votes.lack({ids[name] for name in names if name in ids})

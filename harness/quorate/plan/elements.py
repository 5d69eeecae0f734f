"""The elements of a topology: nodes, guests, volumes and fence devices, with their names."""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from ipaddress import IPv4Address
from typing import Annotated, Any, Literal, Self

from pydantic import Field, PrivateAttr, Strict

from quorate.errors import Unsupported
from quorate.plan.settings import Delay, Id, Primaries, Switch
from quorate.plan.strict_yaml import StrictModel

LAX = Strict(False)
"""For a type that a file contains as text, and pydantic converts."""
StorageKind = Literal["drbd", "shared-disk", "none"]
"""The keys of `STORAGES` in `storage/catalogue.py`."""
Host = Annotated[
    Annotated[IPv4Address, LAX] | Annotated[str, Field(pattern=r"^[\w:][\w.:-]*$")],
    Field(union_mode="left_to_right"),
]
"""An address or a host name."""
NodeNames = Annotated[tuple[str, ...], LAX, Field(description="data nodes, as [alpha, bravo]")]
SIGN = r"^(address [0-9a-fA-F:.]+|(mount|pidfile) /.+|unit [\w@:.\\-]+)$"
Sign = Annotated[str, Field(pattern=SIGN)]
"""What shows on a node that a service runs there: `address 192.0.2.7`, `mount /srv/www`, or its
process, as `pidfile /run/nginx.pid` or `unit nginx.service`."""
RESTART_S = 120


class Role(StrEnum):
    """The role of a machine in the cluster."""

    DATA = "data"
    ARBITRATOR = "arbitrator"
    QDEVICE = "qdevice"
    """It runs corosync-qnetd. It is no member, and has no Pacemaker."""


class Named(StrictModel):
    """An element that is named by its key. The plan or the topology sets the name."""

    _name: str = PrivateAttr("")

    @property
    def name(self) -> str:
        """The element's key in the plan or the topology."""
        private: Any = self.__pydantic_private__  # `self._name` goes through a slow __getattr__
        name: str = private["_name"]
        return name

    def named(self, name: str, **defaults: object) -> Self:
        """Return a copy called `name`, with `defaults` for the fields that it does not state."""
        unset = {key: value for key, value in defaults.items() if key not in self.model_fields_set}
        copy = self.model_copy(update=unset)
        copy._name = name
        return copy

    def __str__(self) -> str:
        return self.name

    __repr__ = __str__  # for reports and for explanations of assertions


class Node(Named):
    """A machine of the cluster."""

    role: Annotated[Role, LAX]
    """Whether it runs guests, only votes, or is a quorum device."""
    id: int = Field(default=0, ge=0, lt=2**32, description="Corosync's node id, from 1")
    """Its id in Corosync. By default the next free one."""
    votes: int = Field(default=1, ge=0, le=100, description="a count from 0 to 100")
    """Its votes for the quorum."""
    addresses: Mapping[str, Host] = {}
    """Its address on each network."""
    interfaces: dict[str, Id] = Field(default={}, description="an interface on each network")
    """Its network interfaces, by network."""


class Volume(Named):
    """A unit of the storage. With DRBD it is a resource, and has that name."""

    minor: int = Field(default=0, ge=0, lt=2**20, description="a minor number from 0")
    """The number of its DRBD device. By default the next free one."""
    port: int = Field(default=7788, ge=1, le=65535, description="a TCP port")
    """The TCP port of its replication."""
    resource: Id = ""
    """The id of its primitive in Pacemaker, if it has one."""
    primaries: Primaries = 1
    """How many replicas may be primary at once. Live migration needs 2."""
    mount: str = Field(default="", pattern=r"^(/[\w./-]*)?$", description="a path, as /srv/images")
    """Where its file system is mounted. Empty if a guest has it as a block device."""
    nodes: NodeNames = ()
    """The data nodes that have it. By default all; in a plan with DRBD, two of them."""
    diskless: NodeNames = Field(default=(), description="the third machine, as [arbiter]")
    """The tiebreakers of DRBD's quorum: hosts without a disk. They need DRBD 9."""
    thin: Switch = False
    """Whether its replicas are thin volumes, which take their space from one pool on each node."""
    _storage: StorageKind = PrivateAttr("drbd")

    @property
    def storage(self) -> StorageKind:
        """The kind of storage that this volume belongs to."""
        return self._storage


class Guest(Named):
    """A workload that clients use: a VM, or another resource of Pacemaker."""

    prefers: str = Field(default="", description="the name of a data node")
    """The node on which it runs at first."""
    address: Host
    """Where clients reach it."""
    services: Annotated[tuple[str, ...], LAX] = ()
    kind: Literal["vm", "resource"] = "vm"
    """A VM, or another resource with `signs`. Only a twin or an existing cluster has those."""
    signs: Annotated[tuple[Sign, ...], LAX] = Field(
        default=(), description="signs on a node, as [address 192.0.2.7, mount /srv/www]"
    )
    """It runs on each node that has one of them. Without any, only Pacemaker tells where."""
    resource: Id = ""
    """The id of its primitive in Pacemaker; of a group, that of the last member."""
    domain: Id = ""
    """The name of a VM in libvirt."""
    volume: Id = ""
    """The name of the volume with its data, if it has one."""
    live: Switch = False
    """Whether Pacemaker moves it by live migration."""
    nodes: NodeNames = ()
    """The data nodes on which it may run. By default those of its volume, or else all."""
    image: str = Field(default="", pattern=r"^[^\x00-\x1f]*$", description="the path of a file")
    """The disk image of your own VM. The lab runs a copy of it instead of its small guest."""
    firmware: Literal["bios", "uefi"] = "bios"
    """How that image boots."""
    restart_s: int = Field(default=RESTART_S, ge=0, le=900, description="whole seconds up to 900")
    """Its time to stop and to start. Only a stop and a boot that a test sees may use it."""
    _disk: Volume | None = PrivateAttr(None)

    @property
    def slower_s(self) -> int:
        """The seconds that this guest may take longer to stop or start than the lab's small one."""
        return self.restart_s if self.image else 0

    @property
    def disk(self) -> Volume:
        """The guest's volume. A test that asks for the volume of a guest without one is skipped."""
        if self._disk is None:
            raise Unsupported(f"this needs a volume; {self} has none")
        return self._disk

    @property
    def minor(self) -> int:
        """The minor number of the guest's DRBD device."""
        return self.disk.minor

    @property
    def port(self) -> int:
        """The TCP port of the guest's DRBD resource."""
        return self.disk.port

    @property
    def resources(self) -> tuple[str, ...]:
        """The ids of what Pacemaker must run for the guest: the guest, then its volume."""
        volume_resource = self._disk.resource if self._disk else ""
        return tuple(name for name in (self.resource, volume_resource) if name)


class ProbedGuest(Guest):
    """A guest with the user's own servers. A record has only its keys of `Guest`."""

    probe: str = ""
    password_file: str = ""


class FenceDevice(StrictModel):
    """A STONITH device that switches power. Its key is its id in Pacemaker."""

    targets: Annotated[tuple[Id, ...], LAX] = Field(description="names of nodes, as [alpha]")
    """The nodes that it can fence."""
    delay_s: Delay = 0
    """Fixed delay of a fencing (pcmk_delay_base)."""
    delay_max_s: Delay = 0
    """Longest random delay of a fencing (pcmk_delay_max)."""


def attach[G: Guest, V: Volume](
    guests: dict[str, G], volumes: dict[str, V], kind: StorageKind, data_nodes: Sequence[Node]
) -> None:
    """Link `guests` to their `volumes` in place, and fill in the nodes and kind of storage."""
    everywhere = tuple(node.name for node in data_nodes)
    for name, volume in volumes.items():
        volumes[name] = volume.model_copy(update={"nodes": volume.nodes or everywhere})
        volumes[name]._storage = kind
    for name, guest in guests.items():
        disk = volumes.get(guest.volume)
        nodes = guest.nodes or (disk.nodes if disk else everywhere)
        guests[name] = guest.model_copy(update={"nodes": nodes})
        guests[name]._disk = disk

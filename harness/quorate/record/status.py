"""The state of nodes and of the cluster, as frozen parts of events and snapshots."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta

FAIL_COUNT = "fail-count-"
"""The beginning of the attributes in which Pacemaker counts the failures of a resource."""
MERGED = timedelta(seconds=1)
"""Requests that Pacemaker has merged end within this time. DLM asks for each fencing too."""


@dataclass(frozen=True)
class Peer:
    """What a replica knows of another one."""

    name: str
    connection: str
    disk: str


@dataclass(frozen=True)
class Replica:
    """One node's replica of a guest, in the words of its storage. `quorate.storage` reads them."""

    role: str = "Unknown"
    disk: str = "Unknown"
    connection: str = "Unknown"
    peer_disk: str = "Unknown"
    """This and `connection` are those of the peer in the worst state."""
    peers: tuple[Peer, ...] = field(default=(), compare=False)
    held: str = ""
    """The states that keep it from completing a write, for example `suspended:fencing`."""

    @property
    def states(self) -> str:
        """The replica's states but the role, in one line, as `Connected UpToDate/UpToDate`."""
        return f"{self.connection} {self.disk}/{self.peer_disk} {self.held}".rstrip()

    @property
    def writable(self) -> bool:
        """Whether the node may write to the replica. Each storage calls that role `Primary`."""
        return self.role == "Primary"


@dataclass(frozen=True)
class Member:
    """The state of a node, reported by Pacemaker on any node."""

    online: bool
    unclean: bool
    pending: bool
    standby: bool
    maintenance: bool
    shutdown: bool = False
    """Whether its Pacemaker has been told to stop."""

    @property
    def well(self) -> bool:
        """Whether the node is online, clean, and not joining."""
        return self.online and not (self.unclean or self.pending)


@dataclass(frozen=True)
class Resource:
    """The state of a resource instance, reported by Pacemaker."""

    name: str
    role: str
    nodes: tuple[str, ...]
    failed: bool
    managed: bool
    pending: str = ""
    """The pending action, if any."""
    blocked: bool = False
    """Whether a failure keeps Pacemaker from acting on it."""

    @property
    def busy(self) -> bool:
        """Whether an action on the resource is pending, or it is in a transient role."""
        return bool(self.pending) or self.role not in (
            "Started",
            "Stopped",
            "Promoted",
            "Unpromoted",
            *("Master", "Slave"),  # before Pacemaker 2.1
        )


@dataclass(frozen=True)
class Fencing:
    """One action in Pacemaker's fencing history."""

    target: str
    action: str
    status: str
    completed: str

    def is_merged_with(self, other: Fencing) -> bool:
        """Return whether this and `other` are one fencing, for which two programs have asked."""
        try:
            end, other_end = (
                datetime.fromisoformat(fencing.completed[:19]) for fencing in (self, other)
            )
        except ValueError:  # it has not ended
            return False
        return self.target == other.target and abs(end - other_end) <= MERGED


@dataclass(frozen=True)
class Barred:
    """A resource that Pacemaker does not run on a node any more, because of failures."""

    resource: str
    node: str
    reason: str
    """The fail count, or one of `Pacemaker.failures` that Pacemaker does not try again."""


@dataclass(frozen=True)
class Pacemaker:
    """The state of the cluster, reported by one node's Pacemaker. Empty if it did not answer."""

    dc: str | None = None
    quorate: bool = False
    members: dict[str, Member] = field(default_factory=dict)
    resources: tuple[Resource, ...] = ()
    fencings: tuple[Fencing, ...] = ()
    failures: tuple[str, ...] = ()
    bans: tuple[str, ...] = ()
    maintenance: bool = False
    """Whether the whole cluster is in maintenance mode. Each node has a flag of its own as well."""
    barred: tuple[Barred, ...] = ()

    def times_fenced(self, node: str, status: str = "success") -> int:
        """Count the fencings of `node` with the result `status`. Merged requests count once."""
        fencings = [
            fencing
            for fencing in self.fencings
            if (fencing.target, fencing.status) == (node, status)
        ]
        count = 0
        for index, fencing in enumerate(fencings):
            if not any(map(fencing.is_merged_with, fencings[:index])):
                count += 1
        return count


@dataclass(frozen=True)
class Link:
    """A node's end of a link of Corosync."""

    number: int
    address: str
    connected: bool
    """Whether it reaches all other nodes."""


@dataclass(frozen=True)
class Membership:
    """What Corosync reports on a node. Empty if it did not answer, or was not asked."""

    votes: int = 0
    expected_votes: int = 0
    links: tuple[Link, ...] = ()


@dataclass(frozen=True)
class NodeStatus:
    """The state of one node, reported by the node without Pacemaker or libvirt."""

    boot: str
    replicas: dict[str, Replica]
    guests: tuple[str, ...]
    """Guests with a QEMU process on this node."""
    membership: Membership = Membership()

"""Observations of the agent on each data node, which does not ask Pacemaker; journals; clocks."""

from typing import Literal

from pydantic import Field

from quorate.record.events.base import Event, Part


class Qemu(Part):
    """A QEMU process of a guest."""

    guest: str
    pid: int
    began_s: float
    """When the process started."""


class AgentStarted(Event):
    """The harness started the node's agent, for the first time or again."""

    kind: Literal["agent_started"] = "agent_started"
    node: str
    boot: str


class StreamOpened(Event):
    """The node's agent opened a stream of events again, which had ended."""

    kind: Literal["stream_opened"] = "stream_opened"
    node: str
    boot: str
    stream: str
    """The program behind it, as `libvirt`."""


class NodeSample(Event):
    """The guests and replicas on a data node at one moment."""

    kind: Literal["node_look"] = "node_look"  # as records store it
    node: str
    boot: str
    runs: tuple[Qemu, ...]
    """Each QEMU process. A guest that runs twice is listed twice."""
    open: tuple[str, ...]
    """Guests whose disk is held open by a QEMU process."""
    primary: tuple[str, ...]
    """Guests whose replica is primary on this node."""
    signs: tuple[tuple[str, str], ...] = ()
    """Each guest that is no VM with each of its `Guest.signs` that this node has."""

    @property
    def guests(self) -> frozenset[str]:
        """Guests with a QEMU process or a sign on this node."""
        return frozenset([*(process.guest for process in self.runs), *dict(self.signs)])


class GuestLoad(Event):
    """Run time and wait of a guest's virtual processor since its QEMU process started."""

    kind: Literal["guest_load"] = "guest_load"
    node: str
    boot: str
    guest: str
    pid: int
    ran_s: float = Field(ge=0)
    waited_s: float = Field(ge=0)
    """Time for which it was ready to run and did not run. The kernel adds a wait when it ends."""


class NodeLoad(Event):
    """Free memory of a data node, and the waits of its programs since it booted.

    A wait is the time in which at least one program could not go on, because it had to wait for the
    resource: `some` of the pressure stall information (accounting/psi in Linux's documentation).
    """

    kind: Literal["node_load"] = "node_load"
    node: str
    boot: str
    free_mib: int = Field(ge=0)
    """Memory that programs can still take (`MemAvailable`, proc_meminfo(5))."""
    processor_s: float = Field(ge=0)
    memory_s: float = Field(ge=0)
    disk_s: float = Field(ge=0)
    calculation_ms: float = Field(ge=0)
    """Time of a fixed calculation at the working rate of the lab's clock; 0 if it is not known. It
    depends on the speed of the node's CPU. Some take longer, because the hypervisor interrupts."""


class ReplicaChange(Event):
    """A change of a guest's replica, in the words of its storage. `quorate.storage` reads them."""

    kind: Literal["drbd_change"] = "drbd_change"
    node: str
    boot: str
    guest: str
    change: str
    what: str
    """The part of the replica set that has changed."""
    states: dict[str, str]
    peer: str = ""
    """The peer that it is about, if the storage names its peers."""
    volume: str = ""
    """The number of the volume that it is about, unless that is the first."""


class DomainChange(Event):
    """An event of libvirt on the node about a guest (`virsh event`)."""

    kind: Literal["domain_change"] = "domain_change"
    node: str
    boot: str
    guest: str
    event: str
    detail: str


class ClockReading(Event):
    """An offset of a node's clock: its epoch seconds minus the monotonic seconds here."""

    kind: Literal["clock_reading"] = "clock_reading"
    node: str
    boot: str
    reader: Literal["node_agent", "journals"]
    offset_s: float
    uncertainty_s: float = Field(ge=0)


class JournalLine(Event):
    """A line of a node's journal."""

    kind: Literal["journal_line"] = "journal_line"
    node: str
    boot: str
    who: str
    priority: int = Field(ge=0, le=7)
    """Severity of syslog(3): 3 is an error, 7 is a debug message."""
    text: str


class JournalRead(Event):
    """A period of one boot of a node of which every journal line was read."""

    kind: Literal["journal_read"] = "journal_read"
    node: str
    boot: str
    since_s: float
    until_s: float


class FirstBoot(Event):
    """What the kernel of a healthy node had logged before the test. It depends on the CPU."""

    kind: Literal["first_boot"] = "first_boot"
    node: str
    errors: tuple[str, ...]


NodeEvent = (
    AgentStarted
    | StreamOpened
    | NodeSample
    | GuestLoad
    | NodeLoad
    | ReplicaChange
    | DomainChange
    | ClockReading
    | JournalLine
    | JournalRead
    | FirstBoot
)

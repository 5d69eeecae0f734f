"""What a kind of storage tells conditions, observers and the judge."""

import re
from collections.abc import Callable, Container, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

from quorate.plan.elements import Volume
from quorate.record.boots import Life
from quorate.record.events import JournalLine, ReplicaChange
from quorate.record.expected_lines import Alarm, Expected
from quorate.record.status import Replica
from quorate.record.timeline import Record

OWN, PEER = "own", "peer"
"""The replica of the node that reports, and another one. A peer's name and a volume may follow."""
CONNECTED, HOLDING = "connected", "holding"
"""What keeps two primaries equal: each write reaches the peer, or none is completed."""


class Retry(NamedTuple):
    """A promotion that was refused because the peer was only then missed, and that succeeded."""

    volume: str
    lines: Sequence[JournalLine]
    """The errors about it."""
    promoted_s: float
    limit_s: float
    """How long the timers can delay it."""
    is_fenced: bool
    """Whether the peer's fencing was confirmed before the first attempt."""


class Resync(NamedTuple):
    """A resynchronisation that has ended."""

    from_s: float
    until_s: float
    kib: int


class Absence(NamedTuple):
    """A period in which a node's replica had no peer."""

    node: str
    from_s: float
    until_s: float


@dataclass(frozen=True)
class Storage:
    """A kind of storage. The defaults are those of one that is absent."""

    name: str
    """The first word of its lines in a survey, and the name of its stream in the node agent."""
    promotes: bool = False
    """Whether a node is promoted before it runs a guest. That brings I2, I10 and a phase."""
    replicates: bool = False
    """Whether each data node has a copy. The copies are compared, and redundancy is measured."""
    device_of: Callable[[Volume], str] = lambda _: ""
    """Returns the block device of a volume on a data node."""

    survey: str = ""
    """Lines of bash that print how a node sees the volumes. Each process costs 50 ms."""
    read_survey: Callable[[str, Mapping[str, Volume]], dict[str, Replica]] = lambda *_: {}
    """Parses that for `Topology.disks`."""
    is_healthy: Callable[[Replica], bool] = lambda _: True
    is_at_rest: Callable[[Replica], bool] = lambda _: True

    read_change: Callable[[str, Life, float], ReplicaChange | None] | None = None
    """Parses a line of its stream of events, if it has one. The next six read the result."""
    writers: Callable[[ReplicaChange], dict[str, bool]] = lambda _: {}
    disks: Callable[[ReplicaChange], dict[str, bool | None]] = lambda _: {}
    guards: Callable[[ReplicaChange], dict[str, bool]] = lambda _: {}
    was_found: Callable[[ReplicaChange], bool] = lambda _: False
    begins_resync: Callable[[ReplicaChange], bool] = lambda _: False
    alarm_of: Callable[[ReplicaChange], Alarm | None] = lambda _: None
    harm_by_events: Callable[[Sequence[ReplicaChange]], str] = lambda _: ""
    """Returns the bad states in which these events leave a replica that was healthy."""
    harm_by_lines: Callable[[Volume, Sequence[JournalLine]], str] = lambda *_: ""
    """The same by the journal of its node."""

    alarms: Sequence[tuple[Alarm, str, str]] = ()
    """Log lines that fail a test: an alarm, a program and a text."""
    errors: Sequence[tuple[str, str]] = ()
    """Errors that it logs with a lower severity: a program and a text."""
    expected: Sequence[Expected] = ()
    """Errors that it logs though all is well."""
    ambiguous: Sequence[re.Pattern[str]] = ()
    """Lines of the kernel that only the next lines explain."""
    constraints: Sequence[str] = ()
    """Prefixes of the ids of the constraints that it creates."""
    split_brains: Callable[[Record], set[str]] = lambda _: set()

    retries: Callable[[Record], Iterable[Retry]] = lambda _: ()
    """Returns the promotions that its settings have delayed."""
    slow_floors_kib: Container[int] = ()
    """The values of `Topology.resync_floors_kib` that are slow, but no slower than its default."""
    last_resync: Callable[[Record, Volume], Resync | None] = lambda *_: None
    """Returns the last resync of a volume, if that has ended."""
    unsynced_absence: Callable[[Record, Volume], Absence | None] = lambda *_: None
    """Returns the last time without a peer, if no resync has copied anything since."""

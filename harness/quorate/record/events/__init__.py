"""The types of events in a record.

Observers and faults write them; the judge and the report read them. A record begins with `Opened`,
which carries the format version, and ends with `Closed`. Times are monotonic seconds of this
machine. A field whose name ends in `_s` holds such a time, or a duration in seconds.
"""

from typing import Annotated

from pydantic import Field, TypeAdapter

from quorate.record.events.base import FORMAT, FORMATS, Access, Blame, Event, Moment, Part, Step
from quorate.record.events.client import (
    ClientEvent,
    IcmpSample,
    Read,
    ReadHeld,
    StoreRead,
    StoreUnread,
    Write,
)
from quorate.record.events.machine import (
    Blind,
    BootState,
    ConsoleLine,
    HostLoad,
    MachineEvent,
    PowerChange,
    PowerState,
)
from quorate.record.events.migration import MigrationStep
from quorate.record.events.node import (
    AgentStarted,
    ClockReading,
    DomainChange,
    FirstBoot,
    GuestLoad,
    JournalLine,
    JournalRead,
    NodeEvent,
    NodeLoad,
    NodeSample,
    Qemu,
    ReplicaChange,
    StreamOpened,
)
from quorate.record.events.state import (
    ClusterView,
    Configuration,
    CopiesCompared,
    NodeSurvey,
    StateEvent,
    Traces,
    Versions,
)
from quorate.record.events.trial import (
    Closed,
    ConditionMet,
    Diagnosed,
    ExpectedError,
    Failure,
    FaultInjecting,
    FaultStep,
    FencingAllowed,
    JudgedInvariants,
    Kept,
    KnownGap,
    LossObjective,
    ObservationEnds,
    Opened,
    OutageObjective,
    PhaseObjective,
    Recovered,
    RedundancyObjective,
    ResyncSpedUp,
    Settled,
    TopologyChanged,
    TrialEvent,
    Triggered,
    Watching,
)

AnyEvent = Annotated[
    TrialEvent | ClientEvent | NodeEvent | MachineEvent | StateEvent | MigrationStep,
    Field(discriminator="kind"),
]
EVENT: TypeAdapter[Event] = TypeAdapter(AnyEvent)
"""Converts one event from and to JSON."""

__all__ = [
    "EVENT",
    "FORMAT",
    "FORMATS",
    "Access",
    "AgentStarted",
    "Blame",
    "Blind",
    "BootState",
    "ClockReading",
    "Closed",
    "ClusterView",
    "ConditionMet",
    "Configuration",
    "ConsoleLine",
    "CopiesCompared",
    "Diagnosed",
    "DomainChange",
    "Event",
    "ExpectedError",
    "Failure",
    "FaultInjecting",
    "FaultStep",
    "FencingAllowed",
    "FirstBoot",
    "GuestLoad",
    "HostLoad",
    "IcmpSample",
    "JournalLine",
    "JournalRead",
    "JudgedInvariants",
    "Kept",
    "KnownGap",
    "LossObjective",
    "MigrationStep",
    "Moment",
    "NodeLoad",
    "NodeSample",
    "NodeSurvey",
    "ObservationEnds",
    "Opened",
    "OutageObjective",
    "Part",
    "PhaseObjective",
    "PowerChange",
    "PowerState",
    "Qemu",
    "Read",
    "ReadHeld",
    "Recovered",
    "RedundancyObjective",
    "ReplicaChange",
    "ResyncSpedUp",
    "Settled",
    "Step",
    "StoreRead",
    "StoreUnread",
    "StreamOpened",
    "TopologyChanged",
    "Traces",
    "Triggered",
    "Versions",
    "Watching",
    "Write",
]

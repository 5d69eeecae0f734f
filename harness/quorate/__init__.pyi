"""The names that tests import from `quorate`: the only place that lists them."""

from quorate.cluster.cluster import Cluster as Cluster
from quorate.cluster.conditions import (
    Condition as Condition,
    dc_among as dc_among,
    disconnected as disconnected,
    every as every,
    fenced as fenced,
    links_up as links_up,
    nobody_fenced_but as nobody_fenced_but,
    not_fenced as not_fenced,
    not_rebooted as not_rebooted,
    nothing_failed as nothing_failed,
    offline as offline,
    online as online,
    outdated as outdated,
    runs_on as runs_on,
    settled as settled,
    stopped_on as stopped_on,
    up_to_date as up_to_date,
)
from quorate.cluster.held_writes import expect_failed_stop as expect_failed_stop
from quorate.errors import Invalid as Invalid
from quorate.explore.step import Step as Step
from quorate.faults.block_device import (
    BadReplica as BadReplica,
    FailedReplica as FailedReplica,
    StalledReplica as StalledReplica,
)
from quorate.faults.boot import BrokenBoot as BrokenBoot
from quorate.faults.fault import Fault as Fault, NodeFault as NodeFault
from quorate.faults.guest import (
    GuestStress as GuestStress,
    KilledGuest as KilledGuest,
    PanickedGuest as PanickedGuest,
    PausedGuest as PausedGuest,
)
from quorate.faults.hanging_node import (
    KernelCrash as KernelCrash,
    RealTimeLoad as RealTimeLoad,
)
from quorate.faults.impact import Impact as Impact
from quorate.faults.inject import Injector as Injector
from quorate.faults.links import (
    CarrierLoss as CarrierLoss,
    SlowTraffic as SlowTraffic,
)
from quorate.faults.operations import (
    AlteredFile as AlteredFile,
    FaultyFenceAgent as FaultyFenceAgent,
    Maintenance as Maintenance,
    MemoryNeed as MemoryNeed,
    Move as Move,
    Standby as Standby,
)
from quorate.faults.packets import (
    DroppedTraffic as DroppedTraffic,
    FullConnectionTable as FullConnectionTable,
    LostPingTarget as LostPingTarget,
)
from quorate.faults.power import (
    Fencing as Fencing,
    FrozenNode as FrozenNode,
    PowerOff as PowerOff,
    Shutdown as Shutdown,
)
from quorate.faults.process import (
    KilledProcess as KilledProcess,
    RestartedService as RestartedService,
    StoppedProcess as StoppedProcess,
    StoppedService as StoppedService,
)
from quorate.faults.replication import (
    SlowResync as SlowResync,
    SplitBrain as SplitBrain,
)
from quorate.faults.resolver import SilentResolver as SilentResolver
from quorate.faults.shared_disk import LostSharedDisk as LostSharedDisk
from quorate.faults.storage import (
    ExhaustedInodes as ExhaustedInodes,
    FailedSystemDisk as FailedSystemDisk,
    FullFilesystem as FullFilesystem,
    FullVolumeGroup as FullVolumeGroup,
)
from quorate.faults.stress import (
    Pressure as Pressure,
    Stress as Stress,
)
from quorate.faults.thin_pool import FullThinPool as FullThinPool
from quorate.faults.trigger import (
    Trigger as Trigger,
    members as members,
    promoted as promoted,
    started as started,
)
from quorate.judge.limits import (
    GuestObjective as GuestObjective,
    Objectives as Objectives,
)
from quorate.lab_time import sleep as sleep
from quorate.observe.guest_client import GuestClient as GuestClient
from quorate.plan.plan import (
    GuestPlan as GuestPlan,
    NodePlan as NodePlan,
    Plan as Plan,
)
from quorate.plan.references import Guest as Guest, Node as Node
from quorate.plan.topology import Topology as Topology
from quorate.record.events.effects import Effects as Effects
from quorate.services.catalogue import add_service as add_service
from quorate.services.connection import RefusedError as RefusedError
from quorate.services.guest_service import GuestService as GuestService
from quorate.trial.outcome import Outcome as Outcome
from quorate.waiting import Timeout as Timeout, wait_until as wait_until

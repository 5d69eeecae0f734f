"""Quorate, an acceptance test harness for small high-availability clusters.

A test imports the names that it needs from here. Objects of the running cluster, such as `cluster`,
`guest`, `probe`, `inject` and `objectives`, are pytest fixtures.

Each name is imported when it is first used. So `quorate doctor` runs without libraries, and the
installed pytest plugin costs other projects nothing.

Example:
    from quorate import PowerOff, fenced, runs_on

    def test_guest_moves(cluster, guest, probe, inject, objectives):
        victim = cluster.host_of(guest)
        probe.require(objectives.power_cut.hit)
        with inject(PowerOff(victim)):
            cluster.wait_until(fenced(victim) & runs_on(guest, cluster.peer_of(victim)))
            probe.wait_until_answered()
"""

from typing import TYPE_CHECKING

lazy from quorate.cluster.cluster import Cluster
lazy from quorate.cluster.conditions import (
    Condition,
    dc_among,
    disconnected,
    every,
    fenced,
    links_up,
    nobody_fenced_but,
    not_fenced,
    not_rebooted,
    nothing_failed,
    offline,
    online,
    outdated,
    runs_on,
    settled,
    stopped_on,
    up_to_date,
)
lazy from quorate.cluster.held_writes import expect_failed_stop
lazy from quorate.errors import Invalid
lazy from quorate.explore.step import Step
lazy from quorate.faults.block_device import BadReplica, FailedReplica, StalledReplica
lazy from quorate.faults.boot import BrokenBoot
lazy from quorate.faults.fault import Fault, NodeFault
lazy from quorate.faults.guest import GuestStress, KilledGuest, PanickedGuest, PausedGuest
lazy from quorate.faults.hanging_node import KernelCrash, RealTimeLoad
lazy from quorate.faults.impact import Impact
lazy from quorate.faults.inject import Injector
lazy from quorate.faults.links import CarrierLoss, SlowTraffic
lazy from quorate.faults.operations import (
    AlteredFile,
    FaultyFenceAgent,
    Maintenance,
    MemoryNeed,
    Move,
    Standby,
)
lazy from quorate.faults.packets import DroppedTraffic, FullConnectionTable, LostPingTarget
lazy from quorate.faults.power import Fencing, FrozenNode, PowerOff, Shutdown
lazy from quorate.faults.process import (
    KilledProcess,
    RestartedService,
    StoppedProcess,
    StoppedService,
)
lazy from quorate.faults.replication import SlowResync, SplitBrain
lazy from quorate.faults.resolver import SilentResolver
lazy from quorate.faults.shared_disk import LostSharedDisk
lazy from quorate.faults.storage import (
    ExhaustedInodes,
    FailedSystemDisk,
    FullFilesystem,
    FullVolumeGroup,
)
lazy from quorate.faults.stress import Pressure, Stress
lazy from quorate.faults.thin_pool import FullThinPool
lazy from quorate.faults.trigger import Trigger, members, promoted, started
lazy from quorate.judge.limits import GuestObjective, Objectives
lazy from quorate.lab_time import sleep
lazy from quorate.observe.guest_client import GuestClient
lazy from quorate.plan.plan import GuestPlan, NodePlan, Plan
lazy from quorate.plan.references import Guest, Node
lazy from quorate.plan.topology import Topology
lazy from quorate.record.events.effects import Effects
lazy from quorate.services.catalogue import add_service
lazy from quorate.services.connection import RefusedError
lazy from quorate.services.guest_service import GuestService
lazy from quorate.trial.outcome import Outcome
lazy from quorate.waiting import Timeout, wait_until

if not TYPE_CHECKING:  # mypy knows the module, and would take this name for a private one
    lazy import quorate.lab_time as lab_time  # noqa: F401

__all__ = [
    "AlteredFile",
    "BadReplica",
    "BrokenBoot",
    "CarrierLoss",
    "Cluster",
    "Condition",
    "DroppedTraffic",
    "Effects",
    "ExhaustedInodes",
    "FailedReplica",
    "FailedSystemDisk",
    "Fault",
    "FaultyFenceAgent",
    "Fencing",
    "FrozenNode",
    "FullConnectionTable",
    "FullFilesystem",
    "FullThinPool",
    "FullVolumeGroup",
    "Guest",
    "GuestClient",
    "GuestObjective",
    "GuestPlan",
    "GuestService",
    "GuestStress",
    "Impact",
    "Injector",
    "Invalid",
    "KernelCrash",
    "KilledGuest",
    "KilledProcess",
    "LostPingTarget",
    "LostSharedDisk",
    "Maintenance",
    "MemoryNeed",
    "Move",
    "Node",
    "NodeFault",
    "NodePlan",
    "Objectives",
    "Outcome",
    "PanickedGuest",
    "PausedGuest",
    "Plan",
    "PowerOff",
    "Pressure",
    "RealTimeLoad",
    "RefusedError",
    "RestartedService",
    "Shutdown",
    "SilentResolver",
    "SlowResync",
    "SlowTraffic",
    "SplitBrain",
    "StalledReplica",
    "Standby",
    "Step",
    "StoppedProcess",
    "StoppedService",
    "Stress",
    "Timeout",
    "Topology",
    "Trigger",
    "add_service",
    "dc_among",
    "disconnected",
    "every",
    "expect_failed_stop",
    "fenced",
    "links_up",
    "members",
    "nobody_fenced_but",
    "not_fenced",
    "not_rebooted",
    "nothing_failed",
    "offline",
    "online",
    "outdated",
    "promoted",
    "runs_on",
    "settled",
    "sleep",
    "started",
    "stopped_on",
    "up_to_date",
    "wait_until",
]

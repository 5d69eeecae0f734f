"""The list of all faults, and the conversion of one from JSON."""

from typing import Annotated

from pydantic import Field, JsonValue, TypeAdapter

from quorate.faults import (
    block_device,
    boot,
    guest,
    hanging_node,
    links,
    operations,
    packets,
    power,
    process,
    replication,
    resolver,
    shared_disk,
    storage,
    stress,
    thin_pool,
)
from quorate.faults.fault import Fault
from quorate.plan.plan import Plan

AnyFault = (
    power.PowerOff
    | power.FrozenNode
    | hanging_node.KernelCrash
    | hanging_node.RealTimeLoad
    | process.KilledProcess
    | process.StoppedProcess
    | process.RestartedService
    | process.StoppedService
    | guest.KilledGuest
    | guest.PausedGuest
    | guest.PanickedGuest
    | links.CarrierLoss
    | packets.DroppedTraffic
    | links.SlowTraffic
    | packets.LostPingTarget
    | packets.FullConnectionTable
    | resolver.SilentResolver
    | storage.FullFilesystem
    | storage.ExhaustedInodes
    | storage.FullVolumeGroup
    | thin_pool.FullThinPool
    | block_device.StalledReplica
    | block_device.FailedReplica
    | block_device.BadReplica
    | storage.FailedSystemDisk
    | shared_disk.LostSharedDisk
    | replication.SlowResync
    | replication.SplitBrain
    | stress.Stress
    | stress.Pressure
    | guest.GuestStress
    | operations.AlteredFile
    | boot.BrokenBoot
    | operations.Move
    | operations.MemoryNeed
    | operations.Standby
    | power.Shutdown
    | operations.Maintenance
    | power.Fencing
    | operations.FaultyFenceAgent
)
_FAULT: TypeAdapter[AnyFault] = TypeAdapter(Annotated[AnyFault, Field(discriminator="kind")])


def read_fault(form: JsonValue, plan: Plan) -> Fault:
    """Convert the output of `as_json` back to a fault.

    Example:
        read_fault({"kind": "power_off", "node": "alpha"}, plan)

    Raises:
        pydantic.ValidationError: it is no fault, or it names something that is not in the plan.
    """
    return _FAULT.validate_python(form, context={"plan": plan})

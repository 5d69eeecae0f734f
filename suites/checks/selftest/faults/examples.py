"""An example of each fault, with its name, and who may be fenced for it."""

from quorate import (
    AlteredFile,
    BadReplica,
    BrokenBoot,
    CarrierLoss,
    DroppedTraffic,
    ExhaustedInodes,
    FailedReplica,
    FailedSystemDisk,
    Fault,
    FaultyFenceAgent,
    Fencing,
    FrozenNode,
    FullConnectionTable,
    FullFilesystem,
    FullThinPool,
    FullVolumeGroup,
    GuestStress,
    KernelCrash,
    KilledGuest,
    KilledProcess,
    LostPingTarget,
    LostSharedDisk,
    Maintenance,
    MemoryNeed,
    Move,
    PanickedGuest,
    PausedGuest,
    PowerOff,
    Pressure,
    RealTimeLoad,
    RestartedService,
    Shutdown,
    SilentResolver,
    SlowResync,
    SlowTraffic,
    SplitBrain,
    StalledReplica,
    Standby,
    StoppedProcess,
    StoppedService,
    Stress,
)
from quorate.plan.load import load

PLAN = load()
HOST, PEER = PLAN.data_nodes
GUEST = PLAN.guests["web"]

FENCED: dict[str, Fault] = {
    "power cut of alpha": PowerOff(HOST),
    "freeze of alpha": FrozenNode(HOST),
    "shutdown of alpha": Shutdown(HOST),
    "fencing of alpha by a person": Fencing(HOST),
    "kernel panic of alpha": KernelCrash(HOST, "panic"),
    "real-time load of alpha": RealTimeLoad(HOST),
    "carrier loss of alpha on backplane and lan": CarrierLoss(HOST),
    "all packets of alpha dropped on backplane and lan": DroppedTraffic(HOST),
    "packets of alpha delayed by 200 ms on lan": SlowTraffic(HOST, ("lan",), delay_ms=200),
    "kill of corosync on alpha": KilledProcess(HOST, "corosync"),
    "stop of corosync on alpha": StoppedProcess(HOST, "corosync"),
    "loss of the shared disk on alpha": LostSharedDisk(HOST),
    "/var full on alpha": FullFilesystem(HOST, "/var"),
    "no inode left in /var on alpha": ExhaustedInodes(HOST, "/var"),
}
"""Faults for which their victim alone may be fenced."""
ELSEWHERE: dict[str, Fault] = {
    "maintenance mode": Maintenance(),
    "web needs 640 MiB": MemoryNeed(GUEST, 640),
    "split brain of web": SplitBrain(HOST, GUEST, PEER),
    "fence agent slow by 30 s on alpha and bravo": FaultyFenceAgent(PLAN.data_nodes, "slow"),
}
"""Faults that hit no node, or two."""
BEARABLE: dict[str, Fault] = {
    "restart of corosync on alpha": RestartedService(HOST, "corosync"),
    "libvirtd stopped on alpha": StoppedService(HOST, "libvirtd"),
    "kill of web on alpha": KilledGuest(HOST, GUEST),
    "pause of web on alpha": PausedGuest(HOST, GUEST),
    "kernel panic of web on alpha": PanickedGuest(HOST, GUEST),
    "disk in web used up": GuestStress(HOST, GUEST, "disk"),
    "ping target lost on alpha": LostPingTarget(HOST),
    "connection table of alpha full": FullConnectionTable(HOST),
    "volume group vg_guests full on alpha": FullVolumeGroup(HOST),
    "second system disk of alpha failed": FailedSystemDisk(HOST),
    "stalled disk of web's replica on alpha": StalledReplica(HOST, GUEST),
    "failed disk of web's replica on alpha": FailedReplica(HOST, GUEST),
    "slow disk of web's replica on alpha": BadReplica(HOST, GUEST, "slow"),
    "slow resync of web's replica on alpha": SlowResync(HOST, GUEST),
    "page cache of alpha used up": Stress(HOST, "page_cache"),
    "memory of alpha: 75 MiB left": Pressure(HOST, "memory", 75),
    "/etc/a.conf altered on alpha": AlteredFile(HOST, "/etc/a.conf", "s/3000/500/"),
    "boot of alpha without its bridge": BrokenBoot(HOST, "bridge"),
    "silent DNS server of alpha": SilentResolver(HOST),
    "thin pool full on alpha": FullThinPool(HOST),
    "move of web to bravo": Move(GUEST, PEER, source=HOST),
    "standby of alpha": Standby(HOST),
}
"""Faults of one node for which nobody may be fenced."""
ALL = {**FENCED, **BEARABLE, **ELSEWHERE}

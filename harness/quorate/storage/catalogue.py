"""The kinds of storage. The plan chooses one, the record names it, and the judge looks it up."""

from quorate.plan.elements import StorageKind, Volume
from quorate.plan.topology import Topology
from quorate.storage import drbd, shared_disk
from quorate.storage.kind import Storage

STORAGES: dict[StorageKind, Storage] = {
    "drbd": drbd.STORAGE,
    "shared-disk": shared_disk.STORAGE,
    "none": Storage("none"),
}
CONSTRAINTS = tuple(prefix for storage in STORAGES.values() for prefix in storage.constraints)
"""Constraints and log lines name their source, so those of all kinds count in any cluster."""


def storage_of(part: Topology | Volume) -> Storage:
    """Return the storage of a cluster or of a volume."""
    return STORAGES[part.storage]


def promoted(topology: Topology) -> list[str]:
    """Return the `Topology.disks` to which a node may write only after a promotion."""
    return [*topology.disks] if storage_of(topology).promotes else []


def exclusive(topology: Topology) -> list[str]:
    """Return the `Topology.disks` that need a promotion, and may have only one primary."""
    disks = topology.disks
    return [name for name in promoted(topology) if disks[name].primaries == 1]


def replicated(topology: Topology) -> list[str]:
    """Return the `Topology.disks` that have a copy on each data node."""
    return [*topology.disks] if storage_of(topology).replicates else []

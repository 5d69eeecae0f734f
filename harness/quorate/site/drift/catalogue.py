"""All differences that the forecast tells. Those that stop a resource are in `obstacles.py`."""

from quorate.site.drift import boot, bridges, corosync, drbd, mounts, nodes, resources, vm_parts
from quorate.site.drift.drift import Drift
from quorate.site.once import once
from quorate.site.site import Site

KINDS = (
    corosync.not_loaded,
    corosync.unknown_names,
    drbd.not_loaded,
    drbd.unequal_blocks,
    mounts.missing_devices,
    mounts.cluster_devices_in_fstab,
    mounts.missing_swap,
    bridges.lost,
    boot.drbd_module,
    boot.not_enabled,
    boot.started_by_hand,
    nodes.other_versions,
    nodes.stopped_daemons,
    nodes.sbd_disks,
    nodes.sbd_timeouts,
    nodes.full_disks,
    resources.not_as_defined,
    resources.loose_bridges,
    resources.other_contents,
)


@once
def drifts(site: Site) -> list[Drift]:
    """Return all drifts: VM parts that stay behind, and where nodes differ from files or peers."""
    kinds = (vm_parts.left_behind, *KINDS) if site.running else (vm_parts.left_behind,)
    return [drift for kind in kinds for drift in kind(site)]

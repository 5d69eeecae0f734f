"""Whether DRBD or a resource of the cluster brings a path to another node, with its data."""

import re
from typing import Literal

from quorate.site.drbd import replication
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover import start_requirements

LOCAL_FILE_SYSTEMS = ("ext2", "ext3", "ext4", "xfs", "btrfs")


def resolve_link(site: Site, path: str) -> str:
    """Return where the link `path` leads on the nodes, if that is the cluster's storage."""
    targets = (
        running.paths[path].target for running in site.running.values() if path in running.paths
    )
    paths = (path, *filter(None, targets))
    return next(
        (candidate for candidate in paths if start_requirements.is_on_storage(site, candidate)),
        path,
    )


def by_storage(
    site: Site, path: str, above: tuple[Resource, ...] = ()
) -> Literal["moves", "unknown"] | None:
    """Return whether `path` moves with DRBD or a resource's storage; None if it is on neither.

    `above` are the bind mounts through which the search has come.
    """
    if path.startswith("/dev/drbd"):
        return "moves" if _is_replicated(site, path) else "unknown"
    for provider in storage_dependencies.providers(site, path):
        if provider.type == "Filesystem" and provider not in above:
            device, fstype = provider.params["device"].text, provider.params["fstype"]
            is_bound = fstype.is_("none") and not by_storage(site, device, (*above, provider))
            is_local_on_each_node = provider.is_clone and fstype.is_(*LOCAL_FILE_SYSTEMS)
            if is_bound or is_local_on_each_node or is_beside_replicas(site, device):
                return None
        return "moves"
    return "moves" if start_requirements.is_on_storage(site, path) else None


def _is_replicated(site: Site, device: str) -> bool:
    """Return whether `device` belongs to a DRBD resource that can become primary.

    If DRBD's files are missing, that is assumed.
    """
    by_name = re.fullmatch(r"/dev/drbd/by-res/([^/]+)(?:/(\d+))?", device)
    by_disk = device.replace("/drbd/by-disk/", "/")
    for drbd in site.drbds:
        is_named = by_name and by_name[1] == drbd.name
        if (
            is_named
            or device in drbd.devices
            or by_disk in (disk.value for disk in drbd.all("disk"))
        ):
            volumes = [entry.value for _, entry in drbd.section.walk() if entry.name == "volume"]
            has_volume = not by_name or by_name[2] in (None, *(volumes or ["0"]))
            is_promoted = any(drbd is managed for _, managed in site.managed) or not site.cib.whole
            return has_volume and (is_promoted or replication.is_version_9(site, drbd))
    return not site.drbds or len(site.managed) < len(site.replicas)


def is_beside_replicas(site: Site, device: str) -> bool:
    """Return whether a device is in a volume group below DRBD, of which each node has its own."""
    disks = (disk.value for drbd in site.drbds for disk in drbd.all("disk"))
    groups = {group_of(disk) for disk in disks} - {""}
    return group_of(device) in groups and not storage_dependencies.providers(site, device)


def group_of(device: str) -> str:
    """Return the volume group of a logical volume, or ""."""
    names = storage_dependencies.names_of(device)
    matches = (re.fullmatch(r"/dev/(?!mapper/|md/)([^/]+)/[^/]+", name) for name in names)
    return next((match[1] for match in matches if match and device.count("/") == 3), "")

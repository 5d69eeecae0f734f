"""The VMs or services of a site that a twin can boot, each with its storage."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from quorate.plan.twin import Disk
from quorate.site.pacemaker import storage_dependencies, storage_layers
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site
from quorate.site.topology.topology import domain_of, volume_of
from quorate.site.twin import cluster_fs
from quorate.site.twin.disks import disk_of
from quorate.site.twin.names import distinct_name, unused_name, volume_name
from quorate.site.twin.refusals import INSTEAD, WHOLE
from quorate.site.twin.services import Service, services_of, stack_of

BY_ITSELF = f"promotes itself (auto-promote), which the lab's DRBD 8.4 cannot do; {INSTEAD}"


@dataclass(frozen=True)
class Workload:
    """A guest of the lab: a VM of the site, a service, or a VM that is added to a service."""

    name: str
    domain: str
    """Empty for a service on the nodes."""
    owner: Resource
    """The VM that it stands for, or the last resource of the service."""
    storage: Sequence[Resource]
    """From the top down. It ends with DRBD, unless it is on the shared disk."""
    disk: Disk
    service: Service | None = None
    """None for a VM."""

    @property
    def id(self) -> str:
        """The workload's id in Pacemaker."""
        return self.owner.id if self.owner.is_guest or self.service else self.name

    @property
    def added(self) -> str:
        """The id of the VM or the address that the lab adds to a service, or ""."""
        if self.service:
            return "" if self.service.first("address") else f"lab-address-{self.name}"
        return "" if self.owner.is_guest else self.name

    @property
    def replica(self) -> Resource | None:
        """The DRBD resource below the workload."""
        return next((layer for layer in self.storage if layer.type == "drbd"), None)

    @property
    def database(self) -> Resource | None:
        """The service's PostgreSQL, if that has a file system for its data."""
        return self.service.first("pgsql") if self.service and self.storage else None

    @property
    def volume(self) -> str:
        """The name of the workload's volume, or ""."""
        if self.replica:
            return volume_name(volume_of(self.replica))
        if self.disk.is_clustered:
            return volume_name(distinct_name(self.storage[0].id))
        return "" if self.service and not self.storage else volume_name(self.name)


def bootable_workloads(site: Site) -> tuple[list[Workload], dict[str, str]]:
    """Return the workloads that the lab can run, and by the id of each other one the reason."""
    bootable: list[Workload] = []
    why_unbootable = {}
    for owner, storage, service in _owners_with_storage(site):
        taken = {*site.nodes, *(name for other in bootable for name in (other.name, other.domain))}
        name, domain = (
            (unused_name(service.top, taken), "") if service else _names_of_vm(site, owner, taken)
        )
        disk = disk_of(site, owner, storage, name)
        workload = Workload(name, domain, owner, storage, disk, service)
        if why := next(_obstacles(site, workload, bootable), ""):
            why_unbootable[owner.id] = why
        else:
            bootable.append(workload)
    return bootable, why_unbootable


def _owners_with_storage(site: Site) -> Iterator[tuple[Resource, list[Resource], Service | None]]:
    """Yield each VM of `site` with its storage, or without VMs each service and shared mount."""
    if site.guests:
        yield from ((guest, _real_layers(site, guest), None) for guest in site.guests)
        return
    services = [*_services_with_storage(site)]
    yield from services
    for mount in filter(cluster_fs.type_of, site.resources):
        if not any(mount in storage for _, storage, _ in services):
            yield mount, _real_layers(site, mount), None


def _services_with_storage(site: Site) -> Iterator[tuple[Resource, list[Resource], Service | None]]:
    """Yield the last resource of each service, its storage, and the service.

    Only a VM can write to DRBD without a file system. Such a service is None, and gets a VM.
    """
    for service in services_of(site):
        stacks = [stack for member in service.members if (stack := _real_layers(site, member))]
        mounts = [member for member in service.members if member.type == "Filesystem"]
        last = service.members[-1]
        if mounted := [stack for stack in stacks if stack[0].type == "Filesystem"]:
            yield last, mounted[0], service
        elif stacks:
            yield last, stacks[-1], None
        else:
            yield last, mounts[:1], service


def _real_layers(site: Site, resource: Resource) -> list[Resource]:
    """Return the storage layers of `resource` that the lab builds, from the top down.

    Those are all layers down to DRBD. On a shared disk, it is only a cluster file system.
    """
    stack = stack_of(site, resource)
    return stack if stack and stack[-1].type == "drbd" else [*filter(cluster_fs.type_of, stack[:1])]


def _names_of_vm(site: Site, owner: Resource, taken: set[str]) -> tuple[str, str]:
    """Return a VM's name in the plan and in libvirt."""
    domain = domain_of(site, owner) if owner.is_guest else f"with-{owner.id}"
    name = unused_name(domain, taken if owner.is_guest else {*taken, *site.cib.by_id})
    is_plain = re.fullmatch(r"\w[\w.-]{0,63}", domain, re.ASCII) and domain not in taken
    return name, domain if is_plain else name


def _obstacles(site: Site, workload: Workload, earlier: Sequence[Workload]) -> Iterator[str]:
    """Yield why the lab cannot run `workload` beside the `earlier` ones."""
    device = storage_layers.device_of(site, [workload.owner, *workload.storage][-1])
    if workload.owner.is_clone and not cluster_fs.type_of(workload.owner):
        yield "it is a clone"
    if workload.disk.is_clustered:
        yield from cluster_fs.obstacles(site)
    if workload.replica:
        yield from _drbd_obstacles(site, workload, earlier)
    elif workload.volume and (site.replicas or site.drbds or device.startswith("/dev/drbd")):
        drbds = [drbd for drbd in site.drbds if _is_device_of(device, drbd)] or site.drbds
        why = "its disk is on no DRBD resource that Pacemaker promotes"
        yield _why_not_promoted(site, drbds, device) or f"{why}; {_way_out(site)}"


def _is_device_of(device: str, drbd: Drbd) -> bool:
    """Return whether the path `device` is a volume of `drbd`."""
    return device in drbd.devices or f"{device}/".startswith(f"/dev/drbd/by-res/{drbd.name}/")


def _why_not_promoted(site: Site, drbds: Sequence[Drbd], device: str) -> str:
    """Return how DRBD becomes primary without Pacemaker, or "". DRBD 9 does so by default."""
    managed = [drbd.name for replica, drbd in site.managed if replica.is_promotable]
    for drbd in drbds:
        if drbd.name in managed:
            continue
        if drbd["become-primary-on"]:
            return f"DRBD {drbd.name} is promoted at boot (become-primary-on); {INSTEAD}"
        if drbd.word("auto-promote") != "no" and (drbd["auto-promote"] or drbd.is_version_9):
            return f"DRBD {drbd.name} {BY_ITSELF}"
    has_no_agent = site.cib.whole and not any(replica.is_promotable for replica in site.replicas)
    is_open = device.startswith("/dev/drbd") and not any(drbd["auto-promote"] for drbd in drbds)
    return f"nothing promotes {device}, unless DRBD {BY_ITSELF}" if has_no_agent and is_open else ""


def _way_out(site: Site) -> str:
    """Return the advice for a workload that the lab cannot run.

    No further file helps if the whole CIB is known.
    """
    return INSTEAD if site.cib.whole else WHOLE


def _drbd_obstacles(site: Site, workload: Workload, earlier: Sequence[Workload]) -> Iterator[str]:
    """Yield why the lab cannot run `workload` on its DRBD resource."""
    replica = workload.storage[-1]
    device = storage_layers.device_of(site, workload.owner) if workload.owner.is_guest else ""
    is_image_file = device and not device.startswith("/dev/")
    if is_image_file and not storage_dependencies.providers(site, device):
        yield "its image is on no file system that the cluster mounts; move it to one"
    if not replica.is_promotable:
        drbds = [*filter(None, [site.drbd_of(replica)])]
        why = "its DRBD resource is no promotable clone"
        yield _why_not_promoted(site, drbds, "") or f"{why}; {_way_out(site)}"
    if not (replica.meta["notify"].on or replica.params["ignore_missing_notifications"].on):
        yield "DRBD's agent does not start without notify=true; add that to the clone"
    is_cloned = any(layer.is_clone and layer.type == "Filesystem" for layer in workload.storage)
    if is_cloned and not workload.disk.is_clustered:
        yield "its file system is mounted on both nodes; use GFS2 or OCFS2, or no clone"
    if not all(
        _can_share_volume(workload.disk, other.disk)
        for other in earlier
        if other.volume == workload.volume
    ):
        yield "another VM has the one volume that its DRBD resource has in the lab"


def _can_share_volume(disk: Disk, other: Disk) -> bool:
    """Return whether two disks fit on one volume: as two logical volumes, or in one folder."""
    is_apart = disk.group == other.group and disk.logical_volume != other.logical_volume
    return is_apart or (bool(disk.folder) and disk.folder == other.folder)

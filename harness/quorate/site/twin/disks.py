"""The one disk that a workload has in the lab, and what that hides of its own disks."""

from collections.abc import Sequence
from itertools import pairwise
from typing import get_args

from quorate.plan.twin import Disk
from quorate.site.drbd import replication
from quorate.site.pacemaker import storage_dependencies, storage_layers
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.takeover import vm_parts
from quorate.site.twin import cluster_fs
from quorate.site.twin.names import distinct_name, volume_name
from quorate.site.twin.notes import Notes

LAB_GROUP = "vg_guests"
"""The volume group below DRBD."""


def disk_of(site: Site, owner: Resource, storage: Sequence[Resource], name: str) -> Disk:
    """Return the disk of a VM or a service on its layers of storage."""
    keys = _driver_settings(site, owner)
    for layer in storage:
        if layer.type == "Filesystem":
            name = layer.id
            keys["folder"] = f"/mnt/{distinct_name(layer.id)}"
            keys["fstype"] = cluster_fs.type_of(layer) or "ext4"
        elif layer.type != "drbd":
            group = (layer.params["vgname"] or layer.params["volgrpname"]).text or layer.id
            keys["group"] = f"{group}_own" if group == LAB_GROUP else distinct_name(group)
            keys["system_id"] = layer.type == "LVM-activate" and not layer.is_clone
            keys["logical_volume"] = volume_name(distinct_name(layer.params["lvname"].text or name))
    return Disk.model_validate(keys)


def _driver_settings(site: Site, owner: Resource) -> dict[str, object]:
    """Return the cache mode and the error policy of the first disk of the VM `owner`."""
    definition = site.definition_of(owner) if owner.is_guest else None
    devices = definition.root.findall("devices/disk") if definition else []
    disks = [disk for disk in devices if disk.get("device", "disk") == "disk"]
    if not disks:
        return {}
    settings: dict[str, object] = {
        "cache": "default",
        "error_policy": "enospace",
    }  # as QEMU has them
    for driver in disks[0].iterfind("driver"):
        for key, value in driver.items():
            if key in settings and value in get_args(Disk.model_fields[str(key)].annotation):
                settings[str(key)] = str(value)
    return settings


def note_disks(site: Site, owner: Resource, storage: Sequence[Resource], notes: Notes) -> None:
    """Name each disk that the lab drops, or puts on better storage than the files show."""
    stack = [owner, *storage] if owner.is_guest else storage
    for user, lower in pairwise(stack):
        path = storage_layers.device_of(site, user)
        is_open = path.startswith("/dev/drbd") and not site.drbd_of(storage[-1])
        if path and not is_open and lower not in storage_dependencies.providers(site, path):
            text = "The lab puts these on DRBD. Yours are on no DRBD, and may not fail over"
            notes.replaced.add(text, f"{path} of {user.id}")
    if stack and stack[-1].type != "drbd":
        where = " of ".join(filter(None, (storage_layers.device_of(site, stack[-1]), stack[-1].id)))
        notes.replaced.add(
            "These are on the lab's shared disk. If yours is a local disk, it does not fail over",
            where,
        )
    _note_parts(site, owner, notes)


def _note_parts(site: Site, owner: Resource, notes: Notes) -> None:
    """Name the further disks of a VM, and what else it needs of its node."""
    first_disk = storage_layers.device_of(site, owner)
    for part in vm_parts.of(site, owner):
        if part.need.name == first_disk:
            continue
        if part.need.noun == "disk":
            risk = "" if part.answer == "moves" else ", which no resource moves to another node"
            notes.left_out.add(
                f"A VM gets only its first disk. It lacks these{risk}",
                f"{part.need.name} of {owner.id}",
            )
        elif part.need.kind not in ("package", "network"):
            notes.left_out.add(
                "No test shows whether each node has what these VMs need",
                f"{part.label} of {owner.id}",
            )


def note_unused_replicas(site: Site, in_use: Sequence[Resource], notes: Notes) -> None:
    """Name the DRBD resources that no test writes to."""
    for replica, drbd in site.managed:
        if replica not in in_use and any(
            link.is_asynchronous for link in replication.links(site, drbd)
        ):
            text = "No test writes to these asynchronous DRBD resources, which can lose writes"
            notes.left_out.add(text, drbd.name)

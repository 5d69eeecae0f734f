"""The VMs of a site that can be real in the lab, each with its storage."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import count
from typing import get_args

from quorate.plan.twin import Disk
from quorate.site import layers, needs
from quorate.site.read.cib import Resource
from quorate.site.site import Site
from quorate.site.topology import domain_of, volume_of
from quorate.site.twin.refusals import WHOLE

LAB_GROUP = "vg_guests"
"""The volume group below DRBD."""


@dataclass(frozen=True)
class Vm:
    """A guest of the lab."""

    name: str
    domain: str
    owner: Resource
    """The VM that it stands for. In a cluster without VMs, the service that it follows."""
    storage: Sequence[Resource]
    """From the top down to DRBD. Empty on a shared disk."""
    disk: Disk

    @property
    def id(self) -> str:
        """Its id in Pacemaker."""
        return self.owner.id if self.owner.is_guest else self.name

    @property
    def volume(self) -> str:
        """The name of its volume."""
        return volume_of(self.storage[-1]) if self.storage else self.name


def candidates(site: Site) -> tuple[list[Vm], dict[str, str]]:
    """Return the VMs that the lab can run, and by the id of each other one the reason."""
    found: list[Vm] = []
    others = {}
    for owner in site.guests or _services(site):
        vm = _vm(site, owner, {*site.nodes, *(n for one in found for n in (one.name, one.domain))})
        if why := next(_obstacles(site, vm, found), ""):
            others[owner.id] = why
        else:
            found.append(vm)
    return found, others


def _services(site: Site) -> list[Resource]:
    """Return for each DRBD resource the last resource that starts on it."""
    users = [one for one in site.resources if not (one.is_clone or one.is_fence_device)]
    users.sort(key=lambda one: len(site.constraints.requirements.leaders(one.id)))
    stacks = {one: _stack(site, one) for one in users}
    return [*{stack[-1]: one for one, stack in stacks.items() if stack}.values()]


def _stack(site: Site, owner: Resource) -> list[Resource]:
    found = [one for one in (owner, *layers.below(site, owner)) if one.type in layers.HEIGHT]
    return found if found and found[-1].type == "drbd" else []


def _vm(site: Site, owner: Resource, taken: set[str]) -> Vm:
    storage = _stack(site, owner)
    domain = domain_of(site, owner) if owner.is_guest else f"with-{owner.id}"
    name = _word(domain)
    if name in taken:
        name = next(new for n in count(2) if (new := f"{name[:26]}_{n}") not in taken)
    is_plain = re.fullmatch(r"\w[\w.-]{0,63}", domain, re.ASCII) and domain not in taken
    return Vm(name, domain if is_plain else name, owner, storage, _disk(site, owner, storage, name))


def _word(name: str) -> str:
    """Return a name that a plan takes for a guest, and LVM for a volume."""
    plain = re.sub(r"[^A-Za-z0-9-]|(?<=-)-", "_", name)
    return (plain if plain[:1].isalpha() else f"vm{plain}")[:31].rstrip("-")


def _disk(site: Site, owner: Resource, storage: Sequence[Resource], name: str) -> Disk:
    found: dict[str, object] = {"cache": "default", "error_policy": "enospace"}  # as QEMU has them
    definition = site.definition_of(owner) if owner.is_guest else None
    disks = definition.root.findall("devices/disk") if definition else []
    for disk in [one for one in disks if one.get("device", "disk") == "disk"][:1]:
        for key, value in (pair for one in disk.iterfind("driver") for pair in one.items()):
            if key in found and value in get_args(Disk.model_fields[str(key)].annotation):
                found[str(key)] = str(value)
    found = found if disks else {}
    for one in storage[:-1]:
        if one.type == "Filesystem":
            found["folder"], name = f"/mnt/{_word(one.id)}", one.id
        else:
            group = _word((one.params["vgname"] or one.params["volgrpname"]).text)
            found["group"] = f"{group}_own" if group == LAB_GROUP else group
            found["system_id"] = one.type == "LVM-activate" and not one.is_clone
            found["logical_volume"] = _word(one.params["lvname"].text or name)
    return Disk.model_validate(found)


def _obstacles(site: Site, vm: Vm, earlier: Sequence[Vm]) -> Iterator[str]:
    device = layers.device_of(site, vm.owner) if vm.owner.is_guest else ""
    if vm.owner.is_clone:
        yield "it is a clone"
    if vm.storage:
        yield from _on_drbd(site, vm, device, earlier)
    elif site.replicas or site.drbds or device.startswith("/dev/drbd"):
        yield f"its disk is on no DRBD resource that Pacemaker promotes; {WHOLE}"


def _on_drbd(site: Site, vm: Vm, device: str, earlier: Sequence[Vm]) -> Iterator[str]:
    replica = vm.storage[-1]
    if device and not needs.providers(site, device) and not device.startswith("/dev/"):
        yield "its image is on no file system that the cluster mounts"
    if not replica.is_promotable:
        yield f"its DRBD resource is no promotable clone; {WHOLE}"
    if not (replica.meta["notify"].on or replica.params["ignore_missing_notifications"].on):
        yield "DRBD's agent does not start without notify=true; add that to the clone"
    if any(one.is_clone and one.type == "Filesystem" for one in vm.storage):
        yield "its file system is mounted on both nodes"
    if not all(_can_share(vm.disk, one.disk) for one in earlier if one.volume == vm.volume):
        yield "another VM has the one volume that its DRBD resource has in the lab"


def _can_share(own: Disk, other: Disk) -> bool:
    is_apart = own.group == other.group and own.logical_volume != other.logical_volume
    return is_apart or (bool(own.folder) and own.folder == other.folder)

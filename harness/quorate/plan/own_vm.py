"""The guest that is a copy of the user's disk image: what follows from its keys, and its mistakes.

A plan can be read without the image. `lab/own_image.py` checks the file.
"""

import os
import struct
from collections.abc import Iterator, Mapping
from contextlib import suppress
from ipaddress import IPv4Address, IPv4Interface
from math import ceil
from pathlib import Path
from typing import Any

from quorate.plan.lab_elements import LARGEST_MIB, GuestPlan
from quorate.plan.plan import Plan
from quorate.plan.probed import Probed
from quorate.plan.sizes import node_mib_for

KEYS = (
    *("image", "format", "firmware", "sector_size", "mac", "card", "gateway"),
    *("probe", "write", "password_file", "restart_s", "login", "key"),
)
"""What the user writes of such a guest, beside its memory."""
QCOW2 = b"QFI\xfb"
EXTENT_MIB, LEAST_MIB = 4, 256
REAL = "A copy of your image runs instead of the small VM, and no test shows a node's real memory"


def with_files(plan: dict[str, Any], file: Path) -> dict[str, Any]:
    """Return a file's content with absolute paths, and with the size and the age of the image."""
    for guest in _guests(plan).values():
        for key in ("image", "key", "password_file"):
            if guest.get(key) and isinstance(guest[key], str):
                guest[key] = str(file.absolute().parent / os.path.expanduser(guest[key]))  # noqa: PTH111  # it never raises
        if isinstance(guest.get("image"), str) and "image_stamp" not in guest:
            guest["image_mib"], guest["image_stamp"] = measured(Path(guest["image"]))
    return plan


def measured(image: Path) -> tuple[int, str]:
    """Return the MiB of the disk in a file, and a stamp that changes with the file; or 0 and ""."""
    with suppress(OSError, ValueError, struct.error):
        if image.is_file():
            with image.open("rb") as file:
                head, facts = file.read(32), image.stat()
            size = struct.unpack(">24xQ", head)[0] if head.startswith(QCOW2) else facts.st_size
            return ceil(size / 2**20), f"{facts.st_size}-{facts.st_mtime_ns}"
    return 0, ""


def with_address(raw: dict[str, Any]) -> dict[str, Any]:
    """Give that guest the address of its probe, and the first place: most tests take the first."""
    own = {name: guest for name, guest in _guests(raw).items() if guest.get("image")}
    for guest in own.values():
        guest["address"] = _address(guest.get("probe")) or "192.0.2.2"  # `mistakes` names the probe
    return raw | {"guests": own | raw["guests"]} if own else raw


def needs(plan: Plan, vm: GuestPlan, stated: Mapping[str, object]) -> dict[str, Any]:
    """Return the keys of a plan that follow from its image. `stated` is the entry of the VM."""
    read = plan.twin.devices.get(vm.name, {})
    keys: dict[str, Any] = {key: read[key] for key in read.keys() - stated.keys()}
    found: dict[str, Any] = {"guests": {vm.name: keys | {"services": [*vm.write] or ["http"]}}}
    if vm.volume:
        size_mib = ceil(min(vm.image_mib, LARGEST_MIB) / EXTENT_MIB) * EXTENT_MIB
        size_mib = max(size_mib, plan.guest_disk_mib)
        others_mib = sum(v.size_mib for v in plan.volumes.values() if v.name != vm.volume)
        found["volumes"] = {vm.volume: {"size_mib": size_mib}}
        found["data_disk_mib"] = max(plan.data_disk_mib, size_mib + 2 * others_mib + 1024)
    if not plan.twin.scale:
        least_mib = node_mib_for(sum(one.memory_mib for one in plan.vms))
        nodes = (node for node in plan.data_nodes if node.memory_mib < least_mib)
        found["nodes"] = {node.name: {"memory_mib": least_mib} for node in nodes}
    if plan.twin:
        told = [f"{one}: {vm}" for one in (REAL, *plan.twin.unmatched.get(vm.name, ()))]
        found["twin"] = {"replaced": [*dict.fromkeys([*told, *plan.twin.replaced])]}
    return found


def gateway_of(plan: Plan, vm: GuestPlan) -> IPv4Interface:
    """Return the address that the hypervisor takes beside the VM, in a network that has both."""
    lan, near = plan.networks["lan"], IPv4Interface((vm.address, 24)).network
    usual = plan.gateway("lan") if vm.address in lan else near[-2 if vm.address == near[1] else 1]
    choices = (IPv4Interface((vm.gateway or usual, bits)) for bits in range(24, -1, -1))
    return next(one for one in choices if one.network[0] < vm.address < one.network[-1])


def mistakes(plan: Plan) -> Iterator[str]:
    """Yield what keeps the lab from running an image."""
    for guest in plan.guests.values():
        if not guest.image:
            keys = ("format", "probe", "write", "password_file", "login")
            for key in (key for key in keys if getattr(guest, key)):
                yield f"guests.{guest}.{key}: is only for your own VM; write its `image` too"
        elif guest is not plan.own_vm:
            yield f"guests.{guest}.image: a lab runs one image, that of {plan.own_vm}; remove one"
        else:
            yield from (f"guests.{guest}.{one}" for one in _mistakes(plan, guest))


def _mistakes(plan: Plan, vm: GuestPlan) -> Iterator[str]:
    if not vm.format:
        yield "format: missing; write raw or qcow2, as the VM's definition says"
    if wrong := _wrong_probe(vm.probe):
        yield f"probe: {wrong}"
    else:
        yield from _of_network(plan, vm)
    if vm.sector_size != 512 and vm.firmware == "bios":
        yield "sector_size: a BIOS boots only from sectors of 512 bytes; write `firmware: uefi`"
    if vm.memory_mib < LEAST_MIB:
        yield f"memory_mib: write the memory of your VM, {LEAST_MIB} or more"
    if bool(vm.login) != bool(vm.key):
        yield "login: write both `login` and `key`, or neither"
    disk, has_drbd = plan.disk_of(vm), plan.storage == "drbd" and vm.volume and vm.kind == "vm"
    if not has_drbd or vm.disk.thin or vm.disk.mount or disk.folder or disk.group:
        why = "it needs a VM directly on its own DRBD volume, which is not thin"
        yield f"image: {why}; write it into the reference plan instead"


def _of_network(plan: Plan, vm: GuestPlan) -> Iterator[str]:
    gateway = gateway_of(plan, vm)
    taken = {guest.address for guest in plan.guests.values()}
    taken.update(address for node in plan.nodes.values() for address in node.addresses.values())
    if gateway.ip in taken or gateway.network.prefixlen < 8:
        yield f"gateway: write the router of the subnet of {vm.address}, or a free address there"
        return
    for name in ("mgmt", "backplane"):
        if gateway.network.overlaps(plan.segment(name)):
            yield f"probe: {gateway.network} overlaps networks.{name}; give the lab another one"


def _address(probe: object) -> str:
    is_sound = isinstance(probe, str) and not _wrong_probe(probe)
    return Probed(probe=str(probe)).host if is_sound else ""


def _wrong_probe(probe: str) -> str:
    """Return what is wrong, or "". A name would need DNS, which may answer from outside the lab."""
    service = Probed(probe=probe)
    if service.mistake:
        return service.mistake
    if "@" in service.url.netloc:
        return "it has a login; write it without a login"
    try:
        found = IPv4Address(service.host)
    except ValueError:
        return "its host is no IPv4 address; write that of the VM, since the lab has no DNS or IPv6"
    if found.is_loopback or found.is_multicast or found.is_reserved or not found.packed[0]:
        return f"no client can reach {found}; write the VM's IPv4 address in its network"
    return ""


def _guests(plan: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    guests = plan.get("guests")
    entries = guests.items() if isinstance(guests, dict) else ()
    return {name: guest for name, guest in entries if isinstance(guest, dict)}

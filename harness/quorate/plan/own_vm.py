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
    """Return the content `plan` of `file` with its guests' paths made absolute.

    A guest with an image also gets the size and the age of that.
    """
    for guest in _guest_entries(plan).values():
        for key in ("image", "key", "password_file"):
            if guest.get(key) and isinstance(guest[key], str):
                guest[key] = str(file.absolute().parent / os.path.expanduser(guest[key]))  # noqa: PTH111  # it never raises
        if isinstance(guest.get("image"), str) and "image_stamp" not in guest:
            guest["image_mib"], guest["image_stamp"] = image_size_and_stamp(Path(guest["image"]))
    return plan


def image_size_and_stamp(image: Path) -> tuple[int, str]:
    """Return the MiB of the disk in a file, and a stamp that changes with the file; or 0 and ""."""
    with suppress(OSError, ValueError, struct.error):
        if image.is_file():
            with image.open("rb") as file:
                head, facts = file.read(32), image.stat()
            size = struct.unpack(">24xQ", head)[0] if head.startswith(QCOW2) else facts.st_size
            return ceil(size / 2**20), f"{facts.st_size}-{facts.st_mtime_ns}"
    return 0, ""


def with_address(raw: dict[str, Any]) -> dict[str, Any]:
    """Return `raw` with the user's own VM as the first guest, at the address of its probe.

    Most tests take the first guest.
    """
    with_image = {name: guest for name, guest in _guest_entries(raw).items() if guest.get("image")}
    for guest in with_image.values():
        guest["address"] = (
            _probe_host(guest.get("probe")) or "192.0.2.2"
        )  # `mistakes` names the probe
    return raw | {"guests": with_image | raw["guests"]} if with_image else raw


def needs(plan: Plan, vm: GuestPlan, stated: Mapping[str, object]) -> dict[str, Any]:
    """Return the plan overlay that the image of `vm` needs, such as larger disks and nodes.

    `stated` is the VM's own entry in the plan.
    """
    from_twin = plan.twin.devices.get(vm.name, {})
    keys: dict[str, Any] = {key: from_twin[key] for key in from_twin.keys() - stated.keys()}
    implied: dict[str, Any] = {"guests": {vm.name: keys | {"services": [*vm.write] or ["http"]}}}
    if vm.volume:
        size_mib = ceil(min(vm.image_mib, LARGEST_MIB) / EXTENT_MIB) * EXTENT_MIB
        size_mib = max(size_mib, plan.guest_disk_mib)
        others_mib = sum(
            volume.size_mib for volume in plan.volumes.values() if volume.name != vm.volume
        )
        implied["volumes"] = {vm.volume: {"size_mib": size_mib}}
        implied["data_disk_mib"] = max(plan.data_disk_mib, size_mib + 2 * others_mib + 1024)
    if not plan.twin.scale:
        least_mib = node_mib_for(sum(other.memory_mib for other in plan.vms))
        nodes = (node for node in plan.data_nodes if node.memory_mib < least_mib)
        implied["nodes"] = {node.name: {"memory_mib": least_mib} for node in nodes}
    if plan.twin:
        differences = (REAL, *plan.twin.unmatched.get(vm.name, ()))
        sentences = [f"{difference}: {vm}" for difference in differences]
        implied["twin"] = {"replaced": [*dict.fromkeys([*sentences, *plan.twin.replaced])]}
    return implied


def gateway_of(plan: Plan, vm: GuestPlan) -> IPv4Interface:
    """Return the gateway address of `vm`, with the narrowest subnet from /24 that has both.

    The hypervisor takes that address.
    """
    subnet = IPv4Interface((vm.address, 24)).network
    if vm.address in plan.networks["lan"]:
        usual = plan.gateway("lan")
    elif vm.address == subnet[1]:
        usual = subnet[-2]
    else:
        usual = subnet[1]
    widening = (IPv4Interface((vm.gateway or usual, bits)) for bits in range(24, -1, -1))
    return next(
        gateway for gateway in widening if gateway.network[0] < vm.address < gateway.network[-1]
    )


def mistakes(plan: Plan) -> Iterator[str]:
    """Yield what keeps the lab from running an image."""
    for guest in plan.guests.values():
        if not guest.image:
            for key in ("format", "probe", "write", "password_file", "login"):
                if getattr(guest, key):
                    yield f"guests.{guest}.{key}: is only for your own VM; write its `image` too"
        elif guest is not plan.own_vm:
            yield f"guests.{guest}.image: a lab runs one image, that of {plan.own_vm}; remove one"
        else:
            yield from (f"guests.{guest}.{mistake}" for mistake in _mistakes_of_vm(plan, guest))


def _mistakes_of_vm(plan: Plan, vm: GuestPlan) -> Iterator[str]:
    """Yield the mistakes in the keys of the user's own `vm`, each beginning with its key."""
    if not vm.format:
        yield "format: missing; write raw or qcow2, as the VM's definition says"
    if wrong := _wrong_probe(vm.probe):
        yield f"probe: {wrong}"
    else:
        yield from _network_mistakes(plan, vm)
    if vm.sector_size != 512 and vm.firmware == "bios":
        yield "sector_size: a BIOS boots only from sectors of 512 bytes; write `firmware: uefi`"
    if vm.memory_mib < LEAST_MIB:
        yield f"memory_mib: write the memory of your VM, {LEAST_MIB} or more"
    if bool(vm.login) != bool(vm.key):
        yield "login: write both `login` and `key`, or neither"
    disk = plan.disk_of(vm)
    has_drbd = plan.storage == "drbd" and vm.volume and vm.kind == "vm"
    if not has_drbd or vm.disk.thin or vm.disk.mount or disk.folder or disk.group:
        why = "it needs a VM directly on its own DRBD volume, which is not thin"
        yield f"image: {why}; write it into the reference plan instead"


def _network_mistakes(plan: Plan, vm: GuestPlan) -> Iterator[str]:
    """Yield why the subnet and gateway of `vm` do not fit beside the lab's networks."""
    gateway = gateway_of(plan, vm)
    taken = {guest.address for guest in plan.guests.values()}
    taken.update(address for node in plan.nodes.values() for address in node.addresses.values())
    if gateway.ip in taken or gateway.network.prefixlen < 8:
        yield f"gateway: write the router of the subnet of {vm.address}, or a free address there"
        return
    for name in ("mgmt", "backplane"):
        if gateway.network.overlaps(plan.segment(name)):
            yield f"probe: {gateway.network} overlaps networks.{name}; give the lab another one"


def _probe_host(probe: object) -> str:
    """Return the IPv4 address in `probe`, or "" if that is no valid probe."""
    is_sound = isinstance(probe, str) and not _wrong_probe(probe)
    return Probed(probe=str(probe)).host if is_sound else ""


def _wrong_probe(probe: str) -> str:
    """Return what is wrong with the `probe` of the user's own VM, or "".

    A name would need DNS, which may answer from outside the lab.
    """
    service = Probed(probe=probe)
    if service.mistake:
        return service.mistake
    if "@" in service.url.netloc:
        return "it has a login; write it without a login"
    try:
        address = IPv4Address(service.host)
    except ValueError:
        return "its host is no IPv4 address; write that of the VM, since the lab has no DNS or IPv6"
    if address.is_loopback or address.is_multicast or address.is_reserved or not address.packed[0]:
        return f"no client can reach {address}; write the VM's IPv4 address in its network"
    return ""


def _guest_entries(plan: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return those guests of the unvalidated `plan` that are mappings, by their names."""
    guests = plan.get("guests")
    entries = guests.items() if isinstance(guests, dict) else ()
    return {name: guest for name, guest in entries if isinstance(guest, dict)}

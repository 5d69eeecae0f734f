"""The lines of fstab at which the next boot of a node stops, or takes a device from the cluster."""

import re
import shlex
from collections.abc import Iterator
from dataclasses import replace
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.site.drift.drift import Drift
from quorate.site.names import node_named
from quorate.site.once import once
from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.read.fstab import TAG, Fstab, Mount, path_of
from quorate.site.site import Site

EMERGENCY = "It stops in emergency mode, and does not rejoin"
BEHIND_ITS_BACK = "It may use the device without the cluster"


class Owner(NamedTuple):
    """The resource that a device is of, and how, in words."""

    name: str
    relation: str


@once
def _tables(site: Site) -> dict[str, Fstab]:
    return {node: Fstab(own) for node, own in site.running.items()}


def _mounts(site: Site) -> Iterator[tuple[str, Fstab, Mount]]:
    for node, table in _tables(site).items():
        yield from ((node, table, mount) for mount in table.mounts if mount.is_automatic)


def _required(site: Site, state: str) -> Iterator[tuple[str, Mount]]:
    """Yield the mounts in some state for which a boot waits, but not those of the cluster."""
    for node, table, mount in _mounts(site):
        if mount.is_required and table.state(mount) == state and not _owner(site, node, mount):
            yield node, mount


def missing_devices(site: Site) -> Iterator[Drift]:
    """Yield the file systems whose device a node does not have."""
    for node, mount in _required(site, "missing"):
        if mount.type != "swap":
            text = f"{node} has no {_shown(mount.source)} for {_shown(mount.target)}"
            # The kernel's command line names the root, and fstab only makes it writable.
            effect = "Its root may stay read-only" if mount.target == "/" else EMERGENCY
            yield _drift(node, mount, text, effect)


def missing_swap(site: Site) -> Iterator[Drift]:
    """Yield the swap that a node does not have."""
    for node, mount in _required(site, "missing"):
        if mount.type == "swap":
            text = f"{node} has no {_shown(mount.source)}"
            yield _drift(node, mount, text, "It runs without that swap")


def of_cluster(site: Site) -> Iterator[Drift]:
    """Yield the devices of DRBD and of the cluster's resources that a boot tries to mount."""
    for node, table, mount in _mounts(site):
        if owner := _owner(site, node, mount):
            text = f"{node} mounts {_shown(mount.source)} at its boot, which {owner.relation}"
            # No boot finds DRBD up, but it may find a shared disk.
            is_away = table.state(mount) != "there" or _is_on_drbd(table, table.names(mount))
            stops = is_away and mount.is_required and mount.type != "swap"
            drift = _drift(node, mount, text, EMERGENCY if stops else BEHIND_ITS_BACK)
            yield replace(drift, owner=owner.name, state="required" if stops else "")


def stop_a_boot(site: Site) -> bool:
    """Return whether a boot waits for a device of the cluster."""
    return any(mount.is_required and _owner(site, node, mount) for node, _, mount in _mounts(site))


def unseen(site: Site) -> Iterator[Drift]:
    """Yield the lines of fstab of which it is not known whether a boot gets past them."""
    for node, table in _tables(site).items():
        for place, number in table.unparsed:
            yield Drift(
                place,
                node,
                f"whether {node} boots with line {number} of /etc/fstab as it is",
                part=f"fstab line {number}",
            )
    for node, mount in _required(site, "unknown"):
        yield Drift(
            mount.place,
            node,
            f"whether {node} finds {_shown(mount.source)} of its fstab",
            part=_shown(mount.source),
        )


def _drift(node: str, mount: Mount, text: str, effect: str) -> Drift:
    return Drift(
        mount.place,
        node,
        text,
        {"SOURCE": mount.source},
        f"{effect}: {text}",
        part=_shown(mount.source),
    )


def _shown(name: str) -> str:
    return shlex.quote(name) if name.isprintable() else ascii(name)


def _is_on_drbd(table: Fstab, paths: set[str]) -> bool:
    return any(path.startswith("/dev/drbd") for path in paths | table.below(paths))


def _owner(site: Site, node: str, mount: Mount) -> Owner | None:
    """Return how the device of `mount` is the cluster's, if it is."""
    tables = _tables(site)
    if tables[node].state(mount) == "missing" and TAG.fullmatch(mount.source):
        # Only the node that has the device now can tell what it is.
        node = next((other for other in tables if tables[other].state(mount) == "there"), node)
    table, names = tables[node], tables[node].names(mount)
    # Where a resource never runs, as on an arbitrator, its paths mean something else.
    for one in _users(site, table, mount):
        if not locations.ban(site, one.id, node):
            return Owner(one.id, f"belongs to {one.id}")
    for drbd in site.drbds:
        if _disks(drbd, node) & {
            other for name in names for other in storage_dependencies.names_of(name)
        }:
            return Owner(drbd.name, f"is the disk below the DRBD resource {drbd.name}")
    return Owner("", "is on DRBD") if mount.is_required and _is_on_drbd(table, names) else None


def _users(site: Site, table: Fstab, mount: Mount) -> Iterator[Resource]:
    """Yield the resources that mount the same, or make the device."""
    names = table.names(mount)
    for one in site.cib.of_type("Filesystem"):
        device = re.sub(r"^-U *", "UUID=", re.sub(r"^-L *", "LABEL=", one.params["device"].text))
        folder = PurePosixPath(one.params["directory"].text)
        if path_of(device) in names or folder == PurePosixPath(mount.target):
            yield one
    for path in sorted(names | table.below(names)):
        yield from storage_dependencies.providers(site, path)


def _disks(drbd: Drbd, node: str) -> set[str]:
    """Return the disks below a resource on one node."""
    host = node_named(node, drbd.hosts)
    parts = (one for one in drbd.section.entries if one.name != "on" or host in one.value.split())
    entries = (entry for part in parts for entry in (part, *(one for _, one in part.walk())))
    return {entry.value for entry in entries if entry.name == "disk" and host}

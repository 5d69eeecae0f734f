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
def _fstabs(site: Site) -> dict[str, Fstab]:
    """Return the fstab of each node that was read, by its name."""
    return {node: Fstab(running) for node, running in site.running.items()}


def _boot_mounts(site: Site) -> Iterator[tuple[str, Fstab, Mount]]:
    """Yield the lines of each node's fstab that its boot mounts."""
    for node, table in _fstabs(site).items():
        yield from ((node, table, mount) for mount in table.mounts if mount.is_automatic)


def _required_mounts(site: Site, state: str) -> Iterator[tuple[str, Mount]]:
    """Yield the mounts in `state` for which a boot waits, but not those of the cluster."""
    for node, table, mount in _boot_mounts(site):
        if (
            mount.is_required
            and table.state(mount) == state
            and not _owner_in_cluster(site, node, mount)
        ):
            yield node, mount


def missing_devices(site: Site) -> Iterator[Drift]:
    """Yield the file systems whose device a node does not have."""
    for node, mount in _required_mounts(site, "missing"):
        if mount.type != "swap":
            text = f"{node} has no {_quoted(mount.source)} for {_quoted(mount.target)}"
            # The kernel's command line names the root, and fstab only makes it writable.
            effect = "Its root may stay read-only" if mount.target == "/" else EMERGENCY
            yield _drift(node, mount, text, effect)


def missing_swap(site: Site) -> Iterator[Drift]:
    """Yield the swap that a node does not have."""
    for node, mount in _required_mounts(site, "missing"):
        if mount.type == "swap":
            text = f"{node} has no {_quoted(mount.source)}"
            yield _drift(node, mount, text, "It runs without that swap")


def cluster_devices_in_fstab(site: Site) -> Iterator[Drift]:
    """Yield the devices of DRBD and of the cluster's resources that a boot tries to mount."""
    for node, table, mount in _boot_mounts(site):
        if owner := _owner_in_cluster(site, node, mount):
            text = f"{node} mounts {_quoted(mount.source)} at its boot, which {owner.relation}"
            # No boot finds DRBD up, but it may find a shared disk.
            is_away = table.state(mount) != "there" or _is_on_drbd(table, table.names(mount))
            stops = is_away and mount.is_required and mount.type != "swap"
            drift = _drift(node, mount, text, EMERGENCY if stops else BEHIND_ITS_BACK)
            yield replace(drift, owner=owner.name, state="required" if stops else "")


def stop_a_boot(site: Site) -> bool:
    """Return whether a boot waits for a device of the cluster."""
    return any(
        mount.is_required and _owner_in_cluster(site, node, mount)
        for node, _, mount in _boot_mounts(site)
    )


def unseen(site: Site) -> Iterator[Drift]:
    """Yield the lines of fstab of which it is not known whether a boot gets past them."""
    for node, table in _fstabs(site).items():
        for place, number in table.unparsed:
            yield Drift(
                place,
                node,
                f"whether {node} boots with line {number} of /etc/fstab as it is",
                part=f"fstab line {number}",
            )
    for node, mount in _required_mounts(site, "unknown"):
        yield Drift(
            mount.place,
            node,
            f"whether {node} finds {_quoted(mount.source)} of its fstab",
            part=_quoted(mount.source),
        )


def _drift(node: str, mount: Mount, text: str, effect: str) -> Drift:
    """Return the drift of `mount` on `node`: `text` says what is wrong, `effect` what follows."""
    return Drift(
        mount.place,
        node,
        text,
        {"SOURCE": mount.source},
        f"{effect}: {text}",
        part=_quoted(mount.source),
    )


def _quoted(name: str) -> str:
    """Return `name` quoted for a shell, or escaped if it has unprintable characters."""
    return shlex.quote(name) if name.isprintable() else ascii(name)


def _is_on_drbd(table: Fstab, paths: set[str]) -> bool:
    """Return whether one of `paths`, or a device below them in `table`, is a DRBD device."""
    return any(path.startswith("/dev/drbd") for path in paths | table.below(paths))


def _owner_in_cluster(site: Site, node: str, mount: Mount) -> Owner | None:
    """Return the cluster's or DRBD's resource that owns the device of `mount`, or None."""
    tables = _fstabs(site)
    if tables[node].state(mount) == "missing" and TAG.fullmatch(mount.source):
        # Only the node that has the device now can tell what it is.
        node = next((other for other in tables if tables[other].state(mount) == "there"), node)
    table, names = tables[node], tables[node].names(mount)
    # Where a resource never runs, as on an arbitrator, its paths mean something else.
    for resource in _resources_using(site, table, mount):
        if not locations.ban(site, resource.id, node):
            return Owner(resource.id, f"belongs to {resource.id}")
    aliases = {alias for name in names for alias in storage_dependencies.names_of(name)}
    for drbd in site.drbds:
        if _backing_disks(drbd, node) & aliases:
            return Owner(drbd.name, f"is the disk below the DRBD resource {drbd.name}")
    return Owner("", "is on DRBD") if mount.is_required and _is_on_drbd(table, names) else None


def _resources_using(site: Site, table: Fstab, mount: Mount) -> Iterator[Resource]:
    """Yield the resources that have the device or the folder of `mount`, or make the device."""
    names = table.names(mount)
    for resource in site.cib.of_type("Filesystem"):
        device = re.sub(r"^-L *", "LABEL=", resource.params["device"].text)
        device = re.sub(r"^-U *", "UUID=", device)
        folder = PurePosixPath(resource.params["directory"].text)
        if path_of(device) in names or folder == PurePosixPath(mount.target):
            yield resource
    for path in sorted(names | table.below(names)):
        yield from storage_dependencies.providers(site, path)


def _backing_disks(drbd: Drbd, node: str) -> set[str]:
    """Return the disks below the resource `drbd` on `node`."""
    host = node_named(node, drbd.hosts)
    if not host:
        return set()
    entries = []
    for section in drbd.section.entries:
        if section.name != "on" or host in section.value.split():
            entries += [section, *(entry for _, entry in section.walk())]
    return {entry.value for entry in entries if entry.name == "disk"}

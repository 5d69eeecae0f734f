"""What a resource keeps its data on: a file system, a volume group, a DRBD resource."""

from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.site import Site

HEIGHT = {"drbd": 0, "LVM": 1, "LVM-activate": 1, "Filesystem": 2}
"""The agents of storage. Each can lie on a lower one."""
NETWORK_FILE_SYSTEMS = ("nfs", "nfs4", "cifs", "smbfs")


def below(site: Site, user: Resource) -> list[Resource]:
    """Return the storage of `user` from the top down. Of a VM, that of its first disk.

    Paths tell where the files have them, and else the constraints.
    """
    if user.params["fstype"].is_(*NETWORK_FILE_SYSTEMS):
        return []
    by_path = _lower_layers(user, storage_dependencies.providers(site, device_of(site, user)))
    candidates = by_path or _storage_by_constraints(site, user)
    return [candidates[0], *below(site, candidates[0])] if candidates else []


def replica_of(site: Site, user: Resource) -> Resource | None:
    """Return the DRBD resource that has the data of a resource."""
    return next((layer for layer in below(site, user) if layer.type == "drbd"), None)


def device_of(site: Site, user: Resource) -> str:
    """Return the first disk of a VM, or the device of a file system; "" if no file says."""
    definition = site.definition_of(user) if user.is_guest else None
    return next(iter(definition.disks), "") if definition else user.params["device"].text


def _lower_layers(user: Resource, others: list[Resource]) -> list[Resource]:
    """Return which of `others` are storage that `user` can lie on."""
    height = HEIGHT.get(user.type, len(HEIGHT))
    return [other for other in others if HEIGHT.get(other.type, height) < height]


def _storage_by_constraints(site: Site, user: Resource) -> list[Resource]:
    """Return the top of each stack of storage that `user` runs with, starts after, or opens."""
    constraints, resources = site.constraints, site.cib.resources
    placed = _lower_layers(
        user, [resources[end.id] for end in constraints.colocations.leaders(user.id)]
    )
    ordered = _lower_layers(
        user, [resources[end.id] for end in constraints.firm_orders.leaders(user.id)]
    )
    opened = [
        provider
        for path in storage_dependencies.paths(site, user)
        for provider in storage_dependencies.providers(site, path)
    ]
    layers = [*dict.fromkeys(placed + ordered + _lower_layers(user, opened))]
    covered = {lower for layer in layers for lower in below(site, layer)}
    tops = [layer for layer in layers if layer not in covered]
    # A file system beside a block device has only the VM's definition.
    return sorted(tops, key=lambda top: (top not in placed, HEIGHT[top.type]))

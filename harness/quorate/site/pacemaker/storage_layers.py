"""What a resource keeps its data on: a file system, a volume group, a DRBD resource."""

from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.site import Site

HEIGHT = {"drbd": 0, "LVM": 1, "LVM-activate": 1, "Filesystem": 2}
"""The agents of storage. Each can lie on a lower one."""
NETWORK_FILE_SYSTEMS = ("nfs", "nfs4", "cifs", "smbfs")


def below(site: Site, user: Resource) -> list[Resource]:
    """Return the storage of a resource from the top down. Of a VM, that of its first disk.

    Paths tell where the files have them, and else the constraints.
    """
    if user.params["fstype"].is_(*NETWORK_FILE_SYSTEMS):
        return []
    found = _lower(user, storage_dependencies.providers(site, device_of(site, user))) or _tied_to(
        site, user
    )
    return [found[0], *below(site, found[0])] if found else []


def replica_of(site: Site, user: Resource) -> Resource | None:
    """Return the DRBD resource that has the data of a resource."""
    return next((one for one in below(site, user) if one.type == "drbd"), None)


def device_of(site: Site, user: Resource) -> str:
    """Return the first disk of a VM, or the device of a file system; "" if no file says."""
    definition = site.definition_of(user) if user.is_guest else None
    return next(iter(definition.disks), "") if definition else user.params["device"].text


def _lower(user: Resource, others: list[Resource]) -> list[Resource]:
    own = HEIGHT.get(user.type, len(HEIGHT))
    return [one for one in others if HEIGHT.get(one.type, own) < own]


def _tied_to(site: Site, user: Resource) -> list[Resource]:
    """Return the top of each stack that it runs with, or else that it starts after."""
    constraints, resources = site.constraints, site.cib.resources
    placed = _lower(user, [resources[end.id] for end in constraints.colocations.leaders(user.id)])
    ordered = _lower(user, [resources[end.id] for end in constraints.firm_orders.leaders(user.id)])
    opened = [
        one
        for path in storage_dependencies.paths(site, user)
        for one in storage_dependencies.providers(site, path)
    ]
    found = [*dict.fromkeys(placed + ordered + _lower(user, opened))]
    covered = {lower for one in found for lower in below(site, one)}
    tops = [one for one in found if one not in covered]
    # A file system beside a block device has only the VM's definition.
    return sorted(tops, key=lambda one: (one not in placed, HEIGHT[one.type]))

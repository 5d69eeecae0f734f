"""What each resource needs on its node, by its parameters: devices, mounts and lock managers."""

import re
from collections import defaultdict
from collections.abc import Iterator
from pathlib import PurePosixPath

from quorate.site.once import once
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd
from quorate.site.site import Site

ON_DISKS = ("Filesystem", "LVM", "LVM-activate", "iSCSILogicalUnit", "VirtualDomain", "Xen")
"""Agents that use the replica to which a constraint ties them."""
PATHS = {
    "Filesystem": ("device",),
    "VirtualDomain": ("config",),
    "Xen": ("xmfile",),
    "iSCSILogicalUnit": ("path",),
    "crypt": ("encrypted_dev",),
    "exportfs": ("directory",),
    "nfsserver": ("nfs_shared_infodir",),
    "apache": ("configfile",),
    "nginx": ("configfile",),
    **dict.fromkeys(("mysql", "mariadb", "galera"), ("datadir", "config")),
    **dict.fromkeys(("pgsql", "pgsqlms"), ("pgdata", "datadir")),
}
"""The parameters with a path that an agent opens."""
LOCK_MANAGERS = ("controld", "dlm")
LVM_LOCKERS = ("lvmlockd", "clvm", "clvmd")
VOLUMES = ("LVM", "LVM-activate", "iscsi", "Raid1", "mdraid", "crypt", "ZFS")
DAEMONS = {
    "VirtualDomain": ("libvirtd", "libvirt-bin", "virtqemud"),
    "Xen": ("xend", "xencommons"),
    "docker": ("docker",),
}
"""The services through which an agent starts and stops its resource."""
SERVICES = ("systemd", "lsb", "service", "upstart")
SERVERS = re.compile(r"mysql|mariadb|postgres|nfs-?(kernel-)?server|smb|httpd|apache|nginx|dovecot")
"""Services that keep their data in files."""


@once
def storage(site: Site) -> list[tuple[Resource, Resource]]:
    """Return pairs of a resource and one that must run before it, on the same node."""
    pairs: list[tuple[Resource, Resource]] = []
    replicas = {replica.id: replica for replica in site.replicas if replica.is_promotable}
    for user in site.resources:
        needs = [providers(site, path) for path in paths(site, user)] + [
            *_daemon_candidates(site, user)
        ]
        # Of several that give the same, as one for each site, none is needed for sure.
        pairs += [(user, candidates[0]) for candidates in needs if len(candidates) == 1]
        if user.type in ON_DISKS:
            links = site.constraints.orders.of(user.id) + site.constraints.colocations.of(user.id)
            leaders = (link.leader.id for link in links)
            pairs += [(user, replicas[name]) for name in leaders if name in replicas]
    return [(user, needed) for user, needed in dict.fromkeys(pairs) if user is not needed]


@once
def likely_storage(site: Site) -> list[tuple[Resource, Resource]]:
    """Return pairs of a resource and its probable storage, guessed from the constraints.

    Only resources whose storage no path tells are included.
    """
    with_known_storage = {user for user, _ in storage(site)}
    users = (resource for resource in site.resources if resource not in with_known_storage)
    return [(user, disk) for user in users if (disk := _likeliest_storage(site, user))]


def _likeliest_storage(site: Site, user: Resource) -> Resource | None:
    """Return the storage to which `user` is tied. Of several, one that it waits for comes first."""
    agents = _storage_agents(site, user)
    if not agents:
        return None
    tied = [link.leader.id for link in site.constraints.firm_orders.of(user.id)]
    tied += [end.id for end in site.constraints.firm_colocations.leaders(user.id)]
    for parent in user.parents:
        if parent.tag == "group":
            tied += [member.id for member in site.cib.members(parent.get("id", ""))]
    disks = [site.cib.resources[name] for name in tied if site.cib.resources[name].type in agents]
    if not disks:
        return None
    awaited = {end.id for end in site.constraints.orders.leaders(user.id)}
    return next((disk for disk in disks if disk.id in awaited), disks[0])


def _storage_agents(site: Site, user: Resource) -> tuple[str, ...]:
    """Return the agents that may give `user` its storage, if no path tells which one does."""
    if user.is_guest:
        return () if site.definition_of(user) else ("Filesystem", *VOLUMES)
    if user.type == "Filesystem":
        return () if user.params["fstype"].is_("nfs", "nfs4", "cifs", "none") else VOLUMES
    return ("Filesystem",) if SERVERS.match(user.type) or user.type == "pgsql" else ()


def hypervisors(site: Site) -> Iterator[tuple[Resource, list[Resource]]]:
    """Yield each VM or container whose daemon the cluster runs, with those resources."""
    services = [resource for resource in site.resources if resource.standard in SERVICES]
    for agent, names in DAEMONS.items():
        if daemons := [
            service for service in services if service.type.removesuffix(".service") in names
        ]:
            yield from ((user, daemons) for user in site.cib.of_type(agent) if user not in services)


def paths(site: Site, user: Resource) -> list[str]:
    """Return the files, folders and devices that a resource opens."""
    opened = [user.params[name].text for name in PATHS.get(user.type, ())]
    if user.is_guest and (definition := site.definition_of(user)):
        opened += definition.disks
    elif user.type == "Filesystem":
        opened.append(str(PurePosixPath(user.params["directory"].text).parent))
    return [path for path in opened if path.startswith("/")]


def providers(site: Site, path: str) -> list[Resource]:
    """Return the resources that make a path available: its device, or the nearest mount."""
    by_path = _providers_by_path(site)
    for name in names_of(path):
        if name in by_path:
            return by_path[name]
    is_by_minor = re.fullmatch(r"/dev/drbd\d+", path)
    if is_by_minor and len(site.replicas) == 1 and not site.managed:
        return [replica for replica in site.replicas if replica.is_promotable]
    return []


@once
def promoters(site: Site) -> list[tuple[Resource, Drbd]]:
    """Return pairs of a Pacemaker resource and the DRBD resource that it makes primary.

    That is DRBD's agent, or else the resource that opens the device.
    """
    managed = {drbd for _, drbd in site.managed}
    unmanaged = {
        device: drbd for drbd in site.drbds if drbd not in managed for device in _device_paths(drbd)
    }
    pairs = [*site.managed]
    if not unmanaged:
        return pairs
    for user in site.resources:
        for path in paths(site, user):
            pairs += [(user, unmanaged[name]) for name in names_of(path) if name in unmanaged]
    return pairs


def _device_paths(drbd: Drbd) -> list[str]:
    """Return the device paths of `drbd`, with its path below /dev/drbd/by-res."""
    return [*drbd.devices, f"/dev/drbd/by-res/{drbd.name}"]


def names_of(path: str) -> Iterator[str]:
    """Yield a path and the folders above it. Below /dev/mapper, LVM doubles the dashes."""
    yield str(PurePosixPath(path))
    if mapped := re.fullmatch(r"/dev/mapper/((?:[^-]|--)+)-([^-].*)", path):
        path = f"/dev/{mapped[1]}/{mapped[2]}".replace("--", "-")
        yield path
    yield from map(str, PurePosixPath(path).parents)


@once
def _providers_by_path(site: Site) -> dict[str, list[Resource]]:
    """Return the resources that provide each device or folder, by its path."""
    by_path = defaultdict(list)
    for resource in site.resources:
        for path in filter(None, _provided_paths(site, resource)):
            by_path[str(PurePosixPath(path))].append(resource)
    return by_path


def _provided_paths(site: Site, resource: Resource) -> list[str]:
    """Return the devices and folders that appear when `resource` starts."""
    params = resource.params
    if resource.type == "drbd" and resource.is_promotable:
        drbd = site.drbd_of(resource)
        return _device_paths(drbd) if drbd else [f"/dev/drbd/by-res/{params['drbd_resource'].text}"]
    if resource.type in ("LVM", "LVM-activate") and (
        group := params["vgname"] or params["volgrpname"]
    ):
        return [f"/dev/{group.text}/{params['lvname'].text}"]
    if resource.type == "crypt" and (name := params["crypt_dev"].text):
        return [str(PurePosixPath("/dev/mapper", name))]
    if resource.type == "ZFS" and params["pool"]:
        return [f"/dev/zvol/{params['pool'].text}"]
    if resource.type in ("Raid1", "mdraid"):
        return (params["raiddev"] or params["md_dev"]).text.split()
    return [params["directory"].text] if resource.type == "Filesystem" else []


def lock_managers(user: Resource) -> tuple[str, ...]:
    """Return the agents of which a resource needs one for its locks."""
    if user.type in LVM_LOCKERS or user.params["fstype"].is_("gfs2", "ocfs2"):
        return LOCK_MANAGERS
    return LVM_LOCKERS if user.params["vg_access_mode"].is_("lvmlockd", "clvmd") else ()


def _daemon_candidates(site: Site, user: Resource) -> Iterator[list[Resource]]:
    """Yield the candidates for the lock manager of `user`, then those for its iSCSI target."""
    if agents := lock_managers(user):
        yield site.cib.of_type(*agents)
    if user.type == "iSCSILogicalUnit" and (name := user.params["target_iqn"].text):
        yield [
            target
            for target in site.cib.of_type("iSCSITarget")
            if target.params["iqn"].text == name
        ]

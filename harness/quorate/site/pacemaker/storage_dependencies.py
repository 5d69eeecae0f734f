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
    """Return each resource with each one that must run before it, on the same node."""
    pairs: list[tuple[Resource, Resource]] = []
    replicas = {one.id: one for one in site.replicas if one.is_promotable}
    for user in site.resources:
        choices = [providers(site, path) for path in paths(site, user)] + [*_daemons(site, user)]
        # Of several that give the same, as one for each site, none is needed for sure.
        pairs += [(user, found[0]) for found in choices if len(found) == 1]
        if user.type in ON_DISKS:
            links = site.constraints.orders.of(user.id) + site.constraints.colocations.of(user.id)
            pairs += [(user, replicas[one.leader.id]) for one in links if one.leader.id in replicas]
    return [pair for pair in dict.fromkeys(pairs) if pair[0] is not pair[1]]


@once
def likely_storage(site: Site) -> list[tuple[Resource, Resource]]:
    """Return each resource whose storage no path tells, with that to which a constraint ties it."""
    known, resources = {user for user, _ in storage(site)}, site.cib.resources
    pairs = []
    for user in (resource for resource in site.resources if resource not in known):
        if kinds := _storage_agents(site, user):
            tied = [link.leader.id for link in site.constraints.firm_orders.of(user.id)]
            tied += [end.id for end in site.constraints.firm_colocations.leaders(user.id)]
            groups = (parent for parent in user.parents if parent.tag == "group")
            tied += [m.id for group in groups for m in site.cib.members(group.get("id", ""))]
            disks = [resources[name] for name in tied if resources[name].type in kinds]
            # Of several, one that it waits for is the most likely.
            before = {end.id for end in site.constraints.orders.leaders(user.id)} if disks else ()
            pairs += [(user, disk) for disk in ([d for d in disks if d.id in before] or disks)[:1]]
    return pairs


def _storage_agents(site: Site, user: Resource) -> tuple[str, ...]:
    if user.is_guest:
        return () if site.definition_of(user) else ("Filesystem", *VOLUMES)
    if user.type == "Filesystem":
        return () if user.params["fstype"].is_("nfs", "nfs4", "cifs", "none") else VOLUMES
    return ("Filesystem",) if SERVERS.match(user.type) or user.type == "pgsql" else ()


def hypervisors(site: Site) -> Iterator[tuple[Resource, list[Resource]]]:
    """Yield each VM or container whose daemon the cluster runs, with those resources."""
    services = [resource for resource in site.resources if resource.standard in SERVICES]
    for agent, names in DAEMONS.items():
        if daemons := [s for s in services if s.type.removesuffix(".service") in names]:
            yield from ((user, daemons) for user in site.cib.of_type(agent) if user not in services)


def paths(site: Site, user: Resource) -> list[str]:
    """Return the files, folders and devices that a resource opens."""
    found = [user.params[name].text for name in PATHS.get(user.type, ())]
    if user.is_guest and (definition := site.definition_of(user)):
        found += definition.disks
    elif user.type == "Filesystem":
        found.append(str(PurePosixPath(user.params["directory"].text).parent))
    return [path for path in found if path.startswith("/")]


def providers(site: Site, path: str) -> list[Resource]:
    """Return the resources that make a path available: its device, or the nearest mount."""
    given = _given(site)
    for name in names_of(path):
        if name in given:
            return given[name]
    is_by_minor = re.fullmatch(r"/dev/drbd\d+", path)
    if is_by_minor and len(site.replicas) == 1 and not site.managed:
        return [one for one in site.replicas if one.is_promotable]
    return []


@once
def promoters(site: Site) -> list[tuple[Resource, Drbd]]:
    """Return each resource that makes a replica primary: DRBD's agent, or else who opens it."""
    managed = {drbd for _, drbd in site.managed}
    others = {path: one for one in site.drbds if one not in managed for path in _devices(one)}
    return site.managed + [
        (user, others[name])
        for user in (site.resources if others else ())
        for path in paths(site, user)
        for name in names_of(path)
        if name in others
    ]


def _devices(drbd: Drbd) -> list[str]:
    return [*drbd.devices, f"/dev/drbd/by-res/{drbd.name}"]


def names_of(path: str) -> Iterator[str]:
    """Yield a path and the folders above it. Below /dev/mapper, LVM doubles the dashes."""
    yield str(PurePosixPath(path))
    if found := re.fullmatch(r"/dev/mapper/((?:[^-]|--)+)-([^-].*)", path):
        path = f"/dev/{found[1]}/{found[2]}".replace("--", "-")
        yield path
    yield from map(str, PurePosixPath(path).parents)


@once
def _given(site: Site) -> dict[str, list[Resource]]:
    found = defaultdict(list)
    for one in site.resources:
        for path in filter(None, _gives(site, one)):
            found[str(PurePosixPath(path))].append(one)
    return found


def _gives(site: Site, one: Resource) -> list[str]:
    params = one.params
    if one.type == "drbd" and one.is_promotable:
        drbd = site.drbd_of(one)
        return _devices(drbd) if drbd else [f"/dev/drbd/by-res/{params['drbd_resource'].text}"]
    if one.type in ("LVM", "LVM-activate") and (group := params["vgname"] or params["volgrpname"]):
        return [f"/dev/{group.text}/{params['lvname'].text}"]
    if one.type == "crypt" and (name := params["crypt_dev"].text):
        return [str(PurePosixPath("/dev/mapper", name))]
    if one.type == "ZFS" and params["pool"]:
        return [f"/dev/zvol/{params['pool'].text}"]
    if one.type in ("Raid1", "mdraid"):
        return (params["raiddev"] or params["md_dev"]).text.split()
    return [params["directory"].text] if one.type == "Filesystem" else []


def lock_managers(user: Resource) -> tuple[str, ...]:
    """Return the agents of which a resource needs one for its locks."""
    if user.type in LVM_LOCKERS or user.params["fstype"].is_("gfs2", "ocfs2"):
        return LOCK_MANAGERS
    return LVM_LOCKERS if user.params["vg_access_mode"].is_("lvmlockd", "clvmd") else ()


def _daemons(site: Site, user: Resource) -> Iterator[list[Resource]]:
    if agents := lock_managers(user):
        yield site.cib.of_type(*agents)
    if user.type == "iSCSILogicalUnit" and (name := user.params["target_iqn"].text):
        yield [one for one in site.cib.of_type("iSCSITarget") if one.params["iqn"].text == name]

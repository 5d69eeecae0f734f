"""The services of a cluster without VMs: resources that run together, and behind one address."""

from collections.abc import Iterator
from dataclasses import dataclass

from quorate.site.pacemaker import storage_layers
from quorate.site.read.cib import Resource
from quorate.site.site import Site

KINDS = {
    **dict.fromkeys(("IPaddr", "IPaddr2"), "address"),
    **dict.fromkeys(("apache", "apache2", "httpd"), "apache"),
    "nginx": "nginx",
    **dict.fromkeys(("pgsql", "postgresql"), "pgsql"),
}
"""What the lab can run, by the name of its agent or unit."""
WEB = ("apache", "nginx")


@dataclass(frozen=True)
class Service:
    """Primitives that are no clones, in the order in which they start."""

    members: list[Resource]
    web: Resource | None
    """Its web server, which may be a clone."""

    def first(self, *kinds: str) -> Resource | None:
        """Return the first resource of the service that is of one of `kinds`, or None."""
        return next((member for member in self.members if kind_of(member) in kinds), None)

    @property
    def top(self) -> str:
        """The id of the group of the service's last resource, or else that resource's id."""
        last = self.members[-1]
        return last.parents[0].get("id", "") if last.parents else last.id


def kind_of(resource: Resource) -> str:
    """Return what the lab can run for `resource`, as `address` or `nginx`; or ""."""
    return KINDS.get(resource.type.removesuffix(".service").partition("@")[0], "")


def services_of(site: Site) -> Iterator[Service]:
    """Yield the services with an address, a server or storage; if there are none, all others."""
    sets = _with_stray_address(_colocated_sets(site))
    known = [members for members in sets if _has_known_member(site, members)]
    web_servers = [resource for resource in site.resources if kind_of(resource) in WEB]
    unclaimed = [server for server in web_servers if not server.is_promotable]
    leaders_of = site.constraints.requirements.leaders
    for members in known or sets:
        members.sort(key=lambda member: len(leaders_of(member.id)))
        needed = {leader.id for member in members for leader in leaders_of(member.id)}
        needed_clones = [server for server in unclaimed if server.is_clone and server.id in needed]
        web = next((server for server in unclaimed if server in (*members, *needed_clones)), None)
        unclaimed = [server for server in unclaimed if server is not web]
        yield Service(members, web)


def _has_known_member(site: Site, members: list[Resource]) -> bool:
    """Return whether one of `members` is an address or a server, or uses storage."""
    return any(kind_of(member) or stack_of(site, member) for member in members)


def stack_of(site: Site, resource: Resource) -> list[Resource]:
    """Return the storage that a resource is or uses, from the top down."""
    return [
        layer
        for layer in (resource, *storage_layers.below(site, resource))
        if layer.type in storage_layers.HEIGHT
    ]


def _colocated_sets(site: Site) -> list[list[Resource]]:
    """Return the primitives that must run together, without clones and fence devices."""
    left = {
        resource.id: resource
        for resource in site.resources
        if not (resource.is_clone or resource.is_fence_device)
    }
    sets = []
    while left:
        first = next(iter(left))
        tied = {first, *(end.id for end in site.constraints.companions.leaders(first))}
        sets.append([left.pop(name) for name in [*left] if name in tied])
    return sets


def _with_stray_address(sets: list[list[Resource]]) -> list[list[Resource]]:
    """Return `sets` with a lone address joined to the one server that has no address."""
    kinds = [(members, {*map(kind_of, members)}) for members in sets]
    addresses = [members for members, its_kinds in kinds if its_kinds == {"address"}]
    servers = [
        members for members, its_kinds in kinds if any(its_kinds) and "address" not in its_kinds
    ]
    if len(addresses) != 1 or len(servers) != 1:
        return sets
    return [
        addresses[0] + servers[0],
        *(members for members in sets if members not in (*addresses, *servers)),
    ]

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
        """Return the first member of one of the `KINDS`."""
        return next((member for member in self.members if kind_of(member) in kinds), None)

    @property
    def top(self) -> str:
        """The id of the last member's group, or else its own."""
        last = self.members[-1]
        return last.parents[0].get("id", "") if last.parents else last.id


def kind_of(resource: Resource) -> str:
    """Return one of the `KINDS`, or ""."""
    return KINDS.get(resource.type.removesuffix(".service").partition("@")[0], "")


def services_of(site: Site) -> Iterator[Service]:
    """Yield those with an address, a server or storage; if there are none, all others."""
    sets = _with_stray_address(_colocated(site))
    known = [m for m in sets if any(kind_of(r) or stack_of(site, r) for r in m)]
    free = [r for r in site.resources if kind_of(r) in WEB and not r.is_promotable]
    for members in known or sets:
        members.sort(key=lambda member: len(site.constraints.requirements.leaders(member.id)))
        needed = {end.id for r in members for end in site.constraints.requirements.leaders(r.id)}
        web = next((r for r in free if r in members or (r.is_clone and r.id in needed)), None)
        free = [server for server in free if server is not web]
        yield Service(members, web)


def stack_of(site: Site, resource: Resource) -> list[Resource]:
    """Return the storage that a resource is or uses, from the top down."""
    return [
        r
        for r in (resource, *storage_layers.below(site, resource))
        if r.type in storage_layers.HEIGHT
    ]


def _colocated(site: Site) -> list[list[Resource]]:
    left = {r.id: r for r in site.resources if not (r.is_clone or r.is_fence_device)}
    sets = []
    while left:
        first = next(iter(left))
        tied = {first, *(end.id for end in site.constraints.companions.leaders(first))}
        sets.append([left.pop(name) for name in [*left] if name in tied])
    return sets


def _with_stray_address(sets: list[list[Resource]]) -> list[list[Resource]]:
    """A lone address belongs to the one server without any, though no colocation says so."""
    kinds = [(members, {*map(kind_of, members)}) for members in sets]
    addresses = [members for members, has in kinds if has == {"address"}]
    servers = [members for members, has in kinds if any(has) and "address" not in has]
    if len(addresses) != 1 or len(servers) != 1:
        return sets
    return [addresses[0] + servers[0], *(m for m in sets if m not in (*addresses, *servers))]

"""Nodes that can take no service, such as arbitrators. The loss of one is like that of another.

So the scheduler is asked about one of them only. Each question costs as much as the whole CIB.
"""

from collections.abc import Collection, Mapping

from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.site import Site
from quorate.site.takeover import obstacles


def interchangeable_groups(
    site: Site, usable: list[str], active: Mapping[str, list[str]]
) -> list[list[str]]:
    """Return the `usable` nodes that can take no service, grouped by the clones that they run."""
    counted = _resources_that_matter(site)
    barred = {(obstacle.resource.id, obstacle.node) for obstacle in obstacles.lasting(site)}
    groups: dict[frozenset[Resource], list[str]] = {}
    for node in site.nodes:
        if node not in usable:
            continue
        on_node = frozenset(resource for resource in counted if node in active.get(resource.id, ()))
        has_only_clones = all(copy.is_clone and not copy.is_promotable for copy in on_node)
        others = (resource for resource in counted if resource not in on_node)
        if has_only_clones and all(_is_kept_off(site, other, node, barred) for other in others):
            groups.setdefault(on_node, []).append(node)
    return [*groups.values()]


def _resources_that_matter(site: Site) -> list[Resource]:
    """Return all resources but the fence devices that no constraint ties to another one."""
    links = (*site.constraints.orders.all, *site.constraints.colocations.all)
    tied = {end.id for link in links for end in (link.leader, link.follower)}
    tied.update(site.constraints.apart)
    return [
        resource
        for resource in site.resources
        if not resource.is_fence_device or resource.id in tied
    ]


def _is_kept_off(site: Site, resource: Resource, node: str, barred: set[tuple[str, str]]) -> bool:
    """Return whether `resource`, or one that it must run with, cannot run on `node`."""
    return any(
        (end.id, node) in barred or locations.ban(site, end.id, node, promoted=end.promoted)
        for end in (End(resource.id), *site.constraints.firm_colocations.leaders(resource.id))
    )


def stand_ins(
    groups: list[list[str]], lost: Collection[str], standby: Collection[str]
) -> dict[str, str]:
    """Return a swap of names in each of `groups` that makes the lost or standby nodes its first.

    The nodes of a group are interchangeable spare nodes.

    In the group [a, b], the loss of b gives {b: a, a: b}.
    """
    parts: dict[str, str] = {}
    for group in groups:
        hit_first = sorted(group, key=lambda node: (node not in lost, node not in standby))
        parts.update(zip(hit_first, group, strict=True))
    return parts

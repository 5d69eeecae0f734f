"""Nodes that can take no service, such as arbitrators. The loss of one is like that of another.

So the scheduler is asked about one of them only. Each question costs as much as the whole CIB.
"""

from collections.abc import Collection, Mapping

from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.site import Site
from quorate.site.takeover import obstacles


def alike(site: Site, usable: list[str], active: Mapping[str, list[str]]) -> list[list[str]]:
    """Return the `usable` nodes that can take no service, grouped by the clones that they run."""
    links = (*site.constraints.orders.all, *site.constraints.colocations.all)
    tied = {end.id for link in links for end in link[:2]} | site.constraints.apart.keys()
    counted = [one for one in site.resources if not one.is_fence_device or one.id in tied]
    barred = {(one.resource.id, one.node) for one in obstacles.lasting(site)}
    groups: dict[frozenset[Resource], list[str]] = {}
    for node in (node for node in site.nodes if node in usable):
        own = frozenset(one for one in counted if node in active.get(one.id, ()))
        has_only_copies = all(one.is_clone and not one.is_promotable for one in own)
        others = (one for one in counted if one not in own)
        if has_only_copies and all(_is_kept_off(site, one, node, barred) for one in others):
            groups.setdefault(own, []).append(node)
    return [*groups.values()]


def _is_kept_off(site: Site, one: Resource, node: str, barred: set[tuple[str, str]]) -> bool:
    return any(
        (end.id, node) in barred or locations.ban(site, end.id, node, promoted=end.promoted)
        for end in (End(one.id), *site.constraints.firm_colocations.leaders(one.id))
    )


def stand_ins(
    groups: list[list[str]], lost: Collection[str], standby: Collection[str]
) -> dict[str, str]:
    """Return the node that plays each one's part, if an event hits the first of each group."""
    return {
        node: stand_in
        for group in groups
        for hit_first in [sorted(group, key=lambda node: (node not in lost, node not in standby))]
        for node, stand_in in zip(hit_first, group, strict=True)
    }

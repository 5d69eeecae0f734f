"""Mistakes in orders and colocations, above all between a guest and its storage."""

from collections.abc import Iterator

from quorate.site.read.cib import (
    Resource,
)
from quorate.site.read.constraints import End, Link, Links, references
from quorate.site.rules.rule import Hits, meant, rule
from quorate.site.site import Site


def _unmet(site: Site, links: Links) -> Iterator[tuple[Resource, Resource, Link | None]]:
    """Yield each user that does not follow its storage, with the link that has the wrong role."""
    for user, disk in site.storage:
        leaders = links.leaders(user.id)
        if End(disk.id, disk.is_promotable) not in leaders:
            yield user, disk, leaders.get(End(disk.id))


def _together(site: Site) -> Links:
    """Return the colocations, also the other way round: either keeps two resources together."""
    links, resources = site.constraints.colocations.all, site.cib.resources
    single = (one for one in links if not resources[one.leader.id].is_clone)
    return Links([*links, *(o._replace(follower=o.leader, leader=o.follower) for o in single)])


@rule("error")
def order_missing(site: Site) -> Hits:
    """A resource does not wait for its storage.

    At a failover it starts too early, and fails. At a move the storage cannot stop, because it is
    still in use, and the node is fenced.

    Add `order ID Mandatory: STORAGE USER`; for a replica, `CLONE:promote USER:start`.
    """
    for user, disk, wrong in _unmet(site, site.constraints.orders) if site.cib.whole else ():
        if not wrong:
            yield user.place, f"{user.id} needs {disk.id}"


@rule("error")
def order_after_start(site: Site) -> Hits:
    """A resource waits for the start of its replica, not for the promotion.

    At a failover it starts while the replica is secondary, and fails.

    Write `CLONE:promote USER:start` in the order.
    """
    for user, disk, wrong in _unmet(site, site.constraints.orders):
        if wrong:
            yield site.cib.at(wrong.element), f"{user.id} after {disk.id}"


@rule("error")
def order_promotes_user(site: Site) -> Hits:
    """An order names `promote` for a resource that is never promoted.

    The second action is the first one unless it is given. So the start does not wait.

    Write `CLONE:promote USER:start`.
    """
    for link in site.constraints.orders.all:
        if link.follower.promoted and not site.cib.resources[link.follower.id].is_promotable:
            yield site.cib.at(link.element), link.element.get("id", "")


@rule("error")
def colocation_missing(site: Site) -> Hits:
    """A resource may run where its storage is not.

    When one of them moves or fails, the resource starts without its data, and fails.

    Add `colocation ID inf: USER STORAGE`; for a replica, `USER CLONE:Promoted`.
    """
    for user, disk, wrong in _unmet(site, _together(site)):
        everywhere = disk.is_clone and not disk.is_promotable
        if wrong:
            yield site.cib.at(wrong.element), f"{user.id} runs with {disk.id} in any role"
        elif site.cib.whole and not everywhere:
            yield user.place, f"{user.id} needs {disk.id}"


@rule("warning")
def dependency_optional(site: Site) -> Hits:
    """The constraint between a resource and its storage is only advice.

    When the storage does not come up, the resource starts all the same.

    Write `Mandatory:` in an order, and `inf:` in a colocation.
    """
    needs = {(user.id, disk.id) for user, disk in site.storage}
    for links in (site.constraints.orders, site.constraints.colocations):
        firm = Links([one for one in links.all if one.mandatory])
        for user, disk, _, element in (one for one in links.all if not one.mandatory):
            if (user.id, disk.id) in needs and disk not in firm.leaders(user.id):
                yield site.cib.at(element), element.get("id", "")


@rule("error")
def order_loop(site: Site) -> Hits:
    """Orders form a loop.

    Each resource in it waits for the others, and none starts.

    Remove one order. A group orders its members, too.
    """
    resources, orders = site.cib.resources, site.constraints.orders.all
    firm = Links([o for o in orders if o.mandatory and not resources[o.follower.id].is_promotable])
    for name in resources:
        if (link := firm.leaders(name).get(End(name))) and link.element.tag != "group":
            yield site.cib.at(link.element), link.element.get("id", "")


@rule("warning")
def clone_not_interleaved(site: Site) -> Hits:
    """A clone that starts after another one is not interleaved.

    When the first one stops or starts on one node, the second one may restart on all nodes, with
    all that needs it.

    Set interleave=true on the second clone.
    """
    for link in site.constraints.orders.all:
        later, first = (site.cib.resources[end.id] for end in link[:2])
        clones = later.is_clone and first.is_clone and later.parents[-1] is not first.parents[-1]
        if clones and link.mandatory and not later.meta["interleave"].on:
            yield site.cib.at(later.parents[-1]), later.parents[-1].get("id", "")


@rule("error")
def resource_unknown(site: Site) -> Hits:
    """A constraint, a group or a clone names a resource that does not exist.

    The configuration is refused, or that part of it is ignored.

    Write the id of the resource.
    """
    for one in site.cib.find("constraints/*") + site.cib.find("resources/*"):
        for name in references(one) if site.options and not site.unread else ():
            if name not in site.cib.by_id:
                yield site.cib.at(one), f"{name}{meant(name, site.cib.resources)}"

"""Mistakes in orders and colocations, above all between a guest and its storage."""

from collections.abc import Iterator

from quorate.site.forecast import stop_order
from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import (
    Resource,
)
from quorate.site.read.constraints import End, Link, Links, references
from quorate.site.remedy import Names
from quorate.site.rules.rule import Hit, Hits, meant, rule
from quorate.site.site import Site


def _unmet(site: Site, links: Links) -> Iterator[tuple[Resource, Resource, Link | None]]:
    """Yield each user that does not follow its storage, with the link that has the wrong role."""
    for user, disk in storage_dependencies.storage(site):
        wanted = End(disk.id, disk.is_promotable)
        is_direct = any(link.leader == wanted for link in links.of(user.id))
        if not is_direct and wanted not in (leaders := links.leaders(user.id)):
            yield user, disk, leaders.get(End(disk.id))


def _names(user: Resource, disk: Resource, relation: str) -> Names:
    storage, clone = (None, disk.top) if disk.is_promotable else (disk.top, None)
    own = user.follower_of(disk)
    return {
        "USER": own,
        "STORAGE": storage,
        "CLONE": clone,
        "ID": f"{own}-{relation}-{disk.top}",
    }


def _missing(site: Site, user: Resource, disk: Resource, names: Names) -> Hits:
    """Yield a missing constraint, unless the files are a part that need not have it."""
    hit = Hit(user.place, f"{user.id} needs {disk.id}", names)
    if site.cib.whole:
        yield hit
    elif _script_constrains(site, user, disk):
        yield hit._replace(unless="unless a later command adds the constraint")


def _script_constrains(site: Site, user: Resource, disk: Resource) -> bool:
    """Return whether one script creates two resources, and some of their constraints."""
    scripts = {one.name for one in site.files.of("pcs-script", "crm") if not one.is_post}
    if site.unread or user.place.file != disk.place.file or user.place.file not in scripts:
        return False
    links = (*site.constraints.orders.all, *site.constraints.colocations.all)
    ends = (end for link in links if link.element.tag != "group" for end in link[:2])
    return any(end.id in (user.id, disk.id) for end in ends)


@rule("error")
def order_missing(site: Site) -> Hits:
    """A resource does not wait for its storage.

    At a failover it starts too early, and fails. At a move the storage cannot stop, because it is
    still in use, and the node is fenced.

    In a group, put the storage first. Else type `pcs constraint order STORAGE then USER`, or in
    crmsh `order ID Mandatory: STORAGE USER`. For a replica, type `pcs constraint order promote
    CLONE then start USER`, or in crmsh `order ID Mandatory: CLONE:promote USER:start`.
    """
    for user, disk, wrong in _unmet(site, site.constraints.orders):
        if not wrong:
            yield from _missing(site, user, disk, _names(user, disk, "after"))


@rule("error")
def order_after_start(site: Site) -> Hits:
    """A resource waits for the start of its replica, not for the promotion.

    At a failover it starts while the replica is secondary, and fails.

    Write `CLONE:promote USER:start` in the order.
    """
    for user, disk, wrong in _unmet(site, site.constraints.orders):
        if wrong:
            yield (
                site.cib.at(wrong.element),
                f"{user.id} after {disk.id}",
                _names(user, disk, "after"),
            )


@rule("error")
def order_promotes_user(site: Site) -> Hits:
    """An order names `promote` for a resource that is never promoted.

    The second action is the first one unless it is given. So the start does not wait.

    Write `CLONE:promote USER:start`.
    """
    for link in site.constraints.orders.all:
        if link.follower.promoted and not site.cib.resources[link.follower.id].is_promotable:
            user, first = (site.cib.resources[end.id].top for end in (link.follower, link.leader))
            yield (
                site.cib.at(link.element),
                link.element.get("id", ""),
                {"CLONE": first, "USER": user},
            )


@rule("error")
def colocation_missing(site: Site) -> Hits:
    """A resource may run where its storage is not.

    When one of them moves or fails, the resource starts without its data, and fails.

    Type `pcs constraint colocation add USER with STORAGE`, or in crmsh `colocation ID inf: USER
    STORAGE`. For a replica, type `pcs constraint colocation add USER with Promoted CLONE`, or in
    crmsh `colocation ID inf: USER CLONE:Promoted`.
    """
    for user, disk, wrong in _unmet(site, site.constraints.companions):
        names = _names(user, disk, "with")
        if wrong:
            yield site.cib.at(wrong.element), f"{user.id} runs with {disk.id} in any role", names
        elif not _is_wherever(site, disk, user):
            yield from _missing(site, user, disk, names)


def _is_wherever(site: Site, disk: Resource, user: Resource) -> bool:
    """Return whether the locations alone put storage on each node that its user may run on."""
    has = locations.allowed(site, disk.id)
    on_each = len(has) == 1 or (disk.is_clone and not disk.is_promotable)
    others = (node for node in site.nodes if node not in has)
    return on_each and not any(locations.may_be_chosen(site, user, node) for node in others)


@rule("error")
def stop_order_missing(site: Site) -> Hits:
    """Storage does not wait for the stop of a resource that uses it.

    At a move or a standby it is still in use. Its stop fails and the node is fenced, or the user
    is killed.

    Remove symmetrical=false from the order. Or add in crmsh `order ID Mandatory: USER:stop
    STORAGE:stop symmetrical=false`. For a replica, add `order ID Mandatory: USER:stop CLONE:demote
    symmetrical=false`.
    """
    for user, disk in stop_order.too_early(site) if site.cib.whole and site.nodes else ():
        if link := site.constraints.orders.leaders(user.id).get(End(disk.id, disk.is_promotable)):
            text = f"{disk.id} does not wait for {user.id}"
            yield site.cib.at(link.element), text, _names(user, disk, "stops-before")


@rule("warning")
def lock_manager_missing(site: Site) -> Hits:
    """GFS2 or a shared volume group has no lock manager in the cluster.

    Unless the node's own services start it, the resource does not start.

    Add a clone of `ocf:pacemaker:controld`, for LVM also one of `ocf:heartbeat:lvmlockd`, and order
    and colocate the resource after them. If it runs, that restarts it.
    """
    for one in site.resources if site.cib.whole else ():
        agents = (
            () if one.params["fstype"].is_("ocfs2") else storage_dependencies.lock_managers(one)
        )
        if agents and not site.cib.of_type(*agents):
            yield one.place, f"{one.id} needs {agents[0]}"


@rule("warning")
def dependency_optional(site: Site) -> Hits:
    """The constraint between a resource and its storage is only advice.

    When the storage does not come up, the resource starts all the same.

    Write `Mandatory:` in an order, and `inf:` in a colocation.
    """
    pairs = {(user.id, disk.id) for user, disk in storage_dependencies.storage(site)}
    for links in (site.constraints.orders, site.constraints.colocations):
        firm = Links([one for one in links.all if one.mandatory])
        for user, disk, _, element, _ in (one for one in links.all if not one.mandatory):
            if (user.id, disk.id) in pairs and disk not in firm.leaders(user.id):
                yield site.cib.at(element), element.get("id", "")


@rule("error")
def order_loop(site: Site) -> Hits:
    """Orders form a loop.

    Each resource in it waits for the others, and none starts.

    Remove one order: `cibadmin --delete -X '<rsc_order id="ID"/>'`. A group orders its members,
    too.
    """
    resources, orders = site.cib.resources, site.constraints.orders.all
    firm = Links([o for o in orders if o.mandatory and not resources[o.follower.id].is_promotable])
    for name in resources:
        if (link := firm.leaders(name).get(End(name))) and link.element.tag != "group":
            order = link.element.get("id", "")
            yield site.cib.at(link.element), order, {"ID": order}


@rule("warning")
def clone_not_interleaved(site: Site) -> Hits:
    """A clone that starts after another one is not interleaved.

    When the first one stops or starts on one node, the second one may restart on all nodes, with
    all that needs it.

    For the second clone, type `crm_resource -r CLONE --meta -p interleave -v true`.
    """
    for link in site.constraints.orders.all:
        later, first = (site.cib.resources[end.id] for end in link[:2])
        clones = later.is_clone and first.is_clone and later.parents[-1] is not first.parents[-1]
        if clones and link.mandatory and not later.meta["interleave"].on:
            yield site.cib.at(later.parents[-1]), later.top, {"CLONE": later.top}


@rule("error")
def resource_unknown(site: Site) -> Hits:
    """A constraint, a group or a clone names a resource that does not exist.

    The configuration is refused, or that part of it is ignored.

    Write the id as `crm_resource --list` prints it.
    """
    is_complete = site.options and site.read.has_all_resources and not site.unread
    for one in site.cib.find("constraints/*") + site.cib.find("resources/*"):
        for name in references(one) if is_complete else ():
            if name not in site.cib.by_id:
                yield site.cib.at(one), f"{name}{meant(name, site.cib.resources)}"

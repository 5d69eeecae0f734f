"""Mistakes in the orders and colocations between a resource and its storage."""

from collections.abc import Callable, Iterator
from functools import partial

from quorate.site.edits.constraints import (
    added_constraint,
    colocation,
    deleted_constraint,
    start_order,
)
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.forecast import stop_order
from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End, Link, Links
from quorate.site.read.xml import Element
from quorate.site.remedy import Names
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

START_AFTER = FixLabel("Start the resource after what it needs")
START_AFTER_PROMOTION = FixLabel("Let the order name the start of the resource")
STOP_BEFORE = FixLabel("Stop the resource before its storage")
RUN_TOGETHER = FixLabel(
    "Run the resource on the node of what it needs", "If they run apart now, one of them moves."
)


def _unmet_needs(site: Site, links: Links) -> Iterator[tuple[Resource, Resource, Link | None]]:
    """Yield each user that does not follow its storage, with the link that has the wrong role."""
    for user, disk in storage_dependencies.storage(site):
        wanted = End(disk.id, disk.is_promotable)
        is_direct = any(link.leader == wanted for link in links.of(user.id))
        if not is_direct and wanted not in (leaders := links.leaders(user.id)):
            yield user, disk, leaders.get(End(disk.id))


def constraint_names(user: Resource, disk: Resource, relation: str) -> Names:
    """Return the values for a remedy's placeholders in a constraint of `user` and `disk`.

    `relation` goes into the constraint's id.
    """
    follower = user.follower_of(disk)
    return {
        "USER": follower,
        "STORAGE": None if disk.is_promotable else disk.top,
        "CLONE": disk.top if disk.is_promotable else None,
        "ID": f"{follower}-{relation}-{disk.top}",
    }


def _missing_constraint(
    site: Site, user: Resource, disk: Resource, relation: str, edits: Callable[[], Edits]
) -> Hits:
    """Yield a hit for the missing constraint between the resource `user` and its storage `disk`.

    There is none if the files are a part that need not have the constraint.
    """
    if site.cib.whole or _script_constrains(site, user, disk):
        yield Hit(
            user.place,
            f"{user.id} needs {disk.id}",
            Subject(user.id, part=disk.id),
            related=(disk.id,),
            names=constraint_names(user, disk, relation),
            unless="" if site.cib.whole else "unless a later command adds the constraint",
            edits=edits,
        )


def _script_constrains(site: Site, user: Resource, disk: Resource) -> bool:
    """Return whether one script creates `user` and `disk`, and some of their constraints."""
    scripts = {source.name for source in site.files.of("pcs-script", "crm") if not source.is_post}
    if site.unread or user.place.file != disk.place.file or user.place.file not in scripts:
        return False
    links = (*site.constraints.orders.all, *site.constraints.colocations.all)
    constraints = (link for link in links if link.element.tag != "group")
    return any({link.follower.id, link.leader.id} & {user.id, disk.id} for link in constraints)


@rule("error", fix=START_AFTER, proved_by=proofs.POWER_CUT)
def order_missing(site: Site) -> Hits:
    """A resource does not wait for its storage.

    At a failover it starts too early, and fails. At a move the storage cannot stop, because it is
    still in use, and the node is fenced.

    In a group, put the storage first. Else add an order. With pcs, type `pcs constraint order
    STORAGE then USER`. With crmsh, type `crm configure order ID Mandatory: STORAGE USER`. With pcs,
    type `pcs constraint order promote CLONE then start USER` for DRBD. With crmsh, type `crm
    configure order ID Mandatory: CLONE:promote USER:start` for DRBD.
    """
    for user, disk, wrong_order in _unmet_needs(site, site.constraints.orders):
        if not wrong_order:
            edits = partial(start_order, site, user, disk)
            yield from _missing_constraint(site, user, disk, "after", edits)


@rule("error", fix=START_AFTER, proved_by=proofs.POWER_CUT)
def order_after_start(site: Site) -> Hits:
    """A resource waits for the start of its replica, not for the promotion.

    At a failover it starts while the replica is secondary, and fails.

    Write `CLONE:promote USER:start` in the order.
    """
    for user, disk, wrong_order in _unmet_needs(site, site.constraints.orders):
        if wrong_order:
            yield Hit(
                site.cib.at(wrong_order.element),
                f"{user.id} after {disk.id}",
                Subject(user.id, part=disk.id),
                related=(disk.id,),
                names=constraint_names(user, disk, "after"),
                edits=partial(start_order, site, user, disk),
            )


@rule("error", fix=START_AFTER_PROMOTION)
def order_promotes_user(site: Site) -> Hits:
    """An order names `promote` for a resource that is never promoted.

    The second action is the first one unless it is given. So the start does not wait.

    Write `CLONE:promote USER:start`.
    """
    for link in site.constraints.orders.all:
        user = site.cib.resources[link.follower.id]
        if link.follower.promoted and not user.is_promotable:
            clone = site.cib.resources[link.leader.id].top
            order_id = link.element.get("id", "")
            yield Hit(
                site.cib.at(link.element),
                order_id,
                Subject(order_id),
                names={"CLONE": clone, "USER": user.top},
                edits=partial(_order_with_start, site, order_id, clone, user.top),
            )


def _order_with_start(site: Site, order_id: str, clone: str, user: str) -> Edits:
    """Yield the edits that replace the order `order_id` by "promote `clone`, then start `user`"."""
    order = {"first": clone, "first-action": "promote", "then": user, "then-action": "start"}
    yield added_constraint(site, "rsc_order", f"{user}-after-{clone}", order)
    yield deleted_constraint(site, order_id)


@rule("error", fix=RUN_TOGETHER, proved_by=proofs.POWER_CUT)
def colocation_missing(site: Site) -> Hits:
    """A resource may run where its storage is not.

    When one of them moves or fails, the resource starts without its data, and fails.

    Add a colocation. With pcs, type `pcs constraint colocation add USER with STORAGE`. With crmsh,
    type `crm configure colocation ID inf: USER STORAGE`. With pcs, type `pcs constraint colocation
    add USER with Promoted CLONE` for DRBD. With crmsh, type `crm configure colocation ID inf: USER
    CLONE:Promoted` for DRBD.
    """
    for user, disk, wrong_link in _unmet_needs(site, site.constraints.companions):
        if wrong_link:
            yield Hit(
                site.cib.at(wrong_link.element),
                f"{user.id} runs with {disk.id} in any role",
                Subject(user.id, part=disk.id),
                state="any role",
                related=(disk.id,),
                names=constraint_names(user, disk, "with"),
                edits=partial(_colocation_with_role, site, user, disk, wrong_link.element),
            )
        elif not _is_placed_wherever(site, disk, user):
            edits = partial(colocation, site, user.follower_of(disk), disk)
            yield from _missing_constraint(site, user, disk, "with", edits)


def _colocation_with_role(site: Site, user: Resource, disk: Resource, wrong: Element) -> Edits:
    """Yield the edits that colocate `user` with the promoted `disk`, in place of `wrong`."""
    yield from colocation(site, user.follower_of(disk), disk)
    if wrong.tag == "rsc_colocation":
        yield deleted_constraint(site, wrong.get("id", ""))


def _is_placed_wherever(site: Site, disk: Resource, user: Resource) -> bool:
    """Return whether the locations alone put `disk` on each node that `user` may run on."""
    hosts = locations.allowed(site, disk.id)
    runs_on_each = len(hosts) == 1 or (disk.is_clone and not disk.is_promotable)
    others = (node for node in site.nodes if node not in hosts)
    return runs_on_each and not any(locations.may_be_chosen(site, user, node) for node in others)


@rule("error", fix=STOP_BEFORE)
def stop_order_missing(site: Site) -> Hits:
    """Storage does not wait for the stop of a resource that uses it.

    At a move or a standby it is still in use. Its stop fails and the node is fenced, or the process
    that uses it is killed.

    Remove symmetrical=false from the order, or add an order for the stop. With pcs, type `pcs
    constraint order stop USER then stop STORAGE symmetrical=false`. With crmsh, type `crm configure
    order ID Mandatory: USER:stop STORAGE:stop symmetrical=false`. For DRBD, the second action is
    `demote`, of its clone.
    """
    if not (site.cib.whole and site.nodes):
        return
    for user, disk in stop_order.storage_stopped_too_early(site):
        if link := site.constraints.orders.leaders(user.id).get(End(disk.id, disk.is_promotable)):
            yield Hit(
                site.cib.at(link.element),
                f"{disk.id} does not wait for {user.id}",
                Subject(disk.id, part=user.id),
                related=(user.id,),
                names=constraint_names(user, disk, "stops-before"),
                edits=partial(_stop_order, site, user, disk),
            )


def _stop_order(site: Site, user: Resource, disk: Resource) -> Edits:
    """Yield the edit that adds an order: `user` stops before `disk` is stopped or demoted."""
    follower = user.follower_of(disk)
    order = {
        "first": follower,
        "first-action": "stop",
        "then": disk.top,
        "then-action": "demote" if disk.is_promotable else "stop",
        "symmetrical": "false",
    }
    yield added_constraint(site, "rsc_order", f"{follower}-stops-before-{disk.top}", order)

"""Constraints that are too weak, that form a loop, or that lack what they name."""

from functools import partial

from quorate.site.edits.cib import cib_value
from quorate.site.edits.constraints import added_constraint, deleted_constraint
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.pacemaker import storage_dependencies
from quorate.site.read.constraints import End, Links, references
from quorate.site.read.xml import Element
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.spelling import nearly, question
from quorate.site.site import Site

MANDATORY = FixLabel(
    "Make the constraint mandatory",
    "If the resource runs without its storage now, it stops or moves.",
)
INTERLEAVE = FixLabel("Let each copy of the clone depend only on its own node")


@rule("warning")
def lock_manager_missing(site: Site) -> Hits:
    """GFS2 or a shared volume group has no lock manager in the cluster.

    Unless the node's own services start it, the resource does not start.

    Add a clone of `ocf:pacemaker:controld`, for LVM also one of `ocf:heartbeat:lvmlockd`, and order
    and colocate the resource after them. If it runs, that restarts it.
    """
    if not site.cib.whole:
        return
    for resource in site.resources:
        agents = storage_dependencies.lock_managers(resource)
        if agents and not resource.params["fstype"].is_("ocfs2") and not site.cib.of_type(*agents):
            yield Hit(resource.place, f"{resource.id} needs {agents[0]}", Subject(resource.id))


@rule("warning", fix=MANDATORY, proved_by=proofs.POWER_CUT)
def dependency_optional(site: Site) -> Hits:
    """The constraint between a resource and its storage is only advice.

    When the storage does not come up, the resource starts all the same.

    Write `Mandatory:` in an order, and `inf:` in a colocation.
    """
    needs = {(user.id, disk.id) for user, disk in storage_dependencies.storage(site)}
    for links in (site.constraints.orders, site.constraints.colocations):
        mandatory = Links([link for link in links.all if link.mandatory])
        for link in links.all:
            user, disk = link.follower, link.leader
            if link.mandatory or (user.id, disk.id) not in needs:
                continue
            if disk not in mandatory.leaders(user.id):
                constraint_id = link.element.get("id", "")
                yield Hit(
                    site.cib.at(link.element),
                    constraint_id,
                    Subject(constraint_id),
                    related=(user.id, disk.id),
                    edits=partial(_mandatory_copy, site, link.element),
                )


def _mandatory_copy(site: Site, constraint: Element) -> Edits:
    """Yield the edits that replace the optional `constraint` by a mandatory one."""
    constraint_id = constraint.get("id", "")
    deletion = deleted_constraint(site, constraint_id)
    attributes = {
        str(key): str(text)
        for key, text in constraint.items()
        if str(key).startswith(("first", "then", "rsc", "with"))
    }
    if constraint.tag == "rsc_colocation":
        attributes["score"] = "INFINITY"
    yield added_constraint(site, constraint.tag, f"{constraint_id}-mandatory", attributes)
    yield deletion


@rule("error")
def order_loop(site: Site) -> Hits:
    """Orders form a loop.

    Each resource in it waits for the others, and none starts.

    Remove one order: `cibadmin --delete -X '<rsc_order id="ID"/>'`. A group orders its members,
    too.
    """
    resources = site.cib.resources
    mandatory = (link for link in site.constraints.orders.all if link.mandatory)
    orders = Links([link for link in mandatory if not resources[link.follower.id].is_promotable])
    for name in resources:
        link = orders.leaders(name).get(End(name))
        if link and link.element.tag != "group":
            order = link.element.get("id", "")
            yield Hit(site.cib.at(link.element), order, Subject(order), names={"ID": order})


@rule("warning", fix=INTERLEAVE)
def clone_not_interleaved(site: Site) -> Hits:
    """A clone that starts after another one is not interleaved.

    When the first one stops or starts on one node, the second one may restart on all nodes, with
    all that needs it.

    For the second clone, type `crm_resource -r CLONE --meta -p interleave -v true`.
    """
    for link in site.constraints.orders.all:
        later = site.cib.resources[link.follower.id]
        first = site.cib.resources[link.leader.id]
        are_two_clones = later.is_clone and first.is_clone and later.top != first.top
        if are_two_clones and link.mandatory and not later.meta["interleave"].on:
            yield Hit(
                site.cib.at(later.parents[-1]),
                later.top,
                Subject(later.top),
                names={"CLONE": later.top},
                edits=partial(cib_value, site, "meta", later.top, "interleave", "true"),
            )


@rule("error")
def resource_unknown(site: Site) -> Hits:
    """A constraint, a group or a clone names a resource that does not exist.

    The configuration is refused, or that part of it is ignored.

    Write the id as `crm_resource --list` prints it.
    """
    if site.unread or not (site.options and site.read.has_all_resources):
        return
    for element in site.cib.find("constraints/*") + site.cib.find("resources/*"):
        for name in references(element):
            if name not in site.cib.by_id:
                meant = nearly(name, site.cib.resources)
                text = f"{name}{question(meant)}"
                yield Hit(site.cib.at(element), text, Subject(meant, part=name), meant=meant)

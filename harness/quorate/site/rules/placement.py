"""Mistakes in where resources may run."""

from functools import partial

from quorate.site.edits.cib import cib_value
from quorate.site.edits.constraints import added_constraint, deleted_constraint
from quorate.site.edits.fix import ByHand, Edits, FixLabel
from quorate.site.forecast import failback
from quorate.site.names import nearest, node_named
from quorate.site.pacemaker import locations
from quorate.site.read.cib import INFINITY, Resource
from quorate.site.read.constraints import End
from quorate.site.read.xml import Element
from quorate.site.rules import proofs
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.rules.spelling import nearly, question
from quorate.site.site import Site

NAME_NODES = {"constraints/rsc_location": "node", "fencing-topology/*": "target"}
"""The elements that name a node, and their attribute."""
LOCATION = ("rsc", "rsc-pattern", "role", "score", "resource-discovery")
"""The attributes of a location without a rule, beside its id and its node."""
CLEAR_MOVE = FixLabel(
    "Delete the constraint that a move has left",
    "With little stickiness, the resource moves back at once.",
)
LIFT_BAN = FixLabel(
    "Delete the ban of the VM",
    "The ban may have had a reason, such as a licence. With little stickiness, the VM moves.",
)
KNOWN_NODE = FixLabel(
    "Spell the node's name as Pacemaker does",
    "The constraint was ignored so far. It may move or stop the resource.",
)
STAY = FixLabel("Keep a VM where it runs when its preferred node returns")


@rule("warning", explains=["move"], fix=CLEAR_MOVE, proved_by=proofs.POWER_CUT)
def move_not_cleared(site: Site) -> Hits:
    """A move by hand has left its constraint.

    A ban keeps the resource from that node even at a failover. A preference moves it back as soon
    as the node returns.

    Type `crm_resource --clear --resource ID`. With little stickiness, the resource may move back at
    once.
    """
    for location in site.cib.find("constraints/rsc_location"):
        location_id = location.get("id", "")
        if location_id.startswith("cli-") and location.find(".//date_expression") is None:
            yield Hit(
                site.cib.at(location),
                location_id,
                Subject(location_id),
                state=location.get("node", ""),
                names={"ID": location.get("rsc", "")},
                edits=partial(_without_constraint, site, location_id),
            )


def _without_constraint(site: Site, constraint_id: str) -> Edits:
    """Yield the edit that deletes the constraint `constraint_id`."""
    yield deleted_constraint(site, constraint_id)


@rule("error", stops="nothing", fix=LIFT_BAN, proved_by=proofs.POWER_CUT)
def guest_cannot_fail_over(site: Site) -> Hits:
    """A guest is banned from all nodes but one.

    When that node is lost, the guest stays down.

    Give the node that it prefers a positive score, and ban no other data node: `cibadmin --delete
    -X '<rsc_location id="ID"/>'`.
    """
    if len(site.nodes) < 2:
        return
    for guest in site.guests:
        if guest.meta["remote-node"]:  # such a node may be lost
            continue
        bans = [ban for node in site.nodes if (ban := locations.ban(site, guest.id, node))]
        if len(site.nodes) - len(bans) > 1:
            continue
        # Of several bans, one may be that of an arbitrator, which must stay.
        only_ban = bans[0] if len(set(bans)) == 1 and bans[0] in site.cib.by_id else ""
        yield Hit(
            site.cib.at(site.cib.by_id.get(bans[-1], guest.element)),
            f"{guest.id}, by {', '.join(bans)}",
            Subject(guest.id),
            state="+".join(dict.fromkeys(bans)),
            names={"ID": only_ban},
            edits=partial(_without_constraint, site, only_ban) if only_ban else None,
        )


@rule("warning", fix=KNOWN_NODE)
def node_unknown(site: Site) -> Hits:
    """A location or a fencing level names a node that does not exist.

    Pacemaker ignores it.

    Write the name as `crm_node --list` prints it. The resource may then move.
    """
    if not site.cib.nodes:
        return
    known = {"*", *(name.lower() for name in site.cib.nodes)}
    for resource in site.resources:
        known |= {resource.id.lower(), resource.meta["remote-node"].text.lower()}
    for path, attribute in NAME_NODES.items():
        for element in site.cib.find(f"{path}[@{attribute}]"):
            name = element.get(attribute, "")
            if name.lower() in known:
                continue
            meant = nearly(name, site.nodes)
            is_location = element.tag == "rsc_location"
            yield Hit(
                site.cib.at(element),
                f"{name}{question(meant)}",
                Subject(node=meant, part=element.get("id", "") if is_location else "fencing level"),
                state=name,
                meant=meant,
                edits=partial(_on_known_node, site, element) if is_location else None,
            )


def _on_known_node(site: Site, location: Element) -> Edits:
    """Yield the edits that replace `location` by one with the right name of its misspelt node."""
    deletion = deleted_constraint(site, location.get("id", ""))
    written = location.get("node", "")
    alike = [node for node in site.nodes if nearest(written, [node])]
    node = node_named(written, site.nodes) or (alike[0] if len(alike) == 1 else "")
    if not node:
        raise ByHand("the name does not tell which node is meant")
    attributes = {key: location.get(key, "") for key in LOCATION} | {"node": node}
    yield added_constraint(site, location.tag, f"{deletion.name}-{node}", attributes)
    yield deletion


@rule("warning", fix=STAY, proved_by=proofs.RETURN_AFTER_POWER_CUT)
def guest_fails_back(site: Site) -> Hits:
    """A guest, or what it runs with, prefers a node by more than the stickiness.

    When that node returns, the guest moves back: a second outage, at a time that nobody chose.

    Make the stickiness higher than the preference: `crm_resource -r ID --meta -p
    resource-stickiness -v SCORE`.
    """
    if not site.cib.whole:
        return
    for guest in site.guests:
        preference = _preference_that_wins(site, guest)
        if not preference:
            continue
        lead = preference.lead
        through = (
            "" if preference.resource is guest else f", as it runs with {preference.resource.top}"
        )
        enough = "INFINITY" if 2 * lead >= INFINITY else str(2 * lead)
        yield Hit(
            site.cib.at(preference.constraint),
            f"{guest.id}: by {lead}{through}, {guest.meta['resource-stickiness']}",
            Subject(guest.id),
            state=preference.node,
            names={"ID": guest.id, "SCORE": enough},
            edits=partial(cib_value, site, "meta", guest.id, "resource-stickiness", enough),
        )


def _preference_that_wins(site: Site, guest: Resource) -> failback.Preference | None:
    """Return the preference that takes `guest` back: its own, or one of what it runs with."""
    preference = failback.preference(site, End(guest.id))
    group_size = len(guest.parents[0].findall("primitive")) if guest.parents else 1
    stickiness = guest.meta["resource-stickiness"].number * group_size
    if preference and preference.lead > stickiness >= 0:
        return preference
    for preference in failback.companion_preferences(site, guest):
        if failback.draws_back(site, guest, preference.node):
            return preference
    return None

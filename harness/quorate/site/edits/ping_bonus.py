"""Replaces the ban of nodes without a ping target by a bonus for the nodes that reach one."""

from typing import NamedTuple

from lxml import etree

from quorate.site.edits.cib import free_id
from quorate.site.edits.constraints import added_element, deleted_constraint
from quorate.site.edits.fix import ByHand, Edits
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import INFINITY, score
from quorate.site.read.xml import Element
from quorate.site.remedy import Code, Names
from quorate.site.site import Site

LEAST_BONUS = 1000
"""Above a usual preference for a node, and below what DRBD gives a replica with current data."""
PROMOTION_ROLES = ("Promoted", "Master")


class Bonus(NamedTuple):
    """A location constraint that prefers the nodes on which a ping attribute is not 0."""

    id: str
    resource: str
    attribute: str
    score: int
    role: str
    """The role that it is for, or "" for the resource as a whole."""


def in_place_of_ban(site: Site, location: Element, ban: Element) -> Edits:
    """Yield the edits that replace `location`, with its rule `ban`, by a bonus."""
    bonus = _bonus_for(site, location, ban)
    yield added_element(_as_constraint(site, bonus))
    yield deleted_constraint(site, location.get("id", ""))


def names_for_remedy(site: Site, location: Element, ban: Element) -> Names:
    """Return the names for the rule's commands that replace `location`, with its rule `ban`."""
    try:
        bonus = _bonus_for(site, location, ban)
    except ByHand:
        return {"BAN": None}
    for_role = f"role={bonus.role}" if bonus.role else ""
    return {
        "BAN": location.get("id"),
        "NEW": bonus.id,
        "RESOURCE": bonus.resource,
        "NAME": bonus.attribute,
        "SCORE": Code(f"{bonus.score} {for_role}".strip()),
        "BONUS": Code(f"{for_role} {bonus.score}".strip()),
    }


def _bonus_for(site: Site, location: Element, ban: Element) -> Bonus:
    """Return the bonus that can replace `location`, with its rule `ban`.

    Raises:
        ByHand: the constraint does more than that ban, or no bonus has the same effect.
    """
    resource = location.get("rsc", "")
    attribute, *other_attributes = node_attributes.read_by(ban)
    role = ban.get("role") or location.get("role") or "Started"
    if other_attributes or not resource or len(location) > 1:
        raise ByHand("the constraint does more than that")
    if role not in ("Started", *PROMOTION_ROLES):
        raise ByHand("the constraint is only for the unpromoted role")
    if not _bans_only_without_target(site, ban, attribute):
        raise ByHand("the rule also bans a node that reaches a target")
    if site.options["symmetric-cluster"].off:
        raise ByHand("with symmetric-cluster=false, a bonus would allow the resource on each node")
    moving = _all_that_moves(site, resource)
    if _preferences_of(site, moving) >= LEAST_BONUS:
        raise ByHand("a preference for a node would outweigh the bonus")
    points = LEAST_BONUS + _stickiness_of(site, moving)
    if points >= INFINITY:
        raise ByHand("no bonus is above a stickiness of INFINITY")
    bonus_id = free_id(site, f"{resource}-prefers-network")
    return Bonus(bonus_id, resource, attribute, points, "" if role == "Started" else role)


def _bans_only_without_target(site: Site, ban: Element, attribute: str) -> bool:
    """Return whether the rule `ban` spares each node that reaches one target of `attribute`."""
    ping = node_attributes.watchers(site).get(attribute)
    one_target = (ping.params["multiplier"].number or 1) if ping else 1
    for expression in ban:
        operation, value = expression.get("operation"), expression.get("value", "")
        if operation in ("defined", "not_defined"):
            continue
        if not value.isdigit():
            return False
        highest_banned = {"eq": int(value), "lte": int(value), "lt": int(value) - 1}
        if highest_banned.get(operation or "", one_target) >= one_target:
            return False
    return True


def _all_that_moves(site: Site, resource: str) -> set[str]:
    """Return the ids of the members of `resource`, and of what they must run with."""
    members = [member for member in site.resources if resource in (member.id, member.top)]
    moving = {member.id for member in members}
    for member in members:
        moving |= {end.id for end in site.constraints.requirements.leaders(member.id)}
    return moving


def _stickiness_of(site: Site, resources: set[str]) -> int:
    """Return the stickiness that `resources` have together."""
    each = (site.cib.resources[name].meta["resource-stickiness"].number for name in resources)
    return max(sum(each), 0)


def _preferences_of(site: Site, resources: set[str]) -> int:
    """Return the most by which the location constraints of `resources` can favour one node."""
    constraints = {one for name in resources for one in locations.constraints(site)[name]}
    scored = (element for one in constraints for element in one.iter("rsc_location", "rule"))
    scores = (score(element.get("score")) for element in scored)
    return sum(abs(points) for points in scores if points > -INFINITY)


def _as_constraint(site: Site, bonus: Bonus) -> Element:
    """Return the XML of `bonus`. A node that has not pinged yet gets it too, so no VM leaves it."""
    location = etree.Element("rsc_location", id=bonus.id, rsc=bonus.resource)
    rule_id = free_id(site, f"{bonus.id}-rule")
    rule = etree.SubElement(location, "rule", id=rule_id, score=str(bonus.score))
    rule.set("boolean-op", "or")
    if bonus.role:
        rule.set("role", bonus.role)
    expressions = {
        "not-yet": {"operation": "not_defined"},
        "reached": {"operation": "gt", "value": "0"},
    }
    for suffix, comparison in expressions.items():
        expression_id = free_id(site, f"{rule_id}-{suffix}")
        etree.SubElement(
            rule, "expression", comparison, id=expression_id, attribute=bonus.attribute
        )
    return location

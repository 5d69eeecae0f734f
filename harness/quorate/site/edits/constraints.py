"""Edits that add or delete a constraint."""

import re
from copy import deepcopy

from lxml import etree

from quorate.site import versions
from quorate.site.edits.cib import free_id
from quorate.site.edits.fix import ByHand, Edit, Edits
from quorate.site.read.cib import Resource
from quorate.site.read.xml import FROM_FILE, Element
from quorate.site.site import Site


def added_constraint(site: Site, tag: str, wanted_id: str, attributes: dict[str, str]) -> Edit:
    """Return the edit that adds a mandatory constraint. Empty `attributes` are left out."""
    constraint_id = free_id(site, wanted_id)
    stated = {"id": constraint_id} | {key: text for key, text in attributes.items() if text}
    if tag == "rsc_order":
        stated["kind"] = "Mandatory"
    return added_element(etree.Element(tag, stated))


def added_element(constraint: Element) -> Edit:
    """Return the edit that adds `constraint`, whose ids must be free."""
    return Edit("constraint", "", constraint.get("id", ""), "", _xml(constraint))


def deleted_constraint(site: Site, constraint_id: str) -> Edit:
    """Return the edit that deletes the constraint `constraint_id`."""
    element = site.cib.by_id.get(constraint_id)
    if element is None or not element.xpath("parent::constraints") or element.xpath("resource_set"):
        raise ByHand("the constraint is also about other resources")
    return Edit("constraint", "", constraint_id, _xml(element), "")


def start_order(site: Site, user: Resource, needed: Resource) -> Edits:
    """Yield the order that starts `user` after the start or the promotion of `needed`."""
    follower = user.follower_of(needed)
    _refuse_one_group(site, follower, needed.top)
    order = {
        "first": needed.top,
        "first-action": "promote" if needed.is_promotable else "start",
        "then": follower,
        "then-action": "start",
    }
    yield added_constraint(site, "rsc_order", f"{follower}-after-{needed.top}", order)


def colocation(site: Site, follower: str, leader: Resource) -> Edits:
    """Yield the colocation that keeps `follower` where `leader` runs, or where it is promoted."""
    _refuse_one_group(site, follower, leader.top)
    tie = {"score": "INFINITY", "rsc": follower, "with-rsc": leader.top}
    if leader.is_promotable:
        tie["with-rsc-role"] = versions.roles(site)[0]
    yield added_constraint(site, "rsc_colocation", f"{follower}-with-{leader.top}", tie)


def _refuse_one_group(site: Site, first: str, second: str) -> None:
    """Raise ByHand if the resources `first` and `second` are in one group."""
    if site.cib.root.xpath("//group[*/@id=$first][*/@id=$second]", first=first, second=second):
        raise ByHand("both are in one group")


def _xml(element: Element) -> str:
    """Return the XML of `element` without space between tags, and without the mark of its file."""
    element = deepcopy(element)
    etree.strip_attributes(element, FROM_FILE)
    return re.sub(r">\s+<", "><", etree.tostring(element, encoding="unicode", with_tail=False))

"""The orders and colocations of each primitive, with groups and sets resolved."""

from collections.abc import Iterator
from functools import cached_property
from itertools import pairwise, product
from typing import NamedTuple

from quorate.site.read.cib import INFINITY, PROMOTED, Cib, score
from quorate.site.read.xml import Element


class End(NamedTuple):
    """A primitive in a constraint."""

    id: str
    promoted: bool = False


class Link(NamedTuple):
    """A primitive starts after another one, or runs with it."""

    follower: End
    leader: End
    mandatory: bool
    element: Element
    needs_promotion: bool = False
    """Whether it says nothing about what follows an unpromoted copy."""


class Links:
    """All orders, or all colocations."""

    def __init__(self, links: list[Link]) -> None:
        self.all = links
        self._of: dict[str, list[Link]] = {}
        for link in links:
            self._of.setdefault(link.follower.id, []).append(link)

    def of(self, name: str) -> list[Link]:
        """Return the links in which the primitive `name` is the follower."""
        return self._of.get(name, [])

    def leaders(self, name: str) -> dict[End, Link]:
        """Return each resource that `name` follows, also indirectly, with the link to it."""
        last_links: dict[End, Link] = {}
        waiting = [End(name, promoted=True)]
        while waiting:
            end = waiting.pop()
            for link in self.of(end.id):
                if link.leader not in last_links and (end.promoted or not link.needs_promotion):
                    last_links[link.leader] = link
                    waiting.append(link.leader)
        return last_links


class Constraints:
    """The constraints of a CIB."""

    def __init__(self, cib: Cib) -> None:
        self._cib = cib
        self.orders = Links([*self._group_links("ordered"), *self._order_links()])
        self.colocations = Links([*self._group_links("collocated"), *self._colocation_links()])
        self.firm_orders = Links([link for link in self.orders.all if link.mandatory])
        self.firm_colocations = Links([link for link in self.colocations.all if link.mandatory])
        self.requirements = Links(self.firm_colocations.all + self.firm_orders.all)

    @cached_property
    def companions(self) -> Links:
        """The colocation links, plus the reverse of each whose leader runs on one node only."""
        links = list(self.colocations.all)
        for link in self.colocations.all:
            if self._runs_on_one_node(link.leader):
                leader, follower = link.leader, link.follower
                links.append(Link(leader, follower, link.mandatory, link.element, leader.promoted))
        return Links(links)

    @cached_property
    def apart(self) -> dict[str, dict[str, str]]:
        """For each resource id: the ids that it never runs with, each with its constraint's id."""
        conflicts: dict[str, dict[str, str]] = {}
        for colocation in self._cib.find("constraints/rsc_colocation"):
            if score(colocation.get("score")) <= -INFINITY:
                names = [
                    member.id
                    for name in references(colocation)
                    for member in self._cib.members(name)
                ]
                for name in names:
                    others = (other for other in names if other != name)
                    conflicts.setdefault(name, {}).update(
                        dict.fromkeys(others, colocation.get("id", ""))
                    )
        return conflicts

    def _runs_on_one_node(self, end: End) -> bool:
        """Return whether the resource of `end`, in that role, runs on one node at most."""
        resource = self._cib.resources[end.id]
        return not resource.is_clone or (end.promoted and resource.meta["promoted-max"].number < 2)

    def _group_links(self, option: str) -> Iterator[Link]:
        """Yield the links between neighbours in each group whose meta `option` is not false."""
        for group in self._cib.find("resources//group"):
            meta = self._cib.pairs(group.findall("meta_attributes"))
            if not any(value.name == option and value.off for value in meta):
                for earlier, later in pairwise(group.findall("primitive")):
                    yield Link(End(later.get("id", "")), End(earlier.get("id", "")), True, group)

    def _order_links(self) -> Iterator[Link]:
        """Yield a link for each pair of primitives that an rsc_order orders at their start."""
        for order in self._cib.find("constraints/rsc_order"):
            default_kind = "Mandatory" if score(order.get("score", "1")) else "Optional"
            kind = order.get("kind") or default_kind
            if kind == "Serialize":
                continue
            then_action = "then-action" if order.get("then-action") else "first-action"
            then_ends = self._ends_in_attribute(order, "then", then_action)
            first_ends = self._ends_in_attribute(order, "first", "first-action")
            pairs = [
                (then_ends, first_ends),
                *self._set_pairs(order.findall("resource_set"), "action"),
            ]
            if order.get("first-action") in ("stop", "demote"):
                if order.get("symmetrical") == "false":
                    continue
                pairs = [(first, then) for then, first in pairs]  # the starts go the other way
            for followers, leaders in pairs:
                for follower, leader in product(followers, leaders):
                    yield Link(follower, leader, kind == "Mandatory", order)

    def _colocation_links(self) -> Iterator[Link]:
        """Yield a link for each pair of primitives that an rsc_colocation keeps together.

        In a set, each resource follows the one before it. But each set follows the next one.
        """
        for colocation in self._cib.find("constraints/rsc_colocation"):
            points = max(score(part.get("score")) for part in (colocation, *colocation))
            if points <= 0:
                continue
            rsc_ends = self._ends_in_attribute(colocation, "rsc", "rsc-role")
            with_ends = self._ends_in_attribute(colocation, "with-rsc", "with-rsc-role")
            set_pairs = self._set_pairs(colocation.findall("resource_set")[::-1], "role")
            for followers, leaders in [(rsc_ends, with_ends), *set_pairs]:
                for follower, leader in product(followers, leaders):
                    yield Link(follower, leader, points >= INFINITY, colocation)

    def _set_pairs(
        self, sets: list[Element], role_key: str
    ) -> Iterator[tuple[list[End], list[End]]]:
        """Yield the followers and their leaders within and between the resource `sets`."""
        before: list[End] = []
        for resource_set in sets:
            members = [
                self._ends_of_id(ref.get("id", ""), _means_promoted(resource_set, role_key))
                for ref in resource_set
            ]
            if resource_set.get("sequential") != "false":
                yield from ((later, earlier) for earlier, later in pairwise(members))
            together = [end for member in members for end in member]
            yield together, before
            before = together

    def _ends_in_attribute(self, element: Element, key: str, role_key: str) -> list[End]:
        """Return the primitives that the attribute `key` of `element` names, in their role."""
        return self._ends_of_id(element.get(key, "?"), _means_promoted(element, role_key))

    def _ends_of_id(self, name: str, promoted: bool) -> list[End]:
        """Return an `End` for each primitive that the id `name` stands for."""
        return [End(resource.id, promoted) for resource in self._cib.members(name)]


def references(constraint: Element) -> list[str]:
    """Return the ids of the resources that `constraint` names, also in its sets."""
    direct = map(constraint.get, ("rsc", "with-rsc", "first", "then"))
    return [*filter(None, direct), *(ref.get("id", "") for ref in constraint.iter("resource_ref"))]


def _means_promoted(element: Element, attribute: str) -> bool:
    """Return whether `attribute` of `element` is the promoted role, or a promote or a demote."""
    return element.get(attribute, "").lower() in (*PROMOTED, "promote", "demote")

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
        """Return the links that a primitive follows directly."""
        return self._of.get(name, [])

    def leaders(self, name: str) -> dict[End, Link]:
        """Return all that a primitive follows, also through others, each with the last link."""
        found: dict[End, Link] = {}
        waiting = [End(name, promoted=True)]
        while waiting:
            end = waiting.pop()
            for link in self.of(end.id):
                if link.leader not in found and (end.promoted or not link.needs_promotion):
                    found[link.leader] = link
                    waiting.append(link.leader)
        return found


class Constraints:
    """The constraints of a CIB."""

    def __init__(self, cib: Cib) -> None:
        self._cib = cib
        self.orders = Links([*self._groups("ordered"), *self._orders()])
        self.colocations = Links([*self._groups("collocated"), *self._colocations()])
        self.firm_orders = Links([one for one in self.orders.all if one.mandatory])
        self.firm_colocations = Links([one for one in self.colocations.all if one.mandatory])
        self.requirements = Links(self.firm_colocations.all + self.firm_orders.all)

    @cached_property
    def companions(self) -> Links:
        """The colocations, also the other way round where the leader is on one node only."""
        links = self.colocations.all
        single = (one for one in links if self._is_single(one.leader))
        back = (
            Link(o.leader, o.follower, o.mandatory, o.element, o.leader.promoted) for o in single
        )
        return Links([*links, *back])

    @cached_property
    def apart(self) -> dict[str, dict[str, str]]:
        """For each resource: those that it never runs with, and the constraint that says so."""
        found: dict[str, dict[str, str]] = {}
        for one in self._cib.find("constraints/rsc_colocation"):
            if score(one.get("score")) <= -INFINITY:
                names = [each.id for name in references(one) for each in self._cib.members(name)]
                for name in names:
                    others = (other for other in names if other != name)
                    found.setdefault(name, {}).update(dict.fromkeys(others, one.get("id", "")))
        return found

    def _is_single(self, end: End) -> bool:
        one = self._cib.resources[end.id]
        return not one.is_clone or (end.promoted and one.meta["promoted-max"].number < 2)

    def _groups(self, option: str) -> Iterator[Link]:
        for group in self._cib.find("resources//group"):
            meta = self._cib.pairs(group.findall("meta_attributes"))
            if not any(value.name == option and value.off for value in meta):
                for earlier, later in pairwise(group.findall("primitive")):
                    yield Link(End(later.get("id", "")), End(earlier.get("id", "")), True, group)

    def _orders(self) -> Iterator[Link]:
        for one in self._cib.find("constraints/rsc_order"):
            kind = one.get("kind") or ("Mandatory" if score(one.get("score", "1")) else "Optional")
            then = "then-action" if one.get("then-action") else "first-action"
            pairs = [(self._ends(one, "then", then), self._ends(one, "first", "first-action"))]
            pairs += self._sets(one.findall("resource_set"), "action")
            if one.get("first-action") in ("stop", "demote"):  # it holds the other way, too
                pairs = [] if one.get("symmetrical") == "false" else [(b, a) for a, b in pairs]
            for followers, leaders in pairs if kind != "Serialize" else ():
                yield from (Link(*e, kind == "Mandatory", one) for e in product(followers, leaders))

    def _colocations(self) -> Iterator[Link]:
        """In a set, each follows the one before it. But each set follows the next one."""
        for one in self._cib.find("constraints/rsc_colocation"):
            points = max(score(part.get("score")) for part in (one, *one))
            ends = self._ends(one, "rsc", "rsc-role"), self._ends(one, "with-rsc", "with-rsc-role")
            pairs = [ends, *self._sets(one.findall("resource_set")[::-1], "role")]
            for followers, leaders in pairs if points > 0 else ():
                yield from (Link(*e, points >= INFINITY, one) for e in product(followers, leaders))

    def _sets(self, sets: list[Element], role: str) -> Iterator[tuple[list[End], list[End]]]:
        before: list[End] = []
        for one in sets:
            members = [self._named(ref.get("id", ""), _promoted(one, role)) for ref in one]
            if one.get("sequential") != "false":
                yield from ((later, earlier) for earlier, later in pairwise(members))
            together = [end for member in members for end in member]
            yield together, before
            before = together

    def _ends(self, element: Element, name: str, role: str) -> list[End]:
        return self._named(element.get(name, "?"), _promoted(element, role))

    def _named(self, name: str, promoted: bool) -> list[End]:
        return [End(one.id, promoted) for one in self._cib.members(name)]


def references(constraint: Element) -> list[str]:
    """Return the ids of the resources that a constraint names."""
    own = map(constraint.get, ("rsc", "with-rsc", "first", "then"))
    return [*filter(None, own), *(ref.get("id", "") for ref in constraint.iter("resource_ref"))]


def _promoted(element: Element, attribute: str) -> bool:
    return element.get(attribute, "").lower() in (*PROMOTED, "promote", "demote")

"""What the constraints of a CIB mean for each primitive, with groups and sets resolved."""

from collections.abc import Iterator
from fnmatch import fnmatchcase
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


class Location(NamedTuple):
    """The score of a primitive on a node."""

    node: str
    score: int
    promoted: bool
    element: Element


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
        waiting = [name]
        while waiting:
            for link in self.of(waiting.pop()):
                if link.leader not in found:
                    found[link.leader] = link
                    waiting.append(link.leader.id)
        return found


class Constraints:
    """The constraints of a CIB."""

    def __init__(self, cib: Cib) -> None:
        self._cib = cib
        groups = [
            Link(End(later.get("id", "")), End(earlier.get("id", "")), True, group)
            for group in cib.find("resources//group")
            for earlier, later in pairwise(group.findall("primitive"))
        ]
        self.orders = Links([*groups, *self._orders()])
        self.colocations = Links([*groups, *self._colocations()])
        self.locations: dict[str, list[Location]] = {name: [] for name in cib.resources}
        self._by_rules: set[str] = set()
        for element in cib.find("constraints/rsc_location"):
            for name in self.placed(element):
                self.locations[name] += self._scores(element)
                self._by_rules.update(name for _ in element.iterfind("rule"))

    def ban(self, name: str, node: str, *, promoted: bool = False) -> str:
        """Return what keeps a primitive from a node, or "" if nothing is known to."""
        own = [one for one in self.locations[name] if one.node == node and one.promoted <= promoted]
        for one in own:
            if one.score <= -INFINITY:
                return one.element.get("id", "a constraint")
        opt_in = self._cib.options["symmetric-cluster"]
        known = self.locations[name] and name not in self._by_rules
        return str(opt_in) if opt_in.off and known and not own else ""

    def placed(self, location: Element) -> list[str]:
        """Return the primitives of a location. Of a pattern, only `^`, `$` and `.*` are known."""
        names = references(location)
        if pattern := location.get("rsc-pattern"):
            glob = f"*{pattern.lstrip('!')}*".replace(".*", "*").replace("*^", "").replace("$*", "")
            tops = (top.get("id", "") for top in self._cib.find("resources/*"))
            names = [name for name in tops if fnmatchcase(name, glob) != pattern.startswith("!")]
        return [one.id for name in names for one in self._cib.members(name)]

    def _scores(self, element: Element) -> Iterator[Location]:
        """Yield the score of a node, or those of rules that only name nodes."""
        if node := element.get("node"):
            yield Location(node, score(element.get("score")), _promoted(element, "role"), element)
        for rule, node in product(element.findall("rule"), self._cib.nodes):
            if len(rule) and all(part.get("attribute") == "#uname" for part in rule):
                each = ((p.get("value") == node) == (p.get("operation") == "eq") for p in rule)
                if any(each) if rule.get("boolean-op") == "or" else all(each):
                    yield Location(node, score(rule.get("score")), _promoted(rule, "role"), element)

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

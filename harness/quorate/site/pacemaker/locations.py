"""Where each resource may run. Pacemaker's scheduler evaluates the rules and the patterns."""

from collections import defaultdict
from collections.abc import Iterator
from copy import deepcopy
from typing import NamedTuple

from lxml import etree

from quorate.site.once import once
from quorate.site.pacemaker import node_attributes
from quorate.site.pacemaker.scheduler_input import add_node, empty_cib
from quorate.site.read.cib import INFINITY, PROMOTED, Resource, score
from quorate.site.read.constraints import End, references
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set

STATES = ("standby", "maintenance", "shutdown", "terminate")
"""Node attributes with which the scheduler would give every resource -INFINITY."""


class Location(NamedTuple):
    """What one constraint adds to the score of a primitive on a node."""

    node: str
    score: int
    promoted: bool
    element: Element
    known: bool = True
    """False if the rule reads what only the running cluster knows. The score is then 0."""


def scores_of(site: Site, name: str) -> list[Location]:
    """Return what each location constraint adds to the score of the primitive `name`.

    Raises:
        tools.Failed: there are rules or patterns, and crm_simulate gives no result.
    """
    cache = _cached_locations(site)
    if name not in cache:
        cache[name] = [
            location
            for constraint in constraints(site)[name]
            for location in _scores_by_constraint(site, constraint)
        ]
    return cache[name]


@once
def _cached_locations(_: Site) -> dict[str, list[Location]]:
    """Return the site's cache for `scores_of`, which starts empty."""
    return {}


def ban(site: Site, name: str, node: str, *, promoted: bool = False) -> str:
    """Return the constraint's id or the option that bans the primitive `name` from `node`, or "".

    Any sum of scores below 0 is a ban, unless the resource is promotable.
    """
    everywhere = scores_of(site, name)
    on_node = [at for at in everywhere if at.node == node and (promoted or not at.promoted)]
    if on_node:
        worst = min(on_node, key=lambda location: location.score)
        is_negative = sum(location.score for location in on_node) < 0
        # The agent of a promotable resource adds a score of its own.
        if worst.score <= -INFINITY or (is_negative and not site.cib.resources[name].is_promotable):
            return worst.element.get("id", "a constraint")
    exclusive = [at for at in everywhere if at.element.get("resource-discovery") == "exclusive"]
    if exclusive and all(location.node != node for location in exclusive):
        return exclusive[0].element.get("id", "a constraint")
    symmetric = site.options["symmetric-cluster"]
    lacks_opt_in = symmetric.off and not on_node and (everywhere or site.cib.whole)
    return str(symmetric) if lacks_opt_in else ""


def allowed(site: Site, name: str) -> list[str]:
    """Return the members from which a primitive is not banned."""
    return [node for node in site.nodes if not ban(site, name, node)]


def preferred(site: Site, name: str) -> str:
    """Return the member on which a primitive has the highest score, or "" in a tie."""
    scores = scores_of(site, name)
    sums = {node: sum(at.score for at in scores if at.node == node) for node in site.nodes}
    best = [node for node in sums if sums[node] == max(sums.values())]
    return best[0] if len(best) == 1 else ""


def may_be_chosen(site: Site, resource: Resource, node: str) -> bool:
    """Return whether `node` is not in standby, and `resource` is surely allowed there."""
    is_in_standby = node in site.cib.nodes and site.cib.nodes[node].attributes["standby"].on
    return not is_in_standby and is_allowed(site, resource, node)


def is_allowed(site: Site, resource: Resource, node: str) -> bool:
    """Return whether surely no constraint bans `resource`, or what it runs with, from `node`."""
    return not any(
        ban(site, end.id, node, promoted=end.promoted)
        or not all(at.known for at in scores_of(site, end.id))
        for end in (End(resource.id), *site.constraints.firm_colocations.leaders(resource.id))
    )


@once
def constraints(site: Site) -> dict[str, list[Element]]:
    """Return the location constraints of each primitive."""
    by_primitive: dict[str, list[Element]] = {name: [] for name in site.cib.resources}
    for constraint in site.cib.find("constraints/rsc_location"):
        for name in (
            _matches_by_scheduler(site).get(constraint, {})
            if constraint.get("rsc-pattern")
            else references(constraint)
        ):
            for member in site.cib.members(name):
                by_primitive[member.id].append(constraint)
    return by_primitive


def _scores_by_constraint(site: Site, constraint: Element) -> Iterator[Location]:
    """Yield what `constraint` adds on each node, by its own score and by its rules."""
    roles = (
        element.get("role", "").lower()
        for element in (constraint, *constraint.iter("resource_set"))
    )
    promoted = any(role in PROMOTED for role in roles)
    for node in _all_nodes(site):
        if node.lower() == constraint.get("node", "").lower():
            yield Location(node, score(constraint.get("score")), promoted, constraint)
    for rule in map(site.cib.resolved, constraint.iterfind("rule")):
        answers = _matches_by_scheduler(site)
        for_promoted = promoted or rule.get("role", "").lower() in PROMOTED
        for node, points in answers.get(rule, dict.fromkeys(_all_nodes(site), 0)).items():
            yield Location(node, points, for_promoted, constraint, known=rule in answers)


def _all_nodes(site: Site) -> list[str]:
    """Return the names of all nodes in the CIB, or else those of the site's members."""
    return [*site.cib.nodes] or site.nodes


def _is_known(site: Site, rule: Element) -> bool:
    """Return whether a rule means the same for each resource, and the files have what it reads."""
    read = node_attributes.read_by(rule)
    sources = {expression.get("value-source", "literal") for expression in rule.iter("expression")}
    if sources - {"literal"} or any("%" in name for name in read):
        return False
    return node_attributes.has_state(site) or read.isdisjoint(node_attributes.unknown(site))


@once
def _matches_by_scheduler(site: Site) -> dict[Element, dict[str, int]]:
    """Return the nodes that each rule matches, and the resources that each pattern matches.

    The scheduler prints only sums. So each rule gets a resource of its own, and each pattern a
    node of its own, in a cluster in which nothing else has a score.
    """
    locations = site.cib.find("constraints/rsc_location")
    all_rules = (rule for location in locations for rule in location.iterfind("rule"))
    distinct_rules = dict.fromkeys(map(site.cib.resolved, all_rules))
    known_rules = (rule for rule in distinct_rules if _is_known(site, rule))
    rules = {f"quorate-rule-{number}": rule for number, rule in enumerate(known_rules)}
    patterns = {
        f"quorate-{number}": location
        for number, location in enumerate(locations)
        if location.get("rsc-pattern")
    }
    if not (rules or patterns):
        return {}
    report = site.scores(_cib_for_matching(site, rules, patterns))
    answers = defaultdict[Element, dict[str, int]](dict, {rule: {} for rule in rules.values()})
    for weight in etree.fromstring(report).iter("node_weight"):
        name, node = weight.get("id", ""), weight.get("node", "")
        if node in patterns and name not in rules:
            answers[patterns[node]][name] = 0
        elif name in rules and node not in patterns:
            answers[rules[name]][node] = score(weight.get("score"))
    return answers


def _cib_for_matching(site: Site, rules: dict[str, Element], patterns: dict[str, Element]) -> bytes:
    """Return a CIB with a resource for each of `rules`, and a node for each of `patterns`."""
    root = empty_cib()
    options, _, resources, section = root[0]
    off = dict.fromkeys(("symmetric-cluster", "stonith-enabled", "enable-startup-probes"), "false")
    name = site.options["cluster-name"].text
    add_set(options, "cluster_property_set", off | {"cluster-name": name})
    for node in (*_all_nodes(site), *patterns):
        add_node(site, root, node, _attributes_for_rules(site, node))
    top_ids = [
        element.get("id", "")
        for element in site.cib.find("resources/*")
        if element.tag != "template"
    ]
    for name in (*rules, *(top_ids if patterns else ())):
        etree.SubElement(resources, "primitive", {"class": "lsb"}, id=name, type="none")
    for name, rule in rules.items():
        location = etree.SubElement(section, "rsc_location", id=f"{name}-at", rsc=name)
        location.append(deepcopy(rule))
        location[0].attrib.pop("role", "")
    for name, element in patterns.items():
        pattern = {"rsc-pattern": element.get("rsc-pattern", "")}
        etree.SubElement(section, "rsc_location", pattern, id=f"{name}-at", node=name, score="1")
    return etree.tostring(root)


def _attributes_for_rules(site: Site, node: str) -> dict[str, str]:
    """Return the attributes of `node` that a rule may read, but none that stops all resources."""
    stated = site.cib.nodes[node].attributes.values() if node in site.cib.nodes else ()
    readable = {value.name: value.text for value in stated if value.name not in STATES}
    return node_attributes.when_healthy(site) | readable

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


def of(site: Site, name: str) -> list[Location]:
    """Return the scores of a primitive.

    Raises:
        tools.Failed: there are rules or patterns, and crm_simulate gives no result.
    """
    known = _known(site)
    if name not in known:
        known[name] = [one for at in constraints(site)[name] for one in _scores(site, at)]
    return known[name]


@once
def _known(_: Site) -> dict[str, list[Location]]:
    return {}


def ban(site: Site, name: str, node: str, *, promoted: bool = False) -> str:
    """Return what keeps a primitive from a node, or "". Any sum below 0 does."""
    scores = of(site, name)
    own = [one for one in scores if one.node == node and one.promoted <= promoted]
    worst = min(own, key=lambda one: one.score, default=None)
    # The agent of a promotable resource adds a score of its own.
    finite = () if site.cib.resources[name].is_promotable else own
    if worst and (worst.score <= -INFINITY or sum(one.score for one in finite) < 0):
        return worst.element.get("id", "a constraint")
    only = [one for one in scores if one.element.get("resource-discovery") == "exclusive"]
    if only and all(one.node != node for one in only):
        return only[0].element.get("id", "a constraint")
    opt_in = site.options["symmetric-cluster"]
    return str(opt_in) if opt_in.off and not own and (scores or site.cib.whole) else ""


def allowed(site: Site, name: str) -> list[str]:
    """Return the members from which a primitive is not banned."""
    return [node for node in site.nodes if not ban(site, name, node)]


def preferred(site: Site, name: str) -> str:
    """Return the member on which a primitive has the highest score, or "" in a tie."""
    scores = of(site, name)
    sums = {node: sum(at.score for at in scores if at.node == node) for node in site.nodes}
    best = [node for node in sums if sums[node] == max(sums.values())]
    return best[0] if len(best) == 1 else ""


def may_be_chosen(site: Site, one: Resource, node: str) -> bool:
    """Return whether surely nothing keeps a resource, or what it runs with, from a node."""
    is_in_standby = node in site.cib.nodes and site.cib.nodes[node].attributes["standby"].on
    return not is_in_standby and is_allowed(site, one, node)


def is_allowed(site: Site, one: Resource, node: str) -> bool:
    """Return whether surely no constraint keeps a resource, or what it runs with, from a node."""
    return not any(
        ban(site, end.id, node, promoted=end.promoted) or not all(s.known for s in of(site, end.id))
        for end in (End(one.id), *site.constraints.firm_colocations.leaders(one.id))
    )


@once
def constraints(site: Site) -> dict[str, list[Element]]:
    """Return the location constraints of each primitive."""
    found: dict[str, list[Element]] = {name: [] for name in site.cib.resources}
    for one in site.cib.find("constraints/rsc_location"):
        for name in _answers(site).get(one, {}) if one.get("rsc-pattern") else references(one):
            for member in site.cib.members(name):
                found[member.id].append(one)
    return found


def _scores(site: Site, constraint: Element) -> Iterator[Location]:
    roles = (one.get("role", "").lower() for one in (constraint, *constraint.iter("resource_set")))
    promoted = any(role in PROMOTED for role in roles)
    for node in _nodes(site):
        if node.lower() == constraint.get("node", "").lower():
            yield Location(node, score(constraint.get("score")), promoted, constraint)
    for rule in map(site.cib.resolved, constraint.iterfind("rule")):
        answers = _answers(site)
        for_promoted = promoted or rule.get("role", "").lower() in PROMOTED
        for node, points in answers.get(rule, dict.fromkeys(_nodes(site), 0)).items():
            yield Location(node, points, for_promoted, constraint, known=rule in answers)


def _nodes(site: Site) -> list[str]:
    return [*site.cib.nodes] or site.nodes


def _is_known(site: Site, rule: Element) -> bool:
    """Return whether a rule means the same for each resource, and the files have what it reads."""
    read = node_attributes.read_by(rule)
    sources = {one.get("value-source", "literal") for one in rule.iter("expression")}
    if sources - {"literal"} or any("%" in name for name in read):
        return False
    return node_attributes.has_state(site) or read.isdisjoint(node_attributes.unknown(site))


@once
def _answers(site: Site) -> dict[Element, dict[str, int]]:
    """Return the nodes that each rule matches, and the resources that each pattern matches.

    The scheduler prints only sums. So each rule gets a resource of its own, and each pattern a
    node of its own, in a cluster in which nothing else has a score.
    """
    given = site.cib.find("constraints/rsc_location")
    every = (site.cib.resolved(rule) for one in given for rule in one.iterfind("rule"))
    known = (rule for rule in dict.fromkeys(every) if _is_known(site, rule))
    rules = {f"quorate-rule-{number}": rule for number, rule in enumerate(known)}
    patterns = {f"quorate-{n}": one for n, one in enumerate(given) if one.get("rsc-pattern")}
    if not (rules or patterns):
        return {}
    report = site.scores(_question(site, rules, patterns))
    answers = defaultdict[Element, dict[str, int]](dict, {rule: {} for rule in rules.values()})
    for weight in etree.fromstring(report).iter("node_weight"):
        name, node = weight.get("id", ""), weight.get("node", "")
        if node in patterns and name not in rules:
            answers[patterns[node]][name] = 0
        elif name in rules and node not in patterns:
            answers[rules[name]][node] = score(weight.get("score"))
    return answers


def _question(site: Site, rules: dict[str, Element], patterns: dict[str, Element]) -> bytes:
    root = empty_cib()
    options, _, resources, section = root[0]
    off = dict.fromkeys(("symmetric-cluster", "stonith-enabled", "enable-startup-probes"), "false")
    name = site.options["cluster-name"].text
    add_set(options, "cluster_property_set", off | {"cluster-name": name})
    for node in (*_nodes(site), *patterns):
        add_node(site, root, node, _attributes(site, node))
    tops = [one.get("id", "") for one in site.cib.find("resources/*") if one.tag != "template"]
    for name in (*rules, *(tops if patterns else ())):
        etree.SubElement(resources, "primitive", {"class": "lsb"}, id=name, type="none")
    for name, rule in rules.items():
        own = etree.SubElement(section, "rsc_location", id=f"{name}-at", rsc=name)
        own.append(deepcopy(rule))
        own[0].attrib.pop("role", "")
    for name, one in patterns.items():
        pattern = {"rsc-pattern": one.get("rsc-pattern", "")}
        etree.SubElement(section, "rsc_location", pattern, id=f"{name}-at", node=name, score="1")
    return etree.tostring(root)


def _attributes(site: Site, node: str) -> dict[str, str]:
    known = site.cib.nodes[node].attributes.values() if node in site.cib.nodes else ()
    return node_attributes.when_healthy(site) | {
        v.name: v.text for v in known if v.name not in STATES
    }

"""Why a resource moved, though nothing had failed and nobody had ordered it."""

import shlex
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from math import inf

from quorate.incident import words
from quorate.incident.chain import Chain, configured, logged, not_found
from quorate.incident.corosync.membership import shutdown_of
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import deepest_complaint
from quorate.incident.pacemaker.placement import INPUTS
from quorate.incident.pacemaker.settings import settings_as_cause
from quorate.incident.replicas import is_same_resource
from quorate.incident.spans import SLACK_S
from quorate.incident.troubles import Trouble
from quorate.site.drbd.replica_states import degraded
from quorate.site.forecast.what_if import NoAnswer, Question, needed_by
from quorate.site.read.cib import INFINITY, score
from quorate.site.read.xml import Element
from quorate.site.secrets import shown
from quorate.site.site import Site

RETURN_S = 180.0
"""A move so soon after a node has joined follows from that."""
DAMPEN_S = 15.0
"""From the change of an attribute to the scheduler's reaction, with a short `dampen`."""
LONGEST_DAMPEN_S = 300.0
MONITOR_S = 120.0
"""From trouble in the network until the monitor of an agent has noticed it."""


def changed_attribute(evidence: Evidence, plan: Fact) -> Fact | None:
    """Return the latest change of an attribute of the node that `plan` takes a resource from.

    The log has a change at once, and the scheduler only after its `dampen`. So an older change
    counts if the scheduler has not run since.
    """
    period = plan.at_s - LONGEST_DAMPEN_S, plan.at_s - DAMPEN_S
    runs = (
        fact.at_s
        for kind in (Kind.TRANSITION, Kind.PLANNED)
        for fact in evidence.all(kind, *period)
    )
    from_s = min(max(runs, default=period[0]) + SLACK_S, period[1])
    changes = evidence.all(Kind.ATTRIBUTE, from_s, plan.at_s + 0.5, node=plan.node)
    internal = ("master-", "fail-count", "#", "shutdown", "terminate", "probe_complete")
    candidates = (fact for fact in changes[::-1] if not fact.resource.startswith(internal))
    return next((fact for fact in candidates if not _is_first_value(evidence, fact)), None)


def _is_first_value(evidence: Evidence, change: Fact) -> bool:
    """Return whether `change` only gives an attribute its first value.

    A node that joins gets its attributes anew, and logs those of the others as new.
    """
    if change.former != "(unset)" or change.resource == "standby":
        return False
    nodes = change.node, change.line.node
    return any(evidence.before(Kind.JOINED, change.at_s, MONITOR_S, node=node) for node in nodes)


def attribute_change_chain(evidence: Evidence, change: Fact) -> Chain:
    """Return the change of a node's attribute as a link, with what its network showed."""
    value = evidence.inputs.hide(shown(change.resource, change.detail))
    fix = f"Check what sets {change.resource} on {change.node}, and the rule that reads it."
    effect = logged(f"{change.resource} of {change.node} became {value}", change.line, fix)
    period = change.at_s - MONITOR_S, change.at_s
    below = deepest_complaint(evidence, change.node, *period, [Trouble.INTERFACE, Trouble.TABLE])
    if not below and "ping" in change.resource.lower():
        below = why_cut(evidence, change, MONITOR_S)
    return effect.because(below)


def is_in_standby(evidence: Evidence, node: str, at_s: float) -> bool:
    """Return whether the log or the scheduler's input has a node in standby."""
    site = evidence.input_of(evidence.before(Kind.TRANSITION, at_s + 1))
    if site and node in site.cib.nodes:
        return site.cib.nodes[node].attributes["standby"].on
    change = evidence.before(Kind.ATTRIBUTE, at_s, node=node, resource="standby")
    return bool(change and change.detail in ("on", "true", "yes", "1"))


def why_planned(evidence: Evidence, plan: Fact) -> str:
    """Return in words why the scheduler's `plan` takes a resource from its node, or ""."""
    node, at_s = plan.node, plan.at_s
    if order := shutdown_of(evidence, node, at_s):
        return order.links[0].text
    if is_in_standby(evidence, node, at_s):
        return f"{node} was in standby"
    if failed := evidence.before(Kind.FAILED, at_s, DAMPEN_S, node=node):
        return f"{failed.resource} had failed on {node}"
    site = evidence.input_of(evidence.first(Kind.TRANSITION, at_s, node=plan.line.node))
    with suppress(NoAnswer):
        if plan.target and (cause := _attraction(evidence, plan, site, is_back=False)):
            return cause.links[0].text
    stated = plan.detail.partition("due to ")[2]
    return f"of {words.safe_text(evidence, plan.line, stated)}" if stated else ""


def planned_moves(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Fact]:
    """Yield the planned moves. A demotion with a promotion is one, too."""
    for plan in evidence.all(Kind.PLANNED, from_s, until_s):
        if plan.target:
            yield plan
        elif plan.action == "Demote":
            same = {"resource": plan.resource, "action": "Promote"}
            if promotion := evidence.before(Kind.PLANNED, plan.at_s, 1, **same):
                yield plan._replace(target=promotion.node)


def why_moved(evidence: Evidence, move: Fact) -> Chain:
    """Return the chain of a move; nothing if a failure or an order accounts for it."""
    if _is_forced(evidence, move):
        return Chain()
    name, source, target, at_s = move.resource, move.node, move.target, move.at_s
    joined = evidence.before(Kind.JOINED, at_s, RETURN_S, node=target)
    left = any(
        (earlier.resource, earlier.node) == (name, target)
        for earlier in planned_moves(evidence, -inf, at_s)
    )
    is_failback = bool(joined or left)
    verb = "failed back" if is_failback else "moved"
    site = evidence.input_of(evidence.first(Kind.TRANSITION, at_s, node=move.line.node))
    effect = logged(f"{_group_or_resource(site, name)} {verb} from {source} to {target}", move.line)
    effect = effect.of(name, _group_or_resource(site, name))
    if is_failback:
        effect = effect.with_effect(topic="failback")
    try:
        cause = _attraction(evidence, move, site, is_back=is_failback)
    except NoAnswer:
        change = changed_attribute(evidence, move)
        is_unordered = change.resource != "standby" if change else joined and left
        cause = attribute_change_chain(evidence, change) if change else Chain()
        return effect.because(cause or not_found(INPUTS)) if is_unordered else Chain()
    return effect.because(cause) if cause and not cause.intended else Chain()


def _group_or_resource(site: Site | None, name: str) -> str:
    """Return the group of a resource, or else itself."""
    parents = site.cib.resources[name].parents if site and name in site.cib.resources else []
    return next((parent.get("id", name) for parent in parents if parent.tag == "group"), name)


def _is_forced(evidence: Evidence, move: Fact) -> bool:
    """Return whether a failure, a loss or a shutdown of its node accounts for `move`."""
    node, at_s = move.node, move.at_s
    joins = evidence.all(Kind.JOINED, at_s - RETURN_S, at_s, node=node)
    from_s = joins[-1].at_s if joins else at_s - RETURN_S
    kinds = (Kind.UNCLEAN, Kind.LOST, Kind.FAILED, Kind.BARRED)
    facts = (fact for kind in kinds for fact in evidence.all(kind, from_s, at_s + 0.5, node=node))
    is_hit = any(not evidence.is_fence_device(fact) for fact in facts)
    twice = evidence.before(Kind.ACTIVE_TWICE, at_s, 1)
    return is_hit or bool(twice or shutdown_of(evidence, node, at_s))


def _attraction(evidence: Evidence, move: Fact, site: Site | None, *, is_back: bool) -> Chain:
    """Return the setting that has drawn the resource of `move` to its target.

    Raises:
        NoAnswer: the scheduler cannot be asked.
    """
    if not (site and move.resource in site.cib.resources):
        raise NoAnswer
    question = Question(site, move.resource, evidence.inputs.schedule)
    stickiness = site.cib.resources[move.resource].meta["resource-stickiness"]
    has = f"resource-stickiness is {stickiness.number}"
    if not (attractions := question.attractions(move.target)):
        if is_back and question.lacks_stickiness(move.target):
            text = f"Pacemaker spreads the resources over the nodes, and {has}"
            return configured(text, stickiness.place, _fix_by_stickiness(site, move.resource, 0))
        return _promoted_in_resync(evidence, move, site)
    points = max(
        score(element.get("score")) if element.get("node") == move.target else 0
        for element in attractions
    )
    verb = f"prefers {move.target}" if points > 0 else "moves it"
    cause = settings_as_cause(site, attractions, verb)
    if 0 < points < INFINITY:
        link = cause.links[0]
        fix = _fix_by_stickiness(site, move.resource, max(points, stickiness.number))
        if move.action == "Demote" and stickiness.number > points:
            has = "no running resource held the promoted role with its stickiness"
            fix = settings_as_cause(site, attractions, verb, removal="Remove that preference").fix
        cause = configured(f"{link.text}, and {has}", link.place, fix)
    return replace(
        cause, intended=cause.intended or _is_new_constraint(evidence, move, attractions)
    )


def _promoted_in_resync(evidence: Evidence, move: Fact, site: Site) -> Chain:
    """Return a chain if `move` came about because the primary was the target of a resync.

    Its peer then has the higher promotion score.
    """
    needed = (site.cib.resources.get(name) for name in sorted(needed_by(site, move.resource)))
    for replica in filter(None, needed):
        drbd = replica.params["drbd_resource"].text
        behind = any(copy.node == move.node for copy in degraded(site).get(drbd, ()))
        syncs = evidence.all(
            Kind.REPLICA, move.at_s - RETURN_S, move.at_s, node=move.node, detail="SyncTarget"
        )
        if behind and (
            syncs_of_replica := [sync for sync in syncs if is_same_resource(sync.resource, drbd)]
        ):
            text = (
                f"{move.node} was primary as the target of a resync of {drbd}, and DRBD's agent "
                f"gives {move.target} a promotion score that outweighs the stickiness"
            )
            command = f"crm_resource -r {shlex.quote(replica.id)} -p adjust_master_score"
            fix = (
                f"Promote no replica that lacks data: `{command} -v '0 0 1000 10000'`. "
                "That restarts what uses the replica."
            )
            return logged(text, syncs_of_replica[-1].line, fix)
    return Chain()


def _fix_by_stickiness(site: Site, name: str, points: int) -> str:
    """Return the fix that lets the stickiness of resource `name` outweigh `points`."""
    name, value = shlex.quote(_group_or_resource(site, name)), max(100, 2 * points)
    command = f"crm_resource -r {name} --meta -p resource-stickiness -v {value}"
    return f"Raise resource-stickiness: `{command}`."


def _is_new_constraint(evidence: Evidence, move: Fact, elements: list[Element]) -> bool:
    """Return whether the administrator has just written a constraint, to move the resource."""
    earlier = evidence.all(Kind.TRANSITION, until_s=move.at_s - 0.001)
    if not (earlier and (site := evidence.input_of(earlier[-1]))):
        joined = evidence.before(Kind.JOINED, move.at_s, RETURN_S, node=move.target)
        return not joined and all(element.find("rule/expression") is None for element in elements)
    old = (site.cib.by_id.get(element.get("id", "")) for element in elements)
    return any(
        before is None or before.attrib != after.attrib
        for before, after in zip(old, elements, strict=True)
    )

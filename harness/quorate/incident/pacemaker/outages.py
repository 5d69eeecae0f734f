"""The services that did not run. That somebody has ordered the move or the standby is no excuse."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.incident.chain import Chain, logged
from quorate.incident.corosync.membership import shutdown_of
from quorate.incident.corosync.quorum import why_no_quorum
from quorate.incident.course import ARRIVALS, Outcome, is_dropped, is_of_service, outcomes
from quorate.incident.drbd.promotion import why_outvoted, why_unusable
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind, fact_of
from quorate.incident.pacemaker.moves import (
    attribute_change_chain,
    changed_attribute,
    is_in_standby,
)
from quorate.incident.pacemaker.placement import why_down
from quorate.incident.spans import NOTICE_S
from quorate.site.forecast.what_if import needed_by
from quorate.text import named

LEAST_S = 15.0
"""A service whose start is planned sooner after its stop was only restarted or moved."""
MOST_RETURNS = 3


def outages(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield one chain for all resources that are down for one reason at the end of a period."""
    down = [outcome for outcome in outcomes(evidence, from_s, until_s) if outcome.is_down]
    return _chains_by_cause(evidence, dict.fromkeys(down, "stayed down"), from_s, until_s)


def interruptions(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chains of resources that the scheduler left down for a while, and then started."""
    still = {outcome.resource for outcome in outcomes(evidence, from_s, until_s) if outcome.is_down}
    for at_s, stops in [*_stops_by_return(evidence, from_s, until_s).items()][:MOST_RETURNS]:
        then = outcomes(evidence, from_s, at_s - 1.5)
        down = [
            outcome
            for outcome in then
            if outcome.is_down and outcome.resource in stops.keys() - still
        ]
        if not down:
            continue
        texts = {
            outcome: _pause_text(evidence, stops[outcome.resource], at_s, until_s)
            for outcome in down
        }
        chains = _chains_by_cause(evidence, texts, from_s, at_s - 1.5)
        is_unasked = any(_is_unasked(evidence, stops[outcome.resource]) for outcome in down)
        yield from (chain for chain in chains if not chain.intended and (chain.cause or is_unasked))


def _pause_text(evidence: Evidence, stop: Fact, planned_s: float, until_s: float) -> str:
    """Return for how long the resource of `stop` did not run, as the end of a sentence."""
    later = evidence.all(Kind.SUCCEEDED, planned_s, until_s, resource=stop.resource)
    back_s = next((fact.at_s for fact in later if fact.action in ARRIVALS), planned_s)
    return f"did not run for {back_s - stop.at_s:.0f} s"


def _is_unasked(evidence: Evidence, stop: Fact) -> bool:
    """Return whether `stop` hits a primary, or comes while other services leave the same node."""
    if stop.action == "Start":  # the scheduler has given it up
        return True
    plans = evidence.all(Kind.PLANNED, stop.at_s - 0.5, stop.at_s + 0.5, node=stop.node)
    moved = (plan for plan in plans if plan.target and not evidence.is_fence_device(plan))
    promoted = evidence.all(Kind.PLANNED, stop.at_s - 0.5, stop.at_s + 0.5, action="Promote")
    stopped = {plan.resource for plan in plans if plan.action == "Stop"}
    has_primary = stop.is_of_primary or any(plan.action == "Demote" for plan in plans)
    return has_primary or any(moved) or any(plan.resource in stopped for plan in promoted)


def _stops_by_return(
    evidence: Evidence, from_s: float, until_s: float
) -> dict[float, dict[str, Fact]]:
    """Return, by the time at which a start was planned, the stops that it ended."""
    stops: dict[str, Fact] = {}
    stops_by_return: dict[float, dict[str, Fact]] = {}
    for plan in evidence.all(Kind.PLANNED, from_s, until_s):
        if not is_of_service(plan):
            continue
        if plan.action in ("Stop", "Demote") or is_dropped(evidence, plan, until_s):
            stops.setdefault(plan.resource, plan)
        elif "blocked" not in plan.detail and plan.resource in stops:
            stop = stops.pop(plan.resource)
            if plan.at_s - stop.at_s >= LEAST_S or _stopped_for_quorum(evidence, stop, plan.at_s):
                at_s = next(
                    (earlier_s for earlier_s in stops_by_return if plan.at_s - earlier_s < LEAST_S),
                    plan.at_s,
                )
                stops_by_return.setdefault(at_s, {})[plan.resource] = stop
    return stops_by_return


def _stopped_for_quorum(evidence: Evidence, first: Fact, until_s: float) -> Chain:
    """Return the loss of quorum for which a service was stopped. The quorum may be back since."""
    same = {"resource": first.resource, "node": first.node}
    for plan in evidence.all(Kind.PLANNED, first.at_s, until_s, **same):
        if plan.action in ("Stop", "Demote") and plan.detail.endswith("no quorum"):
            return why_no_quorum(evidence, plan.at_s, plan.line.node)
    return Chain()


def _chains_by_cause(
    evidence: Evidence, down: dict[Outcome, str], from_s: float, until_s: float
) -> Iterator[Chain]:
    """Yield one chain for the resources in `down` that share a cause."""
    last = evidence.before(Kind.TRANSITION, until_s) or evidence.before(Kind.PLANNED, until_s)
    if last and shutdown_of(evidence, last.line.node, until_s + NOTICE_S):
        return  # the whole cluster was stopped
    by_cause: dict[tuple[Chain, str], list[Outcome]] = {}
    for outcome in down:
        cause = _why_outcome_is_down(evidence, outcome, from_s, until_s)
        by_cause.setdefault((cause, "" if cause else outcome.source), []).append(outcome)
    for (cause, _), same in by_cause.items():
        if not cause and all(_may_be_second_primary(evidence, outcome) for outcome in same):
            continue
        names = [outcome.resource for outcome in same]
        yield logged(f"{named(names)} {down[same[0]]}", same[0].line).of(*names).because(cause)


def _may_be_second_primary(evidence: Evidence, outcome: Outcome) -> bool:
    """Return whether `outcome` may be only that of one of two primaries.

    A primary goes with its node's shutdown, and nothing that needs it has stopped.
    """
    plan = fact_of(outcome.line)
    return bool(plan and plan.is_of_primary and shutdown_of(evidence, plan.node, plan.at_s))


def _why_outcome_is_down(
    evidence: Evidence, outcome: Outcome, from_s: float, until_s: float
) -> Chain:
    """Return why the resource of `outcome` is down."""
    name, source = outcome.resource, outcome.source
    cause = why_down(evidence, name, from_s, until_s)
    if cause and not cause.intended:
        return cause
    nodes = _nodes(evidence, until_s)
    others = [
        node for node in nodes if node != source and not is_in_standby(evidence, node, until_s)
    ]
    is_sent_away = bool(source) and is_in_standby(evidence, source, until_s)
    if _is_disabled(evidence, name, from_s, until_s) or (len(nodes) > 1 and not others):
        return replace(cause, intended=True)
    if cause and not is_sent_away:
        return cause
    by_logs = _why_no_node_took_over(evidence, outcome, others, from_s, until_s)
    if by_logs or cause or not is_sent_away:
        return by_logs or replace(cause, intended=False)
    text = f"no other node took over when {source} went into standby"
    return logged(text, outcome.line).because(cause)


def _nodes(evidence: Evidence, at_s: float) -> list[str]:
    """Return the nodes of the cluster at `at_s`, by the CIB or else by the logs."""
    site = evidence.site_at(at_s)
    named = (fact.node for kind in (Kind.ATTRIBUTE, Kind.PLANNED) for fact in evidence.all(kind))
    return sorted(site.cib.nodes if site and site.cib.nodes else {*evidence.names.values(), *named})


def _is_disabled(evidence: Evidence, name: str, from_s: float, until_s: float) -> bool:
    """Return whether the order was to stop this very service, or one that it needs."""
    if site := evidence.input_of(evidence.before(Kind.TRANSITION, until_s)):
        if name not in site.cib.resources:
            return True  # it was deleted
        needed = filter(None, map(site.cib.resources.get, needed_by(site, name)))
        return any(resource.meta["target-role"].is_("stopped") for resource in needed)
    return bool(evidence.first(Kind.DISABLED, from_s - 1, until_s))


def _why_no_node_took_over(
    evidence: Evidence, outcome: Outcome, others: list[str], from_s: float, until_s: float
) -> Chain:
    """Return what the logs have against the other nodes, where no input of the scheduler tells."""
    plans = evidence.all(Kind.PLANNED, from_s, until_s)
    primaries = {plan.resource for plan in plans if plan.is_of_primary}
    if namesakes := {name for name in primaries if outcome.resource in name}:
        primaries = namesakes
    primaries -= {other.resource for other in outcomes(evidence, from_s, until_s) if other.target}
    for node in (node for node in others if primaries and not _is_gone(evidence, node, until_s)):
        cause = why_unusable(evidence, node, until_s, primaries)
        if cause and not _is_too_late(evidence, cause, outcome, plans):
            return cause
        for name in sorted(primaries):
            if cause := _without_score(evidence, name, node, until_s):
                return cause
    if cause := why_outvoted(evidence, outcome.source, until_s, primaries or [outcome.resource]):
        return cause
    first = evidence.first(Kind.PLANNED, from_s, until_s, resource=outcome.resource)
    runs_again = evidence.first(Kind.PLANNED, until_s, until_s + LEAST_S, resource=outcome.resource)
    if first and runs_again and (cause := _stopped_for_quorum(evidence, first, until_s)):
        return cause
    change = first and changed_attribute(evidence, first)
    return (
        attribute_change_chain(evidence, change)
        if change and change.resource != "standby"
        else Chain()
    )


def _is_too_late(evidence: Evidence, cause: Chain, outcome: Outcome, plans: list[Fact]) -> bool:
    """Return whether `cause` came after `plans` stopped the resource of `outcome`.

    Such a cause cannot explain the stop.
    """
    plans_of_resource = (plan for plan in plans if plan.resource == outcome.resource)
    stop = next(
        (
            plan
            for plan in plans_of_resource
            if plan.action in ("Stop", "Demote") and plan.node == outcome.source
        ),
        None,
    )
    at_s = cause.links[0].at_s or 0
    return bool(stop and at_s > stop.at_s + 1 and not _is_gone(evidence, stop.node, at_s))


def _is_gone(evidence: Evidence, node: str, at_s: float) -> bool:
    """Return whether `node` has left the cluster, and is not back at `at_s`."""
    loss = evidence.before(Kind.LOST, at_s, node=node)
    return bool(loss and not evidence.first(Kind.JOINED, loss.at_s, at_s, node=node))


def _without_score(evidence: Evidence, name: str, node: str, at_s: float) -> Chain:
    """Return that resource `name` has no promotion score on `node`, if the log says so."""
    score = evidence.before(Kind.ATTRIBUTE, at_s, node=node, resource=f"master-{name}")
    if not score or not score.detail.startswith(("-", "0", "(")):
        return Chain()
    text = f"the promotion score of {name} on {node} was {score.detail}"
    return logged(text, score.line, f"Check the replication of {name} to {node}.")

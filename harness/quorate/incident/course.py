"""The course of an incident: how long each step took, and what became of each resource."""

from collections.abc import Iterable, Iterator
from math import inf
from typing import Literal, NamedTuple

from quorate.incident.corosync.membership import node_losses
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.replicas import CONNECTED, PEER_IS_OUT
from quorate.incident.resources.operations import NOUNS
from quorate.incident.spans import DETECTION_S, LAST_S, NOTICE_S, SLACK_S
from quorate.site.pacemaker import cib_status
from quorate.site.read.source import Place

Result = Literal["ok", "failed", "unknown"]
ARRIVALS = ("start", "promote", "migrate_from")


class Step(NamedTuple):
    """A detection, a fencing, an operation of a resource, or a handler or a resync of DRBD."""

    what: str
    subject: str
    node: str
    from_s: float
    until_s: float
    result: Result
    place: Place


class Outcome(NamedTuple):
    """Where a resource was before an incident, and after it."""

    resource: str
    source: str
    target: str
    """Empty if it stayed down, or if the logs end before its start."""
    is_down: bool
    line: Line


def steps_taken(evidence: Evidence, from_s: float, until_s: float) -> list[Step]:
    """Return the steps that began in a period."""
    taken = [*_detections(evidence, from_s, until_s), *_drbd_steps(evidence, from_s, until_s)]
    busy_s: dict[tuple[str, str, str], float] = {}
    for kind in (Kind.FENCE_ASKED, Kind.BEGUN):
        for fact in evidence.all(kind, from_s, until_s):
            key = fact.node, fact.resource, fact.action
            if fact.action in ("monitor", "probe") or fact.at_s <= busy_s.get(key, from_s - 1):
                continue
            end, result = _end_of_step(evidence, fact, until_s)
            repeats_s = 0 if result == "failed" else SLACK_S  # other logs report the same step
            busy_s[key] = max(end.at_s, fact.at_s + repeats_s)
            what = NOUNS.get(fact.action, fact.action) if fact.resource else "fencing"
            period = fact.at_s, max(fact.at_s, end.at_s)
            taken.append(
                Step(what, fact.resource or fact.node, fact.node, *period, result, end.line.place)
            )
    return sorted(taken, key=lambda step: step.from_s)


def _detections(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Step]:
    """Yield, for each lost node, the time from the first sign until Corosync dropped it."""
    for loss in node_losses(evidence, from_s, until_s):
        witness, at_s = loss.line.node, loss.at_s
        if evidence.first(Kind.FENCE_ASKED, at_s - LAST_S, at_s - SLACK_S, node=loss.node):
            continue  # it left because it was fenced
        if token := evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S, node=witness):
            first = evidence.before(Kind.LINK_DOWN, token.at_s, NOTICE_S, node=witness) or token
            period = min(first.at_s, token.at_s, loss.at_s), loss.at_s
            yield Step("detection", loss.node, loss.node, *period, "ok", loss.line.place)


def _drbd_steps(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Step]:
    """Yield the calls of DRBD's fence-peer handler, and its resyncs."""

    def step(what: str, begin: Fact, end: Fact | None, *, is_good: bool) -> Step:
        """Return the step `what` from `begin` to `end`. Without an end, its result is unknown."""
        result: Result = "unknown" if not end else "ok" if is_good else "failed"
        period = begin.at_s, (end or begin).at_s
        return Step(what, begin.resource, begin.node, *period, result, (end or begin).line.place)

    for call in evidence.all(Kind.HANDLER, from_s, until_s):
        end = evidence.first(Kind.HANDLED, call.at_s, node=call.node, resource=call.resource)
        yield step("fence-peer", call, end, is_good=bool(end and end.detail in PEER_IS_OUT))
    for begin in evidence.all(Kind.REPLICA, from_s, until_s, detail="SyncTarget"):
        same = {"node": begin.node, "resource": begin.resource, "former": "SyncTarget"}
        end = evidence.first(Kind.REPLICA, begin.at_s, inf, **same)
        yield step("resync", begin, end, is_good=bool(end and end.detail in CONNECTED))


def _end_of_step(evidence: Evidence, begun: Fact, until_s: float) -> tuple[Fact, Result]:
    """Return the fact that ends the operation or the fencing `begun`, and its result."""
    same = {"node": begun.node, "resource": begun.resource, "action": begun.action}
    good, bad = (Kind.SUCCEEDED, Kind.FAILED) if begun.resource else (Kind.FENCED, Kind.NOT_FENCED)
    for kind in (Kind.JOINED, Kind.BOOTED) if begun.resource else ():
        again = evidence.first(kind, begun.at_s + SLACK_S, until_s, node=begun.node)
        until_s = again.at_s if again else until_s
    is_remote = begun.resource and begun.line.node != begun.node
    for from_s in (begun.at_s, begun.at_s - (SLACK_S if is_remote else 0)):
        ends = filter(None, (evidence.first(kind, from_s, until_s, **same) for kind in (good, bad)))
        if end := min(ends, key=lambda fact: fact.at_s, default=None):
            return end, "ok" if end.kind is good else "failed"
    return begun, "unknown"


def outcomes(evidence: Evidence, from_s: float, until_s: float) -> list[Outcome]:
    """Return what became of each resource that was disturbed in the period.

    Of a clone, only the promoted role counts.
    """
    firsts: dict[str, Fact] = {}
    for fact in sorted(_disturbances(evidence, from_s, until_s), key=lambda fact: fact.at_s):
        first = firsts.setdefault(fact.resource, fact)
        if not first.node and fact.at_s - first.at_s < SLACK_S:
            firsts[fact.resource] = first._replace(node=fact.node)
    services = (fact for fact in firsts.values() if not evidence.is_fence_device(fact))
    outcome_by_fact = {fact: _outcome_of(evidence, fact, until_s) for fact in services}
    return [
        outcome
        for fact, outcome in outcome_by_fact.items()
        if not (outcome.is_down and _has_second_primary(evidence, fact, outcome_by_fact.values()))
    ]


def _has_second_primary(evidence: Evidence, plan: Fact, others: Iterable[Outcome]) -> bool:
    """Return whether the resource of `plan` may be promoted on several nodes.

    Without a CIB, a service that started without a promotion has to tell.
    """
    site = evidence.site_at(plan.at_s)
    if site and (resource := site.cib.resources.get(plan.resource)):
        return resource.meta["promoted-max"].number > 1
    return plan.is_of_primary and any(outcome.target for outcome in others)


def is_of_service(plan: Fact) -> bool:
    """Return whether a plan is about a plain resource, or about the promoted role of a clone."""
    return plan.is_of_primary or f"{plan.resource}:" not in plan.line.text


def _disturbances(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Fact]:
    """Yield each sign that a service was stopped, started or moved."""
    plans = evidence.all(Kind.PLANNED, from_s, until_s)
    for plan in plans:
        if is_of_service(plan):
            yield plan._replace(node="") if plan.action in ("Start", "Promote") else plan
    planned = {plan.resource for plan in plans}
    yield from (
        loss
        for loss in _resources_of_lost_nodes(evidence, from_s, until_s)
        if loss.resource not in planned
    )
    if not plans:
        results = evidence.all(Kind.SUCCEEDED, from_s, until_s)  # only the DC logs its plans
        yield from (result._replace(node="") for result in results if result.action in ARRIVALS)


def _resources_of_lost_nodes(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Fact]:
    """Yield what ran on a lost node. If it is not managed, no plan names it."""
    for loss in node_losses(evidence, from_s, until_s):
        transition = evidence.first(Kind.TRANSITION, loss.at_s - SLACK_S, until_s)
        if transition and (site := evidence.input_of(transition)):
            for name, node in sorted(cib_status.running(site.cib.root)):
                resource = site.cib.resources.get(name)
                if node == loss.node != transition.node and resource and not resource.is_clone:
                    yield loss._replace(resource=name)


def _outcome_of(evidence: Evidence, first: Fact, until_s: float) -> Outcome:
    """Return what became of the resource whose first disturbance is `first`."""
    name, actions = first.resource, ("promote",) if first.is_of_primary else ARRIVALS
    plans = evidence.all(Kind.PLANNED, first.at_s, until_s, resource=name)
    plans = [plan for plan in plans if plan.is_of_primary == first.is_of_primary]
    last = [
        candidate for candidate in plans if plans[-1].at_s - candidate.at_s < 0.5
    ]  # in any order
    plan = next(
        (candidate for candidate in last if candidate.action == "Promote"),
        last[-1] if last else first,
    )
    for kind in (Kind.SUCCEEDED, Kind.BEGUN):
        facts = evidence.all(kind, plan.at_s - 0.5, until_s, resource=name)
        for arrival in [fact for fact in facts if fact.action in actions][-1:]:
            end, result = _end_of_step(evidence, arrival, until_s)
            if result == "failed":
                return Outcome(name, first.node, "", True, end.line)
            is_done = result == "ok" or evidence.first(Kind.COMPLETE, arrival.at_s, until_s)
            if plan.action != "Stop" or arrival.at_s > plan.at_s:
                return Outcome(name, first.node, arrival.node if is_done else "", False, end.line)
    fencing_failed = evidence.first(Kind.NOT_FENCED, first.at_s, until_s)
    waits_for_fencing = fencing_failed and not evidence.first(Kind.FENCED, plan.at_s, until_s)
    is_planned = plan.action in ("Stop", "Demote", "") or "blocked" in plan.detail
    is_planned = is_planned or is_dropped(evidence, plan, until_s)
    is_down = is_planned or waits_for_fencing or evidence.first(Kind.FAILED, plan.at_s, until_s)
    return Outcome(name, first.node, "", bool(is_down), plan.line)


def is_dropped(evidence: Evidence, plan: Fact, until_s: float) -> bool:
    """Return whether the next transition gave up the start in `plan`, leaving it stopped.

    The scheduler logs nothing about that. Only the target's own log shows that no start came.
    """
    name, at_s, target = plan.resource, plan.at_s, plan.target or plan.node
    transition = evidence.first(Kind.TRANSITION, at_s, at_s + SLACK_S)
    later = transition and evidence.first(Kind.TRANSITION, transition.at_s + 0.001, until_s)
    if (
        not (transition and later)
        or plan.action not in ("Start", "Move")
        or f"{name}:" in plan.line.text
    ):
        return False
    has_log = evidence.programs(target) & {"pacemaker-controld", "crmd"}
    is_renewed = evidence.first(Kind.PLANNED, transition.at_s + 0.001, later.at_s, resource=name)
    if is_renewed or not (has_log and evidence.lines(target, later.at_s)):
        return False
    period = at_s - SLACK_S, later.at_s + SLACK_S
    kinds = Kind.BEGUN, Kind.SUCCEEDED
    done = {fact.action for kind in kinds for fact in evidence.all(kind, *period, resource=name)}
    has_left = "stop" in done or evidence.first(Kind.FENCED, *period, node=plan.node)
    return done.isdisjoint((*ARRIVALS, "probe")) and bool(plan.action == "Start" or has_left)

"""The incidents in some evidence, each with the chains of all that went wrong in it."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import chain as joined
from math import inf

from quorate.incident.chain import Chain, Link, logged, not_found
from quorate.incident.course import Outcome, Step, outcomes, steps
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.fencing import fencing_is_off, why_fenced, why_not_fenced
from quorate.incident.membership import losses, shutdown_of, why_died, why_lost
from quorate.incident.messages import Fact, Kind
from quorate.incident.misfires import misfire
from quorate.incident.moves import moves, why_moved
from quorate.incident.operations import failures, why_failed
from quorate.incident.placement import why_down
from quorate.site.unchecked import named

IDLE_S, BUSY_S = 60.0, 600.0
"""So long a silence ends an incident: if Pacemaker has finished, and if it may still be waiting."""
BACKGROUND = (Kind.ATTRIBUTE, Kind.STALLED, Kind.KILLED, Kind.INTERFACE_DOWN, Kind.BOOTED)
EVENTS = (Kind.LOST, Kind.FENCED, Kind.BEGUN, Kind.FAILED, Kind.DIED, Kind.SPLIT_BRAIN)
WAITING = (Kind.BEGUN, Kind.FENCE_ASKED, Kind.FENCE_DELAYED, Kind.UNCLEAN, Kind.TOKEN_LOST)


@dataclass(frozen=True)
class Incident:
    """Trouble, from its first sign until the cluster came to rest."""

    first: Link
    from_s: float
    until_s: float
    chains: list[Chain]
    """The gravest first."""
    steps: list[Step]
    outcomes: list[Outcome]


def incidents(evidence: Evidence, from_s: float = -inf, until_s: float = inf) -> Iterator[Incident]:
    """Yield them, the newest first. What the administrator has ordered, and went well, is none."""
    for begin_s, end_s in [*_with_news(evidence)][::-1]:
        if begin_s <= until_s and end_s >= from_s and (found := chains(evidence, begin_s, end_s)):
            yield _incident(evidence, found, begin_s, end_s)


def _with_news(evidence: Evidence) -> Iterator[tuple[float, float]]:
    """Leave out the episodes in which the scheduler only repeats itself, every 15 minutes."""
    known: set[tuple[object, ...]] = set()
    for period in _episodes(evidence.facts):
        facts = {(k, f.node, f.resource, f.action) for k in Kind for f in evidence.all(k, *period)}
        if facts - known or any(evidence.first(kind, *period) for kind in EVENTS):
            yield period
        known |= facts


def _episodes(facts: Iterable[Fact]) -> list[tuple[float, float]]:
    found: list[tuple[float, float]] = []
    waits: set[tuple[str, str]] = set()
    for fact in (fact for fact in facts if fact.kind not in BACKGROUND):
        if found and fact.at_s - found[-1][1] <= (BUSY_S if waits else IDLE_S):
            found[-1] = found[-1][0], fact.at_s
        else:
            found.append((fact.at_s, fact.at_s))
            waits.clear()
        if fact.kind in WAITING and fact.action not in ("monitor", "probe"):
            waits.add((fact.node, fact.resource))
        elif fact.kind in (Kind.SUCCEEDED, Kind.FAILED, Kind.FENCED):
            waits.discard((fact.node, fact.resource))
        elif fact.kind is Kind.IDLE:
            waits.clear()
    return found


def _incident(evidence: Evidence, found: list[Chain], from_s: float, until_s: float) -> Incident:
    """It begins with its first link, or with the step that led to it."""
    links = [link for chain in found for link in chain.links[::-1]]
    recent = [link for link in links if (link.at_s or 0) >= from_s - IDLE_S] or links[-1:]
    first = min(recent, key=lambda link: link.at_s or from_s)
    at_s = first.at_s or from_s
    taken = [step for step in steps(evidence, from_s, until_s) if step.until_s >= at_s - 0.5]
    begin_s = min([at_s, *(step.from_s for step in taken)])
    end_s = max([*(link.at_s or at_s for link in recent), *(step.until_s for step in taken)])
    return Incident(first, begin_s, end_s, found, taken, outcomes(evidence, begin_s - 0.5, until_s))


def chains(evidence: Evidence, from_s: float, until_s: float) -> list[Chain]:
    """Return what went wrong in a period, the gravest first. No chain is a part of another one."""
    others = [
        chain
        for find in (_of_data, _of_misfires, _of_fencing, _of_operations, _of_nodes, _of_moves)
        for chain in find(evidence, from_s, until_s)
        if chain
    ]
    is_forced = any(not c.intended or c.links[0].text.endswith("fenced") for c in others)
    down = [
        chain
        for chain in _of_resources(evidence, from_s, until_s)
        if is_forced or (chain.cause and not chain.intended)
    ]
    others = [c for c in others if not c.intended or c.links[0].text.endswith("fenced")]
    found: list[Chain] = []
    stated: set[str] = set()
    for chain in joined((c for c in down if c.cause), others, (c for c in down if not c.cause)):
        if chain.links[0].text not in stated or chain.links[-1].text not in stated:
            found.append(chain)
            stated.update(link.text for link in chain.links)
    return found


def _of_resources(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield one chain for all resources that are down for one reason."""
    last = evidence.before(Kind.TRANSITION, until_s)
    if last and shutdown_of(evidence, last.node, until_s):
        return  # the whole cluster was stopped
    by_cause: dict[Chain, list[Outcome]] = {}
    for outcome in outcomes(evidence, from_s, until_s):
        if outcome.is_down:
            cause = why_down(evidence, outcome.resource, from_s, until_s)
            by_cause.setdefault(cause, []).append(outcome)
    for cause, down in by_cause.items():
        names = named([outcome.resource for outcome in down])
        yield logged(f"{names} stayed down", down[0].line).because(cause)


def _of_data(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    for fact in evidence.all(Kind.SPLIT_BRAIN, from_s, until_s)[:1]:
        fix = "Decide which replica to discard, and connect it with --discard-my-data."
        cause = fencing_is_off(evidence, fact.at_s)
        cause = cause or not_found(
            "both kernel logs from the time when the replicas lost each other"
        )
        yield logged(f"{fact.detail} had a split brain", fact.line, fix).because(cause).then(fix)
    for fact in evidence.all(Kind.ACTIVE_TWICE, from_s, until_s):
        if not failures(evidence, from_s, fact.at_s + SLACK_S, resource=fact.resource):
            effect = logged(f"{fact.resource} was active on several nodes", fact.line)
            cause = fencing_is_off(evidence, fact.at_s)
            yield effect.because(cause or not_found("what else starts it: systemd, libvirt, cron"))


def _of_misfires(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    return (misfire(evidence, node, from_s, until_s) for node in sorted({*evidence.names.values()}))


def _of_fencing(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    done = evidence.all(Kind.FENCED, from_s, until_s)
    fenced = {fact.node for fact in done}
    kinds = (Kind.UNCLEAN, Kind.FENCE_ASKED, Kind.NOT_FENCED, Kind.DEVICE_FAILED)
    wanted: dict[str, Fact] = {}
    for fact in (fact for kind in kinds for fact in evidence.all(kind, from_s, until_s)):
        if fact.node in fenced or fact.line.node not in fenced:  # not the loser of a fence race
            wanted.setdefault(fact.node, fact)
    unfenced = [node for node in wanted if node not in fenced]
    yield from (why_not_fenced(evidence, node, from_s, until_s) for node in unfenced)
    for fact in done:
        if fact is evidence.first(Kind.FENCED, fact.at_s - 5 * SLACK_S, node=fact.node):
            yield why_fenced(evidence, fact)
            yield why_not_fenced(evidence, fact.node, from_s, fact.at_s)
    yield from (why_fenced(evidence, wanted[n]) for n in unfenced if wanted[n].kind in kinds[:2])


def _of_operations(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    firsts: dict[tuple[str, str, str], Fact] = {}
    for fact in failures(evidence, from_s, until_s):
        firsts.setdefault((fact.resource, fact.node, fact.action), fact)
    for fact in sorted(firsts.values(), key=lambda fact: fact.action != "stop"):
        yield why_failed(evidence, fact)


def _of_nodes(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    kinds = (Kind.FENCED, Kind.FENCE_ASKED)
    fenced = {fact.node for kind in kinds for fact in evidence.all(kind, from_s, until_s)}
    for loss in losses(evidence, from_s, until_s):
        if fenced.isdisjoint((loss.node, loss.line.node)):
            yield why_lost(evidence, loss)
    for kind in (Kind.DIED, Kind.CRASHED):
        firsts = {fact.node: fact for fact in evidence.all(kind, from_s, until_s)[::-1]}
        yield from (why_died(evidence, f) for node, f in firsts.items() if node not in fenced)


def _of_moves(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield one chain for the resources that move together. A move may take several transitions."""
    last: dict[str, str] = {}
    causes: set[tuple[Link, ...]] = set()
    for plan in moves(evidence, from_s, until_s):
        if plan.target != last.get(plan.resource) and not evidence.is_fence_device(plan):
            last[plan.resource] = plan.target
            if (chain := why_moved(evidence, plan)) and chain.cause.links not in causes:
                causes.add(chain.cause.links)
                yield chain

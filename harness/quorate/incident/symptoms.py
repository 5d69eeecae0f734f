"""All that went wrong in a period, each with its chain."""

from collections.abc import Iterator
from dataclasses import replace
from itertools import chain as joined

from quorate.incident import words
from quorate.incident.beginning import changed_attribute
from quorate.incident.chain import Chain, Link, logged, not_found
from quorate.incident.copies import two_copies
from quorate.incident.course import Outcome, outcomes
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.fencing import fencing_is_off, why_fenced, why_not_fenced
from quorate.incident.membership import losses, pause, shutdown_of, why_died, why_lost
from quorate.incident.messages import Fact, Kind
from quorate.incident.misfires import misfire
from quorate.incident.moves import moves, why_moved
from quorate.incident.operations import failures, why_failed
from quorate.incident.placement import why_down
from quorate.site.unchecked import named


def chains(evidence: Evidence, from_s: float, until_s: float) -> list[Chain]:
    """Return what went wrong in a period, the gravest first. No chain is a part of another one."""
    period = evidence, from_s, until_s
    others = [
        *two_copies(*period),
        *(replace(c, of_node=True) for c in (*_of_misfires(*period), *_of_fencing(*period)) if c),
        *_of_operations(*period),
        *(replace(c, of_node=True) for c in _of_nodes(*period) if not c.intended),
        *_of_outcasts(*period),
        *_of_moves(*period),
    ]
    changes = (changed_attribute(evidence, p) for p in evidence.all(Kind.PLANNED, from_s, until_s))
    is_reported = any(change and change.resource != "standby" for change in changes)
    down = [
        chain
        for chain in _of_resources(evidence, from_s, until_s)
        if others or ((chain.cause or is_reported) and not chain.intended)
    ]
    found: list[Chain] = []
    stated: set[str] = set()
    for chain in joined((c for c in down if c.cause), others, (c for c in down if not c.cause)):
        if chain.links[0].text not in stated or chain.links[-1].text not in stated:
            found.append(chain)
            stated.update(link.text for link in chain.links)
    return found or [*_of_fragments(evidence, from_s, until_s)]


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
            yield why_lost(evidence, loss).then(fencing_is_off(evidence, loss.at_s).fix)
    for kind in (Kind.DIED, Kind.CRASHED):
        firsts = {fact.node: fact for fact in evidence.all(kind, from_s, until_s)[::-1]}
        yield from (why_died(evidence, f) for node, f in firsts.items() if node not in fenced)


def _of_outcasts(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    for fact in evidence.all(Kind.SURVIVED, from_s, until_s):
        fix = "If its fence device cuts power, check the plug, and delay Corosync's start at boot."
        cause = logged("it was a member when its own fencing was confirmed", fact.line, fix)
        yield logged(f"Pacemaker on {fact.node} stopped itself", fact.line).because(cause)


def _of_fragments(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield trouble whose result is not in the logs, as in an excerpt or in corosync.log alone."""
    if not (evidence.all(Kind.SUCCEEDED) or evidence.all(Kind.LOST)):
        for fact in evidence.all(Kind.AGENT_ERROR, from_s, until_s)[:1]:
            effect = logged(f"{fact.resource} on {fact.node} failed", fact.line)
            line = fact.line._replace(program=words.AGENT, text=fact.detail)
            yield effect.because(words.quoted(evidence, line, "Check its address and login."))
        for fact in evidence.all(Kind.DROPPED, from_s, until_s)[:1]:
            effect = logged(f"{fact.node} lost the node with the id {fact.detail}", fact.line)
            yield effect.because(
                pause(evidence, fact, from_s) or not_found("the journal of each node")
            )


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

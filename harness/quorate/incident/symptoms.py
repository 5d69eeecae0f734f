"""All that went wrong in a period, each with its chain."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from quorate.incident.chain import Chain, Link, logged
from quorate.incident.corosync.membership import node_losses, shutdown_of, why_lost
from quorate.incident.corosync.misfires import misfire
from quorate.incident.corosync.quorum import lasting_losses_of_quorum, why_no_quorum
from quorate.incident.corosync.rings import dropped_members, lost_rings
from quorate.incident.drbd.losses import lost_redundancy, read_only_file_systems
from quorate.incident.drbd.promotion import lone_replicas
from quorate.incident.errors import errors_without_result, unexplained_errors
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import fencing_is_off, why_fenced, why_not_fenced
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.boots import unannounced_boots
from quorate.incident.node.deaths import death_of, pause_s, why_died, why_paused
from quorate.incident.pacemaker.copies import two_copies, unequal_replicas
from quorate.incident.pacemaker.lost_actions import lost_actions
from quorate.incident.pacemaker.moves import planned_moves, why_moved
from quorate.incident.pacemaker.outages import interruptions, outages
from quorate.incident.resources.guests import lost_vms
from quorate.incident.resources.operations import failures, why_barred, why_failed
from quorate.incident.spans import REPLY_S, SLACK_S

LONG_PAUSE_S = 2.0
"""A shorter pause of Corosync without any effect is no incident."""


def chains(evidence: Evidence, from_s: float, until_s: float) -> list[Chain]:
    """Return a chain for each trouble that hit services or nodes in the period, gravest first.

    No chain is a part of another.
    """
    period = evidence, from_s, until_s
    fencings = [*_misfire_chains(*period), *_fencing_chains(*period)]
    lost_nodes = [chain for chain in _lost_node_chains(*period) if not chain.intended]
    others = [
        *two_copies(*period),
        *(replace(chain, of_node=True) for chain in fencings if chain),
        *_failed_operation_chains(*period),
        *(replace(chain, of_node=True) for chain in lost_actions(*period)),
        *(replace(chain, of_node=True) for chain in lost_nodes),
        *_outcast_chains(*period),
        *_move_chains(*period),
    ]
    down = [chain for chain in outages(*period) if others or not chain.intended]
    down_with_cause = [chain for chain in down if chain.cause]
    down_without_cause = [chain for chain in down if not chain.cause]
    return _distinct_chains([*down_with_cause, *others, *down_without_cause])


def all_chains(evidence: Evidence, from_s: float, until_s: float) -> list[Chain]:
    """Return the chains of grave trouble, then of trouble that passed or hit no service yet.

    A test causes such trouble on purpose, so it is no cause of a failed test.
    """
    period = evidence, from_s, until_s
    grave = collected = _distinct_chains([*chains(*period), *interruptions(*period)])
    of_drbd = lost_redundancy, unequal_replicas, lone_replicas
    for search in (
        read_only_file_systems,
        lasting_losses_of_quorum,
        lost_vms,
        *of_drbd,
        unannounced_boots,
    ):
        collected = _distinct_chains(
            [
                *collected,
                *(chain for chain in search(*period) if not _is_covered_by(chain, collected)),
            ]
        )
    for search in (dropped_members, lost_rings, _pause_chains, unexplained_errors):
        collected = collected or _distinct_chains(search(*period))
    collected = [*collected, *errors_without_result(*period, collected)]
    return [*grave, *(replace(chain, is_lesser=True) for chain in collected[len(grave) :])]


def _distinct_chains(chains: Iterable[Chain]) -> list[Chain]:
    """Return `chains` without those whose effect and first cause an earlier one has stated."""
    distinct: list[Chain] = []
    stated: set[str] = set()
    for chain in chains:
        if chain.links[0].text not in stated or chain.links[-1].text not in stated:
            distinct.append(chain)
            stated.update(link.text for link in chain.links)
    return distinct


def _is_covered_by(chain: Chain, others: list[Chain]) -> bool:
    """Return whether one of `others` has the effect of `chain`, or its victims and its cause."""
    root, hit = chain.links[-1].text, {*chain.links[0].about}
    same = (other.links[0] for other in others if other.links[-1].text == root)
    is_link = any(link.place == chain.place for other in others for link in other.links)
    return is_link or any(hit and hit <= {*effect.about} for effect in same)


def _pause_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of Corosync's longest pause, if that is long."""
    longest = max(evidence.all(Kind.PAUSED, from_s, until_s), key=pause_s, default=None)
    if longest and pause_s(longest) >= LONG_PAUSE_S:
        yield why_paused(evidence, longest)


def _misfire_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield, for each node, the chain of a fencing that hit it by mistake, or an empty one."""
    return (misfire(evidence, node, from_s, until_s) for node in sorted({*evidence.names.values()}))


def _fencing_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield why each node was fenced, or had to be, and why a fencing failed."""
    done = evidence.all(Kind.FENCED, from_s, until_s)
    fenced = {fact.node for fact in done}
    kinds = (
        Kind.UNCLEAN,
        Kind.FENCE_ASKED,
        Kind.FENCE_RELAYED,
        Kind.NOT_FENCED,
        Kind.DEVICE_FAILED,
    )
    wanted: dict[str, Fact] = {}
    for fact in (fact for kind in kinds for fact in evidence.all(kind, from_s, until_s)):
        is_by_id = fact.node.isdigit() and fenced - {fact.node}  # as DLM asks for it
        is_of_loser = fact.node not in fenced and fact.line.node in fenced  # of a fence race
        if not (is_by_id or is_of_loser):
            wanted.setdefault(fact.node, fact)
    unfenced = [node for node in wanted if node not in fenced]
    yield from (why_not_fenced(evidence, node, from_s, until_s) for node in unfenced)
    for fact in done:
        if fact is evidence.first(Kind.FENCED, fact.at_s - REPLY_S, node=fact.node):
            yield why_fenced(evidence, fact)
            yield why_not_fenced(evidence, fact.node, from_s, fact.at_s)
    yield from (
        why_fenced(evidence, wanted[node]) for node in unfenced if wanted[node].kind in kinds[:3]
    )


def _failed_operation_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each failed operation once; the stops first."""
    firsts: dict[tuple[str, str, str], Fact] = {}
    for fact in failures(evidence, from_s, until_s):
        firsts.setdefault((fact.resource, fact.node, fact.action), fact)
    for fact in sorted(firsts.values(), key=lambda fact: fact.action != "stop"):
        bars = evidence.all(Kind.BARRED, from_s, until_s, node=fact.node)
        bars = [bar for bar in bars if fact.resource in bar.resource]  # or in the name of its clone
        if fact.kind is Kind.FAILED_EARLIER and bars:
            yield why_barred(evidence, bars[0], fact.resource, until_s)
        else:
            yield why_failed(evidence, fact)


def _lost_node_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each node that left or lost a daemon, and was not fenced."""
    kinds = (Kind.FENCED, Kind.FENCE_ASKED)
    fenced = {fact.node for kind in kinds for fact in evidence.all(kind, from_s, until_s)}
    for loss in node_losses(evidence, from_s, until_s):
        is_fenced = loss.node in fenced and not _has_rejoined(evidence, loss, until_s)
        if not is_fenced and loss.line.node not in fenced:
            chain = _as_split(evidence, why_lost(evidence, loss), loss)
            yield chain.then(fencing_is_off(evidence, loss.at_s).advice)
    gone = fenced | {loss.node for loss in node_losses(evidence, from_s, until_s)}
    for node in sorted({*evidence.names.values()} - fenced):
        death = death_of(evidence, node, from_s, until_s)
        if death and not shutdown_of(evidence, node, death.at_s - SLACK_S):
            gone.add(node)
            yield why_died(evidence, death).of(node)
    for fact in evidence.all(Kind.UNEXPECTED, from_s, until_s):
        is_explained = evidence.first(Kind.UNCLEAN, from_s, until_s, node=fact.node)
        if not is_explained and gone.isdisjoint((fact.node, fact.line.node)):
            gone.add(fact.node)
            yield why_lost(evidence, fact)


def _as_split(evidence: Evidence, chain: Chain, loss: Fact) -> Chain:
    """Return `chain` with "the cluster split" as its effect, if no side has quorum at `loss`.

    All losses of that cut then have one effect.
    """
    ends = next((link.about for link in chain.links if link.topic == "cut"), ())
    known = [node for node in ends if evidence.lines(node)]
    if len(known) < 2 or not all(why_no_quorum(evidence, loss.at_s + 1, node) for node in known):
        return chain
    effect = logged("the cluster split, and no side has quorum", loss.line)
    return effect.of(*ends).because(chain.cause)


def _has_rejoined(evidence: Evidence, loss: Fact, until_s: float) -> bool:
    """Return whether the node of `loss` has joined between its last fencing and that loss."""
    kinds = (Kind.FENCED, Kind.FENCE_ASKED)
    last_s = max(
        fact.at_s for kind in kinds for fact in evidence.all(kind, until_s=until_s, node=loss.node)
    )
    return bool(evidence.first(Kind.JOINED, last_s + SLACK_S, loss.at_s, node=loss.node))


def _outcast_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each Pacemaker that stopped after it had learnt of its own fencing."""
    for fact in evidence.all(Kind.SURVIVED, from_s, until_s):
        fix = (
            "If its fence device cuts power, check the plug, and delay Corosync's start at boot. "
            "With SBD, set SBD_DELAY_START."
        )
        cause = logged("it was a member when its own fencing was confirmed", fact.line, fix)
        yield logged(f"Pacemaker on {fact.node} stopped itself", fact.line).because(cause)


def _move_chains(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield one chain for the resources that move together. A move may take several transitions."""
    last: dict[str, str] = {}
    causes: set[tuple[Link, ...]] = set()
    for plan in planned_moves(evidence, from_s, until_s):
        if plan.target != last.get(plan.resource) and not evidence.is_fence_device(plan):
            last[plan.resource] = plan.target
            if (chain := why_moved(evidence, plan)) and chain.cause.links not in causes:
                causes.add(chain.cause.links)
                yield chain

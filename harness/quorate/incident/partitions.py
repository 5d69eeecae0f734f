"""Whose word counts when the cluster is split. A node that is cut off speaks only for itself."""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from operator import attrgetter

from quorate.incident.messages import Fact, Kind
from quorate.incident.spans import STEP_S

TOGETHER_S, FENCED_S = 30.0, 300.0
"""Within these times both sides notice a split, and the loser is fenced."""
DECISIONS = (Kind.PLANNED, Kind.TRANSITION)
TIME = attrgetter("at_s")


def drop_minority_decisions(facts: list[Fact]) -> list[Fact]:
    """Return `facts` without the plans of a split's losing side.

    The nodes which that side reports as lost are only out of its sight.
    """
    void = {*_plans_before_fencing(facts), *_plans_without_quorum(facts)}
    views = {*_losses_seen_by_outcasts(facts)}
    valid_facts = (fact for fact in facts if fact.kind not in DECISIONS or fact not in void)
    return [
        fact._replace(kind=Kind.OUT_OF_SIGHT) if fact.kind is Kind.LOST and fact in views else fact
        for fact in valid_facts
    ]


def _plans_before_fencing(facts: Sequence[Fact]) -> Iterator[Fact]:
    """Yield what a lost node has planned before it was fenced."""
    plans: dict[str, list[Fact]] = {}
    for fact in facts:
        if fact.kind is Kind.LOST:
            plans.setdefault(fact.node, [])
        elif fact.kind is Kind.JOINED:
            plans.pop(fact.node, None)
        elif fact.kind is Kind.FENCED:
            yield from plans.pop(fact.node, ())
        elif fact.kind in DECISIONS and fact.line.node in plans:
            plans[fact.line.node].append(fact)


def _plans_without_quorum(facts: Sequence[Fact]) -> Iterator[Fact]:
    """Yield what a node has planned without quorum, while one that saw it go still had it."""
    alone: set[str] = set()
    survivors: dict[str, set[str]] = defaultdict(set)
    for fact in facts:
        kind, node, witness = fact.kind, fact.node, fact.line.node
        if kind in (Kind.NO_QUORUM, Kind.SHUTDOWN, Kind.FENCED, Kind.BOOTED):
            for others in survivors.values():
                others.discard(node)
        if kind is Kind.NO_QUORUM:
            alone.add(node)
        elif kind is Kind.QUORUM:
            alone.discard(node)
        elif kind in (Kind.LOST, Kind.FENCED) and witness not in (node, *alone):
            survivors[node].add(witness)
        elif kind is Kind.JOINED and witness != node:
            survivors.pop(node, None)
        elif kind in DECISIONS and witness in alone and survivors[witness]:
            yield fact


def _losses_seen_by_outcasts(facts: Sequence[Fact]) -> Iterator[Fact]:
    """Yield the losses that a node reports when it is the one that was cut off."""
    by_kind_and_node: dict[tuple[Kind, str], list[Fact]] = defaultdict(list)
    for fact in facts:
        by_kind_and_node[fact.kind, fact.node].append(fact)
    losses = [fact for fact in facts if fact.kind is Kind.LOST]
    speakers = {fact.line.node for fact in facts}

    def is_loser(node: str, at_s: float) -> bool:
        """Return whether `node` was fenced or lost quorum around `at_s`."""
        is_fenced = _within(by_kind_and_node[Kind.FENCED, node], at_s - TOGETHER_S, at_s + FENCED_S)
        return bool(
            is_fenced
            or _within(by_kind_and_node[Kind.NO_QUORUM, node], at_s - STEP_S, at_s + STEP_S)
        )

    for loss in (loss for loss in losses if is_loser(loss.line.node, loss.at_s)):
        node, at_s = loss.line.node, loss.at_s
        mirrors = _within(by_kind_and_node[Kind.LOST, node], at_s - TOGETHER_S, at_s + TOGETHER_S)
        is_outvoted = any(not is_loser(mirror.line.node, mirror.at_s) for mirror in mirrors)
        gone = {
            other.node for other in _within(losses, at_s - 1, at_s + 1) if other.line.node == node
        }
        is_isolated = len(gone) > 1 and gone.isdisjoint(speakers)
        if is_isolated or (is_outvoted and not is_loser(loss.node, at_s)):
            yield loss


def _within(facts: list[Fact], from_s: float, until_s: float) -> list[Fact]:
    """Return those of the sorted `facts` that lie in a period."""
    return facts[bisect_left(facts, from_s, key=TIME) : bisect_right(facts, until_s, key=TIME)]

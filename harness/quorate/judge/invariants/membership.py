"""I13: no node loses its membership, quorum or the token without a cause."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.judge.invariants.by_snapshots import member_lost
from quorate.judge.measures.effects import active, at_risk, effects
from quorate.record.boots import Life, booted_in_test, life_of
from quorate.record.effects import effects_of
from quorate.record.events import FaultInjecting, JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import (
    confirmations,
    corosync_starts,
    lost_tokens,
    members_of,
    memberships,
    quorum_changes,
)
from quorate.record.power import Stretch, losses_of_power, off, suspended
from quorate.record.rules import conduct
from quorate.record.timeline import Record

JUST_BEFORE_S = 20.0
"""Corosync notices a lost node within this time, also on a slow machine."""


class Departure(NamedTuple):
    """A node that is missing in a new membership."""

    node: str
    line: JournalLine
    """Another node's report of that membership."""
    since_s: float
    """The time of its report before, in which the node was a member."""


def only_with_cause(record: Record) -> Iterator[Finding]:
    """I13: each lost member, quorum and token has a cause. Yields the first sign of an incident."""
    reported: list[Finding] = []
    for finding in (
        *_departures_without_cause(record),
        *_lost_quorum(record),
        *_lost_token(record),
    ):
        near = (
            earlier
            for earlier in reported
            if abs((earlier.from_s or 0) - (finding.from_s or 0)) <= JUST_BEFORE_S
        )
        if all(other.rule == finding.rule and other.subject != finding.subject for other in near):
            reported.append(finding)
    yield from reported or member_lost(record)


def _departures_without_cause(record: Record) -> Iterator[Finding]:
    """Yield a finding for each node that left without a halt, a fencing or a fault as cause.

    A node that is alone misses all others. So its report counts only if no majority has one.
    """
    causeless = [left for left in departures(record) if not _has_cause(record, left)]
    is_majority = record.topology.is_majority
    seen_by_majority = [left for left in causeless if is_majority(members_of(record, left.line))]
    for left in seen_by_majority or causeless:
        yield conduct.left(left.node, left.line.at_s, journal=left.line.node)


def _lost_quorum(record: Record) -> Iterator[Finding]:
    """Yield a finding for each loss of quorum that no fault, halt or fencing accounts for."""
    for line, has_quorum in quorum_changes(record):
        if not has_quorum and _is_in_test(record, line):
            safe = [
                member.node
                for member in _possible_departures(record, line)
                if not _has_cause(record, member)
            ]
            if line.node in safe and _must_have_quorum(record, line, safe):
                yield conduct.lost_quorum(line.node, line.at_s)


def _must_have_quorum(record: Record, line: JournalLine, members: list[str]) -> bool:
    """Return whether `members` have the votes for quorum at the time of `line`.

    Count `two_node`, and the vote of a quorum device unless a fault may have taken it away.
    """
    topology, faults = (
        record.topology,
        [fault for fault in record.faults if fault.at_s <= line.at_s],
    )
    for device in topology.qdevices:
        is_hit = any(device in (*fault.victims, *fault.may_be_fenced) for fault in faults)
        is_cut_off = any(fault.may_be_fenced == (line.node,) for fault in active(record, line.at_s))
        if (
            is_hit
            or is_cut_off
            or any(period.from_s <= line.at_s for period in off(record, device))
        ):
            return topology.is_majority(members)
    return topology.may_be_quorate(members)


def _lost_token(record: Record) -> Iterator[Finding]:
    """Yield a finding for each lost token while no node could leave or join, nor a link fail."""
    unsteady = [Stretch(line.at_s, line.at_s + JUST_BEFORE_S) for line in corosync_starts(record)]
    unsteady += [
        at_risk(record, fault)
        for fault in record.faults
        if fault.may_be_fenced and effects_of(record, fault).power != "cut"
    ]
    for line in lost_tokens(record):
        steady = _is_in_test(record, line) and not any(period.has(line.at_s) for period in unsteady)
        if steady and not any(
            _has_cause(record, member) for member in _possible_departures(record, line)
        ):
            yield conduct.lost_token(line.node, line.at_s)


def _possible_departures(record: Record, line: JournalLine) -> list[Departure]:
    """Return the departure of each member that the node had before it logged the line."""
    life = life_of(line)
    earlier = [
        report
        for report in memberships(record)
        if life_of(report) == life and report.at_s < line.at_s
    ]
    if earlier:
        return [Departure(node, line, earlier[-1].at_s) for node in members_of(record, earlier[-1])]
    nodes = [line.node] if booted_in_test(record, life) else record.opened.nodes
    return [Departure(node, line, record.settled_s) for node in nodes]


def _is_in_test(record: Record, line: JournalLine) -> bool:
    """Return whether `line` was logged between the settled cluster and the observation's end."""
    return record.settled_s <= line.at_s <= record.observed_until_s


def departures(record: Record) -> Iterator[Departure]:
    """Yield each node that left by a new membership, for each node that reports it."""
    last: dict[Life, tuple[frozenset[str], float]] = {}
    everyone = frozenset(record.opened.nodes)
    for line in memberships(record):
        members, life = members_of(record, line), life_of(line)
        at_first = frozenset() if booted_in_test(record, life) else everyone
        before, since_s = last.get(life, (at_first, record.settled_s))
        last[life] = members, line.at_s
        if members and _is_in_test(record, line):
            yield from (Departure(node, line, since_s) for node in sorted(before - members))


def _has_cause(record: Record, left: Departure) -> bool:
    """Return whether a halt, a fencing or a fault accounts for the departure `left`.

    A node that is told of its own fencing stops its Corosync, even if it has booted since.
    """
    at_s, sides = left.line.at_s, {left.node, left.line.node}
    since_s = at_s - JUST_BEFORE_S
    halts = [*off(record, left.node), *(halt for side in sides for halt in suspended(record, side))]
    fenced_s = (line.at_s for line, target in confirmations(record) if target == left.node)
    return (
        any(halt.from_s <= at_s + 1 and halt.until_s >= since_s for halt in halts)
        or any(left.since_s < moment_s <= at_s for moment_s in fenced_s)
        or any(_can_cause(record, fault, left) for fault in record.faults)
    )


def _can_cause(record: Record, fault: FaultInjecting, left: Departure) -> bool:
    """Return whether `fault` can be the cause of the departure `left`.

    It is over for a node that has booted anew, and has joined after the lift.
    """
    if {left.node, left.line.node}.isdisjoint(effects_of(record, fault).leave):
        return False
    if left.node == left.line.node and _has_won(record, fault, left.line):
        return False
    period, lifted_s = at_risk(record, fault), record.lifted_s(fault)
    booted_s = [
        loss.until_s for loss in losses_of_power(record, left.node) if loss.from_s >= fault.at_s
    ]
    is_over = lifted_s is not None and booted_s and max(lifted_s, booted_s[0]) < left.since_s
    late_s = JUST_BEFORE_S if period == effects(record, fault) else 0.0
    return period.from_s <= left.line.at_s <= period.until_s + late_s and not is_over


def _has_won(record: Record, fault: FaultInjecting, line: JournalLine) -> bool:
    """Return whether `fault` split a two-node cluster, and the node of `line` fenced its peer."""
    since = Stretch(fault.at_s, line.at_s)
    fenced = {node for confirmed, node in confirmations(record) if since.has(confirmed.at_s)}
    nodes = {*record.opened.nodes}
    return len(nodes) == 2 and {*fault.may_be_fenced} == nodes and fenced == nodes - {line.node}

"""I13: no node leaves the cluster without a cause."""

from collections.abc import Iterator
from typing import NamedTuple

from pydantic import JsonValue

from quorate.judge.measures.effects import active, can_part
from quorate.record.boots import Life, booted_in_test, life_of
from quorate.record.events import FaultInjecting, JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, members_of, memberships
from quorate.record.power import losses_of_power, off, suspended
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
    """I13: Corosync drops a node only if it was off, suspended or fenced, or a fault hit a side.

    A node that is alone misses all others. So its report counts only if no majority has one.
    """
    found = [one for one in departures(record) if not _has_cause(record, one)]
    half = len(record.opened.nodes) / 2
    first: dict[str, JournalLine] = {}
    for one in [one for one in found if len(members_of(record, one.line)) > half] or found:
        first.setdefault(one.node, one.line)
    for node, line in first.items():
        facts: dict[str, JsonValue] = {"journal": line.node}
        yield Finding(
            rule="I13.left", subject=node, from_s=line.at_s, until_s=line.at_s, facts=facts
        )


def departures(record: Record) -> Iterator[Departure]:
    """Yield each node that left by a new membership, for each node that reports it."""
    last: dict[Life, tuple[frozenset[str], float]] = {}
    everyone = frozenset(record.opened.nodes)
    for line in memberships(record):
        members, life = members_of(record, line), life_of(line)
        at_first = frozenset() if booted_in_test(record, life) else everyone
        before, since_s = last.get(life, (at_first, record.settled_s))
        last[life] = members, line.at_s
        if members and record.settled_s <= line.at_s <= record.observed_until_s:
            yield from (Departure(node, line, since_s) for node in sorted(before - members))


def _has_cause(record: Record, left: Departure) -> bool:
    """Return whether the node could be missed.

    A node that is told of its own fencing stops its Corosync, even if it has booted since.
    """
    at_s, sides = left.line.at_s, {left.node, left.line.node}
    since_s = at_s - JUST_BEFORE_S
    halts = [*off(record, left.node), *(s for side in sides for s in suspended(record, side))]
    fenced_s = (line.at_s for line, target in confirmations(record) if target == left.node)
    faults = (*active(record, at_s), *active(record, since_s))
    return (
        any(halt.from_s <= at_s + 1 and halt.until_s >= since_s for halt in halts)
        or any(left.since_s < moment_s <= at_s for moment_s in fenced_s)
        or any(sides & _concerned(fault) and _can_cause(record, fault, left) for fault in faults)
    )


def _concerned(fault: FaultInjecting) -> set[str]:
    """Return the victims, and the peer with which a victim cannot talk."""
    return {*fault.victims, str(fault.form.get("peer"))}


def _can_cause(record: Record, fault: FaultInjecting, left: Departure) -> bool:
    """Return whether the fault can be why the node left.

    It is over for a node that has booted anew, and has joined after the lift.
    """
    lifted_s = record.lifted_s(fault)
    booted_s = [s.until_s for s in losses_of_power(record, left.node) if s.from_s >= fault.at_s]
    over = lifted_s is not None and booted_s and max(lifted_s, booted_s[0]) < left.since_s
    return can_part(record, fault) and not over

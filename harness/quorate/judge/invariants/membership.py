"""I13: no node leaves the cluster without a cause."""

from collections.abc import Iterator

from quorate.judge.invariants.effects import active, can_part
from quorate.record.boots import Life, booted_in_test, life_of
from quorate.record.events import FaultInjecting, JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import members_of, memberships
from quorate.record.power import Stretch, losses_of_power, off, suspended
from quorate.record.timeline import Record

JUST_BEFORE_S = 20.0
"""Corosync notices a lost node within this time, also on a slow machine."""


def only_with_cause(record: Record) -> Iterator[Finding]:
    """I13: Corosync drops a node only if the node was off or suspended, or a fault hit either side.

    The report of a majority counts: a node that is alone misses all others.
    """
    reported: set[str] = set()
    for line, gone in departures(record):
        for node in gone:
            if node not in reported and not _has_cause(record, line, node):
                reported.add(node)
                yield Finding(
                    rule="I13.left",
                    subject=node,
                    from_s=line.at_s,
                    until_s=line.at_s,
                    facts={"journal": line.node},
                )


def departures(record: Record) -> Iterator[tuple[JournalLine, frozenset[str]]]:
    """Yield each new membership of a majority with the nodes that left by it."""
    last: dict[Life, frozenset[str]] = {}
    everyone = frozenset(record.opened.nodes)
    for line in memberships(record):
        members, life = members_of(record, line), life_of(line)
        before = last.get(life, frozenset() if booted_in_test(record, life) else everyone)
        last[life] = members
        watched = record.settled_s <= line.at_s <= record.observed_until_s
        if watched and 2 * len(members) > len(everyone) and (gone := before - members):
            yield line, gone


def _has_cause(record: Record, line: JournalLine, node: str) -> bool:
    """Return whether the node could be missed: it was off, or a fault hit one of both sides."""
    since_s, until_s = line.at_s - JUST_BEFORE_S, line.at_s + 1
    if any(_meets(s, since_s, until_s) for s in (*off(record, node), *suspended(record, node))):
        return True
    return any(
        {node, line.node} & _concerned(fault)
        and can_part(record, fault)
        and not _returned(record, fault, line, node)
        for fault in (*active(record, line.at_s), *active(record, since_s))
    )


def _concerned(fault: FaultInjecting) -> set[str]:
    """Return the victims, and the peer with which a victim cannot talk."""
    return {*fault.victims, str(fault.form.get("peer"))}


def _returned(record: Record, fault: FaultInjecting, line: JournalLine, node: str) -> bool:
    """Return whether the node had booted anew after the fault, and had joined again."""
    lifted_s = record.lifted_s(fault)
    loss = next((one for one in losses_of_power(record, node) if one.from_s >= fault.at_s), None)
    if lifted_s is None or loss is None:
        return False
    return any(
        max(lifted_s, loss.until_s) < other.at_s < line.at_s and node in members_of(record, other)
        for other in memberships(record)
        if other.node == line.node
    )


def _meets(stretch: Stretch, since_s: float, until_s: float) -> bool:
    return stretch.from_s <= until_s and stretch.until_s >= since_s

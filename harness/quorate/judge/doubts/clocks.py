"""Doubts about the clocks: whether each was measured, and whether one was stepped."""

from collections.abc import Iterator
from itertools import combinations, pairwise

from quorate.record.boots import (
    Life,
    booted_in_test,
    boots,
    clock_uncertainty_s,
    life_of,
    samples_by_boot,
)
from quorate.record.events import AgentStarted, ClockReading, JournalLine, NodeLoad
from quorate.record.finding import Doubt
from quorate.record.journal_lines import confirmations, memberships
from quorate.record.observers import AGENTS, JOURNALS
from quorate.record.power import is_gone, power_loss_s, suspended
from quorate.record.rules import unseen
from quorate.record.timeline import Record

CLOCK_DRIFT_S = 0.25
"""Largest difference between two readings of one boot's clock. It was at most 0.024 s in valid
tests."""
MOST_UNSURE_S = 0.5
"""Largest uncertainty of a clock. 0.12 s was seen on a slow machine. What two nodes did within
it counts as no breach, so a larger one would excuse a second copy."""
MOST_APART_S, SAME_EVENT_S = 1.0, 5.0
"""Two journals report the same event within 0.1 s. Reports further apart are of two events."""
DENSE_S = 1.5
"""An agent reports each second. Three samples within this time come only with a change."""
AMID_CHANGE_S = 2.0
"""Time after a new membership in which all daemons of Pacemaker have work. A busy node's fencer
then reported a fencing 1.03 s late, while Corosync, which has real-time priority, was on time."""


def unsure_clocks(record: Record) -> Iterator[Doubt]:
    """Yield each clock that was stepped, not measured, or measured badly or too early."""
    yield from stepped_clocks(record)
    read = {life_of(reading) for reading in record.of(ClockReading)}
    everywhere = record.has_observers(JOURNALS.name)  # only their reader measures each clock
    for life in sorted(boots(record) - read) if everywhere else ():
        yield _blinding_its_clock(unseen.clock(life.node, boot=life.boot))
    for life in sorted(read):
        if (off_s := clock_uncertainty_s(record, life)) > MOST_UNSURE_S:
            yield _blinding_its_clock(unseen.unsure_clock(life.node, value=off_s))
    for node in record.opened.nodes:
        last_s = max(
            (reading.at_s for reading in record.of(ClockReading) if reading.node == node),
            default=0.0,
        )
        late = last_s < record.observed_until_s and not is_gone(record, node)
        if record.ended_well and late and everywhere:
            yield _blinding_its_clock(unseen.late_clock(node))


def stepped_clocks(record: Record) -> Iterator[Doubt]:
    """Yield each clock that was stepped. A suspension is no step."""
    readings: dict[Life, list[ClockReading]] = {}
    for reading in record.of(ClockReading):
        readings.setdefault(life_of(reading), []).append(reading)
    for life, of_life in readings.items():
        stepped_s = max(
            (abs(_step_s(record, earlier, later)) for earlier, later in combinations(of_life, 2)),
            default=0,
        )
        unsure_s = 2 * max(reading.uncertainty_s for reading in of_life)
        if stepped_s > unsure_s + CLOCK_DRIFT_S:
            yield _blinding_its_clock(unseen.step(life.node, value=stepped_s))
    yield from _disagreements(record)
    yield from [*_clocks_set_back(record)] or _doubled_samples(record)


def _blinding_its_clock(doubt: Doubt) -> Doubt:
    """Return `doubt` with the clock of its node as a witness that cannot be relied on."""
    return doubt.blinding(f"clock {doubt.subject}")


def _step_s(record: Record, earlier: ClockReading, later: ClockReading) -> float:
    """Return by how much a node's clock was stepped between two readings."""
    halted_s = sum(
        halt.length_s
        for halt in suspended(record, earlier.node)
        if earlier.at_s <= halt.from_s and halt.until_s <= later.at_s
    )
    return later.offset_s - earlier.offset_s + halted_s


def _clocks_set_back(record: Record) -> Iterator[Doubt]:
    """Yield each node whose clock went back: by it, the waits that the node counts have shrunk."""
    last: dict[Life, NodeLoad] = {}
    stepped_s: dict[str, float] = {}
    for load in record.of(NodeLoad):
        life = Life(load.node, load.boot)
        before, last[life] = last.get(life, load), load
        apart_s = load.at_s - before.at_s
        unsure_s = CLOCK_DRIFT_S + 2 * clock_uncertainty_s(record, life)
        if load.processor_s < before.processor_s and apart_s > unsure_s:
            stepped_s.setdefault(load.node, load.at_s)
    for node, at_s in stepped_s.items():
        yield _blinding_its_clock(unseen.backwards(node, at_s=at_s))


def _doubled_samples(record: Record) -> Iterator[Doubt]:
    """Yield each node whose samples lack some seconds, and have as many twice or too early.

    Its clock was set back, and the record has sorted them among those before.
    """
    for life, samples in samples_by_boot(record).items():
        moments_s = [sample.at_s for sample in samples]
        end_s = power_loss_s(record, life.node, moments_s[0]) or record.observed_until_s
        gaps_s = (later - at_s for at_s, later in pairwise([*moments_s, end_s]))
        lacking_s = sum(gap_s - 1 for gap_s in gaps_s if gap_s > AGENTS.limits.longest_hole_s)
        dense = [
            (first_s, third_s)
            for first_s, third_s in zip(moments_s, moments_s[2:], strict=False)
            if third_s - first_s < DENSE_S
        ]
        twice_s = sum(until_s - from_s for from_s, until_s in dense) / 2
        starts = (
            start.at_s for start in record.of(AgentStarted) if (start.node, start.boot) == life
        )
        early_s = max(0.0, min(starts, default=record.opened.at_s) - moments_s[0])
        surplus_s = twice_s + early_s
        if lacking_s and surplus_s > DENSE_S and abs(surplus_s - lacking_s) <= 3 + lacking_s / 5:
            at_s = moments_s[0] if early_s > twice_s else dense[0][0]
            yield _blinding_its_clock(unseen.backwards(life.node, at_s=at_s))


def _disagreements(record: Record) -> Iterator[Doubt]:
    """Yield a moment at which two journals give different times for the same event.

    All members report a membership, and all nodes a fencing. A clock that was set and set back
    between two readings shows only there. Corosync can form the same membership again within
    seconds, so a report that the other node made at the same time is no disagreement.
    """
    reports = [(line, line.text) for line in memberships(record)]
    reports += [
        (line, target) for line, target in confirmations(record) if not _is_busy(record, line)
    ]
    pairs = [
        (first, second, abs(second.at_s - first.at_s))
        for (first, what), (second, same) in combinations(reports, 2)
        if what == same and first.node != second.node
    ]
    agreed = {
        (line, twin.node)
        for first, second, apart_s in pairs
        if apart_s <= MOST_APART_S
        for line, twin in ((first, second), (second, first))
    }
    for first, second, apart_s in pairs:
        if apart_s < SAME_EVENT_S and agreed.isdisjoint(
            [(first, second.node), (second, first.node)]
        ):
            nodes = [first.node, second.node]
            doubt = unseen.disagreement(
                "", (min(first.at_s, second.at_s), None), apart_s, nodes=nodes
            )
            yield doubt.blinding(*(f"clock {node}" for node in nodes))
            return


def _is_busy(record: Record, line: JournalLine) -> bool:
    """Return whether the node's fencer may log late: by 3.5 s on a node that boots."""
    if booted_in_test(record, life_of(line)):
        return True
    reports = (report for report in memberships(record) if report.node == line.node)
    return any(report.at_s <= line.at_s <= report.at_s + AMID_CHANGE_S for report in reports)

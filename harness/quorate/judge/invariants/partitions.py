"""I4: of two partitions, at most one has quorum."""

from collections.abc import Iterator
from itertools import combinations
from typing import NamedTuple

from quorate.record.boots import Life, booted_in_test, clock_uncertainty_s, life_of
from quorate.record.finding import Finding
from quorate.record.journal_lines import (
    corosync_starts,
    lines_of,
    members_of,
    memberships,
    quorum_changes,
)
from quorate.record.power import Stretch, losses_of_power, suspended
from quorate.record.rules import safety
from quorate.record.timeline import Record

HANDOVER_S = 1.0
"""A quorum device tells the loser and the winner within this time."""


class Partition(NamedTuple):
    """A membership in which a node had quorum, by its own journal."""

    life: Life
    members: frozenset[str]
    period: Stretch


def one_quorum(record: Record) -> Iterator[Finding]:
    """Yield the first two partitions that had quorum at once. `two_node` gives it to both."""
    if record.topology.quorum.two_node:
        return
    lives = dict.fromkeys(map(life_of, memberships(record)))
    partitions = [partition for life in lives for partition in _quorate_partitions(record, life)]
    for first, second in combinations(partitions, 2):
        periods, nodes = (first.period, second.period), sorted((first.life.node, second.life.node))
        both = Stretch(
            max(period.from_s for period in periods), min(period.until_s for period in periods)
        )
        off_s = sum(
            clock_uncertainty_s(record, partition.life, "journals") for partition in (first, second)
        )
        if (
            first.members.isdisjoint(second.members)
            and both.until_s - both.from_s > HANDOVER_S + off_s
        ):
            witness = tuple(f"{what} {node}" for node in nodes for what in ("journals", "clock"))
            yield safety.two_quorums("", both, both.length_s, nodes=nodes).seen_by(witness)
            return


def _quorate_partitions(record: Record, life: Life) -> Iterator[Partition]:
    """Yield each membership in which the boot `life` had quorum.

    Corosync logs quorum only when it changes, and does so before it logs the members.
    """
    formed = {*memberships(record)}
    changes = dict(quorum_changes(record)) | dict.fromkeys(corosync_starts(record), False)
    lines = (line for line in lines_of(record, "corosync") if life_of(line) == life)
    reports = [line for line in lines if line in formed or line in changes]
    has_quorum, members = not booted_in_test(record, life), frozenset[str]()
    ends_s = [*(line.at_s for line in reports[1:]), record.observed_until_s]
    for line, next_s in zip(reports, ends_s, strict=True):
        has_quorum = changes.get(line, has_quorum)
        members = members_of(record, line) if line in formed else members
        if has_quorum and members:
            until_s = min(next_s, _silenced_s(record, life.node, line.at_s))
            yield Partition(life, members, Stretch(line.at_s, until_s))


def _silenced_s(record: Record, node: str, since_s: float) -> float:
    """Return the first time from `since_s` at which Corosync on `node` may have ended unseen.

    It may also have stopped then. In both cases it logs no line.
    """
    halts = (*losses_of_power(record, node), *suspended(record, node))
    moments_s = [
        *(halt.from_s for halt in halts),
        *(fault.at_s for fault in record.faults if node in fault.victims),
    ]
    return min((at_s for at_s in moments_s if at_s >= since_s), default=record.observed_until_s)

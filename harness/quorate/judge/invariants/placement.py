"""I4 and I10: the nodes on which a guest may run."""

from collections.abc import Iterator
from functools import partial
from itertools import pairwise

from quorate.judge.invariants import by_snapshots
from quorate.judge.invariants.partitions import one_quorum
from quorate.judge.measures import reports
from quorate.judge.measures.migration import old_host
from quorate.judge.measures.restart import seen_stop_s
from quorate.judge.measures.spans import GuestProcess, awake, processes
from quorate.judge.measures.states import views
from quorate.record.boots import (
    AGENT,
    Life,
    booted_in_test,
    clock_uncertainty_s,
    life_of,
    samples_by_boot,
)
from quorate.record.events import JournalLine, NodeSample, NodeSurvey
from quorate.record.finding import Finding
from quorate.record.journal_lines import (
    corosync_starts,
    members_of,
    memberships,
    quorum_changes,
    starts,
)
from quorate.record.observers import JOURNALS
from quorate.record.power import Stretch
from quorate.record.rules import conduct, safety
from quorate.record.timeline import Record
from quorate.storage.catalogue import promoted

VOTE_S = 30.0
"""A new membership waits this long for the quorum device (`sync_timeout`, corosync-qdevice(8))."""
NEXT_SAMPLE_S = 2.0
"""An agent reports each second. A later sample may show what came after a start."""


def only_with_quorum(record: Record) -> Iterator[Finding]:
    """I4: no guest starts on a node without quorum, and a guest stops in time when quorum is lost.

    A node had quorum when the cluster settled. After a reboot it has none until its Corosync
    reports quorum. No two partitions have it at once.
    """
    yield from (finding for finding, is_broken in without_quorum(record) if is_broken)
    yield from one_quorum(record)


def without_quorum(record: Record) -> Iterator[tuple[Finding, bool]]:
    """Yield a finding for each guest that ran without quorum, and whether that breaks I4.

    Each finding would break I4 for a small guest.
    """
    for guest in record.opened.guests:
        for process in processes(record, guest):
            for without in _without_quorum(record, process.life):
                yield from _breach(record, guest, process, without)


def only_on_its_primary(record: Record) -> Iterator[Finding]:
    """I10: no guest runs on a node where its replica set is not primary.

    Two consecutive samples must show it. The agent reads the processes first and the replicas a
    moment later. If the guest ends and its replica is demoted in between, one sample shows a state
    that never existed. An open disk is no better evidence: its replica cannot be demoted.
    """
    misplaced: dict[tuple[str, str], float] = {}
    known = {*promoted(record.topology)}
    for earlier, later in _consecutive(record):
        for guest in _without_primary(earlier) & _without_primary(later) & known:
            if old_host(record, guest, earlier.at_s) != earlier.node:
                misplaced.setdefault((guest, earlier.node), earlier.at_s)
    for (guest, node), at_s in misplaced.items():
        yield conduct.on_secondary(guest, at_s, node=node)
    if not misplaced:
        yield from by_snapshots.guest_on_secondary(record)


def only_after_promotion(record: Record) -> Iterator[Finding]:
    """I10: Pacemaker starts no guest before its replica is primary.

    Without an order of both, the promotion often wins the race, and nothing else shows it.
    """
    guests = {vm.resource: vm.name for vm in record.topology.guests.values() if vm.volume}
    for line, resource in starts(record):
        guest, sample = guests.get(resource), _sample_after(record, line)
        if guest and sample and guest not in sample.primary:
            finding = conduct.before_promotion(guest, line.at_s, node=line.node)
            yield finding.seen_by((f"clock {line.node}",))


def _sample_after(record: Record, line: JournalLine) -> NodeSample | None:
    """Return the first sample of the node's agent that was surely taken just after `line`."""
    life = life_of(line)
    off_s = sum(clock_uncertainty_s(record, life, reader) for reader in (AGENT, "journals"))
    for sample in samples_by_boot(record).get(life, ()):
        if off_s <= sample.at_s - line.at_s <= off_s + NEXT_SAMPLE_S:
            return sample
    return None


def never_on_arbitrator(record: Record) -> Iterator[Finding]:
    """I10: no guest runs on the arbitrator, by its surveys or by what Pacemaker reports."""
    arbitrators = [node for node, role in record.opened.nodes.items() if role == "arbitrator"]
    for guest, known in record.topology.guests.items():
        seen = [
            *(
                (survey.at_s, survey.node)
                for survey in record.of(NodeSurvey)
                if guest in survey.status.guests
            ),
            *(
                (sample.at_s, sample.node)
                for sample in record.of(NodeSample)
                if guest in sample.guests
            ),
            *reports.begun(record, known.resource),
            *reports.logged(record, known.resource, "start"),
            *reports.viewed(record, known.resource, "start"),
        ]
        for node in arbitrators:
            if moments_s := [at_s for at_s, host in seen if host == node]:
                yield conduct.on_arbitrator(guest, min(moments_s), node=node)


def _without_quorum(record: Record, life: Life) -> Iterator[Stretch]:
    """Yield the periods in which a boot had no quorum.

    The first period of a node that booted in the test begins at minus infinity. A boot without a
    journal yields nothing.
    """
    booted = booted_in_test(record, life)
    journal_read = booted and any(
        (entry.node, entry.boot) == life for entry in record.of(JournalLine)
    )
    begin_s = float("-inf") if journal_read else None
    for at_s, has_quorum in _quorum_changes_of(record, life):
        if has_quorum and begin_s is not None:
            yield Stretch(begin_s, at_s)
            begin_s = None
        elif not has_quorum and begin_s is None:
            begin_s = at_s
    if begin_s is not None:
        yield Stretch(begin_s, float("inf"))


def _quorum_changes_of(record: Record, life: Life) -> list[tuple[float, bool]]:
    """Return when a boot gained or lost quorum: by its own journal, and by that of a majority.

    A Corosync that was killed logs nothing, but the others drop its node.
    """
    changes = [
        (line.at_s, has_quorum)
        for line, has_quorum in quorum_changes(record)
        if life_of(line) == life
    ]
    for line in memberships(record):
        members = members_of(record, line)
        if line.node != life.node and (
            record.topology.is_majority(members) or _outvotes(record, line, life)
        ):
            changes.append((line.at_s, life.node in members))
    for event in () if record.has_observers(JOURNALS.name) else views(record):
        online = [node for node, member in event.view.members.items() if member.online]
        if event.view.quorate and not record.topology.quorum.two_node:
            changes.append((event.at_s, life.node in online))
    return sorted(changes)


def _outvotes(record: Record, line: JournalLine, lost: Life) -> bool:
    """Return whether the membership in `line` won the quorum device's vote against `lost`.

    The Corosync of the boot `lost` must be silent at that time. Only a node that has had quorum
    since the test began counts: Corosync logs only its changes.
    """
    life, near = life_of(line), Stretch(line.at_s - VOTE_S, line.at_s + VOTE_S)
    breaks = [
        *corosync_starts(record),
        *(report for report, has in quorum_changes(record) if not has),
    ]
    return (
        bool(record.topology.qdevices)
        and not any(life_of(report) == life and report.at_s <= near.until_s for report in breaks)
        and not any(
            life_of(report) == lost and near.has(report.at_s) for report in memberships(record)
        )
    )


def _breach(
    record: Record, guest: str, process: GuestProcess, without: Stretch
) -> Iterator[tuple[Finding, bool]]:
    """Yield the findings about a `process` of `guest` that ran in a period `without` quorum.

    The process is known by the agent's reading of the node's clock, quorum by the journal's. An own
    VM has more time only for a stop that Pacemaker has begun.
    """
    readers = ("node_agent", "journals")
    off_s = sum(clock_uncertainty_s(record, process.life, reader) for reader in readers)
    witness = f"clock {process.node}", f"journals {process.node}"
    if without.from_s + off_s <= process.started_s <= without.until_s - off_s:
        yield safety.started(guest, process.started_s, node=process.node).seen_by(witness), True
        return
    length_s, limit_s = _awake_s(record, process, without), record.opened.quorum_stop_s
    if length_s - off_s > limit_s:
        since_s = max(without.from_s, process.started_s)
        period = since_s, since_s + length_s
        stop_s = round(seen_stop_s(record, guest, process, without), 1)
        stayed = partial(
            safety.stayed, guest, period, length_s, limit_s + stop_s, node=process.node
        )
        finding = stayed(restart_s=stop_s) if stop_s else stayed()
        yield finding.seen_by(witness), length_s - off_s > limit_s + stop_s


def _awake_s(record: Record, process: GuestProcess, without: Stretch) -> float:
    """Return how many seconds `process` ran in the period `without` quorum.

    A suspended node runs nothing.
    """
    pieces = [piece for span in process.spans for piece in awake(record, span)]
    return sum(
        max(0.0, min(piece.last_s, without.until_s) - max(piece.first_s, without.from_s))
        for piece in pieces
    )


def _consecutive(record: Record) -> Iterator[tuple[NodeSample, NodeSample]]:
    """Yield each pair of consecutive samples of one boot that have no long gap between them."""
    watching = record.opened.observers.get(AGENT)
    limit_s = watching.longest_hole_s if watching else 0.0
    for samples in samples_by_boot(record).values():
        yield from (pair for pair in pairwise(samples) if pair[1].at_s - pair[0].at_s <= limit_s)


def _without_primary(sample: NodeSample) -> frozenset[str]:
    """Return the VMs that run in `sample` although their replica is not primary.

    Only VMs count: the address of a service need not wait for the promotion.
    """
    return frozenset(process.guest for process in sample.runs) - set(sample.primary)

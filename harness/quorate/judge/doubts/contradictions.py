"""Witnesses that contradict each other: one has seen what another cannot have missed."""

from collections.abc import Callable, Iterator
from functools import partial
from itertools import pairwise
from math import inf

from quorate.judge.invariants.error_lines import error_lines
from quorate.judge.invariants.fencing import in_history
from quorate.judge.measures import reports
from quorate.judge.measures.effects import TOKENS, intended_power_losses
from quorate.judge.measures.migration import ARRIVED, INCOMING, arrived_by_migration, old_host
from quorate.judge.measures.outage import read_samples, reads
from quorate.judge.measures.snapshots import agents_see
from quorate.judge.measures.spans import GuestProcess, primary, processes, waiting
from quorate.judge.measures.states import views
from quorate.record.boots import AGENT, lives_of
from quorate.record.effects import effects_of
from quorate.record.events import (
    ConsoleLine,
    DomainChange,
    FaultStep,
    GuestLoad,
    JournalLine,
    JournalRead,
    NodeSample,
    Read,
    Recovered,
    ReplicaChange,
)
from quorate.record.finding import Doubt
from quorate.record.journal_lines import confirmations, memberships, quorum_changes, requests
from quorate.record.power import Stretch, losses_of_power
from quorate.record.rules import unseen
from quorate.record.timeline import Record
from quorate.storage.catalogue import exclusive, storage_of

APART_S = 2.0
"""Two witnesses report the same event within this time."""
UNSYNCED_S = 5.0
"""A node that loses its power loses the lines of at most this time from its journal."""
PAUSED_S = 0.1
"""The virtual CPU of a paused guest runs for no longer, to hand over its state."""
RESTORED = ("Started Restored", "Started Snapshot")
"""libvirt's events for a guest that goes on from its saved memory."""
Missed = Iterator[tuple[str, str]]
"""What a witness has missed, and who saw it."""
Check = Callable[[Record, str], Missed]


def contradictions(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for the first event that each observer missed and another one saw."""
    of_nodes: dict[str, Check] = {
        "power_log": _missed_by_power_log,
        "journals": _missed_by_journal,
    }
    of_nodes |= {
        "libvirt": partial(_missed_by_stream, DomainChange),
        storage_of(record.topology).name: partial(_missed_by_stream, ReplicaChange),
    }
    for node in record.opened.nodes:
        for witness, check in _checks_of_offered_witnesses(record, of_nodes):
            for what, other_witness in [*check(record, node)][:1]:
                doubt = unseen.unconfirmed(
                    node, what=what, seen_by=other_witness, missed_by=witness
                )
                yield doubt.blinding(f"{witness} {node}")
    for guest in record.topology.guests:
        of_guests: dict[str, Check] = {"its clients": _missed_by_clients}
        if agents_see(record, guest):
            of_guests |= {
                AGENT: _missed_by_agents,
                "consoles": _missed_by_consoles,
                "libvirt": _missed_in_migration,
            }
        for witness, check in _checks_of_offered_witnesses(record, of_guests):
            for what, other_witness in [*check(record, guest)][:1]:
                yield unseen.unconfirmed(guest, what=what, seen_by=other_witness, missed_by=witness)


def _checks_of_offered_witnesses(
    record: Record, checks: dict[str, Check]
) -> list[tuple[str, Check]]:
    """Return those of `checks` whose witness the record's target offers."""
    return [(witness, check) for witness, check in checks.items() if record.has_observers(witness)]


def _missed_by_power_log(record: Record, node: str) -> Missed:
    """Yield what the hypervisor's log of power has missed about `node`."""
    losses = losses_of_power(record, node)
    proved_s = {step.fault: step.at_s for step in record.of(FaultStep) if step.step == "bites"}
    for fault in (injected for injected in record.faults if node in injected.victims):
        cut = Stretch(fault.at_s, proved_s.get(fault.fault, record.end_s) + APART_S)
        if effects_of(record, fault).power == "cut" and not cut.covered_s(losses):
            yield "it lost its power", "the fault"
    fenced = any(target == node for _, target in confirmations(record))
    if fenced and lives_of(record, node)[1:] and not losses:
        yield "it was fenced and booted again", "the journals"
    for from_s, until_s in losses:
        dark = Stretch(from_s + APART_S, until_s - APART_S)
        if any(sample.node == node and dark.has(sample.at_s) for sample in record.of(NodeSample)):
            yield "it had power", AGENT


def _missed_by_journal(record: Record, node: str) -> Missed:
    """Yield what the journal of `node` has missed."""
    read = [
        Stretch(event.since_s, event.until_s - 1)
        for event in record.of(JournalRead)
        if event.node == node
    ]
    logged = {None, *(line.alarm for line in error_lines(record) if line.machine == node)}
    unsynced = [
        Stretch(off_s - UNSYNCED_S, off_s + APART_S) for off_s, _ in losses_of_power(record, node)
    ]
    for change in (event for event in record.of(ReplicaChange) if event.node == node):
        if any(period.has(change.at_s) for period in unsynced):
            continue
        alarm = storage_of(record.topology).alarm_of(change)
        if alarm not in logged and any(period.has(change.at_s) for period in read):
            yield f"{change.guest} had the alarm {alarm}", storage_of(record.topology).name
    if read and _was_spared(record, node):
        yield from _cluster_events_missed(record, node)
        if not any(line.node == node for line in record.of(JournalLine)):
            yield "the test's mark was logged", "the reader of the journal"


def _cluster_events_missed(record: Record, node: str) -> Missed:
    """Yield what is missing in the journal of a node that no fault hit."""
    named = {target for _, target in (*requests(record), *confirmations(record))}
    formed_s = [line.at_s for line in memberships(record) if line.node == node]
    for other in record.opened.nodes:
        if other not in named and in_history(record, other, "success") > 0:
            yield f"{other} was fenced", "Pacemaker's history"
        for from_s, until_s in losses_of_power(record, other)[:1]:
            end_s = min(until_s, record.observed_until_s)
            noticed = end_s - from_s > TOKENS * record.opened.token_s + APART_S
            if noticed and min(formed_s, default=inf) > end_s:
                yield f"{other} was gone", "power_log"
    lost = any(line.node == node and not has_quorum for line, has_quorum in quorum_changes(record))
    for event in (
        snapshot
        for snapshot in views(record)
        if snapshot.view.dc and snapshot.at_s >= record.settled_s
    ):
        member, quorate = event.view.members.get(node), event.view.quorate
        if event.node == node and not quorate and not lost:
            yield "it had no quorum", "Pacemaker"
        if quorate and member and member.unclean and node not in named and not lost:
            yield "it was unclean", "Pacemaker"


def _missed_by_stream(
    kind: type[DomainChange | ReplicaChange], record: Record, node: str
) -> Missed:
    """Yield each takeover by `node`, if its stream of events of that `kind` is empty."""
    is_silent = record.has_observers(AGENT) and not any(
        event.node == node for event in record.of(kind)
    )
    if is_silent and _was_spared(record, node):
        vms = record.topology.by_domain.values()
        guests = vms if kind is DomainChange else exclusive(record.topology)
        moved = (guest for guest in guests if node in _new_hosts(record, guest))
        yield from ((f"{guest} was taken over", AGENT) for guest in moved)


def _missed_by_consoles(record: Record, guest: str) -> Missed:
    """Yield a boot of `guest`, if no console has a line."""
    booted = not all(
        arrived_by_migration(record, guest, process.started_s)
        for process in processes(record, guest)[1:]
    )
    vm = record.topology.guests[guest]
    is_read = vm.kind == "vm" and not vm.image
    if is_read and booted and _new_hosts(record, guest) and not record.of(ConsoleLine):
        yield "it booted", AGENT


def _missed_by_agents(record: Record, guest: str) -> Missed:
    """Yield what the nodes' agents have missed about `guest`."""
    hosts, watched = partial(_hosts, record, guest), partial(_was_watched, record, guest)
    for read in read_samples(record, guest)[::10]:  # about one a second
        if read.answered_s and not hosts(read.answered_s, APART_S) and watched(read.answered_s):
            yield "it ran", "its clients"
    for change in (
        event for event in record.of(DomainChange) if event.guest == guest and watched(event.at_s)
    ):
        node, state = change.node, change.detail.partition(" ")[0]
        began = change.detail == ARRIVED or (state == "Started" and change.detail != INCOMING)
        if began and node not in hosts(change.at_s, APART_S):
            yield f"it ran on {node}", "libvirt"
        stayed = node in hosts(change.at_s, -APART_S) and watched(change.at_s + APART_S)
        if state == "Stopped" and stayed and _was_spared(record, node):
            yield f"it stopped on {node}", "libvirt"
    for last in views(record)[-1:] if record.of(Recovered) else ():
        resource_id = record.topology.guests[guest].resource
        hosts_by_pacemaker = {
            node
            for resource in last.view.resources
            if resource.name == resource_id
            for node in resource.nodes
        }
        for node in sorted(hosts_by_pacemaker - hosts(last.at_s, APART_S)):
            yield f"it runs on {node} at the end", "Pacemaker"
    yield from _unseen_actions(record, guest)


def _unseen_actions(record: Record, guest: str) -> Missed:
    """Yield what Pacemaker has done with a VM or its replica, on a node whose agent saw nothing."""
    known, ran = record.topology.guests[guest], processes(record, guest)
    if known.kind != "vm":
        return
    began = [(process.started_s, process.node) for process in ran]
    actions: dict[reports.Action, tuple[str, list[tuple[float, str]]]] = {
        "start": (known.resource, began)
    }
    if guest in exclusive(record.topology):
        promoted = [(span.first_s, span.node) for span in primary(record, guest)]
        actions["promote"] = known.disk.resource, promoted
    for action, (resource, seen) in actions.items():
        reported = (
            *reports.logged(record, resource, action),
            *reports.viewed(record, resource, action),
        )
        for at_s, node in reported:
            was_seen = any(host == node and since_s <= at_s + APART_S for since_s, host in seen)
            if (
                not was_seen
                and _was_watched(record, guest, at_s)
                and _has_later_sample(record, node, at_s)
            ):
                yield f"it {'ran' if action == 'start' else 'was primary'} on {node}", "Pacemaker"
    for at_s, node in reports.logged(record, known.resource, "stop"):
        stayed = node in _hosts(record, guest, at_s, -APART_S)
        if stayed and _was_spared(record, node) and _was_watched(record, guest, at_s + APART_S):
            yield f"it stopped on {node}", "Pacemaker"


def _has_later_sample(record: Record, node: str, at_s: float) -> bool:
    """Return whether the agent on `node` took a sample soon after `at_s`."""
    soon = Stretch(at_s + APART_S / 2, at_s + 2 * APART_S)
    return any(sample.node == node and soon.has(sample.at_s) for sample in record.of(NodeSample))


def _missed_by_clients(record: Record, guest: str) -> Missed:
    """Yield each loss or new boot of `guest` that its clients have missed.

    A probe that notices neither the loss of the guest nor its new boot asks something else.
    """
    answers = [read for read in record.of(Read) if read.guest == guest and read.answered_s]
    for process in processes(record, guest) if answers else ():
        for lost_s, _ in losses_of_power(record, process.node):
            was_hit = process.ended_s == lost_s and len(_hosts(record, guest, lost_s, 0)) == 1
            noticed = any(outage.ended_s > lost_s for outage in reads(record, guest))
            if was_hit and not noticed and answers[-1].at_s > lost_s + APART_S:
                yield f"it lost its power with {process.node}", "power_log"
    for old, new in pairwise(processes(record, guest) if agents_see(record, guest) else ()):
        before = {read.boot for read in answers if read.at_s < old.spans[-1].last_s - APART_S}
        after = {read.boot for read in answers if read.at_s > new.started_s + APART_S}
        if (before & after) - {""} and _has_booted(record, guest, old, new):
            yield f"it booted anew on {new.node}", AGENT


def _has_booted(record: Record, guest: str, old: GuestProcess, new: GuestProcess) -> bool:
    """Return whether `guest` booted anew between its processes `old` and `new`."""
    restored = any(
        change.guest == guest and change.detail in RESTORED for change in record.of(DomainChange)
    )
    went_on = (
        restored
        or arrived_by_migration(record, guest, new.started_s)
        or old.alive_at(new.started_s)
    )
    return not went_on and _was_watched(record, guest, new.started_s)


def _missed_in_migration(record: Record, guest: str) -> Missed:
    """Yield each process of `guest` whose CPU ran while libvirt called it paused.

    libvirt's word alone makes a second process harmless. It may report a resume late.
    """
    for span in waiting(record, guest):
        late_s = APART_S if arrived_by_migration(record, guest, span.last_s) else 0.0
        paused, process = Stretch(span.first_s, span.last_s - late_s), (*span.life, span.what)
        loads = (
            load
            for load in record.of(GuestLoad)
            if (load.node, load.boot, str(load.pid)) == process
        )
        ran_s = [load.ran_s for load in loads if paused.has(load.at_s)]
        if ran_s and ran_s[-1] - ran_s[0] > PAUSED_S:
            yield f"its CPU ran on {span.node} in a live migration", AGENT


def _hosts(record: Record, guest: str, at_s: float, more_s: float) -> set[str]:
    """Return the nodes that ran `guest` at `at_s`, give or take `more_s` seconds."""
    ran = processes(record, guest)
    return {
        process.node
        for process in ran
        if process.started_s - more_s <= at_s <= (process.ended_s or inf) + more_s
    }


def _was_watched(record: Record, guest: str, at_s: float) -> bool:
    """Return whether the observers watched `guest` in the cluster at `at_s`."""
    in_time = record.settled_s <= at_s <= record.observed_until_s
    return in_time and not old_host(record, guest, at_s)


def _new_hosts(record: Record, guest: str) -> set[str]:
    """Return the nodes to which the cluster moved `guest`, if it answered afterwards."""
    last_s = max((read.answered_s or 0.0 for read in read_samples(record, guest)), default=0.0)
    moved = (new for old, new in pairwise(processes(record, guest)) if old.node != new.node)
    return {
        process.node
        for process in moved
        if process.started_s < last_s and _was_watched(record, guest, process.started_s)
    }


def _was_spared(record: Record, node: str) -> bool:
    """Return whether the node worked throughout, and no fault hit it."""
    hit = any(node in fault.victims for fault in record.faults)
    return not (hit or intended_power_losses(record, node) or losses_of_power(record, node))

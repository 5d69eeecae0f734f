"""Evidence of a known cause that no single log line can give. `confirmed_by` names one of these."""

from collections import Counter
from collections.abc import Callable
from math import inf

from quorate.judge.allowances import held_s
from quorate.judge.known_causes import KnownCause
from quorate.judge.measures.spans import processes
from quorate.judge.measures.write_loss import guest_of
from quorate.record.events import ClusterView, ReplicaChange
from quorate.record.finding import Finding
from quorate.record.journal_lines import (
    confirmations,
    lines_of,
    operations,
    quorum_changes,
    requested,
)
from quorate.record.power import Stretch
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of
from quorate.storage.kind import HOLDING

HELD_S = 2.0
"""Writes are held this soon after the loss of quorum."""
RELEASED_S = 15.0
"""Writes may go on this long before the quorum returns: replicas connect before Corosync."""
LEAST_MEMBERSHIPS = 3
"""An ordinary failover has one new membership before its fencing, or two."""
SAVES_AGAIN = ("Starting Pacemaker CIB manager", "(Re)enabling disk writes")


def period_of(finding: Finding) -> Stretch:
    """Return the period of `finding`. An end that is not known is 0."""
    return Stretch(finding.from_s or 0.0, finding.until_s or 0.0)


def reads_waited_with_writes(record: Record, finding: Finding) -> bool:
    """Return whether `finding` is an outage of an own VM's reads while its writes were held.

    A real server logs each read, so it answers none while it cannot write.
    """
    guest, period = guest_of(finding.subject), period_of(finding)
    vm = record.topology.guests.get(guest)
    if not (finding.is_of("limit.reads") and vm and vm.image):
        return False
    return period.length_s - held_s(record, guest, period) <= HELD_S


def waited_for_the_fenced_dc(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether the victim was the DC, and had the VM or its other replica when it was fenced.

    The fencing of an arbitrator keeps no VM waiting, and that of a peer only its writes.
    """
    fault_s, victims = _fault_s(cause), _victims(cause)
    views_before = [event.view for event in record.of(ClusterView) if event.at_s <= fault_s]
    if not views_before or views_before[-1].dc not in victims:
        return False
    fencings_s = [line.at_s for line, node in confirmations(record) if node in victims]
    if not any(map(period_of(finding).has, fencings_s)):
        return False
    runs = processes(record, cause.guest)
    if any(process.node in victims and process.alive_at(fault_s) for process in runs):
        return True
    disk = record.topology.disks.get(cause.guest)
    has_replica_there = disk is not None and not victims.isdisjoint(disk.nodes)
    is_about_writes = finding.is_of("limit.writes") or reads_waited_with_writes(record, finding)
    return has_replica_there and is_about_writes


def started_on_its_old_node(record: Record, cause: KnownCause, _: Finding) -> bool:
    """Return whether the VM's first start after the fault was on the node where it had run."""
    runs = processes(record, cause.guest)
    new_hosts = [process.node for process in runs if process.started_s > _fault_s(cause)]
    return new_hosts[:1] == [cause.host]


def memberships_followed_each_other(record: Record, cause: KnownCause, _: Finding) -> bool:
    """Return whether one node formed several memberships from the fault to the first fencing."""
    fault_s = _fault_s(cause)
    fencings_s = [line.at_s for line, _ in confirmations(record) if line.at_s > fault_s]
    unfenced = Stretch(fault_s, min(fencings_s, default=inf))
    formed = Counter(
        line.node
        for line in lines_of(record, "corosync")
        if "A new membership" in line.text and unfenced.has(line.at_s)
    )
    return max(formed.values(), default=0) >= LEAST_MEMBERSHIPS


def writes_were_held_in_a_stop(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether the storage held the VM's writes for as long as a stop hung on its node.

    That may be the stop of another VM whose writes were held. Pacemaker runs only a few actions on
    a node at once, and the later ones wait.
    """
    stayed = period_of(finding)
    in_time = Stretch(stayed.from_s, stayed.from_s + (finding.limit or 0.0))
    guests = {vm.resource: vm.name for vm in record.topology.guests.values()}
    for line, resource in requested(record, "stop"):
        if not (resource in guests and line.node == cause.host and in_time.has(line.at_s)):
            continue
        latest_begin_s = line.at_s + HELD_S
        hung = Stretch(latest_begin_s, max(latest_begin_s, stayed.until_s - RELEASED_S))
        both = (cause.guest, guests[resource])
        if all(_was_held_throughout(record, guest, cause.host, hung) for guest in both):
            return True
    return False


def stop_outlasted_the_lost_quorum(record: Record, cause: KnownCause, _: Finding) -> bool:
    """Return whether the VM's node regained its quorum while a stop of the VM was under way."""
    resource = record.topology.guests[cause.guest].resource
    stops = [
        Stretch(first.at_s, last.at_s)
        for stopped, action, first, last in operations(record)
        if (stopped, action, first.node) == (resource, "stop", cause.host)
    ]
    regained_s = [
        line.at_s
        for line, has_quorum in quorum_changes(record)
        if has_quorum and line.node == cause.host
    ]
    return any(stop.has(at_s) for stop in stops for at_s in regained_s)


def cib_is_saved_again(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether the victim's Pacemaker saves the CIB again, after its last failed write."""
    victims, failed_s = _victims(cause), period_of(finding).until_s
    return any(
        line.node in victims and line.at_s > failed_s and line.text.endswith(SAVES_AGAIN)
        for line in lines_of(record, "pacemaker-based")
    )


def _was_held_throughout(record: Record, guest: str, node: str, period: Stretch) -> bool:
    """Return whether the storage on `node` held the writes of `guest` for all of `period`."""
    holds = _holds(record, guest, node)
    return any(hold.has(period.from_s) and hold.has(period.until_s) for hold in holds)


def _holds(record: Record, guest: str, node: str) -> list[Stretch]:
    """Return the periods in which the storage on `node` held the writes of `guest`."""
    guards_of = storage_of(record.topology).guards
    holds, since_s = [], None
    for change in record.of(ReplicaChange):
        if (change.guest, change.node) != (guest, node):
            continue
        is_holding = guards_of(change).get(HOLDING)
        if is_holding and since_s is None:
            since_s = change.at_s
        elif is_holding is False and since_s is not None:
            holds.append(Stretch(since_s, change.at_s))
            since_s = None
    if since_s is not None:
        holds.append(Stretch(since_s, inf))
    return holds


def _fault_s(cause: KnownCause) -> float:
    """Return when the fault of `cause` was injected; 0 if it has none."""
    return cause.fault.at_s if cause.fault else 0.0


def _victims(cause: KnownCause) -> set[str]:
    """Return the nodes that the fault of `cause` hit."""
    return set(cause.fault.victims) if cause.fault else set()


CHECKS: dict[str, Callable[[Record, KnownCause, Finding], bool]] = {
    check.__name__: check
    for check in (
        waited_for_the_fenced_dc,
        started_on_its_old_node,
        memberships_followed_each_other,
        writes_were_held_in_a_stop,
        stop_outlasted_the_lost_quorum,
        cib_is_saved_again,
    )
}

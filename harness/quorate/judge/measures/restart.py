"""When the user's own service was seen to stop and to boot. Only that time is its own.

All else in an outage is the time of the cluster, which has the limits of a small guest.
"""

from collections.abc import Iterator
from math import inf

from quorate.judge.measures.migration import ARRIVED
from quorate.judge.measures.spans import GuestProcess, processes
from quorate.record.boots import life_of
from quorate.record.events import DomainChange
from quorate.record.journal_lines import operations, results, stops
from quorate.record.power import Stretch
from quorate.record.timeline import Record


def seen_restart_s(record: Record, guest: str, outage: Stretch) -> float:
    """Return the seconds of `outage` in which `guest` stopped or booted, up to `restart_s`."""
    most_s = slower_s(record, guest)
    return most_s and min(most_s, outage.covered_s(restarts(record, guest, outage)))


def seen_stop_s(record: Record, guest: str, process: GuestProcess, period: Stretch) -> float:
    """Return the seconds of `period` in which `process` was stopping, up to `restart_s`."""
    most_s = slower_s(record, guest)
    return most_s and min(most_s, period.covered_s(_stops(record, guest, process)))


def slower_s(record: Record, guest: str) -> float:
    """Return the extra seconds that the user's own VM `guest` gets for a restart; else 0."""
    guests = record.topology.guests
    return guests[guest].slower_s if guest in guests else 0


def restarts(record: Record, guest: str, outage: Stretch) -> Iterator[Stretch]:
    """Yield the period of each stop of `guest`, and of each boot that began in `outage`.

    Such a boot ends with the outage.
    """
    if not record.topology.guests[guest].image:
        yield from _operations_of(record, guest)
    for process in processes(record, guest):
        yield from _stops(record, guest, process)
        for at_s in filter(outage.has, _boots_s(record, guest, process)):
            yield Stretch(at_s, process.spans[-1].last_s)


def _operations_of(record: Record, guest: str) -> Iterator[Stretch]:
    """Yield each stop of a VM on a real server, or each stop and start of a service's parts.

    A record does not tell which parts a service has, so all but VMs, storage and fencing count.
    """
    planned, known = record.topology.guests[guest], record.topology.resources
    for resource, action, first, last in operations(record):
        if planned.kind == "vm":
            counts = (resource, action) == (planned.resource, "stop")
        else:
            is_part = resource == planned.resource or (
                resource in known and known[resource].kind == "other"
            )
            counts = is_part and action in ("start", "stop", "promote", "demote")
        if counts:
            yield Stretch(first.at_s, last.at_s)


def _stops(record: Record, guest: str, process: GuestProcess) -> Iterator[Stretch]:
    """Yield the period of each stop of `process`, from its request to its result or the end."""
    resource, last_s = record.topology.guests[guest].resource, process.spans[-1].last_s
    ends = [
        line
        for line, of, action, _ in results(record)
        if (of, action, line.node) == (resource, "stop", process.node)
    ]
    for line, of, _ in stops(record, process.node):
        if of == resource and line not in ends and process.started_s <= line.at_s <= last_s:
            result_s = min((end.at_s for end in ends if end.at_s >= line.at_s), default=inf)
            yield Stretch(line.at_s, min(result_s, last_s))


def _boots_s(record: Record, guest: str, process: GuestProcess) -> Iterator[float]:
    """Yield when libvirt let a new process run, unless it came by migration, and each reset."""
    alive = Stretch(process.started_s, process.spans[-1].last_s)
    changes = [
        change
        for change in record.of(DomainChange)
        if (change.guest, life_of(change)) == (guest, process.life) and alive.has(change.at_s)
    ]
    resumed = next((change for change in changes if change.detail.startswith("Resumed ")), None)
    if process.started_s > record.settled_s and not (resumed and resumed.detail == ARRIVED):
        yield resumed.at_s if resumed else process.started_s
    yield from (change.at_s for change in changes if change.event == "reboot")

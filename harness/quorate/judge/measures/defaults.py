"""What the defaults of the storage have cost in a test, within their bounds."""

from quorate.plan.topology import Topology
from quorate.record.events import ResyncSpedUp
from quorate.record.timeline import Record, once
from quorate.storage.catalogue import storage_of
from quorate.storage.kind import Resync, Retry

SPREAD = 2
"""A throttled resync keeps its lowest rate within this factor. A slower one has another cause."""
UNTHROTTLED = 10
"""A resync that is so many times quicker than its lowest rate was not held back by it."""
RAISE_S = 10.0
"""Time in which the test sets a higher rate on both nodes, and the resync follows it."""


@once
def timely_retries(record: Record) -> list[Retry]:
    """Return the refused promotions that succeeded as soon as the storage's timers allow.

    If Pacemaker did not wait for the fencing, only the storage has prevented a second primary.
    """
    retries = storage_of(record.topology).retries(record)
    return [
        retry
        for retry in retries
        if retry.is_fenced and retry.promoted_s - retry.lines[0].at_s <= retry.limit_s
    ]


def slow_floor_kib(topology: Topology, volume: str) -> int:
    """Return the lowest rate of a volume's resync if that is as slow as the default, else 0."""
    kib = topology.resync_floors_kib.get(volume, 0)
    return kib if kib in storage_of(topology).slow_floors_kib else 0


def keeps_floor(seen_kib: float, floor_kib: int) -> bool:
    """Return whether a resync advances at about its lowest rate."""
    return floor_kib / SPREAD <= seen_kib <= floor_kib * SPREAD


def spared_s(record: Record, guest: str) -> float:
    """Return the seconds that the test saved by speeding up the last resync of `guest`."""
    if not (slow_resync := _resync(record, guest)):
        return 0.0
    resync, floor_kib = slow_resync
    raises = _raises(record, guest, resync)
    return max(
        [0.0, *(raised.at_s + raised.left_kib / floor_kib - resync.until_s for raised in raises)]
    )


def throttled_s(record: Record, guest: str) -> float:
    """Return how much of the time until redundancy was a resync at its lowest rate."""
    if not (slow_resync := _resync(record, guest)) or stayed_slow(record, guest):
        return 0.0
    resync, floor_kib = slow_resync
    until_s, due_s = resync.until_s + spared_s(record, guest), resync.kib / floor_kib
    if not due_s / UNTHROTTLED <= until_s - resync.from_s <= due_s * SPREAD:
        return 0.0
    return until_s - max(resync.from_s, *record.lifts_s)


def stayed_slow(record: Record, guest: str) -> bool:
    """Return whether a higher rate has not made a guest's last resync clearly quicker."""
    if not (slow_resync := _resync(record, guest)):
        return False
    resync, floor_kib = slow_resync
    return any(
        resync.until_s - raised.at_s > max(RAISE_S, raised.left_kib / floor_kib / SPREAD)
        for raised in _raises(record, guest, resync)
    )


def _raises(record: Record, guest: str, resync: Resync) -> list[ResyncSpedUp]:
    """Return the events in which the test raised the rate of the `resync` of `guest`."""
    volume = record.topology.guests[guest].volume
    return [
        raised
        for raised in record.of(ResyncSpedUp)
        if raised.volume == volume and raised.at_s >= resync.from_s
    ]


@once
def _resync(record: Record, guest: str) -> tuple[Resync, int] | None:
    """Return the resync that ended after the last fault, and its lowest rate, if that is slow."""
    topology = record.topology
    disk = topology.disks.get(guest) if record.lifts_s else None
    if not disk or not (floor_kib := slow_floor_kib(topology, disk.name)):
        return None
    resync = storage_of(topology).last_resync(record, disk)
    return (resync, floor_kib) if resync and resync.until_s > max(record.lifts_s) else None

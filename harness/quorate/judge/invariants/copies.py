"""I7: both copies of a guest's disk are equal in the end.

Those of the user's own VM may differ without harm. Swap and mapped files change a page while it is
written, so each replica may get another version. Such a VM fails if a replica has missed a write.
It passes only if the difference is known to do no harm.
"""

from collections.abc import Iterator
from math import inf

from quorate.judge.measures.spans import processes
from quorate.judge.measures.write_loss import guest_of
from quorate.record.events import CopiesCompared, Read, Write
from quorate.record.finding import Doubt, Finding
from quorate.record.power import Stretch, losses_of_power
from quorate.record.rules import ending, unseen
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of


def copies_equal(record: Record) -> Iterator[Finding]:
    """I7: both copies of each guest's disk are bitwise equal."""
    for guest, offset in _first_differences(record).items():
        if _is_own_vm(record, guest):
            yield from filter(None, [_missed_write(record, guest)])
        else:
            yield ending.copies(guest, value=offset)


def unexplained_copies(record: Record) -> list[str]:
    """Return each own VM whose copies differ, though nothing shows a missed write."""
    own_vms = (guest for guest in _first_differences(record) if _is_own_vm(record, guest))
    return [guest for guest in own_vms if not _missed_write(record, guest)]


def doubtful_copies(record: Record) -> Iterator[Doubt]:
    """Yield each own VM whose copies differ where a write may have been missed."""
    for guest in unexplained_copies(record):
        if guest not in _last_comparison(record, guest).harmless:
            yield unseen.copies(guest)


def _last_comparison(record: Record, guest: str) -> CopiesCompared:
    """Return the last comparison of the replicas that included `guest`."""
    return [comparison for comparison in record.of(CopiesCompared) if guest in comparison.differ][
        -1
    ]


def _is_own_vm(record: Record, guest: str) -> bool:
    """Return whether `guest` has a disk, and boots the user's own image."""
    return guest in record.topology.disks and bool(record.topology.guests[guest].image)


def _first_differences(record: Record) -> dict[str, int]:
    """Return by guest the first offset at which its copies differ in the end."""
    differ: dict[str, int | None] = {}
    for compared in record.of(CopiesCompared):
        differ |= compared.differ
    return {guest: offset for guest, offset in differ.items() if offset is not None}


def _missed_write(record: Record, guest: str) -> Finding | None:
    """Return the evidence that a replica has missed a write: in the disks, or in the journals."""
    if difference := _last_comparison(record, guest).one_sided.get(guest):
        return ending.one_sided(
            guest, None, difference.first, pages=difference.pages, old=difference.unchanged_on
        )
    absence = storage_of(record.topology).unsynced_absence(record, record.topology.disks[guest])
    if absence is None:
        return None
    period = Stretch(absence.from_s, absence.until_s)
    has_lost_lines = any(
        off.from_s > period.from_s for off in losses_of_power(record, absence.node)
    )
    if has_lost_lines or not _has_written(record, guest, period):
        return None
    witness = (f"journals {absence.node}",)
    return ending.not_resynced(guest, period, node=absence.node).seen_by(witness)


def _has_written(record: Record, guest: str, period: Stretch) -> bool:
    """Return whether `guest` acknowledged a write in `period`, or else booted and answered.

    The boot counts only for a guest without a store.
    """
    writes = [write for write in record.of(Write) if guest_of(write.store) == guest]
    if not writes:
        starts_s = (process.started_s for process in processes(record, guest))
        answers_s = [
            read.answered_s for read in record.of(Read) if read.guest == guest and read.answered_s
        ]
        booted = (start_s for start_s in starts_s if period.has(start_s))
        return any(start_s < at_s <= period.until_s for start_s in booted for at_s in answers_s)
    return any(
        period.has(write.at_s) and period.has(write.acknowledged_s or inf) for write in writes
    )

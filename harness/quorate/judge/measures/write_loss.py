"""Lost writes: the writes acknowledged to the harness, compared with what each store holds.

Numbers only increase, and no number is sent twice. A number that a store holds twice was therefore
duplicated by the store. A write that was not acknowledged may be there, missing or unfinished.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from datetime import timedelta
from functools import partial
from itertools import pairwise, takewhile

from pydantic import BaseModel, ConfigDict

from quorate.record.boots import Life, life_of
from quorate.record.events import (
    DomainChange,
    NodeSample,
    PowerChange,
    ReplicaChange,
    StoreRead,
    Write,
)
from quorate.record.events.client import entry
from quorate.record.observers import terms_of
from quorate.record.power import POWER_LOST
from quorate.record.timeline import Record, once
from quorate.storage.catalogue import storage_of
from quorate.storage.kind import OWN, PEER

BEFORE_S = 4.0
"""Period before the fault over which the rate of writes is measured."""


class Losses(BaseModel):
    """Numbers of the writes that a store did not keep as it acknowledged them."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    lost: tuple[int, ...] = ()
    """Acknowledged, but not in the store."""
    duplicated: tuple[int, ...] = ()
    """In the store more than once."""
    reordered: tuple[int, ...] = ()
    """Acknowledged, but stored behind a higher acknowledged number. A write that was given up may
    arrive late and does not count."""
    torn: tuple[str, ...] = ()
    """In the store, but no entry of this trial and store: truncated, changed, or of another one."""
    stale: tuple[int, ...] = ()
    """Acknowledged by an old copy of the store, which held fewer entries than it had acknowledged
    and holds at the end."""


@once
def losses(record: Record, store: str) -> Losses:
    """Return the acknowledged writes that `store` has lost or damaged by the end of the test.

    A store that is not among `stores_read` yields no losses. Order and duplicates count as its
    terms say: mail may arrive twice, and in any order.
    """
    reads = [event for event in record.of(StoreRead) if event.store == store]
    if not reads:
        return Losses()
    whole = [*_without_beginnings(record, store, reads[-1].found)]
    entries = tuple(_without_unfinished(whole, _entries_in_power_cuts(record, store)))
    terms = terms_of(record, store)
    if not terms.keeps_order:  # entries of earlier trials may be anywhere
        entries = tuple(
            sorted(entries, key=lambda text: not _is_of_earlier_trial(record, store, text))
        )
    before = _count_earlier_entries(record, store, entries)
    if terms.may_duplicate:  # only the first copy of an entry has a place in the order
        entries = (*entries[:before], *dict.fromkeys(entries[before:]))
    compared = _compare_with_sent(
        record.opened.run, store, writes_to(record, store), entries, before
    )
    return compared if terms.keeps_order else compared.model_copy(update={"reordered": ()})


def stores_read(record: Record) -> list[str]:
    """Return the names of the stores that were read at the end, sorted."""
    return sorted({event.store for event in record.of(StoreRead)})


@once
def writes_to(record: Record, store: str) -> list[Write]:
    """Return all writes to a store, in the order in which they were sent."""
    return [write for write in record.of(Write) if write.store == store]


def guest_of(store: str) -> str:
    """Return the guest of a store: `web` for `web.file`."""
    return store.partition(".")[0]


def stores_of(record: Record, guest: str) -> list[str]:
    """Return the stores of a guest."""
    return [store for store in record.opened.stores if guest_of(store) == guest]


def rate_hz(record: Record, store: str, moment_s: float) -> float:
    """Return how many writes a second `store` acknowledged just before `moment_s`."""
    since_s = moment_s - BEFORE_S
    recent = [taken for taken in acknowledgements(record, store, moment_s) if taken[0] >= since_s]
    return len(recent) / BEFORE_S


def unrecorded_writes(record: Record, store: str) -> list[int]:
    """Return genuine writes that the store holds and the record lacks: it is incomplete then."""
    sent = {write.number for write in writes_to(record, store)}
    entries = [
        text for event in record.of(StoreRead) if event.store == store for text in event.found
    ]
    numbers = [_number(record.opened.run, store, text) for text in entries]
    return [number for number in numbers if number is not None and number not in sent]


def skipped_writes(record: Record, store: str) -> list[int]:
    """Return the numbers that are missing among the writes to a store. A writer skips none."""
    sent = {write.number for write in writes_to(record, store)}
    return [
        number for number in range(min(sent, default=0), max(sent, default=0)) if number not in sent
    ]


def acknowledged_after(record: Record, store: str, moment_s: float) -> bool:
    """Return whether `store` acknowledged a write after `moment_s`."""
    acknowledged = (write.acknowledged_s for write in writes_to(record, store))
    return any(at_s is not None and at_s > moment_s for at_s in acknowledged)


def acknowledgements(record: Record, store: str, until_s: float) -> list[tuple[float, float]]:
    """Return the time and the duration of each write that `store` acknowledged by `until_s`."""
    return [
        (write.acknowledged_s, write.acknowledged_s - write.at_s)
        for write in writes_to(record, store)
        if write.acknowledged_s is not None and write.acknowledged_s <= until_s
    ]


def _without_beginnings(record: Record, store: str, lines: Sequence[str]) -> Iterator[str]:
    """Yield the lines of a file without the beginnings of writes that a stop of the VM cut off.

    A writer that is killed stops at the end of a page. The next entry follows in the same line.
    """
    changes = (change for change in record.of(DomainChange) if change.guest == guest_of(store))
    stops_s = [change.at_s for change in changes if change.detail.startswith("Stopped")]
    meant: dict[str, str] = {}
    unanswered: list[Write] = []
    for write in writes_to(record, store):
        whole = entry(record.opened.run, store, write.number)
        if write.acknowledged_s is None:
            unanswered.append(write)
            continue
        for cut in unanswered:
            if any(cut.at_s < stop_s < write.at_s for stop_s in stops_s):
                text = entry(record.opened.run, store, cut.number)
                meant |= {text[:end] + whole: whole for end in range(1, len(text) + 1)}
        unanswered = []
    return (meant.get(text, text) for text in lines)


def _entries_in_power_cuts(record: Record, store: str) -> set[str]:
    """Return the entries that were sent before their VM lost power, and never acknowledged."""
    cuts = (event for event in record.of(PowerChange) if event.change in POWER_LOST)
    cuts_s = [cut.at_s for cut in cuts if guest_of(store) in _guests_before(record, cut)]
    return {
        entry(record.opened.run, store, write.number)
        for write in writes_to(record, store)
        if write.acknowledged_s is None and any(write.at_s < cut_s for cut_s in cuts_s)
    }


def _guests_before(record: Record, cut: PowerChange) -> frozenset[str]:
    """Return the guests in the last sample of a node before it lost power."""
    samples = [
        sample
        for sample in record.of(NodeSample)
        if sample.node == cut.node and sample.at_s < cut.at_s
    ]
    return samples[-1].guests if samples else frozenset()


def _without_unfinished(entries: Sequence[str], unanswered: set[str]) -> Iterator[str]:
    """Yield a store's `entries` without the `unanswered` writes that a power cut left torn.

    A file system may store the new size of a file before its data. An entry that was never
    acknowledged then ends in zeros. In a file of lines they also cover the line's end, and the next
    entry follows in the same line.
    """
    left = unanswered - {*entries}
    for text in entries:
        parts = re.fullmatch(r"(([^\0]*)\0+)([^\0]*)", text)
        if not parts:
            yield text
            continue
        zeroed, begin, following = parts.groups()
        lengths = {len(zeroed) - 1} if following else {len(zeroed) - 1, len(zeroed)}
        unfinished = {sent for sent in left if sent.startswith(begin) and len(sent) in lengths}
        if not unfinished:
            yield text
            continue
        left.remove(min(unfinished))
        if following:
            yield following


def _compare_with_sent(
    run: str, store: str, sent: Sequence[Write], entries: Sequence[str], before: int
) -> Losses:
    """Return how the `entries` of a store differ from what was `sent`, after the first `before`."""
    known = {entry(run, store, write.number): write.number for write in sent}
    numbers = [known[text] for text in entries if text in known]
    there = Counter(numbers)
    acknowledged = [write for write in sent if write.acknowledged_s is not None]
    promised = {write.number for write in acknowledged}
    in_order = [number for number in numbers if number in promised]
    return Losses(
        lost=tuple(write.number for write in acknowledged if not there[write.number]),
        duplicated=tuple(number for number, times in sorted(there.items()) if times > 1),
        reordered=tuple(later for earlier, later in pairwise(in_order) if later < earlier),
        torn=tuple(
            text
            for text in entries[before:]
            if text not in known and _number(run, store, text) is None
        ),
        stale=tuple(_stale((write for write in acknowledged if there[write.number]), before)),
    )


def _count_earlier_entries(record: Record, store: str, entries: Sequence[str]) -> int:
    """Return how many whole entries the store had from other trials when this one began.

    Without a checkpoint, a store keeps them. A record that does not state how its test began
    shows that, if a store reported more entries than this trial had sent.
    """
    is_earlier = partial(_is_of_earlier_trial, record, store)
    used = any((write.held or 0) > write.number for write in record.of(Write))
    return len([*takewhile(is_earlier, entries)]) if used or not record.opened.restored else 0


def _is_of_earlier_trial(record: Record, store: str, text: str) -> bool:
    """Return whether `text` is a whole entry that another trial wrote to `store`."""
    trial = text.partition(" ")[0]
    return trial != record.opened.run and _number(trial, store, text) is not None


def _number(run: str, store: str, text: str) -> int | None:
    """Return the number of an entry of this trial and store, or None if the text is not one."""
    number = text.removeprefix(f"{run} {store} ").partition(" ")[0]
    genuine = number.isdecimal() and text == entry(run, store, int(number))
    return int(number) if genuine else None


def _stale(preserved: Iterable[Write], before: int) -> Iterator[int]:
    """Yield the numbers of the `preserved` writes at which the store held too few entries.

    One writer sends the entries one after the other, so the store holds at least those before.
    """
    for count, write in enumerate(preserved, start=before + 1):
        if write.held is not None and write.held < count:
            yield write.number


GOOD = {OWN: True, PEER: True}
"""Both disks of a replica set are up to date, as one node reports them."""
Disks = dict[str, bool | None]


@once
def redundant_again(record: Record, guest: str) -> timedelta | None:
    """Return the time from the last lift until both replicas were good for the rest of the test.

    It is 0 if they were good at the lift, and lasts to the end if they never were again. Both are
    good at the beginning, because a trial begins with a settled cluster. Returns None if no fault
    was lifted, or if no data node was observed at the beginning.
    """
    samples = [event for event in record.of(NodeSample) if event.at_s <= record.settled_s]
    if not record.lifts_s or not samples:
        return None
    if not any(event.guest == guest for event in record.of(ReplicaChange)) and record.of(
        PowerChange
    ):
        return None
    disk = record.topology.disks.get(guest)
    lives = (life_of(sample) for sample in samples if not disk or sample.node in disk.nodes)
    known: dict[Life, Disks] = {life: dict(GOOD) for life in lives}
    good_since_s: float | None = record.settled_s if known else None
    for event in record.events:
        if isinstance(event, ReplicaChange) and event.guest == guest:
            known.setdefault(life_of(event), {}).update(storage_of(record.topology).disks(event))
        elif isinstance(event, PowerChange) and event.change in POWER_LOST:
            known = {life: disks for life, disks in known.items() if life.node != event.node}
        else:
            continue
        good_s = event.at_s if good_since_s is None else good_since_s
        good_since_s = good_s if any(map(_all_good, known.values())) else None
    until_s = record.observed_until_s if good_since_s is None else good_since_s
    return timedelta(seconds=max(0.0, until_s - max(record.lifts_s)))


def _all_good(disks: Disks) -> bool:
    """Return whether a node knows its own disk and a peer's, and no disk that is not good."""
    return {side.split()[0] for side in disks} == {*GOOD} and all(disks.values())

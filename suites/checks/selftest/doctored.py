"""The record of a real power cut, and variants of it that the judge must not pass.

All times are in seconds after the fault. alpha, the host of `web`, lost its power. bravo, which ran
`shop`, fenced it and took over `web`. alpha came back.
"""

import lzma
from collections.abc import Callable
from functools import cache
from math import inf
from pathlib import Path

from quorate.judge.verdict import judge
from quorate.record.boots import lives
from quorate.record.events import (
    EVENT,
    Event,
    IcmpSample,
    JournalLine,
    NodeSample,
    Qemu,
    Read,
    Write,
)
from quorate.record.timeline import Record

CAPTURED = Path(__file__).parent / "captured" / "power-cut-of-a-host.jsonl.xz"
Change = Callable[[Event], Event | None]


@cache
def captured(file=CAPTURED):
    """Return the record as the harness wrote it. Its verdict is `pass`."""
    lines = lzma.decompress(file.read_bytes()).splitlines()
    return Record(EVENT.validate_json(line) for line in lines)


@cache
def honest():
    """Return that record with the options of a run of today."""
    first = captured().opened
    today = first.model_copy(update={"fail_on_new_lines": False})
    return Record(today if event is first else event for event in captured().events)


def on_hardware_timers():
    """Return the same test on Debian 13 with the `kvm` timers. It ends before alpha is back."""
    return captured(CAPTURED.with_name("power-cut-with-hardware-timers.jsonl.xz"))


def at(after_s):
    """Return the time in the record at some seconds after the fault."""
    return honest().faults[0].at_s + after_s


def with_events(*events):
    """Return the record with additional events."""
    return Record([*honest().events, *events])


def without(drop):
    """Return the record without some of its events."""
    return Record(event for event in honest().events if not drop(event))


def changed(change):
    """Return the record with `change` applied to each event. None removes the event."""
    return Record(new for event in honest().events if (new := change(event)) is not None)


def boot_of(node, *, last=False):
    """Return the boot id of a node's first life, or of its last."""
    boots = sorted(
        (signs[0], life.boot) for life, signs in lives(honest()).items() if life.node == node
    )
    return boots[-1 if last else 0][1]


def unanswered(guest, since_s, until_s):
    """Return a change: the guest answers neither HTTP requests nor echoes in this time."""

    def change(event):
        if not at(since_s) <= event.at_s < at(until_s):
            return event
        if isinstance(event, Read) and event.guest == guest:
            gone = {"answered_s": None, "connected_s": None, "boot": ""}
            return event.model_copy(update=gone)
        if isinstance(event, IcmpSample) and event.guest == guest:
            return event.model_copy(update={"answered_s": None})
        return event

    return change


def unacknowledged(guest, since_s, until_s):
    """Return a change: no write to the guest's stores is acknowledged in this time."""

    def change(event):
        in_time = at(since_s) <= event.at_s < at(until_s)
        if isinstance(event, Write) and event.store.startswith(f"{guest}.") and in_time:
            return event.model_copy(update={"acknowledged_s": None, "held": None})
        return event

    return change


def running(node, guests, since_s, until_s, *, boot=None, primary=None):
    """Return samples of a node's agent with these guests, four a second, with one pid per entry."""
    names = list(guests)
    processes = tuple(
        Qemu(guest=guest, pid=9000 + number, began_s=at(since_s))
        for number, guest in enumerate(names)
    )
    held = tuple(dict.fromkeys(names if primary is None else primary))
    count = int((until_s - since_s) * 4) + 1
    return [
        NodeSample(
            at_s=at(since_s + number / 4),
            node=node,
            boot=boot or boot_of(node),
            runs=processes,
            open=held,
            primary=held,
        )
        for number in range(count)
    ]


def named(name):
    """Return another captured record."""
    return captured(CAPTURED.with_name(f"{name}.jsonl.xz"))


def edited(record, kind, update, since_s=-inf, until_s=inf, **fields):
    """Return any record with `update(event)` laid over some events. With None they are removed."""
    fault_s = record.faults[0].at_s

    def change(event):
        chosen = isinstance(event, kind) and since_s <= event.at_s - fault_s < until_s
        if chosen and all(getattr(event, key) == value for key, value in fields.items()):
            return update and event.model_copy(update=update(event))
        return event

    return Record(filter(None, map(change, record.events)))


def logging(record, node, after_s, who, *texts, priority=3):
    """Return any record with more lines in a node's journal."""
    at_s = record.faults[0].at_s + after_s
    last = [line for line in record.of(JournalLine) if line.node == node and line.at_s <= at_s][-1]
    fields = {"at_s": at_s, "who": who, "priority": priority}
    return Record([*record.events, *(last.model_copy(update=fields | {"text": t}) for t in texts)])


def outcome(record):
    """Return the verdict, and the rules of what was broken or else of the doubts."""
    judged = judge(record)
    reasons = judged.broken if judged.verdict == "fail" else judged.doubts
    return judged.verdict, {reason.rule for reason in reasons if not reason.is_of("load")}

"""Records that no harness can have written. Nothing in them says anything about a cluster."""

from collections.abc import Iterator

from quorate.record.events import FaultInjecting, IcmpSample, Read, Write
from quorate.record.finding import Doubt
from quorate.record.rules import disturbed
from quorate.record.timeline import Record

EARLY_S = 0.1
"""Request and answer may get their times from different threads."""


def damage(record: Record) -> Iterator[Doubt]:
    """Yield what stands in the record twice, or was answered before it was asked."""
    writes = record.of(Write)
    asked: dict[str, list[tuple[object, float, float | None]]] = {
        "a write": [((e.store, e.number), e.at_s, e.acknowledged_s) for e in writes],
        "a read": [((e.guest, e.at_s), e.at_s, e.answered_s) for e in record.of(Read)],
        "a ping": [((e.guest, e.at_s), e.at_s, e.answered_s) for e in record.of(IcmpSample)],
        "a fault": [((e.fault, e.at_s), e.at_s, None) for e in record.of(FaultInjecting)],
    }
    for what, found in asked.items():
        if len({key for key, _, _ in found}) < len(found):
            yield disturbed.damaged(reason=f"the record is damaged: {what} stands in it twice")
        if any(end_s is not None and end_s < at_s - EARLY_S for _, at_s, end_s in found):
            yield disturbed.damaged(reason=f"the record is damaged: {what} ends before it begins")

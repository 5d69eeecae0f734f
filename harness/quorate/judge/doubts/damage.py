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
        "a write": [
            ((event.store, event.number), event.at_s, event.acknowledged_s) for event in writes
        ],
        "a read": [
            ((event.guest, event.at_s), event.at_s, event.answered_s) for event in record.of(Read)
        ],
        "a ping": [
            ((event.guest, event.at_s), event.at_s, event.answered_s)
            for event in record.of(IcmpSample)
        ],
        "a fault": [
            ((event.fault, event.at_s), event.at_s, None) for event in record.of(FaultInjecting)
        ],
    }
    for what, requests in asked.items():
        if len({key for key, _, _ in requests}) < len(requests):
            yield disturbed.damaged(reason=f"the record is damaged: {what} stands in it twice")
        if any(end_s is not None and end_s < at_s - EARLY_S for _, at_s, end_s in requests):
            yield disturbed.damaged(reason=f"the record is damaged: {what} ends before it begins")

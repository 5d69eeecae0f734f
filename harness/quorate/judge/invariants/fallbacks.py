"""Fencings in which one device failed and the next one succeeded, as fencing levels intend."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.judge.invariants.error_lines import ErrorLine
from quorate.record.events import JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, device_results, refusals
from quorate.record.rules import conduct
from quorate.record.timeline import Record, once

NEXT_LEVEL = "a fence device has failed, and another one has fenced the node in the same attempt"


class _Fallback(NamedTuple):
    line: JournalLine
    """The error of the device that has failed."""
    node: str
    failed: str
    device: str


def fallbacks(record: Record) -> Iterator[Finding]:
    """Yield each node that a second device has fenced after the first one had failed."""
    moments = {
        (fallback.node, fallback.failed, fallback.device): fallback.line.at_s
        for fallback in _fallbacks(record)
    }
    for (node, failed, device), at_s in moments.items():
        yield conduct.fallback(node, at_s, failed=failed, device=device)


def is_made_good(record: Record, error: ErrorLine) -> bool:
    """Return whether an error is the failure of a device after which another one has fenced."""
    lines = (fallback.line for fallback in _fallbacks(record))
    return any((line.at_s, line.text) == (error.at_s, error.text) for line in lines)


@once
def _fallbacks(record: Record) -> list[_Fallback]:
    """Return each failure of a device after which another one fenced the node in that attempt."""
    results = list(device_results(record))
    fallbacks = []
    for line, node, failed, is_ok in results:
        if is_ok or not _attempt_succeeded(record, node, line.at_s):
            continue
        successful = (
            device
            for later, target, device, has_fenced in results
            if has_fenced and target == node and later.at_s >= line.at_s
        )
        device = next(successful, failed)
        if device != failed:
            fallbacks.append(_Fallback(line, node, failed, device))
    return fallbacks


def _attempt_succeeded(record: Record, node: str, since_s: float) -> bool:
    """Return whether Pacemaker's first result of a fencing of `node` since `since_s` is good."""
    ends = [(line.at_s, target, True) for line, target in confirmations(record)]
    ends += [(line.at_s, target, False) for line, target, _ in refusals(record)]
    for at_s, target, is_fenced in sorted(ends, key=lambda end: end[0]):
        if target == node and at_s >= since_s:
            return is_fenced
    return False

"""Pacemaker's failed actions, and which of them a lack of CPU time can have caused."""

import re
from itertools import pairwise

from quorate.record.events import ClusterView, JournalLine
from quorate.record.journal_lines import starts
from quorate.record.timeline import Record, once

START = re.compile(r"(?P<resource>\S+)_start_0 on (?P<node>[^\s:]+): ")
TOO_LATE = re.compile(r"(?i)timed? ?out|not complete|keepalive|temporarily|state change lock")
HASTE = re.compile(r"Result of \S+ operation for .*(?i:timed out)|Setting ping\S*\[.* -> 0\b")
"""An action or a ping has taken too long. A snapshot may miss both."""


@once
def refused_starts(record: Record) -> dict[str, tuple[str, str]]:
    """Return the resource and the node of each start that failed with no word of a timeout.

    Its agent had the time to find what was wrong, such as a missing bridge.
    """
    refused = {}
    for failure in {failure for event in record.of(ClusterView) for failure in event.view.failures}:
        if start := START.match(failure):
            lines = _logged_in_start(record, start["resource"], start["node"])
            if lines and not any(map(TOO_LATE.search, (failure, *lines))):
                refused[failure] = start["resource"], start["node"]
    return refused


@once
def timeouts_s(record: Record) -> list[float]:
    """Return when each failure was first seen that may have been a timeout."""
    lines = (line for line in record.of(JournalLine) if line.who.startswith("pacemaker"))
    moments = [line.at_s for line in lines if HASTE.search(line.text)]
    for before, now in pairwise(record.of(ClusterView)):
        if {*now.view.failures} - {*before.view.failures, *refused_starts(record)}:
            moments.append(now.at_s)
    return moments


def _logged_in_start(record: Record, resource: str, node: str) -> list[str]:
    """Return the node's lines from its last start of the resource to the result and the output."""
    begun_s = [line.at_s for line, name in starts(record) if (name, line.node) == (resource, node)]
    lines = [
        e for e in record.of(JournalLine) if begun_s and e.node == node and e.at_s >= begun_s[-1]
    ]
    ended_s = [e.at_s for e in lines if f"Result of start operation for {resource} " in e.text]
    return [e.text for e in lines if ended_s and e.at_s <= ended_s[0] + 1 and e.who != "kernel"]

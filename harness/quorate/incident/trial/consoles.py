"""The last console lines of guests that did not answer."""

from quorate.judge.objectives import unended
from quorate.record.events import ConsoleLine, Read
from quorate.record.timeline import Record

LAST_LINES = 40
"""The trace of a kernel panic takes about 25, and its cause stands before it."""


def last_console_lines(record: Record) -> dict[str, list[str]]:
    """Return the end of each console of the guests that did not answer at the end, or never.

    The keys read `web on alpha`. A guest that wrote nothing has its name as key, and no lines.
    """
    by_machine: dict[str, list[str]] = {}
    for guest in _silent_guests(record):
        ends = {
            f"{guest} on {node}": console_lines(record, node, guest)[-LAST_LINES:]
            for node in record.opened.nodes
        }
        by_machine |= {name: lines for name, lines in ends.items() if lines} or {guest: []}
    return by_machine


def _silent_guests(record: Record) -> list[str]:
    """Return the guests that never answered, or not at the end."""
    reads = record.of(Read)
    never = {read.guest for read in reads} - {
        read.guest for read in reads if read.answered_s is not None
    }
    # A subject is a guest, or one of its services, as `web.redis`.
    subjects = never | {finding.subject for finding in unended(record)}
    return sorted({subject.partition(".")[0] for subject in subjects})


def console_lines(record: Record, node: str | None, guest: str) -> list[str]:
    """Return what a guest wrote to its console on a node."""
    return [line.text for line in record.of(ConsoleLine) if line.machine == f"{node}-{guest}"]

"""Doubts about the journals: whether each was read completely, for each boot."""

import re
from collections.abc import Iterator

from quorate.judge.invariants.fencing import nothing_before_fencing
from quorate.record.boots import boots, lives_of
from quorate.record.events import JournalLine, JournalRead
from quorate.record.finding import Doubt, Witness
from quorate.record.observers import JOURNALS
from quorate.record.power import Stretch, is_gone, losses_of_power
from quorate.record.rules import unseen
from quorate.record.timeline import Record

LOST_LINES = re.compile(
    r"^(Suppressed|Missed) \d+ (kernel )?messages(?! from quorate-)"
    r"|Failed to write entry|No space left on device"
)
"""Messages of the loads that a test starts as services are no loss."""
OF_OTHERS = re.compile(r"kernel messages| from (?!\S*(corosync|pacemaker))")
"""Lines of these programs may be errors, but tell nothing about quorum, links and fencing."""
UNSAVED_S = 2.0
"""A power cut takes the lines of at most this time. A node of the lab saves them each second."""


def incomplete_journals(record: Record) -> Iterator[Doubt]:
    """Yield each journal that was not read completely, of nodes that have power at the end."""
    for node in record.opened.nodes:
        for doubt in (*_gaps_in_journal(record, node), *_late_journals(record, node)):
            yield doubt.blinding(f"journals {node}")
    yield from _lost_lines(record)


def unsaved_confirmations(record: Record) -> Iterator[Doubt]:
    """Yield each journal whose lost end may have had the fencing that a takeover lacks."""
    for takeover in nothing_before_fencing(record):
        if not takeover.is_of("I3.unconfirmed") or takeover.from_s is None:
            continue
        for node in record.opened.nodes:
            if _is_unsaved(record, node, takeover.from_s):
                period = takeover.from_s, takeover.from_s + UNSAVED_S
                doubt = unseen.journal(node, period, part="up to its loss of power")
                yield doubt.blinding(f"journals {node}")


def _is_unsaved(record: Record, node: str, at_s: float) -> bool:
    """Return whether `node` lost its power just after `at_s`, and its journal ends before that."""
    soon = Stretch(at_s, at_s + UNSAVED_S)
    is_cut = any(soon.has(loss.from_s) for loss in losses_of_power(record, node))
    readings = (reading for reading in record.of(JournalRead) if reading.node == node)
    return is_cut and not any(read.since_s <= at_s <= read.until_s for read in readings)


def _lost_lines(record: Record) -> Iterator[Doubt]:
    """Yield the first loss of lines on each node, and the first one of the cluster's own lines."""
    doubts: dict[tuple[str, Witness], Doubt] = {}
    for line in record.of(JournalLine):
        if (
            line.at_s >= record.settled_s
            and LOST_LINES.search(line.text)
            and _is_from_logging(line)
        ):
            doubt = unseen.lines(line.node, (line.at_s, None), text=line.text.strip())
            blinds = () if OF_OTHERS.search(line.text) else (f"journals {line.node}",)
            doubts.setdefault((line.node, blinds), doubt.blinding(*blinds))
    yield from doubts.values()


def _gaps_in_journal(record: Record, node: str) -> Iterator[Doubt]:
    """Yield a doubt if the journal of `node` lacks its beginning, its end, or a boot."""
    slack_s = _journal_slack_s(record)
    read = {reading.boot: reading for reading in record.of(JournalRead) if reading.node == node}
    if is_gone(record, node):
        return
    if not read:
        yield unseen.journal(node)
        return
    if min(reading.since_s for reading in read.values()) > record.settled_s + slack_s:
        yield unseen.journal(node, part="from the beginning")
    if max(reading.until_s for reading in read.values()) < record.observed_until_s - slack_s:
        yield unseen.journal(node, part="to the end")
    for life in sorted(boots(record)):
        if life.node == node and life.boot not in read:
            yield unseen.journal(node, boot=life.boot)


def _late_journals(record: Record, node: str) -> Iterator[Doubt]:
    """Yield each boot in the test whose journal begins later than the boot was observed."""
    since_s = {e.boot: e.since_s for e in record.of(JournalRead) if e.node == node}
    for seen_s, life in lives_of(record, node)[1:]:
        if since_s.get(life.boot, seen_s) > seen_s + _journal_slack_s(record):
            yield unseen.journal(node, (seen_s, None), boot=life.boot, part="from its beginning")


def _journal_slack_s(record: Record) -> float:
    """Return how many seconds a journal may lack at either end."""
    watching = record.opened.observers.get(JOURNALS.name)
    return watching.longest_hole_s if watching else 0.0


def _is_from_logging(line: JournalLine) -> bool:
    """Return whether `line` is from the kernel or from a program that keeps the logs."""
    return line.who in ("systemd-journald", "systemd-journal", "kernel", "rsyslogd", "journal")

"""Load harms a cluster only through a timeout. These findings have none behind them."""

import re
from math import inf

from quorate.judge.invariants.catalogue import violations
from quorate.judge.measures.failed_actions import refused_starts, timeouts_s
from quorate.record.events import JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import members_of, memberships
from quorate.record.power import Stretch, losses_of_power
from quorate.record.timeline import Record

BEFORE_S, AFTER_S = 120.0, 20.0
"""When a timeout is seen, from its effect. A guest is slow to stop, and a snapshot comes late."""
NO_VOTE = re.compile(r"(?i)send echo|connect timeout|connect to qnetd|lost contact with quorum")
"""What Corosync and corosync-qdevice log when the quorum device answers too late."""


def is_beyond_load(record: Record, finding: Finding) -> bool:
    """Return whether the record shows that no lack of CPU time has caused the finding."""
    at_s = record.end_s if finding.from_s is None else finding.from_s
    near = Stretch(at_s - BEFORE_S, at_s + AFTER_S)
    if finding.is_of("I11.stopped", "I11.rebooted"):
        return not any(map(near.has, setbacks_s(record)))
    if finding.is_of("I13.quorum") and len(record.opened.nodes) == 2:
        lines = (
            line
            for line in record.of(JournalLine)
            if line.node == finding.subject and near.has(line.at_s)
        )
        return not any(
            line.who.startswith("corosync") and NO_VOTE.search(line.text) for line in lines
        )
    if finding.is_of("I6.power", "I6.fenced"):
        return _is_fenced_by_loser(record, finding.subject, at_s)
    return _is_refused_start(record, finding)


def setbacks_s(record: Record) -> list[float]:
    """Return the times of unintended losses of nodes, and of failures that may be timeouts."""
    lost_s = (finding.from_s for finding in violations(record) if finding.is_of("I6", "I13"))
    return [*filter(None, lost_s), *timeouts_s(record)]


def _is_fenced_by_loser(record: Record, node: str, at_s: float) -> bool:
    """Return whether the only peer of `node` had rebooted and not yet joined at `at_s`.

    Such a peer has lost no token.
    """
    peers = {*record.opened.nodes} - {node}
    booted_s = [
        loss.until_s
        for peer in peers
        for loss in losses_of_power(record, peer)
        if loss.until_s <= at_s
    ]
    apart = Stretch(max(booted_s, default=inf), at_s)
    joined = any(
        apart.has(line.at_s) and len(members_of(record, line)) > 1 for line in memberships(record)
    )
    return len(peers) == 1 and bool(booted_s) and not joined


def _is_refused_start(record: Record, finding: Finding) -> bool:
    """Return whether `finding` is a start that failed in time, or a wait given up for one."""
    refused, reason = refused_starts(record), str(finding.facts.get("reason"))
    barred = (f"{resource} may not run on {node}," for resource, node in refused.values())
    return finding.subject in refused or any(words in reason for words in barred)

"""The delays that a test has injected beyond those for which the limits of `fence_retry` allow."""

from quorate.record.events import JournalLine
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.timeline import Record, once

DELAY = ("injected delay begins", "injected delay ends")
"""What a slow `FaultyFenceAgent` logs."""


def injected_delays(record: Record, limit: Finding) -> list[Stretch]:
    """Return the periods by which `limit` is longer in this test. No bystander's read waits."""
    objective = limit.facts.get("objective")
    is_held = objective == "fence_retry.bystander" and limit.is_of("limit.writes")
    return _delays(record) if is_held or objective == "fence_retry.hit" else []


@once
def _delays(record: Record) -> list[Stretch]:
    """Return the periods in which an injected fault delayed the fencing.

    A node that goes on after a freeze is fenced all the same, so its clients wait twice.
    """
    logged_s = [line.at_s for line in record.of(JournalLine) if line.text in DELAY]
    if not logged_s:
        return []
    fenced_s = (line.at_s for line, _ in confirmations(record) if line.at_s > logged_s[0])
    end_s = min(fenced_s, default=record.end_s) + 1  # the two lines may be of two nodes
    delay = Stretch(logged_s[0], max(at_s for at_s in logged_s if at_s <= end_s))
    if frozen := [fault for fault in record.faults if fault.form.get("kind") == "frozen_node"]:
        return [
            delay,
            *(Stretch(fault.at_s, record.lifted_s(fault) or fault.at_s) for fault in frozen),
        ]
    return [delay._replace(from_s=delay.from_s + record.topology.timers.slow_fencing_s)]

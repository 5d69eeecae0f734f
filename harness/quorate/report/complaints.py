"""What the stack itself said about a step of a recovery that failed or took too long."""

import re
from collections.abc import Iterator

from quorate.judge.recovery import Recovery
from quorate.record.events import ClusterView, ConsoleLine, JournalLine
from quorate.record.journal_lines import quorum_changes, refusals
from quorate.record.timeline import Record
from quorate.report.suspects import Cause

ERROR = 3
"""LOG_ERR of syslog(3)."""
OPERATIONS = {"stop": "stop", "promotion": "promote", "start": "start"}
HINTS = {
    "detection": "Check Corosync's token, and the interval and timeout of the monitor of {guest}.",
    "fencing": "Check the fence device, and test it: `stonith_admin --reboot {node}`.",
    "stop": "Check that {guest} shuts down within the timeout of its stop operation.",
    "promotion": "Check DRBD's disk state and its fence-peer handler on {node}.",
    "start": "Check the libvirt definition of {guest} on {node}, and the disks and bridges in it.",
    "answer": "Check the boot of {guest}, and the bridge on {node} (STP delays a new port).",
}
"""Where to look, if no rule of `quorate check` knows better."""


def hint(at: Recovery) -> str:
    """Return where to look for the cause of a step's failure."""
    return HINTS[at.step].format(guest=at.guest, node=at.node)


def complaints(record: Record, at: Recovery) -> Iterator[Cause]:
    """Yield the stack's words, the most telling first."""
    if at.step == "fencing":
        reasons = [why.strip() for _, node, why in refusals(record) if node == at.node]
        yield from (Cause(f'pacemaker-fenced: "{why}".') for why in reasons[-1:])
    yield from _failed_operation(record, at)
    quorate = {line.node: has for line, has in quorum_changes(record)}
    hit = {node for fault in record.faults for node in fault.victims}
    for node in (node for node, has in quorate.items() if not has and node not in hit):
        yield Cause(f"{node} has no quorum.", "Check the votes: `corosync-quorumtool -s`.")


def last_words(record: Record, at: Recovery) -> Iterator[Cause]:
    """Yield the last line on the console of a guest that was started and does not answer."""
    own = (e for e in record.of(ConsoleLine) if e.machine == f"{at.node}-{at.guest}")
    lines = [e.text.strip() for e in own if e.text.strip() and at.step == "answer"]
    yield from (Cause(f'Its console ends with "{text}".') for text in lines[-1:])


def _failed_operation(record: Record, at: Recovery) -> Iterator[Cause]:
    """Yield the failed operation, after the error of libvirt or DRBD: agents do not pass it on."""
    guest = record.topology.guests[at.guest]
    resource = guest.disk.resource if at.step == "promotion" else guest.resource
    key = f"{resource}_{OPERATIONS.get(at.step)}_0 on {at.node}:"
    failures = (one for event in record.of(ClusterView) for one in event.view.failures)
    if failure := next((one for one in failures if one.startswith(key)), None):
        below = next(_errors(record, at, resource), "")
        yield Cause(f'{below}Pacemaker: "{failure.rstrip(".")}".')


def _errors(record: Record, at: Recovery, resource: str) -> Iterator[str]:
    """Yield the errors of libvirt or DRBD while the operation ran."""
    operation = f"{OPERATIONS[at.step]} operation for {resource} on {at.node}"
    source = r"kernel: .*drbd" if at.step == "promotion" else r"libvirtd:|virtqemud:"
    runs = False
    for line in (line for line in record.of(JournalLine) if line.node == at.node):
        if operation in line.text:
            runs = "Requesting" in line.text
        elif runs and line.priority <= ERROR and re.match(source, f"{line.who}: {line.text}"):
            yield f'{line.who} on {at.node}: "{line.text.strip()}". '

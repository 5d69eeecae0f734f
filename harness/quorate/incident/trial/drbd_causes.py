"""Causes of a failed test that lie in how long DRBD waits for its peer, or for a fencing."""

import re

from quorate.incident.advice import advice_of_rule
from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.causes import why_late, why_not_fenced
from quorate.incident.line import Line
from quorate.incident.messages import Kind
from quorate.incident.mistakes import fix_of
from quorate.incident.spans import NOTICE_S, SLACK_S
from quorate.judge.measures.spans import running
from quorate.judge.recovery import Recovery
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.storage.catalogue import storage_of
from quorate.text import named

UNFENCED = (
    "Pacemaker tried to promote a replica before the fencing of its peer was confirmed, and only "
    "DRBD refused that"
)
WAIT_FOR_FENCING = (
    "Set `stonith-enabled=true`, and remove `requires=quorum` or `requires=nothing` from the "
    "DRBD resource and from the resource defaults."
)
SLOW_DEVICE = "Make the fence device answer sooner, or allow for its time in the limit."
HOLDS_WRITES = r"susp\( 0 -> 1 |susp-io\( no -> fencing"
GONE = (Kind.OFF, Kind.FENCED, Kind.SHUTDOWN)
INSTALL_HANDLER = "Install the script of `quorate fence-peer` there, and make it executable."


def failed_handler(record: Record, evidence: Evidence, guest: str) -> Chain:
    """Return a chain if DRBD's fence-peer handler was not found (127) or not executable (126)."""
    name = f"drbd {record.topology.guests[guest].volume}: "
    for line in first_lines(record, evidence, "fence-peer helper broken, returned 12[67]$", name):
        text = f"DRBD's fence-peer handler on {line.node} ended with {line.text.split()[-1]}"
        return logged(text, line, advice_of_rule("fence-handler-missing", INSTALL_HANDLER))
    return Chain()


def untrue_handler(record: Record, evidence: Evidence, guest: str) -> Chain:
    """Return a chain if DRBD's fence-peer handler reported a fencing that had not happened."""
    known = record.topology.guests[guest]
    name = f"drbd {known.volume}: "
    for line in first_lines(record, evidence, "fence-peer helper returned 7", name):
        peers = sorted({*known.nodes} - {line.node})
        until_s = line.at_s + SLACK_S
        ends = (evidence.all(kind, until_s=until_s, node=peer) for kind in GONE for peer in peers)
        if not any(ends):
            text = (
                f"DRBD's fence-peer handler on {line.node} reported {named(peers)} as fenced, "
                "which it was not"
            )
            return logged(text, line, INSTALL_HANDLER)
    return Chain()


def writes_wait_for_fencing(
    record: Record, evidence: Evidence, broken: Finding, guest: str
) -> Chain:
    """Return a chain if DRBD held the writes of `guest` for a late or failed fencing."""
    from_s, until_s = broken.from_s or 0, broken.until_s or 0
    volume = re.escape(record.topology.guests[guest].volume)
    holds = first_lines(record, evidence, rf"drbd {volume}[:/ ].*({HOLDS_WRITES})", "")
    held = next((line for line in holds if from_s <= line.at_s <= until_s), None)
    if not (held and (asked := evidence.first(Kind.FENCE_ASKED, from_s, until_s))):
        return Chain()
    if done := evidence.first(Kind.FENCED, from_s, until_s, node=asked.node):
        if until_s - done.at_s >= NOTICE_S:
            return Chain()
        cause = why_late(evidence, done, from_s)
    else:
        cause = why_not_fenced(evidence, asked.node, from_s, until_s)
    waited_s = (done.at_s if done else until_s) - asked.at_s
    if not cause and broken.limit and waited_s > broken.limit:
        slow = f"the fence device did not confirm that fencing for {waited_s:.0f} s"
        cause = logged(slow, asked.line, SLOW_DEVICE)
    text = f"DRBD held the writes of {guest} while {asked.node} was not fenced"
    return cause and logged(text, held).because(cause)


def early_promotion(record: Record, evidence: Evidence) -> Chain:
    """Return a chain if DRBD refused a promotion, and accepted a later one."""
    refused = first_lines(record, evidence, "Refusing to be Primary", "")
    took = first_lines(record, evidence, "-> Primary", "")
    timers = record.topology.timers
    if not (refused and took and timers.late_disconnect_s):
        return Chain()
    if not all(retry.is_fenced for retry in storage_of(record.topology).retries(record)):
        return logged(UNFENCED, refused[0], WAIT_FOR_FENCING)
    text = (
        "Pacemaker promoted a replica before DRBD had missed its peer. DRBD needs up to "
        f"{timers.disconnect_s:.1f} s for that, and Corosync {timers.membership_s:.1f} s"
    )
    return logged(text, refused[0], fix_of(evidence, "lost-peer-noticed-late"))


def early_start(record: Record, evidence: Evidence, at: Recovery) -> Chain:
    """Return a chain if a VM booted while DRBD waited for its dead peer.

    Two primaries allow that.
    """
    topology = record.topology
    guest, timers = topology.guests[at.guest], topology.timers
    starts_s = [span.first_s for span in running(record, at.guest) if span.node == at.node]

    def drbd_lines(pattern: str) -> list[Line]:
        """Return the first line with `pattern` about the guest's volume on its new node, if any."""
        lines = first_lines(record, evidence, pattern, f"drbd {guest.volume}: ")
        return [line for line in lines if line.node == at.node]

    lost, closed = drbd_lines("-> NetworkFailure"), drbd_lines("Connection closed")
    if not (starts_s and lost and closed and timers.late_disconnect_s):
        return Chain()
    text = (
        f"{guest} was started before DRBD had missed its peer (ping-int "
        f"{timers.drbd_ping_int_s:g}), and DRBD held its writes until "
        f"{closed[0].at_s - max(starts_s):.0f} s after that start"
    )
    is_early = record.settled_s < max(starts_s) < lost[0].at_s
    if not is_early:
        return Chain()
    return logged(text, closed[0], fix_of(evidence, "lost-peer-noticed-late"))


def first_lines(record: Record, evidence: Evidence, pattern: str, name: str) -> list[Line]:
    """Return the first line of each node's log that matches `pattern` and contains `name`."""
    firsts = []
    for node in record.topology.nodes:
        for line in evidence.lines(node):
            if name in line.text and re.search(pattern, line.text):
                firsts.append(line)
                break
    return firsts

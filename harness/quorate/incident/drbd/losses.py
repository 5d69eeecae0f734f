"""Why DRBD lost a disk or a connection, or froze its I/O."""

import re
from collections.abc import Callable, Iterator
from functools import partial

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import node_losses, why_lost
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import (
    BELOW_DRBD,
    OF_DISKS,
    deepest_complaint,
    network_complaint,
)
from quorate.incident.replicas import (
    BROKEN,
    CONNECTED,
    PEER_IS_OUT,
    UNCONNECTED,
    current_states,
    drbd_complaints,
    is_frozen,
    is_refusal,
    is_same_resource,
    may_be_disk_error,
    other_end,
    state_changes,
)
from quorate.incident.spans import DETECTION_S, LAST_S, NOTICE_S, REPLY_S, SLACK_S, STEP_S
from quorate.incident.troubles import DISK, Trouble
from quorate.site.site import short

IO_ERROR = re.compile(r"(?i)\bi/?o\b|error=|timed? ?out|meta.data|disk")
ON_DRBD = re.compile(r" on (drbd\d+)")
LEAVING = (Kind.LOST, Kind.FENCED, Kind.SHUTDOWN, Kind.HALTED, Kind.CRASHED, Kind.SPLIT_BRAIN)
"""After these, a broken connection is no news."""


def lost_redundancy(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chains of frozen I/O, of failed disks, and of the first lost connection."""
    all_changes = evidence.all(Kind.REPLICA, from_s, until_s)
    nodes = sorted({change.node for change in all_changes})
    alive = (node for node in nodes if not evidence.first(Kind.FENCED, from_s, node=node))
    yield from filter(None, (why_frozen(evidence, node, until_s, from_s) for node in alive))
    failed = [*filter(may_be_disk_error, all_changes)]
    firsts = {(change.node, change.resource): change for change in failed[::-1]}
    yield from filter(None, (why_detached(evidence, change) for change in firsts.values()))
    for seen in evidence.all(Kind.REPLICA, from_s, until_s, action="pdsk", detail="Failed")[:1]:
        if all(change.detail != "Failed" for change in failed):
            peer = seen.target or f"the peer of {seen.node}"
            effect = logged(f"{peer} lost its replica of {seen.resource}", seen.line)
            yield effect.of(seen.resource).because(not_found(f"the kernel log of {peer}"))
    for change in (change for change in all_changes if change.action == "conn"):
        if chain := _unforeseen_disconnection(evidence, change):
            yield chain
            break


def read_only_file_systems(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of the first file system that the kernel has closed for writes."""
    for fact in evidence.all(Kind.READ_ONLY, from_s, until_s)[:1]:
        node, device, period = fact.node, fact.resource, (fact.at_s - LAST_S, fact.at_s)
        causes = [
            *_failures_of_device(evidence, device, fact),
            deepest_complaint(evidence, node, *period, OF_DISKS),
        ]
        cause = next(
            (chain for chain in causes if chain and chain.place != fact.line.place), Chain()
        )
        effect = logged(f"the file system on {device} of {node} became read-only", fact.line)
        yield effect.of(node).because(cause).then("Check the file system, and mount it anew.")


def _failures_of_device(evidence: Evidence, device: str, above: Fact) -> Iterator[Chain]:
    """Yield why a device of DRBD has failed the I/O of what lies on it."""
    recent = evidence.all(Kind.REPLICA, above.at_s - LAST_S, above.at_s, node=above.node)[::-1]
    below = [*recent, *current_states(evidence, above.node, above.at_s, "quorum")]
    if device.startswith("dm-"):  # a logical volume does not name the device below it
        below = recent
    else:
        below = [change for change in below if f" {device}:" in change.line.text]
    below = [
        change
        for change in below
        if above.line.is_after(change.line) or above.kind is Kind.READ_ONLY
    ]
    lost = (change for change in below if (change.action, change.detail) == ("quorum", "no"))
    yield from (why_without_quorum(evidence, loss) for loss in lost)
    yield from (why_detached(evidence, change) for change in filter(may_be_disk_error, below))


def _unforeseen_disconnection(evidence: Evidence, change: Fact) -> Chain:
    """Return the chain of a broken or refused connection that no lost node accounts for."""
    is_broken = _is_break(change)
    is_refused = is_refusal(change)
    period = change.at_s - DETECTION_S, change.at_s + DETECTION_S
    is_heard = change.former == "WFReportParams"  # so the peer is there, whatever came before
    excuses = (Kind.SPLIT_BRAIN,) if is_heard else LEAVING
    if not (is_broken or is_refused) or any(evidence.first(kind, *period) for kind in excuses):
        return Chain()
    if is_broken:
        return why_disconnected(evidence, change)
    remark = words.most_telling(drbd_complaints(evidence, change, 2, 0))
    if not remark:
        return Chain()
    name, node = change.resource, change.node
    effect = logged(f"DRBD on {node} refused the connection of {name}", change.line).of(name)
    fix = f"Compare the configuration and the data of {name} on both nodes, then connect it again."
    return effect.because(words.quote_as_cause(evidence, remark, fix))


def why_detached(evidence: Evidence, failure: Fact) -> Chain:
    """Return the chain of a failed disk; nothing for an orderly detach, which 8.4 logs alike."""
    node, name, at_s = failure.node, failure.resource, failure.at_s
    io_errors = [
        line for line in drbd_complaints(evidence, failure, STEP_S, 1) if IO_ERROR.search(line.text)
    ]
    below = deepest_complaint(evidence, node, at_s - LAST_S, at_s + 1, [Trouble.STORAGE])
    is_near = below and at_s - (below.links[0].at_s or 0) < REPLY_S and failure.detail == "Failed"
    if not (io_errors or is_near):
        return Chain()
    back = [
        change
        for change in state_changes(evidence, failure, "disk", at_s)
        if change.detail == "UpToDate"
    ]
    text = f"{node} lost its replica of {name}"
    if back:
        text += f" for {back[0].at_s - at_s:.0f} s"
    effect = logged(text, failure.line).of(name)
    for line in io_errors:
        if lower := ON_DRBD.search(line.text):
            fix = f"Find out why {lower[1]} on {node} failed: it is a device of DRBD, and no disk."
            effect = effect.because(logged(f"{lower[1]} below it failed its I/O", line, fix))
            effect = effect.because(
                next(filter(None, _failures_of_device(evidence, lower[1], failure)), Chain())
            )
            return effect if back else effect.then(f"Then attach {name} again.")
    if io_errors:
        effect = effect.because(words.quote_as_cause(evidence, io_errors[0]))
    if below and below.place != effect.links[-1].place:
        effect = effect.because(below)
    disks = [disk for link in effect.links[1:] if (disk := DISK.search(link.text))]
    suspect = f"the disk {disks[0][0]}" if disks else "the disk"
    fix = f"Check {suspect} below {name} on {node}."
    if not back:
        fix += f" Until it is attached and in sync, {node} cannot take over."
    return Chain(effect.links).with_fix(fix)


def why_disconnected(evidence: Evidence, broken: Fact) -> Chain:
    """Return the chain of a connection that has broken."""
    node, name, at_s = broken.node, broken.resource, broken.at_s
    fix = f"Check the replication link of {name}, and the load of both nodes."
    text = f"DRBD on {node} lost the connection of {name}"
    effect = logged(text, broken.line, fix).of(name).with_effect(topic="loss")
    disks = state_changes(evidence, broken, "disk", at_s - STEP_S, at_s)
    for failure in filter(may_be_disk_error, disks):
        if not failure.line.is_after(broken.line) and (detached := why_detached(evidence, failure)):
            return effect.because(detached)
    for loss in node_losses(evidence, at_s - NOTICE_S, at_s + NOTICE_S):
        is_peer = loss.node != node and broken.target in ("", loss.node)
        if is_peer and not evidence.first(Kind.FENCE_ASKED, at_s, loss.at_s - 1, node=loss.node):
            return effect.because(why_lost(evidence, loss))
    peer = other_end(evidence, broken)
    complaints = [
        line for end in (broken, peer) if end for line in drbd_complaints(evidence, end, STEP_S, 0)
    ]
    first = min(complaints, key=lambda line: "by peer" in line.text, default=None)
    is_echo = bool(first and "by peer" in first.text)  # it has only noticed what its peer did
    if first and not (is_echo and peer):
        effect = effect.because(words.quote_as_cause(evidence, first))
    nodes = sorted({*evidence.names.values()}, key=lambda member: member != node)
    ends = dict.fromkeys(nodes, at_s + SLACK_S) | {node: broken.line}  # its own order is sure
    slow = (
        deepest_complaint(evidence, member, at_s - LAST_S, ends[member], BELOW_DRBD)
        for member in nodes
    )
    cause = network_complaint(evidence, at_s, *nodes) or next(filter(None, slow), None)
    if cause := cause or why_cut(evidence, broken):
        return effect.because(cause)
    if first and peer and "failed to finish a request" in first.text:
        late = peer if first.node == node else broken
        text = f"{late.node} was running, but a write to its replica of {name} had stalled"
        fix = f"Check the disk below {name} on {late.node}, and then the replication link."
        return effect.because(logged(text, late.line, fix))
    if first and not is_echo and (peer or "PingAck" not in first.text):
        return effect
    if evidence.has(
        "kernel", *(member for member in nodes[1:] if short(broken.target) in ("", short(member)))
    ):
        return effect.because(not_found("the error counters of the network cards and the switch"))
    return effect.because(not_found(f"the kernel log of {broken.target or 'the peer'}"))


def last_break(evidence: Evidence, fact: Fact) -> Chain:
    """Return why the replica of `fact` was without its peer at the time of that fact."""
    ends = _ended_connections(evidence, fact)
    return _why_ended(evidence, ends[-1]) if ends else Chain()


def _ended_connections(evidence: Evidence, fact: Fact) -> list[Fact]:
    """Return the ending of each connection that the replica of `fact` lacks at that time."""
    ends: dict[str, Fact] = {}
    for change in state_changes(evidence, fact, "conn", until_s=fact.at_s + 0.5):
        if _is_break(change) or _is_parting(change):
            ends[change.target] = change
        elif change.detail in CONNECTED:
            ends.pop(change.target, None)
    return sorted(ends.values(), key=lambda end: end.line)


def _why_ended(evidence: Evidence, end: Fact) -> Chain:
    """Return why the connection has ended at `end`: by a break, or by a command."""
    if _is_break(end):
        return why_disconnected(evidence, end)
    where = end.node if end.detail == "Disconnecting" else end.target or f"the peer of {end.node}"
    return logged(f"a command on {where} had disconnected {end.resource}", end.line)


def why_without_quorum(evidence: Evidence, loss: Fact) -> Chain:
    """Return the chain of a lost quorum; nothing if DRBD was stopped, as on a tiebreaker."""
    effect = logged(f"{loss.resource} on {loss.node} lost DRBD's quorum", loss.line)
    ends = _ended_connections(evidence, loss)
    if all(end.detail == "Disconnecting" for end in ends) and _role(evidence, loss) != "Primary":
        return Chain()
    if len(ends) > 1:
        disks = state_changes(evidence, loss, "pdsk", until_s=loss.at_s + 0.5)
        diskless = {change.target for change in disks if change.former == "Diskless"}
        peers = [
            f"the tiebreaker {end.target}" if end.target in diskless else end.target for end in ends
        ]
        fix = f"Keep DRBD up and connected on {ends[0].target}: a failover needs its vote."
        effect = effect.because(logged(f"it had lost {' and then '.join(peers)}", loss.line, fix))
    firsts = (_why_ended(evidence, end) for end in ends if end.at_s - ends[0].at_s < STEP_S)
    cause = min(firsts, key=lambda chain: bool(chain.fetch), default=Chain())
    return effect.of(loss.resource).because(cause)


def _role(evidence: Evidence, fact: Fact) -> str:
    """Return the role that the replica of `fact` had at its time, or ""."""
    roles = state_changes(evidence, fact, "role", until_s=fact.at_s)
    return roles[-1].detail if roles else ""


def _is_break(change: Fact) -> bool:
    """Return whether `change` is the break of a DRBD connection that was established."""
    return change.detail in BROKEN and change.former not in UNCONNECTED


def _is_parting(change: Fact) -> bool:
    """Return whether `change` is the orderly end of a DRBD connection."""
    return change.former in CONNECTED and change.detail in ("Disconnecting", "TearDown")


def why_handler_was_called(evidence: Evidence, call: Fact) -> Chain:
    """Return the chain of a call of the fence-peer handler."""
    text = f"DRBD on {call.node} called the fence-peer handler of {call.resource}"
    return logged(text, call.line).because(last_break(evidence, call))


def failed_handler(
    evidence: Evidence, node: str, from_s: float, until_s: float, is_own: Callable[[str], bool]
) -> Chain:
    """Return a chain if the last fence-peer handler of a replica on `node` has failed.

    Only this boot counts, and only the replicas for which `is_own` is true.
    """
    boots = evidence.all(Kind.BOOTED, from_s, until_s, node=node)
    ends = evidence.all(Kind.HANDLED, boots[-1].at_s if boots else from_s, until_s, node=node)
    ends = [end for end in ends if is_own(end.resource)]
    if not ends or (end := ends[-1]).detail in PEER_IS_OUT:
        return Chain()
    text = f"the fence-peer handler of {end.resource} on {node} ended with code {end.detail}"
    fix = "Check that the handler is installed, and that Pacemaker can fence the peer."
    call = evidence.before(Kind.HANDLER, end.at_s, node=node) or end
    lines = evidence.lines(node, call.at_s, end.at_s)
    handler_lines = [
        line
        for line in lines
        if "fence" in line.program and not line.program.startswith("pacemaker")
    ]
    handler_lines = [
        line for line in handler_lines if not line.text.startswith("DRBD_")
    ]  # its environment
    complaints = [
        line for line in handler_lines if line.is_complaint or line.text.startswith("WARNING")
    ]
    effect = logged(text, end.line, fix)
    return effect.because(words.quote_as_cause(evidence, complaints[-1])) if complaints else effect


def why_frozen(evidence: Evidence, node: str, at_s: float, from_s: float = 0) -> Chain:
    """Return why a replica on `node` takes no I/O at `at_s`, if that began after `from_s`."""
    for change in current_states(evidence, node, at_s, "quorum"):
        is_hit = change.detail == "no" and _role(evidence, change) != "Secondary"
        if is_hit and change.at_s >= from_s and (chain := why_without_quorum(evidence, change)):
            return chain
    for change in filter(is_frozen, current_states(evidence, node, at_s, "susp", "susp-io")):
        if change.at_s >= from_s:
            text = f"DRBD on {node} froze the I/O of {change.resource}"
            cause = failed_handler(
                evidence, node, change.at_s, at_s, partial(is_same_resource, change.resource)
            )
            effect = logged(text, change.line).of(change.resource)
            return effect.because(cause or last_break(evidence, change))
    return Chain()

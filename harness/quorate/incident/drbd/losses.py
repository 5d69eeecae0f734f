"""Why DRBD lost a disk or a connection, or froze its I/O."""

import re
from collections.abc import Callable, Iterator
from functools import partial

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import losses, why_lost
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import BELOW_DRBD, OF_DISKS, complaint, of_network
from quorate.incident.replicas import (
    BROKEN,
    CONNECTED,
    PEER_IS_OUT,
    UNCONNECTED,
    changes,
    is_frozen,
    is_refusal,
    is_same,
    may_be_disk_error,
    other_end,
    present,
    remarks,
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
    found = evidence.all(Kind.REPLICA, from_s, until_s)
    nodes = sorted({change.node for change in found})
    alive = (n for n in nodes if not evidence.first(Kind.FENCED, from_s, node=n))
    yield from filter(None, (why_frozen(evidence, node, until_s, from_s) for node in alive))
    failed = [*filter(may_be_disk_error, found)]
    firsts = {(change.node, change.resource): change for change in failed[::-1]}
    yield from filter(None, (why_detached(evidence, change) for change in firsts.values()))
    for seen in evidence.all(Kind.REPLICA, from_s, until_s, action="pdsk", detail="Failed")[:1]:
        if all(change.detail != "Failed" for change in failed):
            peer = seen.target or f"the peer of {seen.node}"
            effect = logged(f"{peer} lost its replica of {seen.resource}", seen.line)
            yield effect.of(seen.resource).because(not_found(f"the kernel log of {peer}"))
    for change in (change for change in found if change.action == "conn"):
        if chain := _unforeseen(evidence, change):
            yield chain
            break


def read_only(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of the first file system that the kernel has closed for writes."""
    for fact in evidence.all(Kind.READ_ONLY, from_s, until_s)[:1]:
        node, device, period = fact.node, fact.resource, (fact.at_s - LAST_S, fact.at_s)
        causes = [*_of_device(evidence, device, fact), complaint(evidence, node, *period, OF_DISKS)]
        cause = next((each for each in causes if each and each.place != fact.line.place), Chain())
        effect = logged(f"the file system on {device} of {node} became read-only", fact.line)
        yield effect.of(node).because(cause).then("Check the file system, and mount it anew.")


def _of_device(evidence: Evidence, device: str, above: Fact) -> Iterator[Chain]:
    """Yield why a device of DRBD has failed the I/O of what lies on it."""
    recent = evidence.all(Kind.REPLICA, above.at_s - LAST_S, above.at_s, node=above.node)[::-1]
    below = [*recent, *present(evidence, above.node, above.at_s, "quorum")]
    below = (
        recent if device.startswith("dm-") else [e for e in below if f" {device}:" in e.line.text]
    )
    below = [e for e in below if above.line.is_after(e.line) or above.kind is Kind.READ_ONLY]
    lost = (e for e in below if (e.action, e.detail) == ("quorum", "no"))
    yield from (why_without_quorum(evidence, loss) for loss in lost)
    yield from (why_detached(evidence, change) for change in filter(may_be_disk_error, below))


def _unforeseen(evidence: Evidence, change: Fact) -> Chain:
    is_broken = _is_break(change)
    is_refused = is_refusal(change)
    period = change.at_s - DETECTION_S, change.at_s + DETECTION_S
    is_heard = change.former == "WFReportParams"  # so the peer is there, whatever came before
    excuses = (Kind.SPLIT_BRAIN,) if is_heard else LEAVING
    if not (is_broken or is_refused) or any(evidence.first(kind, *period) for kind in excuses):
        return Chain()
    if is_broken:
        return why_disconnected(evidence, change)
    said = words.most_telling(remarks(evidence, change, 2, 0))
    if not said:
        return Chain()
    name, node = change.resource, change.node
    effect = logged(f"DRBD on {node} refused the connection of {name}", change.line).of(name)
    fix = f"Compare the configuration and the data of {name} on both nodes, then connect it again."
    return effect.because(words.quoted(evidence, said, fix))


def why_detached(evidence: Evidence, failure: Fact) -> Chain:
    """Return the chain of a failed disk; nothing for an orderly detach, which 8.4 logs alike."""
    node, name, at_s = failure.node, failure.resource, failure.at_s
    said = [line for line in remarks(evidence, failure, STEP_S, 1) if IO_ERROR.search(line.text)]
    below = complaint(evidence, node, at_s - LAST_S, at_s + 1, [Trouble.STORAGE])
    is_near = below and at_s - (below.links[0].at_s or 0) < REPLY_S and failure.detail == "Failed"
    if not (said or is_near):
        return Chain()
    back = [each for each in changes(evidence, failure, "disk", at_s) if each.detail == "UpToDate"]
    text = f"{node} lost its replica of {name}"
    text += f" for {back[0].at_s - at_s:.0f} s" if back else ""
    effect = logged(text, failure.line).of(name)
    for line in said:
        if lower := ON_DRBD.search(line.text):
            fix = f"Find out why {lower[1]} on {node} failed: it is a device of DRBD, and no disk."
            effect = effect.because(logged(f"{lower[1]} below it failed its I/O", line, fix))
            effect = effect.because(
                next(filter(None, _of_device(evidence, lower[1], failure)), Chain())
            )
            return effect if back else effect.then(f"Then attach {name} again.")
    if said:
        effect = effect.because(words.quoted(evidence, said[0]))
    if below and below.place != effect.links[-1].place:
        effect = effect.because(below)
    disks = [disk for link in effect.links[1:] if (disk := DISK.search(link.text))]
    fix = f"Check the disk {f'{disks[0][0]} ' if disks else ''}below {name} on {node}."
    until = "" if back else f" Until it is attached and in sync, {node} cannot take over."
    return Chain(effect.links).with_fix(fix + until)


def why_disconnected(evidence: Evidence, broken: Fact) -> Chain:
    """Return the chain of a connection that has broken."""
    node, name, at_s = broken.node, broken.resource, broken.at_s
    fix = f"Check the replication link of {name}, and the load of both nodes."
    text = f"DRBD on {node} lost the connection of {name}"
    effect = logged(text, broken.line, fix).of(name).with_effect(topic="loss")
    disks = changes(evidence, broken, "disk", at_s - STEP_S, at_s)
    for failure in filter(may_be_disk_error, disks):
        if not failure.line.is_after(broken.line) and (detached := why_detached(evidence, failure)):
            return effect.because(detached)
    for loss in losses(evidence, at_s - NOTICE_S, at_s + NOTICE_S):
        is_peer = loss.node != node and broken.target in ("", loss.node)
        if is_peer and not evidence.first(Kind.FENCE_ASKED, at_s, loss.at_s - 1, node=loss.node):
            return effect.because(why_lost(evidence, loss))
    peer = other_end(evidence, broken)
    said = [line for end in (broken, peer) if end for line in remarks(evidence, end, STEP_S, 0)]
    first = min(said, key=lambda line: "by peer" in line.text, default=None)
    is_echo = bool(first and "by peer" in first.text)  # it has only noticed what its peer did
    if first and not (is_echo and peer):
        effect = effect.because(words.quoted(evidence, first))
    nodes = sorted({*evidence.names.values()}, key=lambda each: each != node)
    ends = dict.fromkeys(nodes, at_s + SLACK_S) | {node: broken.line}  # its own order is sure
    slow = (complaint(evidence, n, at_s - LAST_S, ends[n], BELOW_DRBD) for n in nodes)
    cause = of_network(evidence, at_s, *nodes) or next(filter(None, slow), None)
    if cause := cause or why_cut(evidence, broken):
        return effect.because(cause)
    if first and peer and "failed to finish a request" in first.text:
        late = peer if first.node == node else broken
        text = f"{late.node} was running, but a write to its replica of {name} had stalled"
        fix = f"Check the disk below {name} on {late.node}, and then the replication link."
        return effect.because(logged(text, late.line, fix))
    if first and not is_echo and (peer or "PingAck" not in first.text):
        return effect
    if evidence.has("kernel", *(n for n in nodes[1:] if short(broken.target) in ("", short(n)))):
        return effect.because(not_found("the error counters of the network cards and the switch"))
    return effect.because(not_found(f"the kernel log of {broken.target or 'the peer'}"))


def last_break(evidence: Evidence, of: Fact) -> Chain:
    """Return why a replica was without its peer at the time of a fact."""
    ends = _ends(evidence, of)
    return _why_ended(evidence, ends[-1]) if ends else Chain()


def _ends(evidence: Evidence, of: Fact) -> list[Fact]:
    """Return the end of each connection that a replica lacks at the time of a fact."""
    ends: dict[str, Fact] = {}
    for change in changes(evidence, of, "conn", until_s=of.at_s + 0.5):
        if _is_break(change) or _is_parting(change):
            ends[change.target] = change
        elif change.detail in CONNECTED:
            ends.pop(change.target, None)
    return sorted(ends.values(), key=lambda end: end.line)


def _why_ended(evidence: Evidence, end: Fact) -> Chain:
    if _is_break(end):
        return why_disconnected(evidence, end)
    where = end.node if end.detail == "Disconnecting" else end.target or f"the peer of {end.node}"
    return logged(f"a command on {where} had disconnected {end.resource}", end.line)


def why_without_quorum(evidence: Evidence, loss: Fact) -> Chain:
    """Return the chain of a lost quorum; nothing if DRBD was stopped, as on a tiebreaker."""
    effect = logged(f"{loss.resource} on {loss.node} lost DRBD's quorum", loss.line)
    ends = _ends(evidence, loss)
    if all(end.detail == "Disconnecting" for end in ends) and _role(evidence, loss) != "Primary":
        return Chain()
    if ends[1:]:
        disks = changes(evidence, loss, "pdsk", until_s=loss.at_s + 0.5)
        diskless = {each.target for each in disks if each.former == "Diskless"}
        peers = [f"{'the tiebreaker ' * (end.target in diskless)}{end.target}" for end in ends]
        fix = f"Keep DRBD up and connected on {ends[0].target}: a failover needs its vote."
        effect = effect.because(logged(f"it had lost {' and then '.join(peers)}", loss.line, fix))
    firsts = (_why_ended(evidence, end) for end in ends if end.at_s - ends[0].at_s < STEP_S)
    cause = min(firsts, key=lambda chain: bool(chain.fetch), default=Chain())
    return effect.of(loss.resource).because(cause)


def _role(evidence: Evidence, of: Fact) -> str:
    return "".join(each.detail for each in changes(evidence, of, "role", until_s=of.at_s)[-1:])


def _is_break(change: Fact) -> bool:
    return change.detail in BROKEN and change.former not in UNCONNECTED


def _is_parting(change: Fact) -> bool:
    return change.former in CONNECTED and change.detail in ("Disconnecting", "TearDown")


def why_handled(evidence: Evidence, call: Fact) -> Chain:
    """Return the chain of a call of the fence-peer handler."""
    text = f"DRBD on {call.node} called the fence-peer handler of {call.resource}"
    return logged(text, call.line).because(last_break(evidence, call))


def failed_handler(
    evidence: Evidence, node: str, from_s: float, until_s: float, is_own: Callable[[str], bool]
) -> Chain:
    """Return the chain of a replica's last fence-peer handler in this boot, if it has failed."""
    boots = evidence.all(Kind.BOOTED, from_s, until_s, node=node)
    ends = evidence.all(Kind.HANDLED, boots[-1].at_s if boots else from_s, until_s, node=node)
    ends = [end for end in ends if is_own(end.resource)]
    if not ends or (end := ends[-1]).detail in PEER_IS_OUT:
        return Chain()
    text = f"the fence-peer handler of {end.resource} on {node} ended with code {end.detail}"
    fix = "Check that the handler is installed, and that Pacemaker can fence the peer."
    call = evidence.before(Kind.HANDLER, end.at_s, node=node) or end
    lines = evidence.lines(node, call.at_s, end.at_s)
    own = [e for e in lines if "fence" in e.program and not e.program.startswith("pacemaker")]
    own = [line for line in own if not line.text.startswith("DRBD_")]  # its environment
    said = [line for line in own if line.is_complaint or line.text.startswith("WARNING")]
    effect = logged(text, end.line, fix)
    return effect.because(words.quoted(evidence, said[-1])) if said else effect


def why_frozen(evidence: Evidence, node: str, at_s: float, from_s: float = 0) -> Chain:
    """Return the chain of a replica that takes no I/O at a moment, since another one."""
    for change in present(evidence, node, at_s, "quorum"):
        is_hit = change.detail == "no" and _role(evidence, change) != "Secondary"
        if is_hit and change.at_s >= from_s and (chain := why_without_quorum(evidence, change)):
            return chain
    for change in filter(is_frozen, present(evidence, node, at_s, "susp", "susp-io")):
        if change.at_s >= from_s:
            text = f"DRBD on {node} froze the I/O of {change.resource}"
            cause = failed_handler(
                evidence, node, change.at_s, at_s, partial(is_same, change.resource)
            )
            effect = logged(text, change.line).of(change.resource)
            return effect.because(cause or last_break(evidence, change))
    return Chain()

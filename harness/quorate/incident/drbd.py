"""Why DRBD lost a disk or a connection, or froze its I/O."""

import re
from collections.abc import Callable, Iterator
from functools import partial

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.complaints import SLOWING, complaint
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.membership import DETECTION_S, losses, of_network, why_lost
from quorate.incident.messages import Fact, Kind
from quorate.incident.paths import TOKEN_S, failed_link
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
    present,
    remarks,
)
from quorate.incident.troubles import DISK, Trouble

IO_ERROR = re.compile(r"(?i)\bi/?o\b|error=|timed? ?out|meta.data|disk")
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
    said = [line for line in remarks(evidence, failure, 5, 1) if IO_ERROR.search(line.text)]
    below = complaint(evidence, node, at_s - 60, at_s + 1, [Trouble.STORAGE])
    is_near = below and at_s - (below.links[0].at_s or 0) < 10 and failure.detail == "Failed"
    if not (said or is_near):
        return Chain()
    below = below or complaint(evidence, node, at_s - 5, at_s, [Trouble.OTHER])
    back = [each for each in changes(evidence, failure, "disk", at_s) if each.detail == "UpToDate"]
    text = f"{node} lost its replica of {name}"
    text += f" for {back[0].at_s - at_s:.0f} s" if back else ""
    effect = logged(text, failure.line).of(name)
    if said:
        effect = effect.because(words.quoted(evidence, said[0]))
    if below and below.place != effect.links[-1].place:
        effect = effect.because(below)
    disks = [disk for link in effect.links[1:] if (disk := DISK.search(link.text))]
    fix = f"Check the disk {f'{disks[0][0]} ' if disks else ''}below {name} on {node}."
    until = "" if back else f" Until it is attached and in sync, {node} cannot take over."
    return Chain(effect.links, fix + until)


def why_disconnected(evidence: Evidence, broken: Fact) -> Chain:
    """Return the chain of a connection that has broken."""
    node, name, at_s = broken.node, broken.resource, broken.at_s
    fix = f"Check the replication link of {name}, and the load of both nodes."
    effect = logged(f"DRBD on {node} lost the connection of {name}", broken.line, fix).of(name)
    for failure in filter(may_be_disk_error, changes(evidence, broken, "disk", at_s - 5, at_s)):
        if detached := why_detached(evidence, failure):
            return effect.because(detached)
    for loss in losses(evidence, at_s - 30, at_s + 30):
        is_peer = loss.node != node and broken.target in ("", loss.node)
        if is_peer and not evidence.first(Kind.FENCE_ASKED, at_s, loss.at_s - 1, node=loss.node):
            return effect.because(why_lost(evidence, loss))
    near = evidence.all(Kind.REPLICA, at_s - 30, at_s + 30, action="conn")
    sides = [broken, *(each for each in near if each.node != node and each.detail in BROKEN)][:2]
    said = [line for side in sides for line in remarks(evidence, side, 5, 0)]
    if first := min(said, key=lambda line: "by peer" in line.text, default=None):
        effect = effect.because(words.quoted(evidence, first))
    nodes = sorted({*evidence.names.values()}, key=lambda each: each != node)
    slow = (complaint(evidence, each, at_s - 60, at_s + SLACK_S, SLOWING) for each in nodes)
    cause = of_network(evidence, at_s, *nodes) or next(filter(None, slow), None)
    if cause := cause or failed_link(evidence, node, at_s):
        return effect.because(cause)
    if first and sides[1:] and "failed to finish a request" in first.text:
        peer = next(side for side in sides if side.node != first.node)
        text = f"{peer.node} was running, but a write to its replica of {name} had stalled"
        fix = f"Check the disk below {name} on {peer.node}, and then the replication link."
        return effect.because(logged(text, peer.line, fix))
    deaf = [line for line in said if "PingAck" in line.text]
    if deaf and sides[1:] and abs(sides[1].at_s - at_s) <= (TOKEN_S if deaf[1:] else 1):
        pair = " and ".join(sorted(side.node for side in sides))
        text = f"no packet of {name} was answered between {pair}, though both were running"
        fix = f"Check the replication link of {name}, and the firewall for its port."
        return effect.because(logged(text, sides[1].line, fix))
    if sides[1:] or (first and not ("by peer" in first.text or "PingAck" in first.text)):
        return effect
    return effect.because(not_found(f"the kernel log of {broken.target or 'the peer'}"))


def last_break(evidence: Evidence, of: Fact) -> Chain:
    """Return why a replica was without its peer at the time of a fact."""
    earlier = changes(evidence, of, "conn", until_s=of.at_s + 0.5)
    ends = [each for each in earlier if _is_break(each) or _is_parting(each)]
    if not ends or any(each.detail in CONNECTED and each.at_s > ends[-1].at_s for each in earlier):
        return Chain()
    if _is_break(end := ends[-1]):
        return why_disconnected(evidence, end)
    where = end.node if end.detail == "Disconnecting" else end.target or f"the peer of {end.node}"
    return logged(f"a command on {where} had disconnected {end.resource}", end.line)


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
        roles = changes(evidence, change, "role", until_s=change.at_s)
        is_idle = roles and roles[-1].detail == "Secondary"
        if change.detail == "no" and change.at_s >= from_s and not is_idle:
            effect = logged(f"{change.resource} on {node} lost DRBD's quorum", change.line)
            if cause := last_break(evidence, change):
                return effect.of(change.resource).because(cause)
    for change in filter(is_frozen, present(evidence, node, at_s, "susp", "susp-io")):
        if change.at_s >= from_s:
            text = f"DRBD on {node} froze the I/O of {change.resource}"
            cause = failed_handler(
                evidence, node, change.at_s, at_s, partial(is_same, change.resource)
            )
            effect = logged(text, change.line).of(change.resource)
            return effect.because(cause or last_break(evidence, change))
    return Chain()

"""Why DRBD could not be promoted, or was promoted on both sides."""

import re
from collections.abc import Collection, Iterator
from functools import partial

from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.drbd.losses import (
    failed_handler,
    last_break,
    why_detached,
    why_without_quorum,
)
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.replicas import UNCONNECTED, changes, is_same, may_be_disk_error, present
from quorate.incident.spans import RECOVERY_S, SLACK_S

WAIT_S = 60.0
"""When a cluster starts, its replicas find each other within this time."""
NOT_CURRENT = {
    "Consistent": "only its peer can tell whether it has the newest data",
    "Outdated": "its peer has newer data",
    "Inconsistent": "its resync had not ended",
}


def lone_replicas(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each replica that starts without its peer, and cannot serve alone.

    After a cold start, no plan of the scheduler names the services that wait for it.
    """
    for disk in evidence.all(Kind.REPLICA, from_s, until_s, action="disk", former="Attaching"):
        if disk.detail in NOT_CURRENT and (wait_s := _alone_s(evidence, disk)) >= WAIT_S:
            name, node = disk.resource, disk.node
            text = f"the replica of {name} on {node} waited {wait_s:.0f} s for its peer"
            why = f"it was {disk.detail}, not UpToDate: {NOT_CURRENT[disk.detail]}"
            fix = f"Start the other node of {name}, and check the replication link."
            yield logged(text, disk.line).of(name).because(logged(why, disk.line, fix))


def _alone_s(evidence: Evidence, disk: Fact) -> float:
    """Return for how long the log shows neither a peer nor another state of that disk."""
    from_s = disk.at_s
    ends = [
        *(each for each in changes(evidence, disk, "disk", from_s) if each.former == disk.detail),
        *(e for e in changes(evidence, disk, "conn", from_s) if e.detail not in UNCONNECTED),
        *evidence.all(Kind.BOOTED, from_s, node=disk.node, detail="Linux"),
    ]
    return min(each.at_s for each in ends or evidence.lines(disk.node, from_s)[-1:]) - from_s


def why_unusable(evidence: Evidence, node: str, at_s: float, names: Collection[str]) -> Chain:
    """Return what keeps DRBD on a node from being promoted for some resources of Pacemaker."""
    if cause := why_outvoted(evidence, node, at_s, names):
        return cause
    disks = present(evidence, node, at_s, "disk")
    stale = [d for d in disks if d.detail in ("Outdated", "Inconsistent") or d.former == "Failed"]
    serves = partial(_serves, evidence, names=names)
    for disk in (disk for disk in stale if serves(disk.resource)):
        if cause := _why_stale(evidence, disk, at_s):
            return cause
    if cause := failed_handler(evidence, node, at_s - RECOVERY_S, at_s, serves):
        return cause
    for placed in evidence.all(Kind.CONSTRAINED, until_s=at_s)[::-1]:
        is_removed = evidence.first(Kind.UNCONSTRAINED, placed.at_s, at_s, detail=placed.detail)
        is_own = any(name in placed.detail for name in names)
        if placed.node != node and not is_removed and (is_own or serves("")):
            return _why_constrained(evidence, placed, node)
    return Chain()


def why_outvoted(evidence: Evidence, node: str, at_s: float, names: Collection[str]) -> Chain:
    """Return why DRBD on a node has no quorum for some resources of Pacemaker."""
    lost = (each for each in present(evidence, node, at_s, "quorum") if each.detail == "no")
    own = (each for each in lost if _serves(evidence, each.resource, names))
    return next((why_without_quorum(evidence, each) for each in own), Chain())


def _serves(evidence: Evidence, replica: str, names: Collection[str]) -> bool:
    """Return whether DRBD has only one resource, or else one with a name like theirs."""
    known = {change.resource for change in evidence.all(Kind.REPLICA)}
    devices = {name for name in known if re.fullmatch(r"drbd\d+", name)}
    is_only = max(len(devices), len(known - devices)) <= 1
    return is_only or bool(replica and any(replica in name for name in names))


def _why_constrained(evidence: Evidence, placed: Fact, node: str) -> Chain:
    text = f"the fence-peer handler on {placed.node} had placed the constraint {placed.detail}"
    fix = f"The data on {node} may be old. Bring {placed.node} back, and let DRBD resynchronize."
    calls = evidence.all(Kind.HANDLER, until_s=placed.at_s, node=placed.node)
    own = [call for call in calls if f"-{call.resource}-" in placed.detail]
    cause = last_break(evidence, own[-1]) if own else Chain()
    return Chain(logged(text, placed.line).because(cause).links).with_fix(fix)


def _why_stale(evidence: Evidence, disk: Fact, at_s: float) -> Chain:
    node, name = disk.node, disk.resource
    if may_be_disk_error(disk) and (cause := why_detached(evidence, disk)):
        return cause
    if disk.former == "Failed":
        failed = [f for f in changes(evidence, disk, "disk", until_s=at_s) if f.detail == "Failed"]
        return why_detached(evidence, failed[-1]) if failed else Chain()
    fix = f"Connect {name} to a peer that is UpToDate, and wait for the end of the resync."
    effect = logged(f"the replica of {name} on {node} was {disk.detail}", disk.line, fix)
    syncs = evidence.all(Kind.REPLICA, disk.at_s - SLACK_S, at_s, node=node, detail="SyncTarget")
    if own := [each for each in syncs if is_same(each.resource, name)]:
        return effect.because(logged("its resync had not ended", own[-1].line))
    return effect.because(last_break(evidence, disk))


def why_diverged(evidence: Evidence, split: Fact) -> Chain:
    """Return the promotion without a connection that led to a split brain."""
    promotions = evidence.all(Kind.REPLICA, until_s=split.at_s, action="role", detail="Primary")
    for promotion in promotions[::-1]:
        if is_same(promotion.resource, split.resource) and (
            lost := last_break(evidence, promotion)
        ):
            text = f"{promotion.node} was promoted without its peer"
            fix = "Set `fencing resource-and-stonith` with its handler, or DRBD's quorum."
            return Chain(logged(text, promotion.line).because(lost).links).with_fix(fix)
    return not_found("both kernel logs from the time when the replicas lost each other")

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
from quorate.incident.replicas import (
    UNCONNECTED,
    current_states,
    is_same_resource,
    may_be_disk_error,
    state_changes,
)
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
        *(
            change
            for change in state_changes(evidence, disk, "disk", from_s)
            if change.former == disk.detail
        ),
        *(
            change
            for change in state_changes(evidence, disk, "conn", from_s)
            if change.detail not in UNCONNECTED
        ),
        *evidence.all(Kind.BOOTED, from_s, node=disk.node, detail="Linux"),
    ]
    return min(end.at_s for end in ends or evidence.lines(disk.node, from_s)[-1:]) - from_s


def why_unusable(evidence: Evidence, node: str, at_s: float, names: Collection[str]) -> Chain:
    """Return why DRBD on `node` cannot be promoted at `at_s` for the resources `names`."""
    if cause := why_outvoted(evidence, node, at_s, names):
        return cause
    disks = current_states(evidence, node, at_s, "disk")
    stale = [
        disk
        for disk in disks
        if disk.detail in ("Outdated", "Inconsistent") or disk.former == "Failed"
    ]
    serves = partial(_may_serve_resources, evidence, names=names)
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
    """Return why DRBD on `node` has no quorum at `at_s` for the resources `names`."""
    lost = (
        change for change in current_states(evidence, node, at_s, "quorum") if change.detail == "no"
    )
    serving = (change for change in lost if _may_serve_resources(evidence, change.resource, names))
    return next((why_without_quorum(evidence, change) for change in serving), Chain())


def _may_serve_resources(evidence: Evidence, replica: str, names: Collection[str]) -> bool:
    """Return whether `replica` is DRBD's only resource, or is a part of one of `names`."""
    known = {change.resource for change in evidence.all(Kind.REPLICA)}
    devices = {name for name in known if re.fullmatch(r"drbd\d+", name)}
    is_only = max(len(devices), len(known - devices)) <= 1
    return is_only or bool(replica and any(replica in name for name in names))


def _why_constrained(evidence: Evidence, placed: Fact, node: str) -> Chain:
    """Return the chain of a constraint that a fence-peer handler has `placed` against `node`."""
    text = f"the fence-peer handler on {placed.node} had placed the constraint {placed.detail}"
    fix = f"The data on {node} may be old. Bring {placed.node} back, and let DRBD resynchronize."
    calls = evidence.all(Kind.HANDLER, until_s=placed.at_s, node=placed.node)
    calls_of_resource = [call for call in calls if f"-{call.resource}-" in placed.detail]
    cause = last_break(evidence, calls_of_resource[-1]) if calls_of_resource else Chain()
    return Chain(logged(text, placed.line).because(cause).links).with_fix(fix)


def _why_stale(evidence: Evidence, disk: Fact, at_s: float) -> Chain:
    """Return why a replica's `disk` is not up to date at `at_s`."""
    node, name = disk.node, disk.resource
    if may_be_disk_error(disk) and (cause := why_detached(evidence, disk)):
        return cause
    if disk.former == "Failed":
        failed = [
            change
            for change in state_changes(evidence, disk, "disk", until_s=at_s)
            if change.detail == "Failed"
        ]
        return why_detached(evidence, failed[-1]) if failed else Chain()
    fix = f"Connect {name} to a peer that is UpToDate, and wait for the end of the resync."
    effect = logged(f"the replica of {name} on {node} was {disk.detail}", disk.line, fix)
    syncs = evidence.all(Kind.REPLICA, disk.at_s - SLACK_S, at_s, node=node, detail="SyncTarget")
    if syncs_of_replica := [sync for sync in syncs if is_same_resource(sync.resource, name)]:
        return effect.because(logged("its resync had not ended", syncs_of_replica[-1].line))
    return effect.because(last_break(evidence, disk))


def why_diverged(evidence: Evidence, split: Fact) -> Chain:
    """Return the promotion without a connection that led to a split brain."""
    promotions = evidence.all(Kind.REPLICA, until_s=split.at_s, action="role", detail="Primary")
    for promotion in promotions[::-1]:
        if is_same_resource(promotion.resource, split.resource) and (
            lost := last_break(evidence, promotion)
        ):
            text = f"{promotion.node} was promoted without its peer"
            fix = "Set `fencing resource-and-stonith` with its handler, or DRBD's quorum."
            return Chain(logged(text, promotion.line).because(lost).links).with_fix(fix)
    return not_found("both kernel logs from the time when the replicas lost each other")

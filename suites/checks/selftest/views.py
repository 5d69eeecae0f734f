"""Snapshots of a cluster's status: a healthy one, and variants of a given one."""

from dataclasses import replace

from quorate.cluster.status import ClusterStatus
from quorate.record.status import Fencing, Member, NodeStatus, Pacemaker, Replica, Resource

IN_ORDER = Member(online=True, unclean=False, pending=False, standby=False, maintenance=False)


def shot(target, status="success", *, minute=0):
    """Return an entry of the fencing history."""
    return Fencing(target, "reboot", status, f"2026-01-01 00:{minute:02}:00Z")


def started(name, *nodes):
    """Return a started resource without failures."""
    return Resource(name, "Started", nodes, failed=False, managed=True)


def healthy(plan):
    """Return a snapshot with all nodes online, and each guest on its preferred node.

    The first data node is the DC.
    """
    view = Pacemaker(
        dc=plan.data_nodes[0].name,
        quorate=True,
        members=dict.fromkeys(plan.nodes, IN_ORDER),
        resources=tuple(started(g.name, g.prefers) for g in plan.guests.values()),
    )
    return ClusterStatus({name: _status(plan, name) for name in plan.nodes}, view)


def _status(plan, name):
    at_home = [g.name for g in plan.guests.values() if g.prefers == name]
    good = Replica("Secondary", "UpToDate", "Connected", "UpToDate")
    sides = {g: replace(good, role="Primary") if g in at_home else good for g in plan.guests}
    here = {guest: side for guest, side in sides.items() if name in plan.guests[guest].nodes}
    return NodeStatus(f"boot of {name}", here, tuple(at_home))


def changed(status, name, **changes):
    """Return the snapshot with one node's own report changed."""
    report = replace(status.reachable[name], **changes)
    return replace(status, nodes={**status.nodes, name: report})


def silent(status, *names):
    """Return the snapshot with some nodes not answering."""
    nodes = {n: None if n in names else report for n, report in status.nodes.items()}
    return replace(status, nodes=nodes)


def seen(status, **changes):
    """Return the snapshot with Pacemaker's view changed."""
    return replace(status, view=replace(status.view, **changes))


def replica(status, name, guest, **changes):
    """Return the snapshot with one node's replica of a guest changed."""
    sides = status.reachable[name].replicas
    return changed(status, name, replicas={**sides, guest: replace(sides[guest], **changes)})

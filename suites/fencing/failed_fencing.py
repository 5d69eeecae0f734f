"""What Pacemaker logs when the fence device does not do what it asks."""

import re
from collections.abc import Collection
from datetime import timedelta
from functools import partial
from math import ceil

from quorate import Cluster, FaultyFenceAgent, NodePlan

PORT = 1229
"""TCP port of the fence device on the management network (fence_virt.conf(5))."""
FAILOVER = timedelta(seconds=45)
"""`failover_time` of the reference plan in emulation, where a guest starts within 28 s."""
AGENTS_S = 8
"""Time for the agents to promote a replica and start its guest, before `agent_scale`."""


def failover_time(cluster: Cluster) -> timedelta:
    """Return by when a guest starts after its host has lost power, if nothing prevents it."""
    agents_s = AGENTS_S * cluster.timings.agent_scale
    return timedelta(seconds=ceil(cluster.timers.held_writes_s + agents_s))


def expect_failed_fencing(cluster: Cluster) -> None:
    """Declare the log lines of fencing that fails."""
    cluster.expects(
        FaultyFenceAgent.ERRORS,
        "Pacemaker reports each fencing that failed",
        alarms="failed_fencing failed_agent",
    )


def expect_failed_start(cluster: Cluster, lost: NodePlan, *, cut_off: Collection[NodePlan]) -> None:
    """Declare what is left of a fence device that fails on a node which cannot reach it.

    That is certain only if the lost node runs a device that has another node to move to, and all
    nodes are cut off: else the fault may be over before the start has failed. The templates keep a
    device from the node that it fences; a twin may have any constraint.
    """
    devices = cluster.topology.fencing.devices
    moving = (r.name for r in cluster.last_seen.view.resources if lost.name in r.nodes)
    left = {node.name for node in cluster.nodes} - {lost.name}
    moves = any(left - {*devices[name].targets} for name in moving if name in devices)
    is_certain = moves and left <= {node.name for node in cut_off}
    gap = partial(
        cluster.known_gap,
        why="Pacemaker does not start a fence device again on a node where its start has failed "
        "(start-failure-is-fatal)",
        remedy="crm_resource --cleanup; failure-timeout forgets it after ten minutes",
    )
    gap(
        "I8",
        subject=rf"(fail-count-)?({'|'.join(devices)}).+",
        strict=is_certain and cluster.topology.from_templates,
    )
    for name in map(re.escape, devices):  # it stays stopped if no other node may run it
        failed = rf"Setting fail-count-{name}#start_0\[\S+\].*: \S+ -> INFINITY"
        gap("I7.roles", subject=name, evidence=failed, strict=False)

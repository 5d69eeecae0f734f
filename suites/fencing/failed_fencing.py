"""What Pacemaker logs when the fence device does not do what it asks."""

from contextlib import suppress
from datetime import timedelta
from math import ceil

from quorate import Cluster, Condition, FaultyFenceAgent, Timeout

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


def let_devices_start(cluster: Cluster) -> None:
    """Give each fence device the time to start again. One that stays stopped breaks I7."""
    devices = {*cluster.topology.fencing.devices}
    started = Condition(
        "each fence device runs",
        lambda s: all(one.nodes for one in s.view.resources if one.name in devices),
    )
    with suppress(Timeout):
        cluster.wait_until(started)

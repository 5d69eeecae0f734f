"""When Pacemaker has reacted to what its monitors notice."""

from datetime import timedelta

from quorate import Cluster

MARGIN = timedelta(seconds=10)


def reacted(cluster: Cluster, interval_s: int, *, timeout_s: int = 0) -> timedelta:
    """Return the time after which Pacemaker has reacted to a fault, if it ever does.

    The arguments are those of a monitor in the plan's `operations`. Give `timeout_s` if the fault
    makes the monitor hang.

    Example:
        cluster.holds(stay, throughout=reacted(cluster, plan.operations.guest_monitor_s))
    """
    timings = cluster.timings
    longest_s = interval_s * timings.monitor_scale + timeout_s * timings.agent_scale
    return timedelta(seconds=longest_s) + MARGIN

"""When Pacemaker has reacted to what its monitors notice."""

from datetime import timedelta

from quorate import Cluster

MARGIN = timedelta(seconds=10)


def reaction_time(
    cluster: Cluster, *kinds: str, promoted: bool | None = None, hangs: bool = False
) -> timedelta:
    """Return the time after which Pacemaker has reacted to a fault, if it ever does.

    The slowest monitor of these kinds of resource counts: `guest`, `drbd`, `ping`, `fence` or
    `other`. If the fault makes the monitor hang, `hangs` adds its timeout.

    Example:
        cluster.holds(stay, throughout=reaction_time(cluster, "guest"))
    """
    monitor = cluster.topology.monitor(*kinds, promoted=promoted)
    longest_s = monitor.interval_s + (monitor.timeout_s if hangs else 0)
    return timedelta(seconds=longest_s + cluster.timers.transition_delay_s) + MARGIN

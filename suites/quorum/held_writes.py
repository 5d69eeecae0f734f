"""What the tests of a node without quorum have in common."""

from datetime import timedelta

from quorate import Cluster, expect_failed_stop as expect_failed_stop

LOST = timedelta(seconds=60)
"""A cluster with quorum would have fenced a lost node and started its guest by then."""


def expect_late_stop(cluster: Cluster) -> None:
    """Declare the failed monitor of a guest whose stop ends after the quorum has returned."""
    name = f"({'|'.join(guest.resource for guest in cluster.guests)})"
    cluster.known_gap(
        "I8.failure I8.fail_count",
        "a new DC does not know of a stop that is under way, so its monitor misses the guest",
        "the guest starts again by itself; crm_resource --cleanup removes the failure",
        subject=rf"{name}_monitor_\d+ on \S+: Not running|fail-count-{name}#monitor_.*: 1",
        strict=False,
    )

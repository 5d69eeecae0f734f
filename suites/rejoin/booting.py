"""A node that boots, and may not join."""

from datetime import timedelta

from quorate import Cluster, Node, wait_until


def wait_until_active(cluster: Cluster, node: Node, *units: str) -> None:
    """Wait until the node answers, and systemd has started one of the units."""
    command = f"systemctl is-active --quiet {' '.join(units)}"
    wait_until(
        f"{' or '.join(units)} is active on {node}",
        lambda: cluster.succeeds(node, command, may_be_down=True),
        within=cluster.timings.rejoin_patience,
        every=timedelta(seconds=2),
    )

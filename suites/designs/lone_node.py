"""A node that has booted, and does not hear its peer."""

from collections.abc import Iterable
from datetime import timedelta

from quorate import Cluster, Condition, Guest, Node, every, stopped_on, wait_until


def wait_until_own_dc(cluster: Cluster, node: Node) -> None:
    """Wait until the node has elected itself. Before that it would start and fence nothing."""
    is_dc = f"crm_mon -1 --include=none,dc | grep -qF 'DC: {node} '"
    wait_until(
        f"{node} has booted, and is its own DC",
        lambda: (
            node.name in cluster.status().reachable
            and cluster.succeeds(node, is_dc, may_be_down=True)
        ),
        within=cluster.timings.rejoin_patience,
        every=timedelta(seconds=5),
    )


def runs_nothing(node: Node, guests: Iterable[Guest]) -> Condition:
    """The node answers, and has no process of a guest."""
    return every(f"{node} runs no guest", [stopped_on(guest, node) for guest in guests])

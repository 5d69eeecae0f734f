"""A node that has booted, and does not hear its peer."""

from collections.abc import Iterable

from quorate import Cluster, Condition, Guest, Node, every, stopped_on
from quorate.cluster.cluster import POLL
from quorate.faults.fault import succeeds
from quorate.waiting import wait_for


def wait_until_own_dc(cluster: Cluster, node: Node) -> None:
    """Wait until the node has elected itself. Before that it would start and fence nothing."""
    is_dc = f"crm_mon -1 --include=none,dc | grep -qF 'DC: {node} '"
    wait_for(
        f"{node} has booted, and is its own DC",
        cluster.status,
        lambda status: node.name in status.reachable and succeeds(cluster.target, node, is_dc),
        within=cluster.target.timings.rejoin_patience,
        every=POLL,
    )


def runs_nothing(node: Node, guests: Iterable[Guest]) -> Condition:
    """The node answers, and has no process of a guest."""
    return every(f"{node} runs no guest", [stopped_on(guest, node) for guest in guests])

"""The proof that a node's fence device hits that node, and no other.

Pacemaker on the node is stopped first. If the device hits its peer, the node then does not fence in
turn. It stays on, and can switch the peer on again.
"""

from contextlib import suppress
from datetime import timedelta

from quorate.cluster.cluster import Cluster
from quorate.cluster.condition import Condition, every
from quorate.cluster.conditions import fenced, idle, nothing_failed, placed
from quorate.errors import ClusterError
from quorate.existing.faults import Fence, require_loss
from quorate.existing.target import ExistingCluster
from quorate.faults.fault import succeeds
from quorate.progress import reporter
from quorate.target.shell import Unreachable


def prove(target: ExistingCluster, cluster: Cluster, fault: Fence) -> None:
    """Fence the node of `fault` once it is empty, and check that only that node loses power.

    Raises:
        ClusterError: the power did not go as ordered. The message names the device.
    """
    node, devices = fault.node, target.power.named(fault.node.name)
    stopped = Condition(
        f"Pacemaker on {node} has stopped", lambda _: succeeds(target, node, "! pidof pacemakerd")
    )
    parts = [stopped, idle(), nothing_failed(), *map(placed, target.topology.guests.values())]
    cluster.wait_until(every(f"the other nodes have taken over from {node}", parts))
    reporter.say(f"fencing {node} with {devices}")
    refusal = ""
    with suppress(Unreachable):  # the device may have hit the node that asks
        deadline = target.timings.patience + timedelta(minutes=1)
        result = target.shell.run(
            cluster.some_member(but=node), fault.order(target), deadline=deadline
        )
        if not result.ok:
            refusal = " ".join(result.stderr.split()) or "stonith_admin has failed"
    require_loss(target, node, refusal)
    if refusal:
        raise ClusterError(f"{node} lost its power, but {devices} did not confirm it: {refusal}")
    cluster.wait_until(fenced(node))

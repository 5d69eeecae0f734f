"""The pressure on a node rises step by step. The report shows what it does to latency."""

from collections.abc import Callable
from datetime import timedelta

import pytest
from quorate import Fault, NodePlan, Pressure, SlowTraffic, Stress, nobody_fenced_but, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.minutes, pytest.mark.exhaustion]

LEVEL = timedelta(seconds=15)
"""Time for about 150 reads of each guest and 15 writes to each store."""
RAMPS: dict[str, Callable[[NodePlan], list[Fault]]] = {
    "memory": lambda node: [
        *(Pressure(node, "memory", mib) for mib in (300, 75)),
        Stress(node, "memory"),
    ],
    "processors": lambda node: [Pressure(node, "processors", many) for many in (4, 32, 256)],
    "replica_disk": lambda node: [Pressure(node, "replica_disk", mib) for mib in (4, 16, 64)],
    "replication": lambda node: [
        SlowTraffic(node, ("backplane",), rate_kbit=kbit) for kbit in (2000, 500, 60)
    ],
}
"""The last level of memory and replication is more than the node can bear.

The median of a write was 0.13 s at 2000 kbit/s and 0.4 s at 500. At 60, none came in 18 s."""


@pytest.mark.parametrize(
    "ramp",
    [
        pytest.param("memory", marks=pytest.mark.concerns("memory")),
        pytest.param("processors", marks=pytest.mark.concerns("cpu")),
        pytest.param("replica_disk", marks=pytest.mark.needs("drbd")),
        pytest.param("replication", marks=pytest.mark.needs("drbd", "backplane", "second ring")),
    ],
)
def test_guests_keep_serving_while_pressure_on_their_node_rises(
    cluster, guest, clients, inject, objectives, ramp
):
    """Given a cluster that serves,
    when programs take more and more of a resource of a data node, or the replication link carries
    less and less,
    then nobody is fenced, no guest moves, and all keep serving. If the replication link is too slow
    for the guests' writes, these wait until it is fast again.
    """
    host = cluster.host_of(guest)
    late = ramp == "replication"
    for client in clients.values():
        client.require(objectives.lossy_link.hit if late else objectives.unaffected)

    for level in RAMPS[ramp](host):
        with inject(level):
            cluster.holds(nobody_fenced_but() & runs_on(guest, host), throughout=LEVEL)

"""One Corosync ring is lost: the other one carries the membership, and nothing else happens."""

from typing import Literal

import pytest
from quorate import DroppedTraffic, nobody_fenced_but
from quorate.fixtures.stack.membership import rings_connected
from quorate.plan.plan import RINGS
from quorate.waiting import wait_until

pytestmark = [pytest.mark.network, pytest.mark.needs("second ring")]

Way = Literal["both", "in", "out"]
WAYS: dict[str, Way] = {"all packets": "both", "incoming packets": "in", "outgoing packets": "out"}


@pytest.mark.parametrize("network", RINGS)
@pytest.mark.parametrize("way", WAYS.values(), ids=WAYS)
def test_nothing_happens_when_a_data_node_loses_packets_of_one_ring(
    cluster, clients, inject, objectives, network, way
):
    """Given two Corosync rings, each on a network of its own,
    when a data node loses all packets of one ring, in both directions or in one,
    then nobody is fenced, no guest moves or is disturbed, and both rings are connected at the end.
    """
    node = cluster.target.plan.data_nodes[0]
    ports = tuple(ring.port for ring in cluster.topology.rings if ring.network == network)
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(DroppedTraffic(node, (network,), way, ports=ports)):
        cluster.holds(nobody_fenced_but())
    patience = cluster.target.timings.patience
    wait_until("both rings are connected", lambda: rings_connected(cluster.target), within=patience)

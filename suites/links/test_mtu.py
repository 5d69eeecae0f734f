"""A link loses only large packets, as after a wrong MTU on a switch or on one node."""

from datetime import timedelta

import pytest
from quorate import DroppedTraffic, every, nobody_fenced_but, runs_on

pytestmark = [pytest.mark.network, pytest.mark.minutes, pytest.mark.needs("drbd", "backplane")]

MTU = 1200
"""Pings, tokens and acknowledgements pass. A block of DRBD does not."""
FULL_PACKET = "ping -c 1 -W 1 -M do -s 1472"
"""As docs/findings.md prints it."""
NO_BLOCK = r"^kernel: (block )?drbd[^:]*: Remote failed to finish a request"


@pytest.mark.concerns("rings", "replication", "replication.mtu")
def test_guests_stay_when_the_backplane_loses_large_packets(cluster, clients, inject, objectives):
    """Given the replication and a ring on the backplane,
    when a data node loses each large packet there, and small ones pass,
    then the membership holds, nobody is fenced, and no guest moves. Writes go on as soon as after a
    cut of the replication. A large ping shows the fault.
    """
    node, backplane = cluster.data_nodes[0], cluster.topology.replication
    stay = every("no guest moves", [runs_on(one, cluster.host_of(one)) for one in cluster.guests])
    noticed = timedelta(seconds=2 * cluster.timers.stalled_peer_s + cluster.timers.disconnect_s)
    large_ping = f"{FULL_PACKET} {cluster.data_nodes[1].addresses[backplane]}"
    for client in clients.values():
        client.require(objectives.replication_loss.hit)
    cluster.expects(NO_BLOCK, "no block arrives")
    assert cluster.succeeds(node, large_ping)

    with inject(DroppedTraffic(node, (backplane,), larger_than=MTU)):
        assert not cluster.succeeds(node, large_ping)
        cluster.holds(stay & nobody_fenced_but(), throughout=noticed)

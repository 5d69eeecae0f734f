"""All networks stall at once, as when the switches hold their traffic. Fencing stalls too."""

from datetime import timedelta

import pytest
from quorate import (
    DroppedTraffic,
    every,
    expect_failed_stop,
    nobody_fenced_but,
    not_rebooted,
    runs_on,
    settled,
    stopped_on,
)
from quorate.suites.fencing.failed_fencing import PORT, expect_failed_fencing, let_devices_start

pytestmark = [pytest.mark.network, pytest.mark.needs("drbd", "fence device")]

LONG = timedelta(seconds=90)
QDEVICE_PORT = 5403
SHORT_SHARE = 4
"""knet takes a link for down after half a token, and then needs as long to trust it again."""


def stall(cluster, for_ms=0):
    """Return a fault for each member. Clients and SSH still get through."""
    topology = cluster.topology
    networks = {ring.network for ring in topology.rings} | {topology.replication, "mgmt"}
    ports = [ring.port for ring in topology.rings] + [v.port for v in topology.volumes.values()]
    ports += [PORT, QDEVICE_PORT]
    return [
        DroppedTraffic(node, (*sorted(networks),), ports=(*ports,), for_ms=for_ms)
        for node in cluster.nodes
    ]


@pytest.mark.concerns("token")
def test_nothing_moves_when_all_networks_stall_for_a_moment(cluster, clients, inject, objectives):
    """Given a guest on each data node,
    when Corosync, DRBD and the fence devices lose all packets for a quarter of the token's time,
    then nobody is fenced, no guest moves, and writes go on in time.
    """
    stay = every("no guest moves", [runs_on(one, cluster.host_of(one)) for one in cluster.guests])
    for client in clients.values():
        client.require(objectives.replication_loss.hit)

    with inject(*stall(cluster, cluster.topology.token_ms // SHORT_SHARE)):
        cluster.holds(stay & nobody_fenced_but())


@pytest.mark.minutes
@pytest.mark.concerns("fencing", "quorum")
def test_all_guests_serve_again_after_all_networks_stall(cluster, clients, inject):
    """Given a guest on each data node,
    when Corosync, DRBD and the fence devices lose all packets for 90 s, and then work again at one
    moment,
    then no guest runs twice, and no acknowledged write is lost. Requests for a fencing may arrive
    late, but no data node stays off, and all guests serve again without help.
    """
    peers = {guest: cluster.peer_of(cluster.host_of(guest), guest) for guest in cluster.guests}
    nothing_starts = every("no guest starts", [stopped_on(*one) for one in peers.items()])
    expect_failed_stop(cluster, *cluster.data_nodes)
    expect_failed_fencing(cluster)
    nobody_fenced = not_rebooted(cluster.status())

    with inject(*stall(cluster)):
        cluster.holds(nothing_starts & nobody_fenced, throughout=LONG)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()
    let_devices_start(cluster)

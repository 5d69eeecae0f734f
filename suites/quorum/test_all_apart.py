"""No node hears another one: nobody has quorum."""

from contextlib import ExitStack

import pytest
from quorate import CarrierLoss, every, not_rebooted, settled, stopped_on
from quorate.suites.quorum.held_writes import LOST, expect_failed_stop

pytestmark = [pytest.mark.network, pytest.mark.minutes, pytest.mark.needs("third vote", "drbd")]


@pytest.mark.concerns("quorum", "quorum.lost")
def test_every_guest_stops_when_all_nodes_are_apart(cluster, clients, inject):
    """Given three nodes with a vote each,
    when all lose both rings at once,
    then no node has quorum: no guest starts, and nobody is fenced. Each guest hangs, because
    DRBD holds its writes, and cannot be stopped. When the nodes hear each other, those that
    could not stop a guest are fenced, and all guests run again.
    """
    guests = cluster.guests
    nothing_starts = every(
        "no guest starts",
        [stopped_on(guest, cluster.peer_of(cluster.host_of(guest))) for guest in guests],
    )
    expect_failed_stop(cluster, *cluster.data_nodes)
    nobody_fenced = not_rebooted(cluster.status())

    with ExitStack() as apart:
        for node in cluster.nodes:
            apart.enter_context(inject(CarrierLoss(node)))
        cluster.holds(nothing_starts & nobody_fenced, throughout=LOST)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

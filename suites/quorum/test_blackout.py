"""All nodes lose power at once, and come back."""

from contextlib import ExitStack
from datetime import timedelta

import pytest
from quorate import PowerOff, fenced, online, runs_on, settled, stopped_on
from quorate.suites.quorum.joined_node import JOINED

NEWER = timedelta(seconds=10)
"""Time for writes that only the newest replica has."""

pytestmark = [pytest.mark.one_guest, pytest.mark.power, pytest.mark.minutes]


@pytest.mark.concerns("quorum", "quorum.start", "disks.blackout")
def test_all_guests_come_back_after_a_blackout(cluster, clients, inject):
    """Given a guest on each data node,
    when all nodes lose power at once, and it returns,
    then the nodes form the cluster again without help, no node is fenced while it boots, every
    guest runs once, and no acknowledged write is lost.
    """
    with ExitStack() as blackout:
        for node in cluster.nodes:
            blackout.enter_context(inject(PowerOff(node)))
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()


@pytest.mark.parametrize("first", ["stale", "newest"])
@pytest.mark.needs("arbitrator", "drbd")
def test_newest_data_wins_after_a_blackout(cluster, guest, clients, inject, first):
    """Given a guest that has failed over, and the replica of its former host, which is stale,
    when all nodes have lost power and one data node returns with the arbitrator,
    then the node with the newest data runs the guest, and the one with the stale data does not,
    until the other one is back. No acknowledged write is lost.
    """
    stale = cluster.host_of(guest)
    newest = cluster.peer_of(stale)
    cluster.allow_fencing(
        stale,
        "Pacemaker fences nodes that it has not seen since its own start (startup-fencing)",
        when="quorum returns",
    )

    with ExitStack() as late, ExitStack() as early:
        (early if first == "stale" else late).enter_context(inject(PowerOff(stale)))
        cluster.wait_until(fenced(stale) & runs_on(guest, newest))
        clients[guest.name].wait_until_answered()
        clients[guest.name].wait_while_asking(NEWER)
        (late if first == "stale" else early).enter_context(inject(PowerOff(newest)))
        early.enter_context(inject(PowerOff(cluster.arbitrator)))
        early.close()
        if first == "stale":
            cluster.wait_until(
                online([stale, cluster.arbitrator]), within=cluster.timings.rejoin_patience
            )
            cluster.holds(stopped_on(guest, stale), throughout=JOINED)
        else:
            cluster.wait_until(runs_on(guest, newest), within=cluster.timings.rejoin_patience)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

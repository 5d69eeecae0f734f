"""All machines are shut down at once, as a UPS does it before its battery is empty."""

from contextlib import ExitStack
from datetime import timedelta

import pytest
from quorate import Shutdown, nobody_fenced_but, settled, wait_until
from quorate.suites.designs.lone_node import wait_until_own_dc

pytestmark = [pytest.mark.operations, pytest.mark.minutes]

FENCER = "journalctl --quiet --boot -1 --identifier pacemaker-fenced"
"""Pacemaker's history of fencing does not outlast a shutdown of all nodes."""


@pytest.mark.parametrize("first", [0, -1], ids=["the first node", "the last node"])
@pytest.mark.concerns("stop", "quorum")
def test_all_guests_come_back_after_the_site_is_shut_down(cluster, clients, inject, first):
    """Given a guest on each data node,
    when all machines are shut down at once, and one is switched on again before the others,
    then each guest shuts down in order and in time, nobody is fenced, all guests serve again
    without help, and no acknowledged write is lost.
    """
    early = cluster.nodes[first]
    late = [machine for machine in cluster.topology.machines.values() if machine != early]

    with ExitStack() as others:
        with inject(Shutdown(early)):
            others.enter_context(inject(*map(Shutdown, late)))
            wait_until(
                "all nodes are down",
                lambda: not cluster.status().reachable,
                within=cluster.timings.patience,
                every=timedelta(seconds=2),
            )
        wait_until_own_dc(cluster, early)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    cluster.check(nobody_fenced_but())
    for client in clients.values():
        client.wait_until_answered()
    for node in cluster.nodes:
        lines = cluster.run(node, FENCER)
        assert lines.strip(), f"{node} has no journal of its last boot"
        assert "wants to fence" not in lines
    for vm in cluster.plan.vms:
        assert {*cluster.ends_of(vm)} == {"Stopped Shutdown"}, f"{vm} was not shut down in order"

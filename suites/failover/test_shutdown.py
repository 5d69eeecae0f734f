"""A node is shut down in order, as for an upgrade."""

import pytest
from quorate import Shutdown, nobody_fenced_but, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.operations]


@pytest.mark.concerns("shutdown", "stop")
def test_guest_moves_first_when_its_node_is_shut_down(cluster, guest, outcome):
    """Given a guest on a data node,
    when the administrator shuts that node down,
    then the guest stops in order and serves on the other data node in time, no acknowledged write
    is lost, the other guest is not disturbed, and nobody is fenced.
    """
    outcome.verify(Shutdown(cluster.host_of(guest)))


@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_the_arbitrator_is_shut_down(cluster, clients, inject, objectives):
    """Given an arbitrator that votes and fences,
    when the administrator shuts it down,
    then no guest moves or is disturbed, and nobody is fenced.
    """
    guests = cluster.guests
    hosts = {guest: cluster.host_of(guest) for guest in guests}
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(Shutdown(cluster.arbitrator)):
        pass
    for guest, host in hosts.items():
        cluster.wait_until(runs_on(guest, host) & nobody_fenced_but())

"""A fenced node boots without the delay of a server's firmware, as a virtual one does."""

import pytest
from quorate import Fencing, fenced, nobody_fenced_but, online
from quorate.suites.fencing.own_fencing import expect_stop_of_fenced_node

pytestmark = [pytest.mark.one_guest, pytest.mark.fencing, pytest.mark.returns]

BOOT_AT_ONCE = "rm /etc/quorate-booted && sync"
"""A node of the lab waits for `boot_delay_s` only if it has this file."""


@pytest.mark.concerns("fencing.return")
@pytest.mark.needs("outside fencing")  # SBD_DELAY_START prevents a quick return
def test_guest_serves_again_when_its_fenced_node_returns_at_once(
    cluster, guest, probe, bystander, clients, inject, objectives
):
    """Given a data node that boots within seconds,
    when it is fenced, so that it may be back before its guest has failed over,
    then the guest serves again in time on either node, no acknowledged write is lost, no other
    node is fenced, and the node joins.
    """
    victim = cluster.host_of(guest)
    probe.require(objectives.planned_move.hit)
    bystander.require(objectives.power_cut.bystander)
    expect_stop_of_fenced_node(cluster, victim)
    cluster.run(victim, BOOT_AT_ONCE)

    with inject(Fencing(victim)):
        cluster.wait_until(fenced(victim))
        for client in clients.values():  # the last wait may fail at once, and end the test
            client.wait_until_answered()
        cluster.wait_until(nobody_fenced_but(victim))
    cluster.wait_until(online([victim]), within=cluster.timings.rejoin_patience)

"""A node goes down, comes back, and goes down again."""

import pytest
from quorate import PowerOff, runs_on, settled

pytestmark = [pytest.mark.one_guest, pytest.mark.returns, pytest.mark.power]


def test_guest_stays_on_the_steady_node_when_the_other_one_flaps(
    cluster, guest, outcome, objectives
):
    """Given a guest on one data node,
    when that node loses power, returns, and loses power again,
    then the guest fails over once, in time, stays on the other data node, and no acknowledged
    write is lost.
    """
    flapping = cluster.host_of(guest)

    outcome.verify(PowerOff(flapping), limits=objectives.flapping_node)
    steady = cluster.host_of(guest)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    with outcome.reached(PowerOff(flapping), limits=False):
        cluster.wait_until(runs_on(guest, steady))

"""A node goes down, comes back, and goes down again."""

import pytest
from quorate import PowerOff, fenced, runs_on, settled

pytestmark = [pytest.mark.one_guest, pytest.mark.returns, pytest.mark.power]


def test_guest_stays_on_the_steady_node_when_the_other_one_flaps(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on one data node,
    when that node loses power, returns, and loses power again,
    then the guest fails over once, in time, stays on the other data node, and no acknowledged
    write is lost.
    """
    flapping = cluster.host_of(guest)
    steady = cluster.peer_of(flapping)
    probe.require(objectives.flapping_node.hit)
    bystander.require(objectives.flapping_node.bystander)

    with inject(PowerOff(flapping)):
        cluster.wait_until(fenced(flapping) & runs_on(guest, steady))
        probe.wait_until_answered()
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    with inject(PowerOff(flapping)):
        cluster.wait_until(fenced(flapping, times=2) & runs_on(guest, steady))
        probe.wait_until_answered()

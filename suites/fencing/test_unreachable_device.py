"""The fence device cannot be reached by some nodes, or by none, when a node must be fenced."""

from contextlib import ExitStack

import pytest
from quorate import DroppedTraffic, PowerOff, fenced, not_fenced, runs_on, stopped_on
from quorate.suites.fencing.failed_fencing import PORT, expect_failed_fencing, failover_time

pytestmark = [pytest.mark.one_guest, pytest.mark.fencing, pytest.mark.needs("fence device")]


@pytest.mark.parametrize("cut_off", ["arbitrator", "peer"])
@pytest.mark.needs("arbitrator")
def test_host_is_fenced_by_the_node_that_reaches_the_device(
    cluster, guest, probe, bystander, inject, objectives, cut_off
):
    """Given a fence device that one of the two other nodes cannot reach,
    when the host of a guest loses power,
    then the node that can reach the device fences it, and the guest fails over in time.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.fence_retry.hit)
    bystander.require(objectives.fence_retry.bystander)
    expect_failed_fencing(cluster)
    node = cluster.arbitrator if cut_off == "arbitrator" else cluster.peer_of(host)
    unreachable = DroppedTraffic(node, ("mgmt",), "out", ports=(PORT,))

    with inject(unreachable), inject(PowerOff(host)):
        cluster.wait_until(fenced(host) & runs_on(guest, *cluster.peers_of(host, guest)))
        probe.wait_until_answered()


@pytest.mark.needs("one peer")
@pytest.mark.concerns("fencing")
def test_guest_stays_down_until_the_fence_device_can_be_reached(cluster, guest, probe, inject):
    """Given a fence device that no other node can reach,
    when the host of a guest loses power,
    then nothing is promoted and the guest starts nowhere, until the device can be reached again:
    then the host is fenced and the guest fails over without help.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    expect_failed_fencing(cluster)
    others = [node for node in cluster.nodes if node != host]

    with ExitStack() as unreachable:
        for node in others:
            unreachable.enter_context(inject(DroppedTraffic(node, ("mgmt",), "out", ports=(PORT,))))
        with inject(PowerOff(host)):
            cluster.holds(
                stopped_on(guest, peer) & not_fenced(host), throughout=failover_time(cluster)
            )
            unreachable.close()
            cluster.wait_until(fenced(host) & runs_on(guest, peer))
            probe.wait_until_answered()

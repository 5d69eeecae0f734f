"""An unattended upgrade restarts the cluster's services under the guests."""

import pytest
from quorate import Condition, RestartedService, nobody_fenced_but, stopped_on

pytestmark = [pytest.mark.one_guest, pytest.mark.process]


@pytest.mark.returns
@pytest.mark.needs("one peer")
def test_guest_moves_when_corosync_is_restarted_on_its_node(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on a data node,
    when Corosync is restarted there, and Pacemaker with it,
    then the guest stops in order and serves on the other data node in the time of a planned move,
    no acknowledged write is lost, the other guest is not disturbed, nobody is fenced, and the node
    rejoins. If the node is back before the guest has started, the guest is late or does not move.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.planned_move.hit)
    bystander.require(objectives.planned_move.bystander)
    peer = cluster.peer_of(host)
    moved = Condition(f"{guest} has moved to {peer}", lambda s: peer.name in s.running(guest.name))

    with inject(RestartedService(host, "corosync")):
        cluster.wait_until(stopped_on(guest, host))
        probe.wait_until_answered()
        cluster.check(moved)
        cluster.wait_until(nobody_fenced_but())

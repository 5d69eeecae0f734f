"""A guest moves when a person asks for it, without a fence."""

import pytest
from quorate import Move, nobody_fenced_but, runs_on

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.quick,
    pytest.mark.operations,
    pytest.mark.needs("cold move", "free move"),
]


@pytest.mark.returns
@pytest.mark.core
@pytest.mark.concerns("stop", "placement", "stop.move")
def test_guest_is_moved_by_a_person(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest on a data node,
    when the administrator moves it to the other data node and then clears the constraint,
    then it shuts down in order (unless force_stop is set), serves there in time, no acknowledged
    write is lost, the other guest is not disturbed, no node is fenced, and the guest does not fail
    back.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    probe.require(objectives.planned_move.hit)
    bystander.require(objectives.planned_move.bystander)

    with inject(Move(guest, peer, source=host)):
        cluster.wait_until(runs_on(guest, peer) & nobody_fenced_but())
        probe.wait_until_answered()
    if guest.kind == "vm" and "orderly stop" not in cluster.topology.lacks:
        assert cluster.ends_of(guest) == ["Stopped Shutdown"], f"{guest} was not shut down in order"

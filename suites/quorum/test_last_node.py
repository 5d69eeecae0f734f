"""The arbitrator and a data node lose power, together or one after the other."""

import pytest
from quorate import PowerOff, fenced, settled, stopped_on
from quorate.suites.quorum.held_writes import LOST, expect_failed_stop

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.power,
    pytest.mark.minutes,
    pytest.mark.needs("arbitrator"),
]


@pytest.mark.returns
@pytest.mark.needs("drbd")
@pytest.mark.concerns("quorum")
def test_last_node_runs_nothing_without_quorum(cluster, guest, inject):
    """Given a guest on each data node,
    when the arbitrator loses power, and then the host of one guest,
    then the last node has no quorum: it does not start the guest. Its own guest hangs,
    because DRBD holds its writes. All guests run again when both nodes have power.
    """
    host = cluster.host_of(guest)
    last = cluster.peer_of(host)
    expect_failed_stop(cluster, last)
    cluster.allow_fencing(
        host,
        "nobody could confirm its loss of power before the quorum is back",
        when="quorum returns",
    )

    with inject(PowerOff(cluster.arbitrator)):
        cluster.wait_until(fenced(cluster.arbitrator))
        with inject(PowerOff(host)):
            cluster.holds(stopped_on(guest, last), throughout=LOST)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)


def test_guest_fails_over_when_the_arbitrator_has_returned(cluster, guest, outcome):
    """Given an arbitrator that lost power and has returned,
    when the host of a guest loses power,
    then the guest fails over as usual.
    """
    outcome.verify(PowerOff(cluster.arbitrator), limits=False)
    cluster.wait_until(settled(cluster.plan))
    outcome.verify(PowerOff(cluster.host_of(guest)))

"""Two nodes without a third vote: pytest suites/designs --profile two-nodes"""

import pytest
from quorate import Condition, PowerOff, nobody_fenced_but, settled
from quorate.suites.designs.lone_node import runs_nothing, wait_until_own_dc

pytestmark = [pytest.mark.power, pytest.mark.minutes, pytest.mark.needs("two nodes")]

NO_QUORUM = Condition("no node has quorum", lambda status: not status.view.quorate)


@pytest.mark.concerns("quorum", "quorum.lost", "quorum.start")
def test_node_that_starts_alone_runs_nothing(cluster, clients, inject):
    """Given two nodes that have both lost power,
    when only one has power again,
    then it has no quorum, fences nobody and runs no guest: it cannot know what its peer does
    (wait_for_all). When the peer returns, all guests run, and no acknowledged write is lost.
    """
    missing, alone = cluster.topology.data_nodes
    guests = cluster.topology.guests.values()

    with inject(PowerOff(missing)):
        with inject(PowerOff(alone)):
            pass
        wait_until_own_dc(cluster, alone)
        cluster.holds(NO_QUORUM & nobody_fenced_but() & runs_nothing(alone, guests))
    cluster.wait_until(settled(cluster.topology), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

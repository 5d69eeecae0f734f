"""A cold start of the whole cluster with one node missing."""

from contextlib import ExitStack

import pytest
from quorate import NodePlan, PowerOff, every, fenced, runs_on, settled, stopped_on
from quorate.suites.quorum.joined_node import JOINED

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.operations,
    pytest.mark.minutes,
    pytest.mark.needs("arbitrator"),
]


def test_both_data_nodes_run_their_guests_after_a_cold_start_without_the_arbitrator(
    cluster, clients, inject
):
    """Given a cluster whose nodes have all lost power,
    when both data nodes have power again,
    then they become quorate, fence the arbitrator, and run all guests without help, each once and
    with its newest data.
    """
    guests = cluster.guests
    runs = [runs_on(guest, cluster.host_of(guest)) for guest in guests]

    with ExitStack() as arbitrator, ExitStack() as blackout:
        arbitrator.enter_context(inject(PowerOff(cluster.arbitrator)))
        for node in cluster.data_nodes:
            blackout.enter_context(inject(PowerOff(node)))
        blackout.close()
        cluster.wait_until(
            every("both data nodes run their guests", runs) & fenced(cluster.arbitrator),
            within=cluster.timings.rejoin_patience,
        )
        for client in clients.values():
            client.wait_until_answered()


@pytest.mark.parametrize("number", [0, 1], ids=["the first", "the second"])
@pytest.mark.needs("drbd")
def test_guests_stay_down_after_a_cold_start_without_a_data_node(cluster, clients, inject, number):
    """Given a cluster whose nodes have all lost power,
    when one data node and the arbitrator have power again,
    then they become quorate and fence the other data node, and promote nothing: the replica that is
    there cannot know whether the other one has newer data (crm-fence-peer.sh answers 5). The
    administrator may decide that with `drbdadm primary --force`. When the other node returns, all
    guests run.
    """
    guests = cluster.guests
    missing: NodePlan = cluster.data_nodes[number]
    present = cluster.peer_of(missing)
    down = every("no guest runs", [stopped_on(guest, present) for guest in guests])

    with ExitStack() as absence, ExitStack() as blackout:
        absence.enter_context(inject(PowerOff(missing)))
        for node in (present, cluster.arbitrator):
            blackout.enter_context(inject(PowerOff(node)))
        blackout.close()
        cluster.wait_until(fenced(missing), within=cluster.timings.rejoin_patience)
        cluster.holds(down, throughout=JOINED)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

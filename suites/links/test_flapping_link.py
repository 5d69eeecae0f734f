"""A link goes down and up again, several times."""

import pytest
from quorate import CarrierLoss, nobody_fenced_but, sleep

pytestmark = [pytest.mark.network, pytest.mark.needs("second ring")]

TIMES = 5
DOWN_S, UP_S = 1.0, 3.0


@pytest.mark.parametrize("network", ["backplane", "lan"])
def test_nothing_moves_when_the_link_of_a_data_node_flaps(
    cluster, clients, inject, objectives, network
):
    """Given two Corosync rings, each on a network of its own,
    when a data node loses its carrier on one of them for a second, five times,
    then nobody is fenced, and no guest moves or is out for longer than the link.
    """
    node = cluster.data_nodes[0]
    for client in clients.values():
        client.require(objectives.unsteady_link.hit)

    for _ in range(TIMES):
        with inject(CarrierLoss(node, (network,))):
            sleep(DOWN_S)
        sleep(UP_S)
    cluster.holds(nobody_fenced_but())

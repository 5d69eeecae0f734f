"""One node is isolated from the others: only the majority may run guests."""

import pytest
from quorate import CarrierLoss, nobody_fenced_but

pytestmark = pytest.mark.network


@pytest.mark.needs("third vote")
@pytest.mark.core
@pytest.mark.per_node
@pytest.mark.concerns("quorum", "fencing", "quorum.split")
def test_majority_runs_the_guest_of_a_node_that_loses_both_rings(
    cluster, guest, bystander, outcome
):
    """Given three nodes with a vote each, connected by two rings,
    when a data node loses its carrier on both,
    then the other two stay quorate and fence it, its guest runs on the majority's data node in
    time, the guest of the majority keeps running (its writes wait for the fencing), and no other
    node is fenced.

        node ═╳═ peer      {node} | {peer, arbitrator}
          ╲╳    ╱
         arbitrator
    """
    isolated = cluster.host_of(guest)

    with outcome.reached(CarrierLoss(isolated)):
        bystander.wait_until_answered()
        cluster.holds(nobody_fenced_but(isolated))


@pytest.mark.common
@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_the_arbitrator_loses_both_rings(cluster, outcome):
    """Given a guest on each data node,
    when the arbitrator loses its carrier on both rings,
    then the data nodes stay quorate and fence it, and no guest moves or is disturbed.
    """
    outcome.verify(CarrierLoss(cluster.arbitrator))

"""The network goes in the second in which a node joins again."""

from datetime import timedelta

import pytest
from quorate import CarrierLoss, PowerOff, members, runs_on

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.returns,
    pytest.mark.network,
    pytest.mark.needs("third vote"),
]


@pytest.mark.parametrize("after_s", [0.0, 0.5, 1.5])
def test_guest_stays_when_the_node_that_joins_loses_its_links(
    cluster, guest, outcome, inject, objectives, after_s
):
    """Given a node that has lost power, and its guest on the other data node,
    when the node returns and loses both rings just after the first membership of that boot,
    then it runs and promotes nothing, no guest on the other node is disturbed again, and the node
    joins when its links are back.
    """
    host = cluster.host_of(guest)
    joins = members(len(cluster.nodes), seen_by=cluster.some_member(but=host))

    with outcome.reached(PowerOff(host), limits=objectives.flapping_node):
        survivor = cluster.host_of(guest)
    with inject(CarrierLoss(host), when=joins.later(timedelta(seconds=after_s))):
        cluster.holds(runs_on(guest, survivor))

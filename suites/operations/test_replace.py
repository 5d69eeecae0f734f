"""A data node is dead for good."""

import pytest
from quorate import PowerOff

pytestmark = [pytest.mark.operations, pytest.mark.returns, pytest.mark.minutes]


@pytest.mark.needs("templates", "drbd", "arbitrator", "two hosts", "cold move", "small guests")
def test_empty_machine_replaces_a_dead_node(cluster, administrator, outcome):
    """Given a data node that was lost with all its disks,
    when an empty machine takes its place by the runbook, and then the other data node loses power,
    then all guests fail over to the new machine in time, with each acknowledged write.
    """
    dead, peer = cluster.data_nodes

    administrator.lose_for_good(dead)
    administrator.replace(dead)
    outcome.verify(PowerOff(peer), from_now=True)

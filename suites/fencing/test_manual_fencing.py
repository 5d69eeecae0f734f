"""A person fences a node: its guests move, and the node returns."""

import pytest
from quorate import Fencing

pytestmark = [pytest.mark.one_guest, pytest.mark.common, pytest.mark.fencing]


@pytest.mark.concerns("fencing")
def test_guest_moves_when_a_person_fences_its_node(cluster, guest, outcome):
    """Given a guest on a data node,
    when the administrator has Pacemaker fence that node,
    then the other data node runs the guest in time, no acknowledged write is lost, and the other
    guest keeps running (its writes wait for the fencing).
    """
    outcome.verify(Fencing(cluster.host_of(guest)))

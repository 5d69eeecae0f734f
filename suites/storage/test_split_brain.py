"""Both replicas of a guest have data that the other one lacks."""

import pytest
from quorate import Maintenance, SplitBrain, disconnected, stopped_on

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.storage,
    pytest.mark.needs("drbd", "one primary", "own volume"),
]


@pytest.mark.returns
@pytest.mark.concerns("replication", "replication.diverged")
@pytest.mark.nightly
def test_split_brain_is_refused(cluster, guest, inject):
    """Given both replicas of a guest, each of which was primary without the other one and written,
    when they connect again,
    then DRBD detects the split brain and refuses to connect: it discards no data, until the
    administrator decides which replica keeps its data. Then both are equal again.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)

    with inject(Maintenance()), inject(SplitBrain(host, guest, peer)):
        cluster.holds(disconnected(guest) & stopped_on(guest, peer))

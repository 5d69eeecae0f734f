"""Snapshots fill the thin pool below DRBD: pytest suites/exhaustion --profile thin-volumes"""

import pytest
from quorate import FullThinPool

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.exhaustion,
    pytest.mark.minutes,
    pytest.mark.needs("thin pool", "one primary"),
]


@pytest.mark.returns
@pytest.mark.concerns("disks")
def test_guests_go_on_with_their_other_replica_when_a_thin_pool_is_full(cluster, guest, outcome):
    """Given a node with the primary of one guest and the secondary of another, as thin volumes,
    when snapshots and another volume have filled their pool,
    then writes wait no longer than the pool's timeout, DRBD drops these replicas, and both guests
    go on with their other one. No acknowledged write is lost. With space again, both copies of
    each disk become equal.
    """
    outcome.verify(FullThinPool(cluster.host_of(guest)))

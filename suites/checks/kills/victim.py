"""The tests of the runs that are killed."""

import pytest
import quorate as q
from quorate.progress import log


@pytest.mark.parametrize("fails", [False, True], ids=["passes", "fails"])
def test_ring(cluster, inject, fails):
    """When a node loses one ring, nobody is fenced. The test that fails has its lab frozen."""
    node = cluster.target.plan.data_nodes[0]
    log.info("victim: injects")
    with inject(q.DroppedTraffic(node, ("lan",), "both", ports=(5406,))):
        assert not fails, "on purpose"
        cluster.holds(q.nobody_fenced_but())

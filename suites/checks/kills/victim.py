"""The tests of the runs that are killed."""

import quorate as q
from quorate.progress import log


def test_ring(cluster, inject):
    """When a node loses one ring, nobody is fenced."""
    node = cluster.target.plan.data_nodes[0]
    log.info("victim: injects")
    with inject(q.DroppedTraffic(node, ("lan",), "both", ports=(5406,))):
        assert q.nobody_fenced_but().holds(cluster.status())
    log.info("victim: has lifted")


def test_freeze(restored):
    """The lab is frozen, as after a failed test with `--freeze-on-failure`."""
    restored.baseline.freeze("kills/victim")

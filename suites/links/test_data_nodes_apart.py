"""The data nodes do not hear each other, and both hear the arbitrator: links are not transitive."""

from contextlib import ExitStack
from datetime import timedelta

import pytest
from quorate import Condition, DroppedTraffic, every, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.network, pytest.mark.needs("arbitrator")]

LONGEST_S = 240
"""In four runs, writes were out for 74 to 219 s. See docs/findings.md."""
WAITS_LONG = r"^kernel: INFO: task drbd_async_h:\d+ blocked"


@pytest.mark.parametrize("ways", [2, 1], ids=["both ways", "one way"])
@pytest.mark.returns
def test_one_data_node_survives_when_they_do_not_hear_each_other(
    cluster, clients, inject, objectives, ways
):
    """Given three nodes with a vote each, connected by two rings,
    when the data nodes do not hear each other on both, or one does not hear the other, but both
    hear the arbitrator,
    then one of them is fenced and the other one runs all guests, and all nodes are members again
    when they hear each other (from the field: group messages hung for ever). The guests should be
    out no longer than after an isolation, but the fencing is often minutes late.

        host ═╳═ peer
          ╲      ╱
           arbiter
    """
    one, other = cluster.data_nodes
    guests = cluster.guests

    for client in clients.values():
        client.require(objectives.isolation.hit)
    cluster.expects(
        WAITS_LONG,
        "DRBD's handler waits for the fencing, for more than 120 s",
        alarms="hung_task",
        on=[one, other],
        during_faults=True,
    )

    with ExitStack() as deaf:
        for node, peer in [(one, other), (other, one)][:ways]:
            deaf.enter_context(inject(DroppedTraffic(node, way="in", peer=peer)))
        within = max(cluster.timings.patience, timedelta(seconds=LONGEST_S))
        cluster.wait_until(all_on(one, guests) | all_on(other, guests), within=within)
        for client in clients.values():
            client.wait_until_answered()
        cluster.holds(at_most_one_fenced())


def all_on(node, guests):
    """The node runs all guests."""
    return every(f"{node} runs all guests", [runs_on(guest, node) for guest in guests])


def at_most_one_fenced():
    """Not both data nodes were fenced."""
    return Condition("at most one node is fenced", lambda s: len(s.view.fencings) <= 1)

"""Each step of the runbook begins with a check."""

import pytest
from quorate import CarrierLoss, SlowResync

pytestmark = [pytest.mark.one_guest, pytest.mark.operations]


@pytest.mark.needs("drbd", "one primary", "second ring", "arbitrator")
def test_each_step_refuses_a_degraded_cluster(cluster, guest, runbook, inject):
    """Given a cluster in which all guests serve, and Pacemaker shows nothing wrong,
    when a replica is inconsistent, and a link of Corosync is down,
    then the check of each step of the runbook refuses, and names both.
    """
    host = cluster.host_of(guest)
    ring = cluster.topology.rings[1].network
    runbook.variables.update(RES=guest.volume)
    runbook.check("Take out", host)

    with (
        inject(CarrierLoss(cluster.arbitrator, (ring,))),
        inject(SlowResync(cluster.peer_of(host, guest), guest)),
    ):
        for heading in runbook.sections:
            why = runbook.refusal(heading, host)
            assert f"DRBD {guest.volume} has disk:Inconsistent" in why, heading
            assert f"link 1 to node {cluster.arbitrator.id} is down" in why, heading

"""Each step of the runbook begins with a check."""

import pytest
from quorate import CarrierLoss, SlowResync

pytestmark = [pytest.mark.one_guest, pytest.mark.operations]


@pytest.mark.needs("drbd", "one primary", "second ring", "arbitrator", "fast resync")
def test_each_step_refuses_a_degraded_cluster(cluster, guest, runbook, inject):
    """Given a cluster in which all guests serve, and Pacemaker shows nothing wrong,
    when a replica is inconsistent, and a link of Corosync is down,
    then each pasted step of the runbook ends at its check, which names both.
    """
    host = cluster.host_of(guest)
    ring = cluster.topology.rings[1].network
    runbook.variables.update(RES=guest.volume, VM=guest.domain, DEVICE="vda", MORE="4M")
    runbook.variables.update(COPY="/var/discarded.img")
    runbook.check("Take out", host)

    with (
        inject(CarrierLoss(cluster.arbitrator, (ring,))),
        inject(SlowResync(cluster.peer_of(host, guest), guest)),
    ):
        for heading in runbook.sections:
            pasted = runbook.paste(heading, host)
            why = pasted.stderr.strip().splitlines()[-1]
            assert (pasted.code, why[:9]) == (1, "not safe:"), heading
            assert f"DRBD {guest.volume} has disk:Inconsistent" in why, heading
            assert f"link 1 to node {cluster.arbitrator.id} is down" in why, heading

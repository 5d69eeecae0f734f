"""Each step of the runbook begins with a check."""

import pytest
from quorate import CarrierLoss, Condition, SlowResync

pytestmark = [pytest.mark.one_guest, pytest.mark.operations]


def _each_member_lacks_a_link(status):
    ends = [survey.membership.links if survey else () for survey in status.nodes.values()]
    return not any(all(link.connected for link in links) for links in ends)


NOTICED = Condition(
    "Corosync has noticed the lost link", _each_member_lacks_a_link, membership=True
)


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
        cluster.wait_until(NOTICED)
        for heading in runbook.sections:
            pasted = runbook.paste(heading, host)
            why = pasted.stderr.strip().splitlines()[-1]
            said = f"{heading} says: {why}"
            assert (pasted.code, why[:9]) == (1, "not safe:"), said
            assert f"DRBD {guest.volume} has disk:Inconsistent" in why, said
            assert f"link 1 to node {cluster.arbitrator.id} is down" in why, said

"""Only the replication of a guest is cut: its primary goes on alone, and its peer is outdated."""

import pytest
from quorate import (
    DroppedTraffic,
    PowerOff,
    fenced,
    nobody_fenced_but,
    outdated,
    runs_on,
    stopped_on,
)

pytestmark = [pytest.mark.one_guest, pytest.mark.network, pytest.mark.needs("drbd")]


@pytest.mark.parametrize("way", [pytest.param("both", marks=pytest.mark.common), "in", "out"])
@pytest.mark.returns
@pytest.mark.concerns("replication", "replication.cut")
@pytest.mark.nightly
def test_primary_goes_on_alone_when_its_replication_is_cut(
    cluster, guest, probe, bystander, inject, objectives, way
):
    """Given a guest with a replica on each data node,
    when all packets of its replication are dropped, in both directions or in one, and both Corosync
    rings work,
    then its peer's replica is outdated before the primary acknowledges writes again, nobody is
    fenced, no guest moves, and after the revert both replicas are equal.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.replication_loss.hit)
    bystander.require(objectives.unaffected)

    with inject(DroppedTraffic(host, (cluster.topology.replication,), way, ports=(guest.port,))):
        cluster.wait_until(outdated(guest))
        cluster.holds(nobody_fenced_but() & runs_on(guest, host))
        probe.wait_until_answered()


@pytest.mark.minutes
@pytest.mark.concerns("replication")
def test_outdated_replica_is_not_promoted(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest whose replication is cut, so that only its host has its newest writes,
    when the host loses power,
    then the outdated replica is not promoted and the guest stays down, until the host is back: then
    it serves again without help, and no acknowledged write is lost.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    bystander.require(objectives.power_cut.bystander)

    with inject(DroppedTraffic(peer, (cluster.topology.replication,), ports=(guest.port,))):
        cluster.wait_until(outdated(guest))
        with inject(PowerOff(host)):
            cluster.wait_until(fenced(host))
            cluster.holds(stopped_on(guest, peer))
    cluster.wait_until(runs_on(guest, host), within=cluster.timings.rejoin_patience)
    probe.wait_until_answered()

"""A node returns with a configuration that differs from that of the others."""

import pytest
from quorate import AlteredFile, PowerOff, disconnected, fenced, offline, runs_on, stopped_on
from quorate.suites.rejoin.booting import wait_until_active

pytestmark = [pytest.mark.one_guest, pytest.mark.returns, pytest.mark.operations]

NO_MEMBER = r"^corosync: .*(?i:crypt|authenticate)"
NO_PEER = r"^kernel: drbd {guest}: (incompatible |conn\( Disconnecting -> StandAlone )"
WHY = "both sides refuse to connect with different settings"


@pytest.mark.needs("templates")
@pytest.mark.needs("one peer")
def test_node_with_other_settings_of_corosync_stays_out(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a node whose Corosync authenticates packets with another algorithm than the others,
    when it loses power and returns,
    then the others refuse it, it has no quorum and runs nothing, and it joins when its file is
    corrected.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.power_cut.bystander)
    cluster.expects(NO_MEMBER, WHY, alarms="")
    altered = AlteredFile(
        host,
        "/etc/corosync/corosync.conf",
        "s/crypto_hash: .*/crypto_hash: sha512/",
        "systemctl restart corosync pacemaker",
    )

    with inject(altered):
        with inject(PowerOff(host)):
            cluster.wait_until(fenced(host) & runs_on(guest, peer))
            probe.wait_until_answered()
        wait_until_active(cluster, host, "pacemaker")
        cluster.holds(runs_on(guest, peer) & offline(host) & stopped_on(guest, host))


@pytest.mark.needs("drbd", "templates")
def test_replica_with_other_settings_stays_disconnected(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a node whose replica of a guest has another policy for a split brain than its peer,
    when the node loses power and returns,
    then DRBD refuses to connect the replicas and copies nothing, the guest goes on, and both
    replicas are equal again when the file is corrected and they are connected.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.power_cut.bystander)
    cluster.expects(NO_PEER.format(guest=guest.volume), WHY, alarms="")
    altered = AlteredFile(
        host,
        f"/etc/drbd.d/{guest.volume}.res",
        "s/after-sb-0pri disconnect/after-sb-0pri discard-younger-primary/",
        f"drbdadm adjust {guest.volume}",
    )

    with inject(altered):
        with inject(PowerOff(host)):
            cluster.wait_until(fenced(host) & runs_on(guest, peer))
            probe.wait_until_answered()
        cluster.wait_until(disconnected(guest))
        cluster.holds(runs_on(guest, peer) & disconnected(guest))
    cluster.run(peer, f"drbdadm adjust {guest.volume}")

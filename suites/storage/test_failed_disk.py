"""The disk under a replica fails: DRBD detaches from it, and the guest goes on."""

import pytest
from quorate import FailedReplica, KilledGuest, Step, nobody_fenced_but, runs_on
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.storage, pytest.mark.needs("drbd", "one primary")]


@pytest.mark.common
@pytest.mark.concerns("disks", "disks.failed")
def test_guest_moves_when_the_disk_of_its_primary_fails(cluster, guest, outcome):
    """Given a guest with a replica on each data node,
    when the disk under its primary fails all I/O,
    then DRBD detaches from it, Pacemaker moves the guest to the node with the other replica in
    time, no acknowledged write is lost, and nobody is fenced.
    """
    outcome.verify(FailedReplica(cluster.host_of(guest), guest))


@pytest.mark.returns
def test_guest_stays_when_the_disk_of_its_secondary_fails(
    cluster, guest, clients, inject, objectives
):
    """Given a guest with a replica on each data node,
    when the disk under its secondary fails all I/O,
    then DRBD detaches from it, no guest moves or is disturbed, nobody is fenced, and the repaired
    replica is attached and resynchronised.
    """
    host = cluster.host_of(guest)
    for client in clients.values():
        client.require(objectives.unaffected)

    noticed = reaction_time(cluster, "drbd", promoted=False)
    with inject(FailedReplica(cluster.peer_of(host), guest)):
        cluster.holds(runs_on(guest, host) & nobody_fenced_but(), throughout=noticed)


@pytest.mark.minutes
@pytest.mark.needs("vm", "second guest")
def test_guest_serves_when_its_disk_fails_beside_a_crash_on_the_peer(
    cluster, guest, bystanders, run_schedule
):
    """Given a guest on each data node,
    when the process of one crashes, and at that moment the disk under the other one's primary
    fails,
    then both serve again, because the cluster has quorum and each has a current replica. No
    acknowledged write is lost, and both copies of each disk become equal.
    """
    if not bystanders:
        pytest.skip("the test needs a guest on the other data node")
    other = bystanders[0].guest

    run_schedule(
        Step(KilledGuest(cluster.host_of(other), other)),
        Step(FailedReplica(cluster.host_of(guest), guest), when=0),
    )

"""The disk under a replica is slow, or forgets what it confirmed."""

from datetime import timedelta

import pytest
from quorate import BadReplica, nobody_fenced_but, runs_on, up_to_date

pytestmark = [pytest.mark.one_guest, pytest.mark.storage, pytest.mark.needs("drbd")]

FORGOTTEN = timedelta(seconds=15)
"""Each store is written once a second, so the disk forgets several writes."""
VERIFIED = timedelta(minutes=3)
"""In emulation, DRBD compared 512 MiB in 45 s."""
FOUND = (
    r"^kernel: (block drbd\d+|drbd [^:]+): (Online verify found \d+ 4k blocks? "
    r"|Out of sync: start=|conn\( Disconnecting -> StandAlone \))"
)
VERIFY = """
drbdadm verify {guest.volume} || exit
while drbdsetup events2 --now {guest.volume} | grep -q replication:Verify; do sleep 1; done
drbdsetup events2 --now --statistics {guest.volume} | grep peer-disk:UpToDate |
  grep -Eo 'out-of-sync:[0-9]+'"""
RECONNECT = """if grep -q '^version: 9' /proc/drbd
then drbdadm invalidate --reset-bitmap=no {guest.volume}
else drbdadm disconnect {guest.volume} && drbdadm connect {guest.volume}; fi"""
"""DRBD 8.4 copies the blocks that differ when the replicas connect, and DRBD 9 on request."""


@pytest.mark.parametrize("side", ["host", "peer"])
def test_guest_keeps_serving_when_a_disk_is_slow(cluster, guest, clients, inject, objectives, side):
    """Given a guest with a replica on each data node,
    when the disk under one of them takes 200 ms longer for each I/O,
    then no guest moves or is disturbed, and nobody is fenced.
    """
    host = cluster.host_of(guest)
    node = host if side == "host" else cluster.peer_of(host)
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(BadReplica(node, guest, "slow")):
        cluster.holds(runs_on(guest, host) & nobody_fenced_but())


@pytest.mark.needs("one primary", "verify-alg", "small guests")
@pytest.mark.concerns("resync.verify")
def test_writes_that_a_disk_has_forgotten_are_found_and_repaired(
    cluster, guest, clients, inject, objectives
):
    """Given a secondary whose disk confirms writes and forgets them,
    when the administrator lets DRBD verify the replicas, and connects them again,
    then DRBD finds the blocks that differ and repairs them, and no guest was disturbed.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    for client in clients.values():
        client.require(objectives.unaffected)
    cluster.expects(FOUND, "the test lets a disk forget writes", alarms="out_of_sync")

    with inject(BadReplica(peer, guest, "forgetful")):
        cluster.holds(runs_on(guest, host), throughout=FORGOTTEN)
    assert differing_kib(cluster, host, guest) > 0
    cluster.run(peer, RECONNECT.format(guest=guest))
    cluster.wait_until(up_to_date(guest))
    assert differing_kib(cluster, host, guest) == 0


def differing_kib(cluster, node, guest):
    """Let DRBD compare both replicas online, and return by how many KiB they differ."""
    shown = cluster.run(node, VERIFY.format(guest=guest), deadline=VERIFIED)
    return int(shown.rpartition(":")[2])

"""A data node does not hear the other nodes, but its clients reach it: it must lose no write."""

from datetime import timedelta

import pytest
from quorate import DroppedTraffic, PowerOff, every, fenced, stopped_on

pytestmark = [pytest.mark.one_guest, pytest.mark.network]


@pytest.mark.common
@pytest.mark.needs("arbitrator")
@pytest.mark.core
@pytest.mark.concerns("quorum", "replication", "replication.split")
def test_no_write_is_lost_when_a_firewall_cuts_the_host_from_the_cluster(cluster, guest, outcome):
    """Given a guest whose clients use the same networks as the cluster,
    when its node drops the packets of both Corosync rings and of the replication,
    then the node acknowledges no write that its peer does not have, it is fenced, the other data
    node runs the guest in time, and no acknowledged write is lost.
    """
    rings = [ring.port for ring in cluster.topology.rings]
    replication = [volume.port for volume in cluster.topology.volumes.values()]

    outcome.verify(DroppedTraffic(cluster.host_of(guest), ports=(*rings, *replication)))


@pytest.mark.minutes
@pytest.mark.needs("arbitrator")
@pytest.mark.nightly
def test_guests_stop_when_a_firewall_takes_the_quorum(cluster, guest, clients, inject):
    """Given two data nodes whose arbitrator has lost power,
    when one drops the packets of both Corosync rings, and the replication works,
    then neither has quorum, and each stops its guest in time. When they hear each other, all guests
    serve again, and no acknowledged write is lost.
    """
    host = cluster.host_of(guest)
    guests = cluster.guests
    stopped = every("no guest runs", [stopped_on(one, cluster.host_of(one)) for one in guests])
    rings = tuple(ring.port for ring in cluster.topology.rings)
    slower_s = max(one.slower_s for one in guests)
    overdue = timedelta(seconds=2 * cluster.timings.quorum_stop_s + slower_s)

    with inject(PowerOff(cluster.arbitrator)):
        cluster.wait_until(fenced(cluster.arbitrator))
        with inject(DroppedTraffic(host, ports=rings)):
            cluster.wait_until(stopped, within=overdue)
        for client in clients.values():
            client.wait_until_answered()

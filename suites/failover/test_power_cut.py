"""A node loses power: its guests fail over, and nothing else moves."""

import pytest
from quorate import PowerOff, dc_among, online

pytestmark = pytest.mark.power


@pytest.mark.quick
@pytest.mark.core
@pytest.mark.per_node
@pytest.mark.concerns("failover")
def test_guest_moves_when_its_node_loses_power(cluster, guest, outcome):
    """Given a guest on one data node,
    when that node loses power,
    then it is fenced, and the other data node runs the guest within the recovery time, no
    acknowledged write is lost, and the other guest keeps running (its writes wait for the fencing).

        host ✗──────peer      host: off
            ╲      ╱          peer: runs both guests
             arbiter
    """
    outcome.verify(PowerOff(cluster.host_of(guest)))


@pytest.mark.needs("arbitrator")
def test_guest_moves_when_the_dc_loses_power(cluster, outcome):
    """Given a data node whose Pacemaker is the DC, because that of the arbitrator was restarted,
    when that node loses power,
    then the others elect a DC, fence the node, and recover as from any other power cut.
    """
    if cluster.last_seen.view.dc == cluster.arbitrator.name:
        cluster.run(cluster.arbitrator, "systemctl --no-block restart pacemaker")
    status = cluster.wait_until(dc_among(cluster.data_nodes) & online(cluster.nodes))

    outcome.verify(PowerOff(cluster.topology.nodes[status.view.dc]))


@pytest.mark.core
@pytest.mark.needs("idle node")
def test_nothing_moves_when_a_node_without_guests_loses_power(cluster, outcome):
    """Given a data node that runs no guest,
    when that node loses power,
    then it is fenced, no guest moves, and no acknowledged write is lost.
    """
    hosts = [cluster.host_of(guest) for guest in cluster.guests]
    outcome.verify(PowerOff(min(cluster.data_nodes, key=hosts.count)))


@pytest.mark.quick
@pytest.mark.core
@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_the_arbitrator_loses_power(cluster, outcome):
    """Given a guest on each data node,
    when the arbitrator loses power,
    then the data nodes stay quorate and fence it, and no guest moves or is disturbed.
    """
    outcome.verify(PowerOff(cluster.arbitrator))

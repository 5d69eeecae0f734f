"""A node loses power: its guests fail over, and nothing else moves."""

import pytest
from quorate import PowerOff, dc_among, every, fenced, nobody_fenced_but, online, runs_on

pytestmark = pytest.mark.power


@pytest.mark.quick
def test_guest_moves_when_its_node_loses_power(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on one data node,
    when that node loses power,
    then it is fenced, and the other data node runs the guest within the recovery time,
    no acknowledged write is lost, and the other guest is not disturbed.

        host ✗──────peer      host: off
            ╲      ╱          peer: runs both guests
             arbiter
    """
    victim = cluster.host_of(guest)
    survivor = cluster.peer_of(victim)
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.power_cut.bystander)

    with inject(PowerOff(victim)):
        cluster.wait_until(fenced(victim) & runs_on(guest, survivor))
        probe.wait_until_answered()


@pytest.mark.needs("arbitrator")
def test_guest_moves_when_the_dc_loses_power(cluster, clients, inject, objectives):
    """Given a data node whose Pacemaker is the DC, because that of the arbitrator was restarted,
    when that node loses power,
    then the others elect a DC, fence the node, and recover as from any other power cut.
    """
    plan = cluster.plan
    cluster.run(cluster.arbitrator, "systemctl --no-block restart pacemaker")
    status = cluster.wait_until(dc_among(plan.data_nodes) & online(cluster.nodes))
    victim = plan.nodes[status.view.dc or ""]
    hit = [guest for guest in plan.guests.values() if cluster.host_of(guest) == victim]
    for client in clients.values():
        of = objectives.power_cut
        client.require(of.hit if client.guest in hit else of.bystander)
    moved = every("its guests have moved", [runs_on(one, cluster.peer_of(victim)) for one in hit])

    with inject(PowerOff(victim)):
        cluster.wait_until(fenced(victim) & moved)
        for guest in hit:
            clients[guest.name].wait_until_answered()


@pytest.mark.quick
@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_the_arbitrator_loses_power(cluster, clients, inject, objectives):
    """Given a guest on each data node,
    when the arbitrator loses power,
    then the data nodes stay quorate and fence it, and no guest moves or is disturbed.
    """
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(PowerOff(cluster.arbitrator)):
        cluster.wait_until(fenced(cluster.arbitrator))
        cluster.holds(nobody_fenced_but(cluster.arbitrator))

"""The only two members do not hear each other: a fencing delay or a quorum device decides."""

import pytest
from quorate import Condition, DroppedTraffic, every, fenced, not_fenced, runs_on
from quorate.suites.designs.lone_node import runs_nothing, wait_until_own_dc

pytestmark = [pytest.mark.network, pytest.mark.needs("two members")]


@pytest.mark.core
@pytest.mark.minutes
@pytest.mark.concerns("fencing", "quorum", "quorum.split", "replication.split")
def test_one_node_survives_a_split(cluster, clients, inject, objectives):
    """Given two nodes that both reach their clients, their fence devices and any quorum device,
    when all packets between them are lost,
    then exactly one is fenced, the other one runs all guests in time, and no acknowledged write is
    lost. The fenced node boots, and neither fences the survivor nor runs a guest.

        node ═╳═ peer
    """
    nodes, guests = cluster.topology.data_nodes, cluster.topology.guests.values()
    before = cluster.status()
    wins = {node.name: survives(node, cluster.peer_of(node), guests) for node in nodes}
    decided = Condition(
        "one node is fenced, and the other one runs all guests",
        lambda status: any(one.holds(status) for one in wins.values()),
    )
    # A reboot removes the filter, so it goes on the node that should survive.
    favoured = max(nodes, key=lambda node: (delay_s(cluster, node), -node.id))

    with inject(DroppedTraffic(favoured, peer=cluster.peer_of(favoured))):
        status = cluster.wait_until(decided)
        survivor = next(node for node in nodes if wins[node.name].holds(status))
        loser = cluster.peer_of(survivor)
        for name, client in clients.items():
            hit = loser.name in before.running(name)
            client.require(objectives.isolation.hit if hit else objectives.isolation.bystander)
            client.wait_until_answered()
        if survivor == favoured and starts_at_boot(cluster, survivor):
            wait_until_own_dc(cluster, loser)
            cluster.holds(wins[survivor.name] & runs_nothing(loser, guests))
        else:
            cluster.holds(wins[survivor.name])


def survives(node, peer, guests):
    """The node has fenced its peer, and runs all guests."""
    runs = every(f"{node} runs all guests", [runs_on(guest, node) for guest in guests])
    return fenced(peer) & not_fenced(node) & runs


def delay_s(cluster, node):
    """Return how long the fencing of a node waits."""
    devices = cluster.topology.fencing.devices.values()
    return max((one.delay_s for one in devices if node.name in one.targets), default=0)


def starts_at_boot(cluster, node):
    """Return whether Pacemaker is enabled. Many clusters of two nodes start it by hand."""
    return cluster.succeeds(node, "systemctl is-enabled pacemaker")

"""The faults of an existing cluster, the mildest first. Each needs `allow` and `--cluster-name`."""

from datetime import timedelta
from functools import reduce
from operator import or_

import pytest
from quorate import fenced, nobody_fenced_but, runs_on


def require(cluster, clients, limits, victim):
    """State the limits of each service, and return those on the victim."""
    hit = [client for client in clients.values() if cluster.host_of(client.guest) == victim]
    for client in clients.values():
        client.require(limits.hit if client in hit else limits.bystander)
    return hit


def wait_until_moved(cluster, clients, victim):
    """Wait until these services run on another node, and answer."""
    others = [node for node in cluster.nodes if node != victim]
    for client in clients:
        cluster.wait_until(reduce(or_, [runs_on(client.guest, node) for node in others]))
        client.wait_until_answered()


def reaction(cluster):
    """Return the time in which DRBD and Corosync have acted on a lost link."""
    return timedelta(seconds=30, milliseconds=3 * cluster.topology.token_ms)


@pytest.fixture
def fault(allowed_fault):
    """The fault of the test's mark, for the node that runs the service."""
    return allowed_fault


@pytest.mark.allowed_as("move")
def test_service_can_be_moved(fault, cluster, clients, inject, objectives):
    """Given a service on one node,
    when the administrator moves it,
    then another node serves it within the limit, and no node is fenced.
    """
    require(cluster, clients, objectives.planned_move, fault.source)

    with inject(fault):
        wait_until_moved(cluster, [clients[fault.guest.name]], fault.source)


@pytest.mark.one_guest
@pytest.mark.allowed_as("standby")
def test_services_leave_a_node_in_standby(fault, cluster, clients, inject, objectives, fault_guard):
    """Given services on one node,
    when the administrator puts it into standby,
    then another node serves them within the limit, and no node is fenced.
    """
    hit = require(cluster, clients, objectives.planned_move, fault.node)

    with inject(fault):
        wait_until_moved(cluster, hit, fault.node)
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("cut-link")
@pytest.mark.usefixtures("link")
def test_services_survive_a_cut_link(fault, cluster, clients, inject, objectives, fault_guard):
    """Given services on one node,
    when it loses a link to the other nodes,
    then they stay where they are; or, if it was the only link, one node is fenced and returns.
    """
    limits = objectives.isolation if fault.parted else objectives.replication_loss
    for client in clients.values():
        client.require(limits.hit)

    with inject(fault):
        if fault.parted:
            cluster.wait_until(reduce(or_, [fenced(node) for node in fault.parted]))
        else:
            cluster.holds(nobody_fenced_but(), throughout=reaction(cluster))
        for client in clients.values():
            client.wait_until_answered()
        if fenced(fault.node).holds(cluster.last_seen):  # its boot ends the cut
            fault_guard.bring_back(fault.node)
    fault_guard.bring_back(*fault.parted)
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("kill-corosync")
def test_node_without_corosync_is_fenced(fault, cluster, clients, inject, objectives, fault_guard):
    """Given services on one node,
    when its Corosync is killed,
    then it is fenced, another node serves them within the limit, and the node returns.
    """
    hit = require(cluster, clients, objectives.lost_daemon, fault.node)

    with inject(fault):
        cluster.wait_until(fenced(fault.node))
        wait_until_moved(cluster, hit, fault.node)
        fault_guard.bring_back(fault.node)
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("power-cut")
def test_services_survive_a_power_cut(fault, cluster, clients, inject, objectives, fault_guard):
    """Given services on one node,
    when its fence device switches it off,
    then it is fenced, another node serves them within the limit, and the node returns.
    """
    hit = require(cluster, clients, objectives.power_cut, fault.node)

    with inject(fault):
        cluster.wait_until(fenced(fault.node))
        wait_until_moved(cluster, hit, fault.node)
    fault_guard.bring_back(fault.node)
    fault_guard.wait_until_healed()

"""The faults of an existing cluster, the mildest first. Each needs `allow` and `--cluster-name`."""

from datetime import timedelta

import pytest
from quorate import fenced, nobody_fenced_but


@pytest.fixture
def fault(allowed_fault):
    """The fault of the test's mark, for the node that runs the service."""
    return allowed_fault


@pytest.mark.allowed_as("move")
@pytest.mark.usefixtures("nth_move")
def test_service_can_be_moved(fault, outcome):
    """Given a service on one node,
    when the administrator moves it,
    then another node serves it within the limit, and no node is fenced.
    """
    outcome.verify(fault)


@pytest.mark.one_guest
@pytest.mark.allowed_as("standby")
def test_services_leave_a_node_in_standby(fault, outcome, fault_guard):
    """Given services on one node,
    when the administrator puts it into standby,
    then another node serves them within the limit, and no node is fenced.
    """
    outcome.verify(fault)
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("fence")
@pytest.mark.usefixtures("node")
def test_fence_device_hits_its_node(fault, outcome, cluster, fault_guard):
    """Given a node whose Pacemaker was stopped in order,
    when the administrator has it fenced,
    then that node loses its power, no other one does, and it returns.
    """
    with outcome.reached(fault):
        fault_guard.prove(cluster, fault)
        fault_guard.bring_back()
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("cut-link")
@pytest.mark.usefixtures("link")
def test_services_survive_a_cut_link(fault, outcome, cluster, fault_guard):
    """Given services on one node,
    when it loses a link to the other nodes,
    then they stay where they are; or, if it was the only link, one node is fenced and returns.
    """
    with outcome.reached(fault):
        if not fault.parted:  # for as long as DRBD and Corosync may take to act
            reaction = timedelta(seconds=10, milliseconds=3 * cluster.topology.token_ms)
            cluster.holds(nobody_fenced_but(), throughout=reaction)
        elif fenced(fault.node).holds(cluster.last_seen):  # its boot ends the cut
            fault_guard.bring_back()
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("kill-corosync")
def test_node_without_corosync_is_fenced(fault, outcome, objectives, fault_guard):
    """Given services on one node,
    when its Corosync is killed,
    then it is fenced, another node serves them within the limit, and the node returns.
    """
    with outcome.reached(fault, limits=objectives.lost_daemon):
        fault_guard.bring_back()
    fault_guard.wait_until_healed()


@pytest.mark.one_guest
@pytest.mark.allowed_as("power-cut")
def test_services_survive_a_power_cut(fault, outcome, fault_guard):
    """Given services on one node,
    when its fence device switches it off,
    then it is fenced, another node serves them within the limit, and the node returns.
    """
    outcome.verify(fault)
    fault_guard.wait_until_healed()

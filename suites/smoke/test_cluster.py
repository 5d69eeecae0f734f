"""What any sound cluster passes, in the lab or not. These tests only read."""

import pytest
from quorate.build.serving import serves
from quorate.existing import health, probes
from quorate.existing.discovery import read_site

pytestmark = pytest.mark.quick


@pytest.fixture(scope="module")
def site(as_installed):
    """The configuration on the nodes."""
    return read_site(as_installed.shell, as_installed.topology.nodes.values())


@pytest.fixture(scope="module")
def members(as_installed):
    """What each member reports."""
    shell, nodes = as_installed.shell, as_installed.topology.nodes.values()
    return shell.each(nodes, lambda node: health.ask(shell, node)).values()


def expect_nothing(*found):
    """Fail with all that is wrong."""
    if wrong := dict.fromkeys(line for lines in found for line in lines):
        pytest.fail("; ".join(wrong), pytrace=False)


def test_all_nodes_are_online(members):
    """Each node has quorum and sees all others online, and nothing is in maintenance mode."""
    expect_nothing(*map(health.members, members))


def test_all_votes_are_there(members):
    """Each node sees all expected votes, also that of a quorum device."""
    expect_nothing(*map(health.votes, members))


def test_all_links_are_connected(members):
    """Each node is connected to all others over each link of Corosync."""
    expect_nothing(*map(health.links, members))


def test_each_node_can_be_fenced(site):
    """STONITH is on, and each node has a fence device that another one may use, or a watchdog."""
    expect_nothing(health.unfenced(site))


def test_all_resources_run(members, site):
    """Each resource runs unless it is disabled. None has failed or is unmanaged."""
    expect_nothing(*(health.resources(one, site) for one in members))


def test_drbd_is_up_to_date(members, site):
    """Each DRBD resource is connected and up to date."""
    if not any("exists device" in one.drbd for one in members):
        assert all(one.is_stopped for one in site.replicas), "no node reports a DRBD device"
        pytest.skip("the cluster has no DRBD")
    expect_nothing(*map(health.replicas, members))


def test_only_root_can_read_the_key_of_corosync(as_installed):
    """Where Corosync has a key, no other user can read it."""
    exposed = r"find /etc/corosync/ -name authkey -type f \( -perm /o=rw -o ! -user root \); true"
    for node in as_installed.topology.nodes.values():
        assert as_installed.shell.check(node, exposed) == "", f"on {node}"


def test_each_service_answers(as_installed):
    """Each service answers its clients at its address."""
    inventory = getattr(as_installed, "inventory", None)
    if inventory and inventory.services:
        expect_nothing(probes.silent(inventory.services))
    elif guests := as_installed.plan.guests.values():
        assert [guest for guest in guests if not serves(guest)] == []
    else:
        pytest.skip("the inventory names no service")

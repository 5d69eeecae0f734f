"""What any sound cluster passes, in the lab or not. These tests only read."""

import pytest

pytestmark = pytest.mark.quick


def expect_nothing(problems):
    """Fail with all that is wrong, and with its fixes."""
    if problems:
        pytest.fail(" ".join(problems), pytrace=False)


def test_all_nodes_are_online(as_installed):
    """Each node has quorum and sees all others online, and nothing is in maintenance mode."""
    expect_nothing(as_installed.problems("members"))


def test_all_votes_are_there(as_installed):
    """Each node sees all expected votes, also that of a quorum device."""
    expect_nothing(as_installed.problems("votes"))


def test_all_links_are_connected(as_installed):
    """Each node is connected to all others over each link of Corosync."""
    expect_nothing(as_installed.problems("links"))


def test_each_node_can_be_fenced(as_installed):
    """STONITH is on, and each node has a fence device that another one may use, or a watchdog.
    In an existing cluster, each device answers, and none reports that its node is off.
    """
    expect_nothing(as_installed.unfenced())


def test_all_resources_run(as_installed):
    """Each resource runs unless it is disabled. None has failed or is unmanaged."""
    expect_nothing(as_installed.problems("resources"))


def test_drbd_is_up_to_date(as_installed):
    """Each DRBD resource is connected and up to date."""
    expect_nothing(as_installed.problems("replicas"))


def test_only_root_can_read_the_key_of_corosync(as_installed):
    """Where Corosync has a key, no other user can read it."""
    exposed = r"find /etc/corosync/ -name authkey -type f \( -perm /o=rw -o ! -user root \); true"
    for node in as_installed.nodes:
        if as_installed.run(node, exposed):
            fix = "Fix: Give /etc/corosync/authkey the owner root and the mode 0400."
            pytest.fail(f"other users can read the key of Corosync on {node}. {fix}", pytrace=False)


def test_each_service_answers(as_installed):
    """Each service answers its clients at its address."""
    expect_nothing(as_installed.silent())

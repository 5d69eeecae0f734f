"""`make existing`: the acceptance of a cluster through SSH and its fence devices alone."""

from datetime import timedelta

import pytest
from quorate import nobody_fenced_but, settled
from quorate.existing.faults import TABLE
from quorate.paths import CHECKOUT
from quorate.runs.run_folder import LATEST, PAGE
from quorate.runs.store import stored
from quorate.waiting import wait_for, wait_until

pytestmark = pytest.mark.slow
LEFT = f"""nft list table {TABLE}; ls -d /run/quorate-revert-* /run/quorate.*
pgrep --list-full --exact sudo; pgrep --list-name --uid ops
for pid in $(pgrep --exact python3); do grep -ls SUDO_USER=ops /proc/$pid/environ; done"""
EVERY = timedelta(seconds=3)


def left_on(cluster):
    """Return the rules, timers and processes that the other Quorate has on the nodes."""
    return "".join(cluster.target.shell.run(node, LEFT).stdout for node in cluster.nodes)


def passed_run(cluster, accept, tests, count):
    """Run some tests, of which `count` inject a fault. Return the page."""
    assert accept("--cluster-name", cluster.topology.name, "-v", "-k", tests).wait() == 0
    run = CHECKOUT / "reports" / LATEST
    assert [one.verdict for one in stored(run).values()] == ["pass"] * count
    for node in cluster.nodes:
        cluster.target.shell.forget(node)
    wait_for("nothing is left", lambda: left_on(cluster), "".__eq__, within=10 * EVERY, every=EVERY)
    return (run / PAGE).read_text()


def test_dry_run_changes_nothing(cluster, accept):
    """The smoke tests pass, each fault is ready, and the CIB keeps its version."""
    shell, version = cluster.target.shell, "cibadmin --query | grep -o ' epoch=\"[0-9]*'"
    before = shell.check(cluster.nodes[0], version)

    assert accept("--dry-run", "--cluster-name", cluster.topology.name).wait() == 0

    assert shell.check(cluster.nodes[0], version) == before


def test_three_faults_and_a_page(cluster, accept):
    """Smoke tests, a move, each fencing, a cut link and a power cut pass."""
    tests = "test_cluster.py or be_moved or fence_device or link0 or power_cut"
    page = passed_run(cluster, accept, tests, 5)

    assert "Left out: the faults standby, kill-corosync." in page
    assert "The cluster is as found" in page
    assert all(node.name in page for node in cluster.nodes)


def test_cluster_recovers_when_quorate_is_killed(cluster, accept):
    """After `kill -9` during a link cut, the link returns, and no observer stays."""
    shell, node, within = cluster.target.shell, cluster.nodes[0], cluster.target.timings.patience
    quorate = accept("--cluster-name", cluster.topology.name, "-k", "link0")

    def is_cut():
        return "disconnected" in shell.check(node, "corosync-cfgtool -s; true")

    def is_due():
        assert quorate.poll() is None, "the run has ended before its fault"
        return is_cut()

    wait_until("the link is down", is_due, within=within, every=EVERY)
    quorate.kill()
    quorate.wait()
    assert TABLE in left_on(cluster)

    wait_for("nothing is left", lambda: left_on(cluster), "".__eq__, within=20 * EVERY, every=EVERY)
    wait_until("the link is up", lambda: not is_cut(), every=EVERY)
    cluster.wait_until(settled(cluster.topology) & nobody_fenced_but())


@pytest.mark.parametrize("test", ["standby", "without_corosync"])
def test_the_other_two_faults(cluster, accept, test):
    """Standby and a killed Corosync pass too."""
    passed_run(cluster, accept, test, 1)

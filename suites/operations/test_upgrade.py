"""The administrator takes the cluster from Debian 12 to 13."""

import pytest
from quorate import PowerOff, nobody_fenced_but

pytestmark = [pytest.mark.operations, pytest.mark.returns, pytest.mark.minutes]


@pytest.mark.release_upgrade
@pytest.mark.timeout(4 * 3600)
@pytest.mark.needs("arbitrator", "two hosts")
def test_debian_12_becomes_13(cluster, debian_13, administrator, outcome, trial):
    """Given a cluster on Debian 12,
    when the administrator upgrades one node after the other, and the old data node loses power
    while both releases are in the cluster,
    then the guests fail over to the new release in time, the old node joins again, each upgrade
    costs at most one planned move, and no acknowledged write is lost.
    """
    first, second = cluster.data_nodes

    administrator.upgrade(first, debian_13)
    assert {*cluster.topology.releases.values()} == {"bookworm", "trixie"}
    outcome.verify(PowerOff(second), from_now=True)
    trial.wait_until_settled()
    administrator.upgrade(second, debian_13)
    administrator.upgrade(cluster.arbitrator, debian_13)

    assert {*cluster.topology.releases.values()} == {"trixie"}
    assert not [package for node in cluster.nodes for package in debian_13.lacking(node)]
    cluster.check(nobody_fenced_but(second))

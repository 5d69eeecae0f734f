"""A node loses power while its replication is slow."""

import pytest
from quorate import PowerOff, SlowTraffic, fenced, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.network, pytest.mark.needs("drbd", "backplane")]

STEP_MS = 200


def delay_ms(timings):
    """Return a delay above the time between two writes, and below DRBD's ping timeout.

    So at least one write of each store is on its way, and the replicas stay connected.
    """
    next_step_ms = (timings.write_period_ms // STEP_MS + 1) * STEP_MS
    return min(next_step_ms, timings.drbd_ping_timeout_ds * 100 // 2)


@pytest.mark.core
@pytest.mark.concerns("replication", "disks", "replication.slow", "disks.cache")
def test_no_write_is_lost_when_a_node_with_slow_replication_loses_power(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest whose writes reach the other replica late,
    when its node loses power,
    then the guest fails over, and every write that was acknowledged is there: none is acknowledged
    before it is on both disks.
    """
    host = cluster.host_of(guest)
    bystander.require(objectives.power_cut.bystander)

    with inject(SlowTraffic(host, ("backplane",), delay_ms=delay_ms(cluster.timings))):
        probe.wait_until_answered()
        with inject(PowerOff(host)):
            cluster.wait_until(fenced(host) & runs_on(guest, *cluster.peers_of(host, guest)))
            probe.wait_until_answered()

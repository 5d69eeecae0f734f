"""The test names no service: each one in the plan is read, written and checked."""

import pytest
import quorate as q


@pytest.mark.one_guest
def test_etcd_survives_a_power_cut(cluster, guest, probe, inject, objectives):
    """Given a guest with etcd,
    when its node loses power,
    then etcd answers again in time, and has each key that it acknowledged.
    """
    victim = cluster.host_of(guest)
    probe.require(objectives.power_cut.hit)

    with inject(q.PowerOff(victim)):
        cluster.wait_until(q.fenced(victim) & q.runs_on(guest, cluster.peer_of(victim)))
        probe.wait_until_answered()

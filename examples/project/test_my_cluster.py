"""Your own tests. Run them with `quorate test`, and Quorate's with `quorate test failover`."""

import pytest
import quorate as q


@pytest.mark.one_guest
def test_my_guest_survives_a_power_cut(cluster, guest, probe, inject, objectives):
    """Given a guest on one node, when that node loses power, then the other one runs the guest."""
    victim = cluster.host_of(guest)
    probe.require(objectives.power_cut.hit)
    with inject(q.PowerOff(victim)):
        cluster.wait_until(q.fenced(victim) & q.runs_on(guest, cluster.peer_of(victim)))
        probe.wait_until_answered()

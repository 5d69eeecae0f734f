"""A node boots, but not as before: an earlier edit shows only now."""

import pytest
from quorate import BrokenBoot, Condition, PowerOff, every, fenced, runs_on
from quorate.suites.monitors import reaction_time
from quorate.suites.quorum.joined_node import JOINED
from quorate.suites.rejoin.booting import wait_until_active

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.operations,
    pytest.mark.minutes,
    pytest.mark.needs("two hosts"),
]


@pytest.mark.parametrize("lacks", ["mount", "bridge", "card"])
def test_survivor_keeps_all_guests_when_a_node_boots_without_its(
    cluster, guest, probe, bystander, inject, objectives, lacks
):
    """Given a node whose next boot lacks a mount or its bridge, or gives a card another name,
    when it loses power and returns,
    then the other data node keeps all guests, and none is disturbed again. The broken node gets
    no guest, and is not fenced again.
    """
    host, peer = cluster.host_of(guest), cluster.peer_of(cluster.host_of(guest))
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.power_cut.bystander)
    kept = every(f"{peer} runs all guests", [runs_on(one, peer) for one in cluster.guests])
    once = Condition(f"{host} is fenced once", lambda s: s.view.times_fenced(host.name) == 1)

    with inject(BrokenBoot(host, lacks)):
        with inject(PowerOff(host)):
            cluster.wait_until(fenced(host) & kept)
            probe.wait_until_answered()
        wait_until_active(cluster, host, "multi-user.target", "emergency.target")
        cluster.holds(kept & once, throughout=max(JOINED, reaction_time(cluster, "drbd")))

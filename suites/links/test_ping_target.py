"""The ping target is lost: a lost target must not stop the service."""

from contextlib import ExitStack

import pytest
from quorate import LostPingTarget, every, nobody_fenced_but, runs_on
from quorate.suites.links.ping_rule import time_to_act, wait_until_noticed

pytestmark = [pytest.mark.network, pytest.mark.minutes, pytest.mark.needs("ping rule")]


@pytest.mark.concerns("ping", "ping.target")
@pytest.mark.nightly
def test_guests_stay_when_all_nodes_lose_the_ping_target(cluster, clients, inject, objectives):
    """Given a rule that moves a guest from a node that has lost its ping target,
    when both data nodes lose it, and one notices that a whole monitor interval after the other,
    then no guest moves or is disturbed (from the field: a dampening shorter than the monitor's
    interval).
    """
    first, *others = cluster.data_nodes
    guests = cluster.guests
    stay = every("no guest moves", [runs_on(guest, cluster.host_of(guest)) for guest in guests])
    for client in clients.values():
        client.require(objectives.unaffected)

    # Monitors that were started together run together, and would hide a missing dampening.
    with inject(LostPingTarget(first)):
        wait_until_noticed(cluster, first)
        with ExitStack() as lost:
            for node in others:
                lost.enter_context(inject(LostPingTarget(node)))
            cluster.holds(stay & nobody_fenced_but(), throughout=time_to_act(cluster))

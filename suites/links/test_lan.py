"""Data nodes lose the guests' network: the ping rule moves a guest to a node that has it."""

from collections.abc import Callable
from contextlib import ExitStack

import pytest
from quorate import CarrierLoss, DroppedTraffic, Fault, NodePlan, every, nobody_fenced_but, runs_on
from quorate.suites.links.ping_rule import time_to_act

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.network,
    pytest.mark.minutes,
    pytest.mark.needs("ping rule", "backplane"),
]

LOSSES: dict[str, Callable[[NodePlan], Fault]] = {
    "carrier": lambda node: CarrierLoss(node, ("lan",)),
    "all packets": lambda node: DroppedTraffic(node, ("lan",)),
    "incoming packets": lambda node: DroppedTraffic(node, ("lan",), "in"),
    "outgoing packets": lambda node: DroppedTraffic(node, ("lan",), "out"),
}


@pytest.mark.parametrize("loss", LOSSES.values(), ids=LOSSES)
@pytest.mark.returns
@pytest.mark.concerns("ping", "ping.lan")
def test_guest_moves_when_its_node_loses_the_lan(cluster, guest, outcome, loss):
    """Given a guest that clients reach over the lan, and Corosync's ring 0 on another network,
    when the guest's node loses its carrier on the lan, or packets in one direction or in both,
    then its ping to the target fails, Pacemaker moves the guest to the other data node in time,
    nobody is fenced, the other guest is not disturbed, and nothing fails back.
    """
    outcome.verify(loss(cluster.host_of(guest)))


def test_guests_stay_when_both_data_nodes_lose_the_lan(cluster, clients, inject):
    """Given a rule that moves a guest from a node that has lost the lan,
    when both data nodes lose their carrier on it,
    then no node is better than the other: no guest moves, nobody is fenced, and the guests answer
    again when the carrier returns.
    """
    guests = cluster.guests
    stay = every("no guest moves", [runs_on(guest, cluster.host_of(guest)) for guest in guests])

    with ExitStack() as lost:
        for node in cluster.data_nodes:
            lost.enter_context(inject(CarrierLoss(node, ("lan",))))
        cluster.holds(stay & nobody_fenced_but(), throughout=time_to_act(cluster))
    for client in clients.values():
        client.wait_until_answered()

"""All three nodes run guests. The suites of every design test the loss of one."""

from datetime import timedelta

import pytest
from quorate import PowerOff, every, settled, stopped_on

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.power,
    pytest.mark.minutes,
    pytest.mark.needs("three hosts"),
]

WRITING = timedelta(seconds=10)
"""For writes that only the second node has."""


@pytest.mark.returns
def test_no_write_is_lost_when_a_second_host_loses_power(cluster, guest, clients, outcome):
    """Given a guest that has failed over, because its node has lost power,
    when its new node loses power as well,
    then the last node has no quorum, starts nothing and stops its guests. When both have power
    again, every guest runs once, with every acknowledged write.
    """
    first = cluster.host_of(guest)

    with outcome.reached(PowerOff(first), limits=False):
        clients[guest.name].wait_while_asking(WRITING)
        second = cluster.host_of(guest)
        [last] = (node for node in cluster.nodes if node not in (first, second))
        with outcome.reached(PowerOff(second), limits=False) as expected:
            if not expected.quorate:
                stopped = [stopped_on(other, last) for other in cluster.guests]
                cluster.wait_until(every(f"{last} runs no guest", stopped))
    cluster.wait_until(settled(cluster.topology), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

"""DNS, mail, FTP, a file server and a database through a failover: `--profile services`.

Each service is read and written all the time. The limits of its guest hold for each one.
"""

import pytest
from quorate import CarrierLoss, Move, PowerOff, fenced, nobody_fenced_but, runs_on


@pytest.fixture(autouse=True, scope="session")
def _needs_services(plan):
    if all({*guest.services} <= {"http", "redis", "file"} for guest in plan.guests.values()):
        pytest.skip("no guest has such a service; add --profile services")


@pytest.fixture
def require(clients, bystanders):
    """Require the limits for the loss of a node of each guest: hit if it runs there."""

    def of_each_guest(limits):
        for client in clients.values():
            client.require(limits.bystander if client in bystanders else limits.hit)

    return of_each_guest


@pytest.mark.power
def test_services_come_back_after_a_power_cut(cluster, guest, probe, require, inject, objectives):
    """Given a guest whose services are in use,
    when its node loses power,
    then each service answers on the other data node in time, and has every write that it
    acknowledged.
    """
    victim = cluster.host_of(guest)
    require(objectives.power_cut)

    with inject(PowerOff(victim)):
        cluster.wait_until(fenced(victim) & runs_on(guest, cluster.peer_of(victim)))
        probe.wait_until_answered()


@pytest.mark.operations
@pytest.mark.needs("cold move")
def test_services_come_back_after_a_move(cluster, guest, probe, clients, inject, objectives):
    """Given a guest whose services are in use,
    when the administrator moves it to the other data node,
    then it shuts down although clients are connected, each service answers there in time, and has
    every write that it acknowledged.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    limits = objectives.planned_move
    for client in clients.values():
        client.require(limits.hit if client is probe else limits.bystander)

    with inject(Move(guest, peer, source=host)):
        cluster.wait_until(runs_on(guest, peer) & nobody_fenced_but())
        probe.wait_until_answered()
    assert cluster.ends_of(guest) == ["Stopped Shutdown"]


@pytest.mark.network
@pytest.mark.needs("third vote")
def test_services_come_back_after_an_isolation(cluster, guest, probe, require, inject, objectives):
    """Given a guest whose services are in use,
    when its node loses both rings,
    then that node is fenced, each service answers on the other data node in time, and has every
    write that it acknowledged.
    """
    isolated = cluster.host_of(guest)
    require(objectives.isolation)

    with inject(CarrierLoss(isolated)):
        cluster.wait_until(fenced(isolated) & runs_on(guest, cluster.peer_of(isolated)))
        probe.wait_until_answered()

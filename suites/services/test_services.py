"""DNS, mail, FTP, a file server and a database through a failover: `--profile services`.

Each service is read and written all the time. The limits of its guest hold for each one.
"""

import pytest
from quorate import CarrierLoss, Move, PowerOff


@pytest.fixture(autouse=True, scope="session")
def _needs_services(plan):
    if all({*guest.services} <= {"http", "redis", "file"} for guest in plan.guests.values()):
        pytest.skip("no guest has such a service; add --profile services")


@pytest.mark.power
def test_services_come_back_after_a_power_cut(cluster, guest, outcome):
    """Given a guest whose services are in use,
    when its node loses power,
    then each service answers on the other data node in time, and has every write that it
    acknowledged.
    """
    outcome.verify(PowerOff(cluster.host_of(guest)))


@pytest.mark.operations
@pytest.mark.needs("cold move", "free move")
def test_services_come_back_after_a_move(cluster, guest, outcome):
    """Given a guest whose services are in use,
    when the administrator moves it to the other data node,
    then it shuts down although clients are connected, each service answers there in time, and has
    every write that it acknowledged.
    """
    host = cluster.host_of(guest)

    outcome.verify(Move(guest, cluster.peer_of(host, guest), source=host))
    if guest.kind == "vm":
        assert cluster.ends_of(guest) == ["Stopped Shutdown"], f"{guest} was not shut down in order"


@pytest.mark.network
@pytest.mark.needs("third vote")
def test_services_come_back_after_an_isolation(cluster, guest, outcome):
    """Given a guest whose services are in use,
    when its node loses both rings,
    then that node is fenced, each service answers on the other data node in time, and has every
    write that it acknowledged.
    """
    outcome.verify(CarrierLoss(cluster.host_of(guest)))

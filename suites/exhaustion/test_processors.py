"""All processors of a node are busy: the cluster's programs must still get their share."""

import pytest
from quorate import RealTimeLoad, Stress, nobody_fenced_but, runs_on
from quorate.suites.exhaustion.monitor_round import MonitorRound
from quorate.suites.exhaustion.roles import ROLES
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.exhaustion]


# The peer is no different from the host: each runs one guest and has the replica of the other.
@pytest.mark.minutes
@pytest.mark.parametrize(
    "role",
    [
        pytest.param("host", marks=pytest.mark.concerns("monitors.busy")),
        pytest.param("arbitrator", marks=pytest.mark.needs("arbitrator")),
    ],
)
@pytest.mark.concerns("cpu", "monitors")
@pytest.mark.nightly
def test_nothing_moves_when_the_processors_of_a_node_are_busy(
    cluster, guest, clients, inject, objectives, role
):
    """Given a cluster that serves,
    when a program with 300 processes computes on all CPUs of a node, on a data node until each
    of its monitors has begun and ended under that load,
    then no monitor fails, nobody is fenced, no guest moves, and all keep serving.
    """
    host, node = cluster.host_of(guest), ROLES[role](cluster, guest)
    for client in clients.values():
        client.require(objectives.unaffected)
    stay = nobody_fenced_but() & runs_on(guest, host)
    load = Stress(node, "processors")

    if role == "host":
        with MonitorRound(cluster, inject, host) as monitors, inject(load):
            monitors.run_each_once(while_holding=stay)
        cluster.wait_for_pacemaker(within=cluster.timings.patience)  # it may recover a resource
    else:  # the arbitrator has no replica or guest whose monitor could hang
        watched = "drbd" if cluster.topology.storage == "drbd" else "guest"
        with inject(load):
            cluster.holds(
                stay, throughout=reaction_time(cluster, watched, promoted=watched == "drbd")
            )


def test_guest_moves_when_a_real_time_program_takes_the_processors_of_its_node(
    cluster, guest, outcome
):
    """Given a guest on a data node,
    when a program with the highest real-time priority takes all CPUs there, so that Corosync
    gets none,
    then the node is fenced, the other data node runs the guest in time, no write is lost, and the
    other guest keeps running (its writes wait for the fencing).
    """
    outcome.verify(RealTimeLoad(cluster.host_of(guest)))


@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_a_real_time_program_takes_the_processors_of_the_arbitrator(
    cluster, outcome
):
    """Given a guest on each data node,
    when a program with the highest real-time priority takes all CPUs of the arbitrator, so
    that Corosync gets none,
    then the data nodes stay quorate and fence it, and no guest moves or is disturbed.
    """
    outcome.verify(RealTimeLoad(cluster.arbitrator))

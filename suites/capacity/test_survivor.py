"""One data node is left: it runs all guests that fit into its memory, and no other."""

from contextlib import ExitStack

import pytest
from quorate import GuestStress, MemoryNeed, Standby, every, nobody_fenced_but, runs_on, stopped_on
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.capacity, pytest.mark.needs("two hosts")]


def require_planned_move(cluster, clients, objectives, survivor):
    """Allow an outage only to the guests that must move to the survivor."""
    for guest in cluster.guests:
        moves = cluster.host_of(guest) != survivor
        of = objectives.planned_move
        clients[guest.name].require(of.hit if moves else of.bystander)


@pytest.mark.minutes
@pytest.mark.parametrize("left", [0, 1], ids=["first", "second"])
@pytest.mark.concerns("memory")
def test_one_data_node_carries_all_guests(
    cluster, clients, inject, objectives, check_real_memory, left
):
    """Given guests on both data nodes,
    when the administrator puts one of the nodes into standby,
    then its guests move to the other node in time, which runs all guests undisturbed until the
    monitor of each has run. The report shows how much memory is left there. On a twin, the real
    node must also have enough for itself and for each QEMU.
    """
    survivor = cluster.data_nodes[left]
    require_planned_move(cluster, clients, objectives, survivor)
    guests = cluster.guests
    all_there = every(f"{survivor} runs all guests", [runs_on(guest, survivor) for guest in guests])

    with inject(Standby(cluster.peer_of(survivor))):
        cluster.wait_until(all_there)
        for client in clients.values():
            client.wait_until_answered()
        cluster.holds(all_there & nobody_fenced_but(), throughout=reaction_time(cluster, "guest"))
    check_real_memory(survivor)


@pytest.mark.one_guest
@pytest.mark.needs("second guest", "templates")
@pytest.mark.nightly
@pytest.mark.concerns("placement.full")
def test_guest_that_does_not_fit_waits_for_its_node(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest that needs all the memory that a data node has for guests,
    when its node leaves, and the other one runs a guest already,
    then the guest stays stopped, the other guest is not disturbed, nobody is fenced, and the guest
    starts again when its node is back.
    """
    host = cluster.host_of(guest)
    survivor = cluster.peer_of(host)
    bystander.require(objectives.planned_move.bystander)
    refused = stopped_on(guest, survivor) & stopped_on(guest, host)

    with inject(MemoryNeed(guest, host.guests_mib)):
        with inject(Standby(host)):
            cluster.wait_until(refused)
            cluster.wait_for_pacemaker(within=cluster.timings.patience)
            cluster.holds(refused & nobody_fenced_but())
        cluster.wait_until(runs_on(guest, host))
        probe.wait_until_answered()


@pytest.mark.minutes
@pytest.mark.concerns("cpu")
def test_all_guests_compute_on_one_data_node(cluster, clients, inject, objectives):
    """Given one data node that runs all guests,
    when programs in all of them compute at the same time, so that they ask for more CPUs than
    the node has,
    then each gets its share and keeps serving, nothing moves, and nobody is fenced.
    """
    survivor, leaving = cluster.data_nodes
    guests = cluster.guests
    require_planned_move(cluster, clients, objectives, survivor)
    all_there = every(f"{survivor} runs all guests", [runs_on(guest, survivor) for guest in guests])

    with inject(Standby(leaving)):
        cluster.wait_until(all_there)
        for client in clients.values():
            client.wait_until_answered()
        with ExitStack() as busy:
            for guest in guests:
                busy.enter_context(inject(GuestStress(survivor, guest, "processor")))
            cluster.holds(
                all_there & nobody_fenced_but(), throughout=reaction_time(cluster, "guest")
            )

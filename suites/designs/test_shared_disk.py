"""A shared disk with SBD: no device switches power, so a node must reset itself."""

from datetime import timedelta

import pytest
from quorate import BrokenBoot, KernelCrash, LostSharedDisk, PowerOff, fenced, runs_on, settled

pytestmark = [pytest.mark.one_guest, pytest.mark.needs("shared disk", "watchdog")]

LATE = timedelta(minutes=2)


@pytest.mark.returns
@pytest.mark.concerns("disks", "fencing")
def test_guest_moves_when_its_node_loses_the_disk(cluster, guest, outcome):
    """Given a guest with its volume on the shared disk,
    when its node loses that disk,
    then the node resets itself and is fenced, the other data node runs the guest in time, no
    acknowledged write is lost, the other guest is not disturbed, and the node returns.
    """
    outcome.verify(LostSharedDisk(cluster.host_of(guest)))


@pytest.mark.power
def test_hung_node_is_reset_by_its_watchdog(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest on one data node,
    when the kernel of that node hangs, so that SBD cannot read the request to reset it,
    then its watchdog resets it before the fencing is confirmed, the other data node runs the guest
    in time, no write is lost, and the other guest is not disturbed.
    """
    victim = cluster.host_of(guest)
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.unaffected)

    with inject(KernelCrash(victim, "panic")):
        cluster.wait_until(fenced(victim))
        assert cluster.watchdog_fired(victim), f"{victim} counts as fenced, but no watchdog fired"
        cluster.wait_until(runs_on(guest, *cluster.peers_of(victim, guest)))
        probe.wait_until_answered()


@pytest.mark.power
@pytest.mark.minutes
@pytest.mark.concerns("disks")
def test_guests_start_when_the_disk_is_late_after_a_blackout(cluster, clients, inject):
    """Given a blackout of all nodes and of their storage,
    when the nodes boot two minutes before the shared disk is back,
    then all guests start without a cleanup, and no acknowledged write is lost.
    """
    with inject(*(BrokenBoot(node, "shared disk") for node in cluster.nodes)):
        with inject(*map(PowerOff, cluster.nodes)):
            pass
        clients[cluster.guests[0].name].wait_while_asking(LATE)
    cluster.wait_until(settled(cluster.plan), within=cluster.timings.rejoin_patience)
    for client in clients.values():
        client.wait_until_answered()

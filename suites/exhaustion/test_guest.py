"""A guest uses up its own resources: it may suffer, and nothing else."""

import pytest
from quorate import GuestStress, nobody_fenced_but, runs_on
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.minutes, pytest.mark.exhaustion]


@pytest.mark.parametrize(
    "resource", [pytest.param("memory", marks=pytest.mark.concerns("own-vm")), "processor", "disk"]
)
def test_nothing_moves_when_a_guest_uses_up_its_own_resource(
    cluster, guest, bystander, inject, objectives, resource
):
    """Given a guest on each data node,
    when a program in one guest uses up the memory, the CPU or the disk of that guest,
    then the guest stays on its node, though it may reboot, nobody is fenced, and the other guest
    is not disturbed. When the program has ended, the guest serves again, and has lost no write.
    """
    host = cluster.host_of(guest)
    bystander.require(objectives.unaffected)

    with inject(GuestStress(host, guest, resource)):
        stay = nobody_fenced_but() & runs_on(guest, host)
        cluster.holds(stay, throughout=reaction_time(cluster, "guest"))

"""The memory of a node is used up, and the kernel may not end the program that took it."""

import pytest
from quorate import Stress, nobody_fenced_but, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.exhaustion]

SPARE = "choom --adjust -1000 --pid $(cat /run/libvirt/qemu/{}.pid)"
"""The OOM killer takes the largest VM of a node, which may be another one than the test's."""
ENLARGE = "choom --adjust 500 --pid $(cat /run/libvirt/qemu/{}.pid)"
"""A real VM is far larger than Corosync, which locks 180 MiB. Its scaled copy in a twin is not."""


@pytest.mark.needs("vm", "restart in place")
@pytest.mark.nightly
@pytest.mark.concerns("memory.killed")
def test_guest_starts_again_when_the_kernel_ends_it_to_free_memory(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on a data node,
    when a program that the OOM killer may not end takes all memory there, and gives it back,
    then the OOM killer kills the guest and none of the cluster's daemons, the guest starts again on
    the same node in time, nobody is fenced, and the other guest is not disturbed.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.guest_crash.hit)
    bystander.require(objectives.guest_crash.bystander)
    for other in cluster.guests:
        if other != guest and other.kind == "vm" and cluster.host_of(other) == host:
            cluster.run(host, SPARE.format(other.domain))
    if cluster.plan.twin:
        cluster.run(host, ENLARGE.format(guest.domain))

    with inject(Stress(host, "protected_memory")):
        pass  # the fault is in place once the kernel has ended a program
    cluster.holds(nobody_fenced_but())
    probe.wait_until_answered()
    cluster.wait_until(runs_on(guest, host))

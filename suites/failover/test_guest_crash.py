"""A guest dies: it starts again on the same node."""

import pytest
from quorate import KilledGuest, PanickedGuest, nobody_fenced_but, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.process]


@pytest.mark.needs("restart in place")
@pytest.mark.core
@pytest.mark.concerns("monitors", "monitors.crash")
def test_guest_is_started_again_when_its_qemu_is_killed(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on a data node,
    when its QEMU process is killed,
    then the guest's monitor notices it, the guest starts again on the same node in time, no
    acknowledged write is lost, no node is fenced, and the other guest is not disturbed.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.guest_crash.hit)
    bystander.require(objectives.guest_crash.bystander)

    with inject(KilledGuest(host, guest)):
        probe.wait_until_answered()
        cluster.wait_until(runs_on(guest, host) & nobody_fenced_but())


def test_guest_boots_again_when_its_kernel_panics(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on a data node,
    when its kernel panics,
    then it resets its machine at once and serves again in time, on the same node, no acknowledged
    write is lost, no node is fenced, and the other guest is not disturbed.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.guest_crash.hit)
    bystander.require(objectives.guest_crash.bystander)

    with inject(PanickedGuest(host, guest)):
        probe.wait_until_answered()
        cluster.wait_until(runs_on(guest, host) & nobody_fenced_but())

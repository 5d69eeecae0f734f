"""A guest is paused behind Pacemaker's back."""

from datetime import timedelta

import pytest
from quorate import PausedGuest, nobody_fenced_but

pytestmark = [pytest.mark.one_guest, pytest.mark.process, pytest.mark.minutes]

MARGIN = timedelta(seconds=10)


def test_paused_guest_is_noticed(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest on a data node,
    when the administrator pauses it with libvirt and forgets it,
    then its monitor notices that, the guest serves again in the time of a crash, and nobody is
    fenced.
    """
    host = cluster.host_of(guest)
    limits = objectives.guest_crash.hit.limits
    probe.require(objectives.guest_crash.hit)
    bystander.require(objectives.unaffected)

    with inject(PausedGuest(host, guest)):
        probe.wait_while_asking(timedelta(seconds=limits.writes.longest_s) + MARGIN)
    probe.wait_until_answered()
    cluster.wait_until(nobody_fenced_but())

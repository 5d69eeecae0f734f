"""The disk under a replica accepts no I/O and reports no error."""

from datetime import timedelta

import pytest
from quorate import StalledReplica, nobody_fenced_but, outdated, runs_on

pytestmark = [pytest.mark.one_guest, pytest.mark.storage, pytest.mark.needs("drbd", "one primary")]

STALL = timedelta(seconds=100)
"""Longer than the limit for writes, and shorter than the 120 s after which a kernel complains."""
TIMED_OUT = r"^kernel: (block )?drbd[^:]*: (Local backing device failed to meet|Local IO failed)"


@pytest.mark.returns
@pytest.mark.concerns("disks", "disks.stalled")
@pytest.mark.nightly
def test_writes_go_on_without_a_secondary_whose_disk_has_stalled(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest with a replica on each data node,
    when the disk under its secondary accepts no I/O,
    then DRBD drops that replica and outdates it, the guest writes again in time, its reads and the
    other guest are not disturbed, no guest moves, nobody is fenced, and the replica is
    resynchronised when its disk works again.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.stalled_disk.hit)
    bystander.require(objectives.unaffected)

    with inject(StalledReplica(cluster.peer_of(host), guest)):
        cluster.wait_until(outdated(guest))
        cluster.holds(runs_on(guest, host) & nobody_fenced_but())


def test_guest_waits_for_the_stalled_disk_of_its_primary(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest with a replica on each data node,
    when the disk under its primary accepts no I/O,
    then the guest writes again in time on the other replica, no write is lost, nobody is fenced,
    and the other guest is not disturbed.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.stalled_disk.hit)
    bystander.require(objectives.unaffected)
    cluster.expects(TIMED_OUT, "`disk-timeout` drops the disk", alarms="io_error", on=[host])

    with inject(StalledReplica(host, guest)):
        cluster.holds(nobody_fenced_but(), throughout=STALL)
    probe.wait_until_answered()

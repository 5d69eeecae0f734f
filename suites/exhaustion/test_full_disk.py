"""A file system of a node is full, or has no inode left: no guest must suffer."""

from collections.abc import Callable

import pytest
from quorate import (
    ExhaustedInodes,
    Fault,
    FullFilesystem,
    FullVolumeGroup,
    NodePlan,
    nobody_fenced_but,
    runs_on,
)
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.exhaustion]

FULL: dict[str, Callable[[NodePlan], Fault]] = {
    "/": lambda node: FullFilesystem(node, "/"),
    "/var": lambda node: FullFilesystem(node, "/var"),
    "inodes of /var": lambda node: ExhaustedInodes(node, "/var"),
}


@pytest.mark.minutes
@pytest.mark.parametrize("full", FULL.values(), ids=FULL)
@pytest.mark.returns
@pytest.mark.concerns("disks")
def test_guest_keeps_serving_or_fails_over_when_a_disk_of_its_node_is_full(
    cluster, guest, probe, bystander, inject, objectives, full
):
    """Given a guest on a data node,
    when a file system of that node is full, also for root, for longer than every agent's monitor
    interval,
    then the guest keeps serving or fails over cleanly, the other guest keeps running (its writes
    wait for a fencing), and the cluster settles without help when the space is free again.
    Pacemaker should then save its configuration again, but does not after one failed write.
    """
    probe.require(objectives.full_disk.hit)
    bystander.require(objectives.full_disk.bystander)

    with inject(full(cluster.host_of(guest))):
        probe.wait_while_asking(reaction_time(cluster, "guest", "drbd", "ping", "other"))
        probe.wait_until_answered()


@pytest.mark.minutes
@pytest.mark.parametrize("full", FULL.values(), ids=FULL)
@pytest.mark.needs("arbitrator")
def test_nothing_moves_when_a_disk_of_the_arbitrator_is_full(
    cluster, clients, inject, objectives, full
):
    """Given an arbitrator that votes and fences,
    when a file system of it is full, also for root, for longer than a guest's monitor interval,
    then no guest moves or is disturbed, and nobody is fenced.
    """
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(full(cluster.arbitrator)):
        cluster.holds(nobody_fenced_but(), throughout=reaction_time(cluster, "guest"))


@pytest.mark.needs("drbd")
def test_guest_keeps_serving_when_the_volume_group_is_full(
    cluster, guest, clients, inject, objectives
):
    """Given a guest whose volume is allocated as a whole,
    when the volume group of its node has no free extent,
    then no guest moves or is disturbed, and none of its writes hangs.
    """
    host = cluster.host_of(guest)
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(FullVolumeGroup(host)):
        cluster.holds(runs_on(guest, host) & nobody_fenced_but())

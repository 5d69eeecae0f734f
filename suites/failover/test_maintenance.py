"""Maintenance: a person stops Pacemaker on a node, or keeps it from touching anything."""

from contextlib import ExitStack

import pytest
from quorate import (
    KilledGuest,
    Maintenance,
    StoppedService,
    nobody_fenced_but,
    online,
    runs_on,
    stopped_on,
)
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.operations]


@pytest.mark.needs("vm", "restart in place")
def test_guest_that_dies_in_maintenance_mode_starts_when_it_ends(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a cluster in maintenance mode,
    when the QEMU process of a guest is killed,
    then Pacemaker neither starts it nor fences a node, the other guest is not disturbed, and the
    guest starts again on the same node when the mode ends.
    """
    host = cluster.host_of(guest)
    noticed = reaction_time(cluster, "guest")
    bystander.require(objectives.unaffected)

    with ExitStack() as maintenance:
        maintenance.enter_context(inject(Maintenance()))
        with inject(KilledGuest(host, guest)):
            cluster.holds(stopped_on(guest, host) & nobody_fenced_but(), throughout=noticed)
            maintenance.close()
            cluster.wait_until(runs_on(guest, host))
            probe.wait_until_answered()


@pytest.mark.quick
@pytest.mark.nightly
@pytest.mark.concerns("replication.leave")
def test_guest_leaves_when_a_person_stops_pacemaker_on_its_node(cluster, guest, outcome):
    """Given a guest on a data node,
    when the administrator stops Pacemaker there, the first step of any maintenance, and later
    starts it,
    then the guest stops in order and serves on the other data node in the time of a planned move,
    no acknowledged write is lost, the other guest is not disturbed, nobody is fenced, and the node
    joins again.
    """
    outcome.verify(StoppedService(cluster.host_of(guest), "pacemaker"))
    cluster.wait_until(online(cluster.nodes) & nobody_fenced_but())

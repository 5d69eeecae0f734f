"""A daemon of the cluster dies or stands still: it recovers in place, or its node is fenced."""

from datetime import timedelta

import pytest
from quorate import (
    KilledProcess,
    StoppedProcess,
    fenced,
    nobody_fenced_but,
    nothing_failed,
    online,
    runs_on,
)

pytestmark = [pytest.mark.one_guest, pytest.mark.process]

RECOVERS = ("pacemakerd", "pacemaker-schedulerd")
"""Programs that nothing else on their node depends on."""
ENDS_CONTROLLER = ("pacemaker-based", "pacemaker-execd", "pacemaker-controld")
"""Programs without which the controller ends. The other nodes see it leave the cluster. Whether
they fence its node depends on how quickly it is back."""
REPLACED = timedelta(seconds=40)
"""pacemakerd replaces a daemon that has not answered for 35 s."""


@pytest.mark.parametrize("program", RECOVERS)
def test_nothing_moves_when_a_daemon_of_pacemaker_is_killed(
    cluster, guest, clients, inject, objectives, program
):
    """Given a guest on one data node,
    when a daemon of Pacemaker is killed there, or on its peer if it is the DC,
    then it is started again, no node is fenced, and no guest moves or is disturbed.
    """
    host = cluster.host_of(guest)
    for client in clients.values():
        client.require(objectives.unaffected)

    # The next test is for the DC.
    node = cluster.peer_of(host) if cluster.last_seen.view.dc == host.name else host

    with inject(KilledProcess(node, program)):
        cluster.holds(nobody_fenced_but() & runs_on(guest, host))


@pytest.mark.parametrize("program", RECOVERS)
def test_nothing_moves_when_a_daemon_of_the_dc_is_killed(
    cluster, clients, inject, objectives, program
):
    """Given the DC, which in a cluster of two members is a data node,
    when a daemon of Pacemaker is killed there,
    then it is started again, and no node should be fenced and no guest be disturbed. But the
    controller of a DC ends with its scheduler. Unless it is back in time, the DC is fenced, and its
    guests fail over.
    """
    dc = cluster.topology.nodes[cluster.last_seen.view.dc]
    for client in clients.values():
        client.require(objectives.unaffected)
        client.require(objectives.lost_daemon.hit)
    ends_controller = program == "pacemaker-schedulerd"

    with inject(KilledProcess(dc, program)):
        cluster.holds(nobody_fenced_but(dc) if ends_controller else nobody_fenced_but())
        for client in clients.values():
            client.wait_until_answered()


@pytest.mark.parametrize("act", [KilledProcess, StoppedProcess], ids=["killed", "stopped"])
@pytest.mark.needs("fence device")
def test_nothing_moves_when_the_fencer_is_lost(cluster, guest, clients, inject, objectives, act):
    """Given a guest on one data node, which also monitors a fence device,
    when Pacemaker's fencer crashes or hangs there,
    then it is replaced, no node is fenced, and no guest moves or is disturbed.
    """
    host = cluster.host_of(guest)
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(act(host, "pacemaker-fenced")):
        cluster.holds(nobody_fenced_but() & runs_on(guest, host), throughout=REPLACED)


@pytest.mark.needs("drbd")
def test_guest_stays_when_the_attribute_daemon_is_killed(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest on one data node,
    when Pacemaker's attribute daemon is killed there,
    then the guest should stay and not be disturbed. It starts again: Pacemaker 3.0 forgets the
    node's transient attributes, and DRBD's promotion score is one of them.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.unaffected)
    probe.require(objectives.lost_daemon.hit)
    bystander.require(objectives.unaffected)

    with inject(KilledProcess(host, "pacemaker-attrd")):
        cluster.holds(nobody_fenced_but())
        probe.wait_until_answered()


@pytest.mark.parametrize("program", ENDS_CONTROLLER)
def test_guest_recovers_when_the_controller_of_its_node_ends(cluster, guest, outcome, program):
    """Given a guest on one data node,
    when a daemon is killed there without which Pacemaker's controller ends,
    then the guest keeps serving, or its node is fenced and it fails over in time, no write is lost,
    and the other guest keeps running (its writes wait for the fencing).
    """
    host = cluster.host_of(guest)
    cluster.expects(
        rf"^pacemaker-controld: .*(Node {host} did not send cancel result"
        rf"|In-flight resource op \S+_monitor_\d+ +on {host} )",
        "the DC asked the controller that had just ended to cancel a monitor, and got no answer",
        alarms="",
        during_faults=True,
    )

    outcome.verify(KilledProcess(host, program))


@pytest.mark.parametrize("program", [*RECOVERS, *ENDS_CONTROLLER, "pacemaker-attrd"])
def test_guest_recovers_when_a_daemon_stands_still(
    cluster, guest, probe, bystander, inject, objectives, program
):
    """Given a guest on one data node,
    when a daemon of Pacemaker hangs there (SIGSTOP), until pacemakerd replaces it after half
    a minute, or it goes on,
    then the guest keeps serving, or its node is fenced and it fails over in time, no write is lost,
    the other guest keeps running (its writes wait for the fencing), and nothing is left for the
    administrator to clean up.
    """
    host = cluster.host_of(guest)
    probe.require(objectives.lost_daemon.hit)
    bystander.require(objectives.lost_daemon.bystander)

    with inject(StoppedProcess(host, program)):
        cluster.holds(nobody_fenced_but(host), throughout=REPLACED)
    probe.wait_until_answered()
    cluster.wait_until(nothing_failed())


@pytest.mark.parametrize("act", [KilledProcess, StoppedProcess], ids=["killed", "stopped"])
def test_guest_moves_when_corosync_of_its_node_is_lost(cluster, guest, outcome, act):
    """Given a guest on one data node,
    when Corosync crashes or hangs there,
    then the node is fenced, the other data node runs the guest in time, no write is lost, and the
    other guest keeps running (its writes wait for the fencing). With a quorum device, a crashed
    Corosync is started again at once. If the node is then back before its fencing, the guest stays.
    """
    host = cluster.host_of(guest)
    with outcome.reached(act(host, "corosync")):
        cluster.wait_until(fenced(host) | online([host]))

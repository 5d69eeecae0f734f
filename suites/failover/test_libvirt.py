"""libvirt's daemon ends or stands still: the guests keep running."""

import pytest
from quorate import (
    KilledProcess,
    Move,
    RestartedService,
    StoppedProcess,
    StoppedService,
    nobody_fenced_but,
    runs_on,
)
from quorate.suites.monitors import reaction_time

pytestmark = [pytest.mark.one_guest, pytest.mark.process, pytest.mark.needs("plain libvirt")]

FAULTS = {"restarted": RestartedService, "killed": KilledProcess, "stopped": StoppedService}
STOP_FAILED = r"^VirtualDomain\S*: ERROR: (forced stop failed|.* has no state during stop)"


@pytest.mark.parametrize("act", FAULTS.values(), ids=FAULTS)
@pytest.mark.nightly
def test_guests_keep_serving_when_libvirt_is_gone(cluster, guest, clients, inject, objectives, act):
    """Given a guest on a data node, whose monitor asks libvirt,
    when libvirt's daemon there is restarted, is killed, or is stopped until a monitor notices,
    then no guest moves or is disturbed, and nobody is fenced.
    """
    host = cluster.host_of(guest)
    noticed = reaction_time(cluster, "guest")
    for client in clients.values():
        client.require(objectives.unaffected)

    with inject(act(host, "libvirtd")):
        cluster.holds(runs_on(guest, host) & nobody_fenced_but(), throughout=noticed)


@pytest.mark.needs("restart in place")
@pytest.mark.concerns("monitors")
def test_guest_stays_when_libvirt_hangs(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest on a data node, whose monitor asks libvirt,
    when libvirt's daemon there hangs until the monitor has timed out,
    then the guest should not be disturbed. It is restarted: the monitor waits for libvirt, and
    Pacemaker takes its timeout for a failure of the guest. Nobody is fenced.
    """
    host = cluster.host_of(guest)
    timed_out = reaction_time(cluster, "guest", hangs=True)
    probe.require(objectives.unaffected)
    probe.require(objectives.lost_daemon.hit)
    bystander.require(objectives.unaffected)

    with inject(StoppedProcess(host, "libvirtd")):
        cluster.holds(runs_on(guest, host) & nobody_fenced_but(), throughout=timed_out)
    probe.wait_until_answered()


@pytest.mark.needs("cold move", "free move")
@pytest.mark.concerns("stop.failed")
def test_guest_moves_though_libvirt_is_gone(cluster, guest, probe, bystander, inject, objectives):
    """Given a data node on which libvirt's daemon is stopped,
    when the administrator moves a guest away from it,
    then the agent cannot stop the guest, the node is fenced, and the guest runs on the other data
    node in time, never twice, with no write lost.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    probe.require(objectives.lost_daemon.hit)
    bystander.require(objectives.lost_daemon.bystander)
    cluster.expects(
        STOP_FAILED,
        "the agent cannot stop a guest without libvirt",
        alarms="failed_agent",
        on=[host],
    )
    cluster.allow_fencing(
        host, "a stop that fails ends with the fencing of the node", when="a stop fails"
    )

    with inject(StoppedService(host, "libvirtd")), inject(Move(guest, peer, source=host)):
        cluster.wait_until(runs_on(guest, peer))
        probe.wait_until_answered()

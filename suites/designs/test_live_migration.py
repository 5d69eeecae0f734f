"""Pacemaker moves a running guest by live migration."""

import pytest
from quorate import (
    Invalid,
    Move,
    PowerOff,
    Standby,
    fenced,
    nobody_fenced_but,
    runs_on,
    stopped_on,
    wait_until,
)

pytestmark = [pytest.mark.one_guest, pytest.mark.operations, pytest.mark.needs("live migration")]

SLOWLY = "virsh migrate-setspeed {guest.domain} 1"
"""In MiB/s. At full speed the memory of the lab's guest is copied in a second."""


@pytest.fixture(autouse=True)
def _migrates(guest):
    if not guest.live:
        pytest.skip(f"the test needs live migration, and {guest} has no allow-migrate")


@pytest.mark.returns
@pytest.mark.needs("free move")
@pytest.mark.core
@pytest.mark.concerns("stop", "placement", "stop.live", "stop.move")
def test_guest_is_moved_without_a_reboot(cluster, guest, probe, bystander, inject, objectives):
    """Given a guest with allow-migrate,
    when the administrator moves it to the other data node and then clears the constraint,
    then it runs on there without a reboot, its clients see at most a short pause, no acknowledged
    write is lost, the other guest is not disturbed, no node is fenced, and nothing fails back.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    probe.require(objectives.live_migration.hit)
    bystander.require(objectives.live_migration.bystander)

    with inject(Move(guest, peer, source=host)):
        cluster.wait_until(runs_on(guest, peer) & stopped_on(guest, host) & nobody_fenced_but())
        probe.wait_until_answered()
    assert_migrated_once(cluster, guest)


@pytest.mark.returns
@pytest.mark.needs("one peer")
def test_standby_moves_the_guest_without_a_reboot(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a guest with allow-migrate,
    when the administrator puts its node into standby, and takes it out once it runs nothing,
    then the guest migrates live as in a move, and the node's return restarts no guest.
    """
    host = cluster.host_of(guest)
    peer = cluster.peer_of(host)
    probe.require(objectives.live_migration.hit)
    bystander.require(objectives.live_migration.bystander)

    with inject(Standby(host)):
        cluster.wait_until(runs_on(guest, peer) & stopped_on(guest, host) & nobody_fenced_but())
        cluster.wait_for_pacemaker(within=cluster.timings.patience)
        probe.wait_until_answered()
    assert_migrated_once(cluster, guest)


@pytest.mark.power
def test_guest_restarts_when_the_source_loses_power(
    cluster, guest, probe, bystander, inject, objectives
):
    """Given a live migration that has copied a part of the guest's memory,
    when its source loses power,
    then the incomplete copy never runs, the source is fenced, the guest boots on the destination as
    after any power cut, and no acknowledged write is lost.
    """
    source = cluster.host_of(guest)
    destination = cluster.peer_of(source)
    probe.require(objectives.power_cut.hit)
    bystander.require(objectives.power_cut.bystander)
    cluster.expects(
        r"^libvirtd: End of file while reading data",
        "libvirt logs this when its connection from the source ends",
        alarms="",
        on=[destination],
        during_faults=True,
    )
    cluster.expects(
        r"^libvirtd: (.*QEMU unexpectedly closed the monitor.* terminating on signal 15 "
        r"from pid \d+ \(/usr/sbin/libvirtd\)|\S+ \S+ shutting down, reason=destroyed)$",
        "libvirt ends the process that waited for the rest of the guest's memory",
        alarms="",
        on=[destination],
        during_faults=True,
    )
    cluster.run(source, SLOWLY.format(guest=guest))

    with inject(Move(guest, destination, source=source)):
        wait_until(
            f"the memory of {guest} is being copied",
            lambda: any(one.event == "migration-iteration" for one in cluster.events_of(guest)),
            within=cluster.timings.patience,
        )
        with inject(PowerOff(source)):
            if any(one.detail == "Suspended Migrated" for one in cluster.events_of(guest)):
                raise Invalid("the copy was complete before the power cut; lower migration_speed")
            cluster.wait_until(fenced(source) & runs_on(guest, destination))
            probe.wait_until_answered()
    assert not any(one.detail == "Resumed Migrated" for one in cluster.events_of(guest))


def assert_migrated_once(cluster, guest):
    """libvirt must have seen a migration, and the clients one boot id, if it tells that."""
    assert cluster.ends_of(guest) == ["Stopped Migrated"], f"{guest} was not migrated live"
    assert guest.image or len(cluster.boots_of(guest)) == 1, f"{guest} has rebooted"

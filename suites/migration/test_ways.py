"""A guest comes into the cluster by the commands of docs/migration.md, and then fails over."""

import pytest

pytestmark = [
    pytest.mark.one_guest,
    pytest.mark.operations,
    pytest.mark.needs("small guests"),
    pytest.mark.minutes,
]


def test_guest_leaves_and_arrives_live(migration, stage, fail_over, cluster, guest, objectives):
    """Given a guest in the cluster,
    when it migrates live with its disk to another KVM host, and from there onto an empty DRBD
    device, then it never reboots, each outage is short, it survives a power cut of its node, and
    no acknowledged write is lost.
    """
    stage(objectives.live_migration)
    migration.follow("The way back", "Remove from Pacemaker")
    migration.erase_target()

    stage(objectives.live_migration)
    migration.follow("Migrate live")
    with migration.source_unchanged():
        migration.hand_over()
    assert cluster.ends_of(guest) == ["Stopped Migrated"] * 2

    fail_over(objectives.power_cut)


@pytest.mark.parametrize("old_machine", ["volume"], indirect=True)
def test_guest_is_copied_ahead(migration, old_machine, probe, stage, fail_over, objectives):
    """Given a guest on another KVM host,
    when its disk is copied while it serves, and only the last difference after its shutdown,
    then its outage is about that of a planned move, its old disk is unchanged, it survives a power
    cut of its new node, and no acknowledged write is lost.
    """
    old_machine.start(probe)

    stage(objectives.precopied_migration)
    migration.follow("Copy ahead")
    with migration.source_unchanged():
        migration.follow("Shut down", "Catch up")
        migration.hand_over()

    fail_over(objectives.power_cut)


@pytest.mark.parametrize(
    ("old_machine", "copy"),
    [("image", "Copy an image"), ("volume", "Copy an image")],
    ids=["image", "volume"],
    indirect=["old_machine"],
)
def test_stopped_guest_is_copied(migration, old_machine, copy, probe, stage, fail_over, objectives):
    """Given a guest on another KVM host, in a qcow2 image or on a logical volume,
    when it is shut down and copied onto an empty DRBD device,
    then it serves in the cluster in time, its old disk is unchanged, it survives a power cut of its
    new node, and no acknowledged write is lost.
    """
    old_machine.start(probe)

    stage(objectives.stopped_migration)
    migration.follow("Shut down")
    with migration.source_unchanged():
        migration.follow(copy)
        migration.hand_over()

    fail_over(objectives.power_cut)


@pytest.mark.parametrize(
    ("old_machine", "adapt"),
    [("physical", "Adapt a physical machine"), ("xen", "Adapt a Xen guest")],
    ids=["physical", "xen"],
    indirect=["old_machine"],
)
def test_machine_without_virtio_is_converted(
    migration, old_machine, adapt, probe, stage, fail_over, objectives
):
    """Given a physical machine or a Xen guest, which cannot boot from a virtio disk,
    when it is shut down and copied, and the copy is adapted,
    then it serves in the cluster in time, its old disk is unchanged, it survives a power cut of its
    new node, and no acknowledged write is lost.
    """
    old_machine.start(probe)

    stage(objectives.converted_migration)
    migration.follow("Shut down")
    with migration.source_unchanged():
        migration.follow("Copy a disk", adapt)
        migration.hand_over()

    fail_over(objectives.converted_power_cut)

"""The stages of a migration."""

import pytest
from quorate import PowerOff, fenced, runs_on, settled


@pytest.fixture
def stage(trial, probe, bystander):
    """Begins a part of the test with limits of its own, once the guest serves."""

    def begin(limits):
        trial.wait_until_steady()
        probe.require(limits.hit, from_now=True)
        bystander.require(limits.bystander, from_now=True)

    return begin


@pytest.fixture
def fail_over(migration, cluster, guest, probe, stage, inject):
    """Cuts the power of the guest's new node, and waits until the other one serves it."""

    def cut(limits):
        cluster.wait_until(settled(cluster.plan))
        stage(limits)
        cluster.expects(
            r"^libvirtd: End of file while reading data",
            "the old host still has the VM's definition. VirtualDomain finds it with "
            "`virsh list | grep -q`, which ends virsh before it closes its connection",
            alarms="",
            on=[migration.old_host],
            during_faults=True,
        )
        with inject(PowerOff(migration.node)):
            cluster.wait_until(fenced(migration.node) & runs_on(guest, migration.old_host))
            probe.wait_until_answered()

    return cut

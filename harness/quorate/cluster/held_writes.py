"""What follows when a guest must stop whose writes DRBD holds."""

from functools import partial

from quorate.cluster.cluster import Cluster
from quorate.plan.elements import Node

BLOCKED = (
    r"^(kernel: INFO: task (?!corosync|pacemaker|jbd2/)\S+ blocked"
    r"|libvirtd: (Failed to terminate process \d+ with SIGKILL|End of file while reading data)"
    r"|pacemaker-controld:  error: Result of stop operation for \S+ on \S+: Timed out)"
)
"""The cluster's daemons and the node's own file systems do not wait for DRBD."""
NO_DEVICE = r"^pacemaker-fenced: .* 'reboot' targeting .*: Error occurred \(No fence device"
WHY = "a QEMU process whose writes DRBD holds cannot be killed, so its stop fails"


def expect_failed_stop(cluster: Cluster, *nodes: Node) -> None:
    """Declare that the stop of a guest may fail on these nodes, and that they are fenced for that.

    A primary that has lost its peer and the quorum holds its writes. QEMU then waits in the kernel
    and does not even die by SIGKILL ("Failed to terminate process", seen with libvirt 11.3). After
    two minutes, the kernels of the node and of the guest name each task that waits. These lines
    can come long after the revert: in emulation the stop times out after six minutes.

    Example:
        expect_failed_stop(cluster, peer)
    """
    consoles = [f"{node}-{guest}" for node in nodes for guest in cluster.plan.guests]
    expect = partial(cluster.expects, why=WHY)
    expect(BLOCKED, alarms="hung_task failed_agent", on=nodes)
    expect("", alarms="hung_task", on=consoles)
    expect(NO_DEVICE, alarms="failed_fencing")
    for node in nodes:
        cluster.allow_fencing(node, WHY, when="a stop fails")

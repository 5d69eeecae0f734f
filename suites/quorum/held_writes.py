"""What follows when a guest must stop whose writes DRBD holds."""

from datetime import timedelta

from quorate import Cluster, NodePlan

BLOCKED = (
    r"^(kernel: (INFO: task \S+ blocked|\s*Not tainted|\"echo 0 > .*hung_task)"
    r"|libvirtd: (Failed to terminate process \d+ with SIGKILL|End of file while reading data)"
    r"|pacemaker-controld:  error: Result of stop operation for \S+ on \S+: Timed out"
    r"|pacemaker-fenced:  error: (Operation 'reboot' targeting .*: Error occurred \(No fence device"
    r"|No (modify|move) match for /cib|Moved lrm_rsc_op\.))"
)
LOST = timedelta(seconds=60)
"""A cluster with quorum would have fenced a lost node and started its guest by then."""
WHY = "a QEMU process whose writes DRBD holds cannot be killed, so its stop fails"


def expect_failed_stop(cluster: Cluster, *nodes: NodePlan) -> None:
    """Declare that the stop of a guest fails on these nodes, and that they are fenced for that.

    A primary that has lost its peer and the quorum holds its writes. QEMU then waits in the kernel
    and does not even die by SIGKILL ("Failed to terminate process", seen with libvirt 11.3). After
    two minutes, the kernels of the node and of the guest name each task that waits.
    """
    cluster.expects(BLOCKED, WHY)
    for node in nodes:
        cluster.allow_fencing(node, WHY)
    cluster.known_gap(
        "I4.stayed",
        WHY,
        "no-quorum-policy=suicide with a watchdog; no write is acknowledged meanwhile",
    )

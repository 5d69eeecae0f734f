"""What a node logs that hears of its own fencing after it has booted."""

from quorate import Cluster, NodePlan

STOPS = (
    r"^(pacemaker\S*: .*(?i:allegedly|shut|exit|attrd|leav)"
    r"|systemd: corosync(-qdevice)?\.service: Failed with result 'exit-code'"
    r"|systemd: Failed to start corosync-qdevice|corosync-qdevice: .*(votequorum|cast vote))"
)


def expect_stop_of_fenced_node(cluster: Cluster, node: NodePlan) -> None:
    """Declare the lines of a node that stays out. The wait until it is online then fails."""
    cluster.expects(
        STOPS, "a fenced node stops Pacemaker and Corosync", alarms="crit crashed_daemon", on=[node]
    )

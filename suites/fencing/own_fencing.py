"""The known gap of a node that has joined again when the result of its fencing arrives."""

from quorate import Cluster, NodePlan

STOPS = (
    r"^(pacemaker\S*: .*(?i:allegedly|shut|exit|attrd|leav)"
    r"|systemd: corosync\.service: Failed with result 'exit-code')"
)


def expect_to_stay_out(cluster: Cluster, node: NodePlan, remedy: str, *, strict: bool) -> None:
    """State that a wait until the node is online may fail, if its journal shows this cause."""
    cluster.expects(
        STOPS, "a fenced node stops Pacemaker and Corosync", alarms="crit crashed_daemon", on=[node]
    )
    cluster.known_gap(
        "expected",
        "a node that is told of its own fencing after it has booted stops Pacemaker for good "
        '("We were allegedly just fenced")',
        f"{remedy}; systemctl start pacemaker",
        subject=rf"not in \d+ s: {node} is online.*",
        strict=strict,
        evidence="We were allegedly just fenced",
    )

"""The known gaps of a fencing whose result arrives late."""

from quorate import Cluster, NodePlan

STOPS = (
    r"^(pacemaker\S*: .*(?i:allegedly|shut|exit|attrd|leav)"
    r"|systemd: corosync\.service: Failed with result 'exit-code')"
)
ABORTED = r"^pacemaker-controld: +notice: Transition \d+ aborted: External Fencing Operation"
"""The DC logs this as a notice only if it has already acted on the loss of the node."""


def expect_second_fencing(cluster: Cluster, node: NodePlan) -> None:
    """State that Pacemaker may fence a node again that a person has just fenced."""
    cluster.known_gap(
        "I6.power I6.fenced",
        "the result of a fencing by hand waits for Corosync's next membership, and a fast DC has "
        "asked for its own fencing by then",
        "none is needed; the node boots twice",
        subject=node.name,
        most=2,
        strict=False,
        evidence=ABORTED,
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

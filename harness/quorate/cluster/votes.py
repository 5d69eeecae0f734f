"""The votes that Corosync counts. Pacemaker's status does not show that of a quorum device."""

import re
from collections.abc import Iterable
from datetime import timedelta

from quorate.plan.elements import Node
from quorate.target.target import Target
from quorate.waiting import wait_for


def total_votes(status: str) -> int:
    """Return the votes in the output of `corosync-quorumtool -s`; 0 if Corosync does not run."""
    found = re.search(r"^Total votes: +(\d+)", status, re.MULTILINE)
    return int(found[1]) if found else 0


def wait_for_votes(target: Target, voters: Iterable[Node]) -> None:
    """Wait until each member counts as many votes as these machines have.

    Raises:
        Timeout: with the votes that each one counts.
    """
    wanted = sum(voter.votes for voter in voters)

    def counted(node: Node) -> int:
        return total_votes(target.shell.run(node, "corosync-quorumtool -s").stdout)

    wait_for(
        f"each node counts {wanted} votes",
        lambda: target.shell.each(target.topology.nodes.values(), counted),
        lambda votes: {*votes.values()} == {wanted},
        within=target.timings.patience,
        every=timedelta(seconds=3),
    )

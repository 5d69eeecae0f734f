"""Corosync's votes on the running nodes."""

from __future__ import annotations

from collections.abc import Collection

from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import OF_NODE
from quorate.programs.safe.shell import Unanswered
from quorate.survival.corosync_outputs import tally_in
from quorate.survival.votes import Votes


def running_votes(nodes: Members) -> Votes:
    """Return Corosync's votes, as the member that answers for the cluster counts them."""
    tally = tally_in(nodes.run(OF_NODE))
    if not (tally and tally.members):
        raise Unanswered("Corosync reports no votes")
    return Votes.counted(tally, len(nodes.ids), nodes.corosync_setting)


def lack_of_quorum(nodes: Members, gone: Collection[str], step: str) -> str:
    """Return why the others would lack quorum after `gone` leave by `step`; "" if they keep it."""
    votes = running_votes(nodes)
    server = _qnetd_among(nodes, gone, step) if votes.device else ""
    return votes.lack_without([nodes.ids.get(node, "") for node in gone], step, server)


def _qnetd_among(nodes: Members, gone: Collection[str], step: str) -> str:
    """Return the node among `gone` that runs qnetd, or "a VM of NODE"; "" if qnetd stays.

    VMs move before a `stop`.
    """
    for node in gone:
        if nodes.runs_qnetd(node):
            return node
        if step != "stop" and nodes.has_vm_with_qnetd(node):
            return f"a VM of {node}"
    return ""

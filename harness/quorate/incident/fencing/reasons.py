"""The reasons that the scheduler gives for a fencing, and where each one leads."""

import re

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import why_lost
from quorate.incident.corosync.quorum import why_no_quorum
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.node.complaints import deepest_complaint
from quorate.incident.spans import LAST_S, SLACK_S

FINAL = {
    "was requested": (
        "somebody asked for it, with the node attribute terminate",
        "Find out who set it on {node}, for example with `crm node fence`.",
    ),
    "not been seen": (
        "{node} had not joined when the cluster started",
        "Start the cluster on all nodes together, and check Corosync's links to {node}.",
    ),
    "deadman ticket": (
        "its site lost a ticket whose loss-policy is fence",
        "Read the log of booth, and check the links to the other sites.",
    ),
}
"""Reasons that are the cause, and their fixes."""
OF_PACEMAKER = {
    "process is no longer": "Pacemaker on {node} no longer answered, while Corosync ran on",
    "pending timed out": "Corosync on {node} had joined, but Pacemaker did not in time",
    "membership criteria": "the controller on {node} failed to join",
    "unknown state": "the controller on {node} had not completed its join",
    "connection is unrecoverable": "the connection to Pacemaker Remote on {node} was lost",
}
"""Reasons whose cause is in the log of the node."""
LEFT = re.compile(r"no longer part|un-?expectedly down|unrunnable|is unclean|thought to be|^$")


def stated_reason(evidence: Evidence, decision: Fact) -> Chain:
    """Return a chain if the reason in the scheduler's `decision` to fence is the whole cause."""
    node, line, at_s = decision.node, decision.line, decision.at_s
    for reason, (text, fix) in FINAL.items():
        if reason in decision.detail:
            order = evidence.before(Kind.ATTRIBUTE, at_s, LAST_S, node=node, resource="terminate")
            shown = order.line if order and "requested" in reason else line
            return logged(text.format(node=node), shown, fix.format(node=node))
    return Chain()


def other_reason(evidence: Evidence, decision: Fact) -> Chain:
    """Return the chain of a `decision` to fence that no logged failure, loss or death explains."""
    node, line, at_s = decision.node, decision.line, decision.at_s
    if LEFT.search(decision.detail):
        return why_lost(evidence, decision)
    if "quorum" in decision.detail and (cause := why_no_quorum(evidence, at_s, node)):
        return cause
    quote = f'the scheduler found "{words.safe_text(evidence, line, decision.detail)}"'
    texts = (text for reason, text in OF_PACEMAKER.items() if reason in decision.detail)
    effect = logged(next(texts, "").format(node=node) or quote, line)
    if cause := deepest_complaint(evidence, node, at_s - LAST_S, at_s + SLACK_S):
        return effect.because(cause)
    if evidence.lines(node, until_s=at_s):
        return effect.because(not_found(f"the core dumps and Pacemaker's blackbox of {node}"))
    return effect.because(not_found(f"the journal of {node}"))

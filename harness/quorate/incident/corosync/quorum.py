"""Why a node has no quorum."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import why_lost
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.node.complaints import network_complaint
from quorate.incident.spans import DETECTION_S, NOTICE_S, SLACK_S

TOGETHER_S = 120.0
"""Nodes that are started or stopped together are without quorum for at most so long."""
VOTES = "expected-votes-wrong votes-not-of-nodes survivor-has-no-quorum"
APART = "ring-on-loopback nodes-share-address ring-address-missing"


def lasting_losses_of_quorum(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each node that stays without quorum."""
    kinds = (Kind.NO_QUORUM, Kind.WAITING)
    lasts = {
        fact.node: fact for kind in kinds[::-1] for fact in evidence.all(kind, from_s, until_s)
    }
    for node, last in lasts.items():
        ends = (Kind.QUORUM, Kind.SHUTDOWN, Kind.STOPPED, Kind.HALTED, Kind.FENCED)
        period = last.at_s, last.at_s + TOGETHER_S
        is_over = any(evidence.first(kind, *period, node=node) for kind in ends)
        is_joined = last.kind is Kind.WAITING and _has_company(evidence, last)
        is_leaving = evidence.first(Kind.SHUTDOWN, last.at_s - TOGETHER_S, last.at_s, node=node)
        if not (is_over or is_joined or is_leaving or _ignores_quorum(evidence, last)):
            yield _lost_quorum_chain(evidence, last)


def _ignores_quorum(evidence: Evidence, loss: Fact) -> bool:
    """Return whether the node has no-quorum-policy=ignore, as two nodes had without two_node."""
    site = evidence.site_at(loss.at_s)
    if site and site.options["no-quorum-policy"].is_("ignore"):
        return True
    period = loss.at_s + SLACK_S, loss.at_s + TOGETHER_S
    has_started = evidence.first(Kind.BEGUN, *period, node=loss.node, action="start")
    return bool(has_started or evidence.all(Kind.QUORUM_IGNORED))


def _has_company(evidence: Evidence, waiting: Fact) -> bool:
    """Return whether another node joined soon after Corosync was `waiting` for all."""
    joins = evidence.all(Kind.JOINED, waiting.at_s, waiting.at_s + TOGETHER_S)
    return any(join.node != join.line.node for join in joins)


def why_no_quorum(evidence: Evidence, at_s: float, node: str) -> Chain:
    """Return why `node` has no quorum at `at_s`; an empty chain if it has quorum."""
    last = evidence.before(Kind.NO_QUORUM, at_s, node=node)
    if not last or evidence.first(Kind.QUORUM, last.at_s, at_s, node=node):
        return Chain()
    return _lost_quorum_chain(evidence, last)


def _lost_quorum_chain(evidence: Evidence, last: Fact) -> Chain:
    """Return the chain of a node whose `last` report is that it has no quorum."""
    node = last.node
    kinds = (Kind.QUORUM, Kind.BOOTED, Kind.STARTING)
    times_s = (
        fact.at_s for kind in kinds for fact in evidence.all(kind, until_s=last.at_s, node=node)
    )
    since_s = max(times_s, default=0)
    first = evidence.first(last.kind, since_s, node=node) or last  # the scheduler repeats it
    fix = "Bring the other nodes back. `corosync-quorumtool -s` shows the votes."
    effect = logged(f"{node} had no quorum", first.line, fix).of(node)
    period = max(since_s, first.at_s - DETECTION_S), first.at_s + SLACK_S
    lost = _peers_still_gone(evidence, node, *period)
    if len(lost) == 1 and (cause := mistake(evidence, evidence.inputs.present, VOTES)):
        return effect.because(cause)
    lines = evidence.lines(node, *period)
    device = (line for line in lines if line.program == "corosync-qdevice" and line.is_complaint)
    if line := words.most_telling([*device]):
        return effect.because(words.quote_as_cause(evidence, line, "Check the quorum device."))
    if lost and lost[-1].kind is Kind.LOST:
        return replace(effect.because(why_lost(evidence, lost[-1])), intended=False)
    dropped = evidence.all(Kind.DROPPED, *period, node=node)
    if lost or dropped:
        last_loss = (lost or dropped)[-1]
        token = evidence.first(Kind.TOKEN_LOST, *period, node=node) or last_loss
        cause = why_cut(evidence, last_loss).because(network_complaint(evidence, token.at_s, node))
        return effect.because(cause or not_found(_log_to_fetch(evidence, node)))
    return effect.because(_why_never_joined(evidence, node, since_s, last.at_s + SLACK_S))


def _peers_still_gone(evidence: Evidence, node: str, from_s: float, until_s: float) -> list[Fact]:
    """Return the last loss of each peer that has not come back."""
    kinds = (Kind.LOST, Kind.OUT_OF_SIGHT)
    reports = (fact for kind in kinds for fact in evidence.all(kind, from_s, until_s))
    lasts = {fact.node: fact for fact in reports if fact.line.node == node != fact.node}
    still_gone = []
    for loss in lasts.values():
        joins = evidence.all(Kind.JOINED, loss.at_s + 0.001, until_s - SLACK_S, node=loss.node)
        if not any(join.line.node == node for join in joins):
            still_gone.append(loss)
    return still_gone


def _why_never_joined(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return why `node` has not met its peers since its start."""
    apart = mistake(evidence, evidence.inputs.present, APART)
    apart = apart or network_complaint(evidence, until_s + NOTICE_S, node)
    if waiting := evidence.first(Kind.WAITING, from_s, until_s, node=node):
        fix = (
            "Start the other nodes, and check Corosync's links to them. If they are really off, "
            "`pcs quorum unblock` lets this one go on."
        )
        text = f"Corosync on {node} waits for all members (wait_for_all)"
        return logged(text, waiting.line, fix).because(apart)
    return apart or not_found(_log_to_fetch(evidence, node))


def _log_to_fetch(evidence: Evidence, node: str) -> str:
    """Return the log that would show why `node` has lost its peers."""
    if not evidence.has("corosync", node):
        return f"the log of Corosync on {node}"
    has_others = evidence.has("corosync", *{*evidence.names.values()} - {node})
    return "the log of the switch" if has_others else "the journals of the other nodes"

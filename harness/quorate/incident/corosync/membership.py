"""Why a node left the cluster."""

from dataclasses import replace

from quorate.incident.chain import Chain, logged
from quorate.incident.corosync.misfires import misfire
from quorate.incident.corosync.paths import why_cut
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.node.complaints import (
    OF_MACHINE,
    SLOWING,
    deepest_complaint,
    network_complaint,
)
from quorate.incident.node.deaths import DUMP, death_of, last_words, pause_s, why_died, why_paused
from quorate.incident.spans import (
    DETECTION_S,
    LAST_S,
    NOTICE_S,
    RECOVERY_S,
    REPLY_S,
    SLACK_S,
    STANDING_S,
)


def node_losses(evidence: Evidence, from_s: float, until_s: float) -> list[Fact]:
    """Return each loss of a node once. Every daemon of every other node reports it."""
    reports = evidence.all(Kind.LOST, from_s, until_s)
    return [fact for fact in reports if fact is loss_of(evidence, fact.node, fact.at_s)]


def loss_of(evidence: Evidence, node: str, at_s: float) -> Fact | None:
    """Return the first report of a node's last loss."""
    if not (last := evidence.before(Kind.LOST, at_s, node=node)):
        return None
    return evidence.first(
        Kind.LOST, _member_since_s(evidence, node, last.at_s, DETECTION_S), node=node
    )


def _member_since_s(evidence: Evidence, node: str, at_s: float, within_s: float) -> float:
    """Return when `node` last joined before `at_s`, but no earlier than `within_s` before it."""
    joins = evidence.all(Kind.JOINED, at_s - within_s, at_s - SLACK_S, node=node)
    return joins[-1].at_s if joins else at_s - within_s


def why_lost(evidence: Evidence, loss: Fact) -> Chain:
    """Return the chain of a node that has left."""
    node, at_s = loss.node, loss.at_s
    from_s = _member_since_s(evidence, node, at_s, DETECTION_S)
    of_node = (
        _fault_behind_loss,
        _fencing_behind_loss,
        _crash_behind_loss,
        _death_behind_loss,
        _shutdown_behind_loss,
        pause_behind_loss,
        _misfire_behind_loss,
    )
    causes = (find(evidence, loss, from_s) for find in (*of_node, _cut_behind_loss, _quick_return))
    cause = next(filter(None, causes), None)
    effect = logged(f"{node} left the cluster", loss.line).of(node).with_effect(topic="loss")
    return effect.because(cause or _why_silent(evidence, loss, from_s))


def _fault_behind_loss(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """Return the fault of a test that accounts for `loss`.

    A fault under which the node must stay a member does not explain why it left.
    """
    from_s = _member_since_s(evidence, loss.node, loss.at_s, STANDING_S)
    return injected_fault(evidence, loss.node, from_s, loss.at_s)


def injected_fault(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return a chain if a test injected a fault in the period for which `node` may be fenced."""
    if fault := evidence.first(Kind.FAULT, from_s, until_s, node=node):
        return logged(f"the test injected a fault ({fault.detail})", fault.line, intended=True)
    return Chain()


def _fencing_behind_loss(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the fencing that came before `loss`, so that the loss is its effect."""
    token = evidence.first(Kind.TOKEN_LOST, from_s, loss.at_s) or loss
    request = evidence.first(Kind.FENCE_ASKED, from_s, token.at_s - 1, node=loss.node)
    done = request and evidence.first(Kind.FENCED, request.at_s, loss.at_s + LAST_S, node=loss.node)
    return logged(f"{loss.node} was fenced", done.line) if done else Chain()


def _crash_behind_loss(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the crash of the lost node's kernel. Only a crash kernel answers fence_kdump."""
    node, done = loss.node, evidence.first(Kind.FENCED, loss.at_s, node=loss.node)
    until_s = done.at_s + 1 if done else loss.at_s + RECOVERY_S
    heard = evidence.first(Kind.DUMPING, loss.at_s, until_s)
    if not heard or _death_behind_loss(evidence, loss, from_s):
        return Chain()
    text = f"the kernel of {node} crashed, and its crash kernel answered fence_kdump"
    earlier = deepest_complaint(evidence, node, from_s, loss.at_s, OF_MACHINE)
    return logged(text, heard.line).because(earlier).then(DUMP.format(node))


def _death_behind_loss(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the end of a daemon or of the kernel that accounts for `loss`."""
    death = death_of(evidence, loss.node, from_s, loss.at_s + SLACK_S)
    if not death:
        return Chain()
    if shutdown_of(evidence, loss.node, death.at_s - SLACK_S) and _is_clean(evidence, loss):
        return Chain()
    if evidence.first(Kind.TOKEN_LOST, from_s, death.at_s - 1, node=loss.node):
        return Chain()  # it was cut off before, and SBD or Pacemaker has drawn the conclusion
    return why_died(evidence, death)


def _is_clean(evidence: Evidence, loss: Fact) -> bool:
    """Return whether the node of `loss` left without being called unclean or being fenced."""
    kinds = (Kind.UNEXPECTED, Kind.UNCLEAN, Kind.FENCE_ASKED, Kind.FENCED)
    period = loss.at_s - SLACK_S, loss.at_s + DETECTION_S
    return not any(evidence.first(kind, *period, node=loss.node) for kind in kinds)


def shutdown_of(evidence: Evidence, node: str, at_s: float) -> Chain:
    """Return the order to stop the cluster on a node, if it still holds."""
    from_s = _member_since_s(evidence, node, at_s, STANDING_S / 2)
    order = evidence.first(Kind.SHUTDOWN, from_s, at_s + 1, node=node)
    return logged(f"{node} was shut down", order.line, intended=True) if order else Chain()


def _shutdown_behind_loss(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """Return the shutdown of the lost node, or the stop of its Corosync."""
    node = loss.node
    if order := shutdown_of(evidence, node, loss.at_s):
        return order
    if stop := evidence.before(Kind.STOPPED, loss.at_s, NOTICE_S, node=node):
        fix = "Stop Pacemaker before Corosync. Find out who stopped it: an update, or a script."
        return logged(
            f"Corosync on {node} was stopped", stop.line, fix, intended=_is_clean(evidence, loss)
        )
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S)
    at_s = (token or loss).at_s
    halt = evidence.first(Kind.HALTED, at_s - NOTICE_S, at_s, node=node)
    if not halt and not token:
        halt = evidence.before(Kind.LEFT, at_s, SLACK_S)
    if not halt:
        return Chain()
    if not token:
        return logged(f"{node} was shut down", halt.line, intended=True)
    fix = f"Stop the cluster on {node} before a reboot, and let its network go down after Corosync."
    return logged(f"{node} was shut down while it was a member", halt.line, fix)


def pause_behind_loss(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the pause of Corosync that led to a loss. It is logged when it is over."""
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S) or loss
    for fact in evidence.all(Kind.PAUSED, max(from_s, token.at_s - SLACK_S)):
        if fact.at_s - pause_s(fact) <= loss.at_s and fact.node in (loss.node, loss.line.node):
            return why_paused(evidence, fact)
    return Chain()


def _misfire_behind_loss(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the fencing of another node that hit the lost one."""
    return misfire(evidence, loss.node, from_s, loss.at_s - SLACK_S).cause


def _cut_behind_loss(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """Return the failure of the network that accounts for `loss`."""
    if not (cut := why_cut(evidence, loss)):
        return cut
    link, witness = cut.links[0], loss.line.node
    if ring := mistake(evidence, evidence.inputs.present, "one-ring rings-on-one-network"):
        alone = link._replace(text=f"{link.text}, and Corosync has no other")
        cut = Chain((alone,), cut.advice + ring.advice)
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S, node=witness) or loss
    return cut.because(network_complaint(evidence, min(token.at_s, cut.begin_s), *link.about))


def _quick_return(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """Return a chain if the node of `loss` came back without a boot: it was cut off or frozen."""
    node, witness = loss.node, loss.line.node
    back = evidence.first(Kind.MERGED, loss.at_s, loss.at_s + REPLY_S, node=witness)
    if not back and evidence.lines(node, until_s=loss.at_s):
        back = evidence.first(Kind.MERGED, loss.at_s, loss.at_s + DETECTION_S, node=node)
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S, node=witness)
    token = token or evidence.before(Kind.DROPPED, loss.at_s, SLACK_S, node=witness)
    if not (back and token):
        return Chain()
    restarts = (Kind.BOOTED, Kind.STARTING, Kind.FENCED)
    if any(evidence.before(kind, back.at_s, DETECTION_S, node=node) for kind in restarts):
        return Chain()
    text = f"it was cut off or frozen, and answered again after {back.at_s - token.at_s:.0f} s"
    fix = f"Check the network and the load of {node}, or raise the `token`."
    cause = deepest_complaint(evidence, node, token.at_s - LAST_S, back.at_s + SLACK_S, SLOWING)
    return logged(text, back.line, fix).because(
        cause or network_complaint(evidence, token.at_s, node, witness)
    )


def _why_silent(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return what the lost node logged last, or else what the witness saw of its own link."""
    token = evidence.first(Kind.TOKEN_LOST, from_s, loss.at_s, node=loss.line.node)
    farewell = last_words(evidence, loss.node, loss.at_s)
    if farewell or not token or evidence.lines(loss.node, until_s=loss.at_s):
        return farewell
    seen = network_complaint(evidence, token.at_s, token.node)
    return replace(seen, fetch=farewell.fetch) if seen else farewell

"""Why a node left the cluster, or lost the quorum."""

from dataclasses import replace

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.line import WARNING
from quorate.incident.messages import Fact, Kind
from quorate.incident.misfires import misfire
from quorate.incident.mistakes import mistake

DETECTION_S = 90.0
"""From a failure until the node is lost: token and consensus of the slowest usual cluster."""


def losses(evidence: Evidence, from_s: float, until_s: float) -> list[Fact]:
    """Return each loss of a node once. Every daemon of every other node reports it."""
    found = evidence.all(Kind.LOST, from_s, until_s)
    return [fact for fact in found if fact is loss_of(evidence, fact.node, fact.at_s)]


def loss_of(evidence: Evidence, node: str, at_s: float) -> Fact | None:
    """Return the first report of a node's last loss."""
    if not (last := evidence.before(Kind.LOST, at_s, node=node)):
        return None
    return evidence.first(Kind.LOST, _since_s(evidence, node, last.at_s, DETECTION_S), node=node)


def _since_s(evidence: Evidence, node: str, at_s: float, within_s: float) -> float:
    joins = evidence.all(Kind.JOINED, at_s - within_s, at_s - SLACK_S, node=node)
    return joins[-1].at_s if joins else at_s - within_s


def why_lost(evidence: Evidence, loss: Fact) -> Chain:
    """Return the chain of a node that has left."""
    node, at_s = loss.node, loss.at_s
    from_s = _since_s(evidence, node, at_s, DETECTION_S)
    for find in (_fault, _failure, _shutdown, pause, _misfire, _split, _quick_return):
        if cause := find(evidence, loss, from_s):
            break
    else:
        cause = _silence(evidence, loss)
    return logged(f"{node} left the cluster", loss.line).because(cause)


def _fault(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """A fault under which the node must stay a member does not explain why it left."""
    from_s = _since_s(evidence, loss.node, loss.at_s, 3600)
    if fault := evidence.first(Kind.FAULT, from_s, loss.at_s, node=loss.node):
        return logged(f"the test injected a fault ({fault.detail})", fault.line, intended=True)
    return Chain()


def _failure(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    for kind in (Kind.DIED, Kind.CRASHED):
        if fact := evidence.first(kind, from_s, loss.at_s + SLACK_S, node=loss.node):
            return why_died(evidence, fact)
    killed = evidence.first(Kind.KILLED, from_s, loss.at_s, node=loss.node, resource="corosync")
    return why_died(evidence, killed) if killed else Chain()


def why_died(evidence: Evidence, death: Fact) -> Chain:
    """Return the chain of a daemon or a kernel that has ended. Pacemaker ends with Corosync."""
    node, at_s = death.node, death.at_s
    death = evidence.before(Kind.DIED, at_s, 10, node=node, resource="corosync") or death
    name = death.resource or death.line.program
    fix = f"Find out what ended {name} on {node}; look for a core dump."
    effect = logged(f"{name} on {node} died" if death.resource else f"{node} was reset", death.line)
    if killed := evidence.before(Kind.KILLED, at_s, 30, node=node, resource=name[:15]):
        memory = f"Give {node} more memory, and protect {name} with OOMScoreAdjust=-1000."
        fix = fix if "segfault" in killed.line.text else memory
        return effect.because(words.quoted(evidence, killed.line, fix))
    if name == "sbd" and (complaint := _sbd(evidence, node, at_s)):
        return effect.because(complaint)
    if death.kind is Kind.CRASHED:
        return effect.because(words.quoted(evidence, death.line, f"Read the crash dump of {node}."))
    return logged(f'{effect.links[0].text} ("{words.safe(evidence, death.line)}")', death.line, fix)


def _sbd(evidence: Evidence, node: str, at_s: float) -> Chain:
    lines = evidence.lines(node, at_s - 30, at_s)
    first = next((each for each in lines if each.program == "sbd" and each.level <= WARNING), None)
    fix = f"Check the disks of SBD on {node}, and its timeouts."
    return words.quoted(evidence, first, fix) if first else Chain()


def shutdown_of(evidence: Evidence, node: str, at_s: float) -> Chain:
    """Return the order to stop the cluster on a node, if it still holds."""
    order = evidence.first(Kind.SHUTDOWN, _since_s(evidence, node, at_s, 1800), at_s + 1, node=node)
    return logged(f"{node} was shut down", order.line, intended=True) if order else Chain()


def _shutdown(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    return shutdown_of(evidence, loss.node, loss.at_s)


def pause(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Return the pause of Corosync that led to a loss. It is logged when it is over."""
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S) or loss
    for fact in evidence.all(Kind.PAUSED, max(from_s, token.at_s - SLACK_S)):
        length_s = int(fact.detail[:12]) / 1000
        if fact.at_s - length_s <= loss.at_s and fact.node in (loss.node, loss.line.node):
            text = f"Corosync on {fact.node} got no CPU for {length_s:.1f} s"
            fix = f"Find out what froze {fact.node} (snapshot, swap, load), or raise the `token`."
            return logged(text, fact.line, fix)
    return Chain()


def _misfire(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    return misfire(evidence, loss.node, from_s, loss.at_s - SLACK_S).cause


def _split(evidence: Evidence, loss: Fact, from_s: float) -> Chain:
    """Both sides have lost each other, so both were running."""
    node, other, until_s = loss.node, loss.line.node, loss.at_s + SLACK_S
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S, node=other) or loss
    from_s = max(from_s, token.at_s - 15)
    mirrored = [
        f for f in evidence.all(Kind.LOST, from_s, until_s, node=other) if f.line.node == node
    ]
    mirrored += evidence.all(Kind.TOKEN_LOST, token.at_s - SLACK_S, until_s, node=node)
    if not mirrored or node == other:
        return Chain()
    text = (
        f"the network between {' and '.join(sorted((node, other)))} failed while both were running"
    )
    fix = "Check the switches, cables and firewalls of Corosync's links."
    split = logged(text, mirrored[0].line, fix)
    if ring := mistake(evidence, evidence.inputs.present, "one-ring rings-on-one-network"):
        split = logged(f"{text}, and Corosync has no other", mirrored[0].line, f"{fix} {ring.fix}")
    down = evidence.all(Kind.INTERFACE_DOWN, from_s, token.at_s)
    down = [fact for fact in down if fact.node in (node, other)]
    return split.because(words.quoted(evidence, down[0].line)) if down else split


def _quick_return(evidence: Evidence, loss: Fact, _from_s: float) -> Chain:
    """It fell silent, and is back before a fencing or a boot could be over."""
    node, witness = loss.node, loss.line.node
    back = evidence.first(Kind.MERGED, loss.at_s, loss.at_s + 10, node=witness)
    token = evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S, node=witness)
    if not (back and token) or any(
        evidence.before(kind, back.at_s, DETECTION_S, node=node)
        for kind in (Kind.BOOTED, Kind.FENCED)
    ):
        return Chain()
    text = f"it was cut off or frozen, and answered again after {back.at_s - token.at_s:.0f} s"
    return logged(
        text, back.line, f"Check the network and the load of {node}, or raise the `token`."
    )


def _silence(evidence: Evidence, loss: Fact) -> Chain:
    """A log that just ends does not tell a power cut from a crash, or from lines never synced."""
    node = loss.node
    if complaint := _sbd(evidence, node, loss.at_s):
        return complaint
    if not evidence.lines(node, until_s=loss.at_s):
        return not_found(f"the journal of {node} from before that")
    return not_found(
        f"the event log of the BMC or hypervisor of {node}: its own log gives no reason, as after "
        "a power cut, a reset or a hang"
    )


def why_no_quorum(evidence: Evidence, at_s: float, node: str) -> Chain:
    """Return the chain of a node that has no quorum at a moment, or nothing if it has one."""
    last = evidence.before(Kind.NO_QUORUM, at_s, node=node)
    if not last or evidence.first(Kind.QUORUM, last.at_s, at_s, node=node):
        return Chain()
    fix = "Bring the other nodes back. `corosync-quorumtool -s` shows the votes."
    effect = logged(f"{node} had no quorum", last.line, fix)
    reports = evidence.all(Kind.LOST, last.at_s - DETECTION_S, last.at_s + SLACK_S)
    lost = {fact.node: fact for fact in reports if fact.line.node == node != fact.node}
    votes = "expected-votes-wrong survivor-has-no-quorum"
    if len(lost) == 1 and (cause := mistake(evidence, evidence.inputs.present, votes)):
        return effect.because(cause)
    lines = evidence.lines(node, last.at_s - DETECTION_S, last.at_s + SLACK_S)
    device = (line for line in lines if line.program == "corosync-qdevice" and line.is_complaint)
    if line := words.most_telling([*device]):
        return effect.because(words.quoted(evidence, line, "Check the quorum device."))
    if lost:
        return replace(effect.because(why_lost(evidence, [*lost.values()][-1])), intended=False)
    if waiting := [line for line in lines if "Waiting for all cluster members" in line.text]:
        return effect.because(words.quoted(evidence, waiting[-1]))
    return effect.because(not_found(f"the log of Corosync on {node}"))

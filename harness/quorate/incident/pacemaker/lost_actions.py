"""An action that the DC sent to a controller which had just ended, and for which it then waited."""

from collections.abc import Iterator

from quorate.incident.chain import Chain, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.spans import NOTICE_S, OPERATION_S, REPLY_S, SLACK_S

FIX = (
    "Wait: the DC gives that action up after its timeout and `cluster-delay`. "
    "Switch maintenance mode on before you restart a daemon of Pacemaker."
)


def lost_actions(evidence: Evidence, from_s: float, until_s: float) -> Iterator[Chain]:
    """Yield the chain of each action for which the DC waited long, though no node had received it.

    The scheduler can still take a node for online when its controller has ended. The DC begins no
    other transition meanwhile, and does not let the new controller join.
    """
    for ending in evidence.all(Kind.UNEXPECTED, from_s, until_s):
        sent = _first_action_after(evidence, ending)
        if not sent:
            continue
        has_rejoined = evidence.first(Kind.ACCEPTED, ending.at_s, sent.at_s, node=sent.node)
        if has_rejoined:
            continue
        end_s = _end_of_wait_s(evidence, sent)
        waited_s = end_s - sent.at_s
        if waited_s < NOTICE_S or not _never_arrived(evidence, sent, end_s):
            continue
        text = f"Pacemaker could begin no recovery for {waited_s:.0f} s"
        effect = logged(text, sent.line).of(sent.node)
        action = f"the {sent.action} of {sent.resource}"
        cause = f"{sent.line.node} sent {action} to {sent.node}, whose controller had just ended"
        yield effect.because(logged(cause, ending.line, FIX))


def _first_action_after(evidence: Evidence, ending: Fact) -> Fact | None:
    """Return the first action that the DC sent to a node soon after its controller's `ending`."""
    begun = evidence.all(Kind.BEGUN, ending.at_s, ending.at_s + REPLY_S, node=ending.node)
    return next((fact for fact in begun if fact.line.node == ending.line.node), None)


def _end_of_wait_s(evidence: Evidence, sent: Fact) -> float:
    """Return when Pacemaker went on after the action `sent`, or else when the DC's log ends."""
    latest_s = sent.at_s + OPERATION_S
    last_line = evidence.lines(sent.line.node, sent.at_s, latest_s)[-1]
    # With whole seconds, the transition of this action may seem to follow it.
    next_transitions = evidence.all(Kind.TRANSITION, sent.at_s + SLACK_S, latest_s)
    completions = evidence.all(Kind.COMPLETE, sent.at_s, latest_s)
    return min([last_line.at_s, *(fact.at_s for fact in (*next_transitions, *completions))])


def _never_arrived(evidence: Evidence, sent: Fact, until_s: float) -> bool:
    """Return whether the log of the node shows that it did not begin `sent` before `until_s`."""
    lines = evidence.lines(sent.node, sent.at_s, until_s)
    if not any(line.program == "pacemaker-controld" for line in lines):
        return False
    from_s = sent.at_s - SLACK_S
    begun = evidence.all(Kind.BEGUN, from_s, until_s, node=sent.node, resource=sent.resource)
    return all(fact.line.node != sent.node for fact in begun)

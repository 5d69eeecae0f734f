"""What the logs do not show."""

from collections.abc import Iterator

from quorate.incident.course import steps_taken
from quorate.incident.evidence import Evidence
from quorate.incident.incidents import Incident
from quorate.incident.line import STACK
from quorate.incident.messages import Kind
from quorate.incident.node.boots import is_announced
from quorate.incident.pacemaker.moves import planned_moves, why_planned
from quorate.incident.read.periods import Periods
from quorate.incident.read.times import moment
from quorate.site.site import short
from quorate.text import named


def missing_for_incident(evidence: Evidence, incident: Incident, periods: Periods) -> Iterator[str]:
    """Yield a sentence for each log, clock or input that `incident` lacks."""
    for node in sorted({fact.node for fact in evidence.facts}):
        if not (lines := evidence.lines(node, until_s=incident.until_s)):
            yield f"The logs of {node} from before {moment(incident.until_s) or 'the incident'}."
        elif all(line.program.startswith(STACK) or "(" in line.program for line in lines):
            yield f"The journal of {node}, with the words of its kernel and services."
    hosts = sorted({short(host) for host in evidence.names})
    apart = [host for host in hosts if not periods.clocks.is_compared(host)]
    if len(hosts) > 1 and apart:
        yield f"Whether the clock of {named(apart)} is right: no other log has the same events."
    transition = evidence.before(Kind.TRANSITION, incident.until_s)
    if not any(log.has_stack for log in periods.logs):
        return
    if not (transition or evidence.has_scheduler):
        yield "The decisions of the scheduler: only the DC logs them."
    elif not evidence.input_of(transition):
        yield "The scheduler's inputs, with the constraints: /var/lib/pacemaker/pengine of the DC."


def unseen_shutdowns(evidence: Evidence, from_s: float, until_s: float) -> Iterator[str]:
    """Yield the doubt about quiet logs that begin with a boot, or end within a step."""
    for boot in evidence.all(Kind.BOOTED, from_s, until_s, detail="Linux"):
        if not is_announced(evidence, boot):
            yield f"Whether {boot.node} was shut down before its boot: add its earlier journal."
            return
    taken = [step for step in steps_taken(evidence, from_s, until_s) if step.what != "resync"]
    if taken and (last := taken[-1]).result == "unknown":
        yield f"The result of the {last.what} of {last.subject}: add a later log of {last.node}."


def unseen_orders(evidence: Evidence, from_s: float, until_s: float) -> Iterator[str]:
    """Yield the doubt about logs without an incident, if they have a move without a reason."""
    for move in planned_moves(evidence, from_s, until_s):
        site = evidence.input_of(evidence.before(Kind.TRANSITION, move.at_s + 1))
        if not (site or evidence.is_fence_device(move) or why_planned(evidence, move)):
            yield "Whether each move was ordered: add /var/lib/pacemaker/pengine of the DC."
            return

"""What happened first in an incident. It need not be a cause: a move only shows a bad stop."""

from collections.abc import Sequence

from quorate.incident import words
from quorate.incident.chain import Link
from quorate.incident.course import Step
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Kind
from quorate.incident.pacemaker.moves import attribute_change_chain, changed_attribute, why_planned
from quorate.incident.spans import OPERATION_S


def first_event(evidence: Evidence, link: Link, steps: Sequence[Step]) -> Link:
    """Return `link`, the earliest of all chains, or what started the step in which it came."""
    at_s = link.at_s or 0
    step = next((step for step in steps if step.from_s < at_s), None)
    if step and step.what == "detection":
        signs = (
            evidence.first(kind, step.from_s, at_s) for kind in (Kind.LINK_DOWN, Kind.TOKEN_LOST)
        )
        return next(
            (words.quote_as_cause(evidence, sign.line).links[0] for sign in signs if sign), link
        )
    if step:
        plan = evidence.before(Kind.PLANNED, step.from_s, OPERATION_S, resource=step.subject)
    else:
        plan = evidence.first(Kind.PLANNED, at_s, at_s)
    if not plan or plan.at_s > at_s or (not step and plan.line.place != link.place):
        return link
    if change := changed_attribute(evidence, plan):
        return attribute_change_chain(evidence, change).links[0]
    text = f"the scheduler decided to {plan.action.lower()} {plan.resource}"
    if reason := why_planned(evidence, plan):
        text = f"{text}, because {reason}"
    return Link(text, plan.line.place, plan.at_s)

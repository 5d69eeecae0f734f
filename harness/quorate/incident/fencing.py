"""Why a node was fenced, why it was not, and why that took long."""

import re

from quorate.incident import words
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.evidence import SLACK_S, Evidence
from quorate.incident.membership import (
    loss_of,
    losses,
    shutdown_of,
    why_died,
    why_lost,
    why_no_quorum,
)
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.operations import CHECK_DEVICE, failures, why_failed
from quorate.site.read.cib import Value
from quorate.site.rules.catalogue import RULES

CONTROLLER = ("pacemaker-controld", "crmd", "")
NO_DEVICE = "fence-device-missing fence-device-stopped fence-device-banned fence-level-broken"
LONGEST_S = 900.0
"""From the decision to the result of a fencing."""


def why_fenced(evidence: Evidence, fencing: Fact) -> Chain:
    """Return the chain of a fencing that was done, or only decided."""
    node = fencing.node
    text = f"{node} was fenced" if fencing.kind is Kind.FENCED else f"{node} had to be fenced"
    return logged(text, fencing.line).because(_why_decided(evidence, fencing))


def decision_of(evidence: Evidence, fencing: Fact) -> Fact | None:
    """Return the scheduler's first reason since the node was last fenced."""
    earlier = evidence.all(Kind.FENCED, until_s=fencing.at_s - 5 * SLACK_S, node=fencing.node)
    from_s = max([fencing.at_s - LONGEST_S, *(fact.at_s + SLACK_S for fact in earlier)])
    return evidence.first(Kind.UNCLEAN, from_s, fencing.at_s + SLACK_S, node=fencing.node)


def _why_decided(evidence: Evidence, fencing: Fact) -> Chain:
    node, decision = fencing.node, decision_of(evidence, fencing)
    request = evidence.before(Kind.FENCE_ASKED, fencing.at_s, LONGEST_S, node=node) or fencing
    at_s = min(request.at_s, (decision or request).at_s)
    if failure := _failure(evidence, node, at_s, decision):
        return why_failed(evidence, failure)
    loss = loss_of(evidence, node, at_s)
    is_lost = loss and (decision or at_s - loss.at_s < 60) and at_s - loss.at_s < LONGEST_S
    if loss and is_lost and not evidence.first(Kind.FENCED, loss.at_s, at_s - SLACK_S, node=node):
        return why_lost(evidence, loss)
    if request.kind is not Kind.UNCLEAN and request.detail not in CONTROLLER:
        fix = f"Find out who ran {request.detail}: the administrator, DLM or a handler of DRBD."
        return logged(f"{request.detail} asked for it", request.line, fix)
    if death := evidence.before(Kind.DIED, at_s, 60, node=node):
        return why_died(evidence, death)
    return _reason(evidence, decision) if decision else not_found("the log of the DC")


def _failure(evidence: Evidence, node: str, at_s: float, decision: Fact | None) -> Fact | None:
    """Return the failed operation. A DC that is fenced may have lost its reason with its log."""
    if decision and (named := re.match(r"([^\s:]+)\S* failed there", decision.detail)):
        found = failures(evidence, 0, at_s + SLACK_S, node=node, resource=named[1])
        found = found or [Fact(Kind.FAILED, decision.line, node, named[1], "operation")]
    else:
        found = failures(evidence, at_s - 60, at_s, node=node, action="stop")
    return found[-1] if found else None


def _reason(evidence: Evidence, decision: Fact) -> Chain:
    node, line = decision.node, decision.line
    if "no longer part" in decision.detail:
        return why_lost(evidence, decision)
    if "not been seen" in decision.detail:
        fix = f"Start the cluster on all nodes together, and check Corosync's links to {node}."
        return logged(f"{node} had not joined when the cluster started", line, fix)
    if "quorum" in decision.detail and (cause := why_no_quorum(evidence, line.at_s, node)):
        return cause
    reason = logged(f'the scheduler found "{words.safe(evidence, line, decision.detail)}"', line)
    return reason.because(not_found(f"the journal of {node}"))


def why_not_fenced(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return why the fencing of a node failed or was never tried; nothing if no line says so."""
    refusal = evidence.first(Kind.NOT_FENCED, from_s, until_s, node=node)
    if attempt := evidence.first(Kind.DEVICE_FAILED, from_s, until_s, node=node):
        text = f"the fencing of {node} through {attempt.resource} failed"
        effect = logged(text, attempt.line, CHECK_DEVICE.format(attempt.resource))
        return effect.because(_why_device_failed(evidence, attempt))
    if refusal:
        result = words.safe(evidence, refusal.line, refusal.detail)
        result = re.sub(r"(?i)^error(?: occurred)? \((.*)\)$", r"\1", result)
        effect = logged(f"the fencing of {node} failed ({result})", refusal.line)
        return effect.because(_why_refused(evidence, refusal))
    decision = evidence.first(Kind.UNCLEAN, from_s, until_s, node=node)
    if not decision or evidence.first(Kind.FENCE_ASKED, from_s, until_s, node=node):
        return Chain()
    cause = why_no_quorum(evidence, decision.at_s, decision.line.node)
    cause = cause or mistake(evidence, evidence.site_at(decision.at_s), "fencing-off")
    cause = cause or mistake(evidence, evidence.site_at(decision.at_s), NO_DEVICE, node)
    return cause and logged(f"{node} could not be fenced", decision.line).because(cause)


def _why_device_failed(evidence: Evidence, attempt: Fact) -> Chain:
    request = evidence.before(Kind.FENCE_ASKED, attempt.at_s - 0.001, LONGEST_S, node=attempt.node)
    from_s = (request.at_s if request else attempt.at_s - 60) - 1
    if line := words.most_telling(words.about(evidence, attempt, from_s, attempt.at_s + 1)):
        return words.quoted(evidence, line)
    if re.search(r"(?i)timed out|timer expired", attempt.detail):
        site = evidence.site_at(attempt.at_s)
        slow = mistake(evidence, site, "fence-delay-too-long", attempt.resource)
        return logged("its agent timed out", attempt.line).because(slow)
    return not_found(f"the output of the agent of {attempt.resource}, with verbose=1")


def _why_refused(evidence: Evidence, refusal: Fact) -> Chain:
    """No device was tried, or the node that tried one has left no log."""
    node = refusal.node
    if not re.search("No (such|fence) device", refusal.detail):
        return not_found("the log of the node that ran the fence agent")
    if cause := mistake(evidence, evidence.site_at(refusal.at_s), NO_DEVICE, node):
        return cause
    if broken := [*filter(evidence.is_fence_device, failures(evidence, 0, refusal.at_s))]:
        return why_failed(evidence, broken[-1])
    fix = f"Give {node} a fence device, with that name in pcmk_host_list or pcmk_host_map."
    return logged(f"no fence device was available for {node}", refusal.line, fix)


def fencing_is_off(evidence: Evidence, until_s: float) -> Chain:
    """Return a link if a node was lost without warning, and the cluster went on without fencing."""
    for loss in losses(evidence, 0, until_s):
        kinds = (Kind.UNCLEAN, Kind.FENCE_ASKED, Kind.FENCED)
        if shutdown_of(evidence, loss.node, loss.at_s) or any(map(evidence.all, kinds)):
            continue
        if cause := mistake(evidence, evidence.site_at(loss.at_s), "fencing-off"):
            return cause
        for plan in evidence.all(Kind.PLANNED, loss.at_s, loss.at_s + 30):
            if plan.action in ("Start", "Promote") and plan.node != loss.node and not plan.detail:
                text = f"{plan.node} took over from {loss.node} without fencing it"
                return logged(text, plan.line, RULES["fencing-off"].instead)
    return Chain()


def why_late(evidence: Evidence, fencing: Fact, from_s: float) -> Chain:
    """Return a failed attempt before a fencing, or a delay that was most of its time."""
    node, until_s = fencing.node, fencing.at_s
    if failed := why_not_fenced(evidence, node, from_s, until_s):
        return failed
    request = evidence.first(Kind.FENCE_ASKED, from_s, until_s, node=node) or fencing
    for delay in evidence.all(Kind.FENCE_DELAYED, from_s, until_s, node=node):
        delay_s = Value("delay", delay.detail, delay.line.place).seconds()
        if 2 * delay_s >= until_s - request.at_s:
            setting = (
                f"the delay of {delay.resource}" if delay.resource else "the watchdog's timeout"
            )
            text = f"the fencing of {node} waited {delay_s:g} s for {setting}"
            return logged(text, delay.line, f"Shorten {setting}, or allow for it in the limit.")
    return Chain()

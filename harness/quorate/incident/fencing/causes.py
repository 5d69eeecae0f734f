"""Why a node was fenced, why it was not, and why that took long."""

import re

from quorate.incident import words
from quorate.incident.advice import check_fence_device
from quorate.incident.chain import Chain, logged, not_found
from quorate.incident.corosync.membership import (
    injected_fault,
    loss_of,
    node_losses,
    shutdown_of,
    why_lost,
)
from quorate.incident.corosync.quorum import why_no_quorum
from quorate.incident.drbd.losses import why_handler_was_called
from quorate.incident.evidence import Evidence
from quorate.incident.fencing.reasons import other_reason, stated_reason
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import fix_of, mistake
from quorate.incident.node.deaths import death_of, why_died
from quorate.incident.resources.operations import failures, why_failed
from quorate.incident.spans import (
    DETECTION_S,
    LAST_S,
    NOTICE_S,
    RECHECK_S,
    RECOVERY_S,
    REPLY_S,
    SLACK_S,
    STEP_S,
)
from quorate.site.read.cib import Value
from quorate.site.rules.catalogue import RULES

CONTROLLER = ("pacemaker-controld", "crmd", "pacemaker-fenced", "stonith-ng", "")
"""Clients that ask for nobody else. A fencer is one when it passes on the request of a DC."""
NO_DEVICE = "fence-device-missing fence-device-stopped fence-device-banned fence-level-broken"


def why_fenced(evidence: Evidence, fencing: Fact) -> Chain:
    """Return the chain of a fencing that was done, or only decided."""
    node = fencing.node
    text = f"{node} was fenced" if fencing.kind is Kind.FENCED else f"{node} had to be fenced"
    return logged(text, fencing.line).of(node).because(_why_decided(evidence, fencing))


def decision_of(evidence: Evidence, fencing: Fact) -> Fact | None:
    """Return the scheduler's first decision for `fencing` since that node was last fenced."""
    earlier = evidence.all(Kind.FENCED, until_s=fencing.at_s - REPLY_S, node=fencing.node)
    from_s = max([fencing.at_s - RECHECK_S, *(fact.at_s + SLACK_S for fact in earlier)])
    decisions = evidence.all(Kind.UNCLEAN, from_s, fencing.at_s + SLACK_S, node=fencing.node)
    return min(
        decisions, key=lambda fact: not fact.detail or "thought to be" in fact.detail, default=None
    )


def _why_decided(evidence: Evidence, fencing: Fact) -> Chain:
    """Return why the cluster or a client has decided on `fencing`."""
    node, decision = fencing.node, decision_of(evidence, fencing)
    request = evidence.before(Kind.FENCE_ASKED, fencing.at_s, RECHECK_S, node=node) or fencing
    at_s = min(request.at_s, (decision or request).at_s)
    loss = loss_of(evidence, node, at_s)
    if loss and _is_loss_over(evidence, loss, at_s, RECHECK_S if decision else LAST_S):
        loss = None
    client = _foreign_request(request, fencing)
    is_first = not (decision and decision.at_s < request.at_s - SLACK_S)
    token = loss and evidence.before(Kind.TOKEN_LOST, loss.at_s, DETECTION_S)
    if client and is_first and not (loss and (token or loss).at_s < request.at_s):
        return _why_asked(evidence, client)
    if failure := _failure_behind_fencing(evidence, node, at_s, decision):
        return why_failed(evidence, failure)
    if decision and (stated := stated_reason(evidence, decision)):
        return stated
    if loss and not ((lost := why_lost(evidence, loss)).intended and client):
        return lost
    if client:
        return _why_asked(evidence, client)
    if death := death_of(evidence, node, at_s - LAST_S, at_s + SLACK_S):
        return why_died(evidence, death)
    wanted = "the scheduler's inputs, pe-warn-*" if evidence.has_scheduler else "the log of the DC"
    return other_reason(evidence, decision) if decision else not_found(wanted)


def _is_loss_over(evidence: Evidence, loss: Fact, at_s: float, lasts_s: float) -> bool:
    """Return whether `loss` is older than `lasts_s` at `at_s`, or its node is fenced or back."""
    return bool(
        at_s - loss.at_s >= lasts_s
        or evidence.first(Kind.FENCED, loss.at_s, at_s - SLACK_S, node=loss.node)
        or evidence.first(Kind.JOINED, loss.at_s + SLACK_S, at_s - LAST_S, node=loss.node)
    )


def _foreign_request(*facts: Fact) -> Fact | None:
    """Return the first of `facts` in which a program other than Pacemaker asks for a fencing."""
    return next(
        (fact for fact in facts if fact.kind is not Kind.UNCLEAN and fact.detail not in CONTROLLER),
        None,
    )


def _why_asked(evidence: Evidence, request: Fact) -> Chain:
    """Return the chain of a `request` for a fencing that did not come from the scheduler."""
    if fault := injected_fault(
        evidence, request.node, request.at_s - STEP_S, request.at_s + SLACK_S
    ):
        return fault
    fix = f"Find out who ran {request.detail}: the administrator, DLM or a handler of DRBD."
    effect = logged(f"{request.detail} asked for it", request.line, fix)
    handlers = evidence.all(Kind.HANDLER, request.at_s - NOTICE_S, request.at_s + 1)
    callers = [handler for handler in handlers if handler.node != request.node]
    return effect.because(why_handler_was_called(evidence, callers[0])) if callers else effect


def _failure_behind_fencing(
    evidence: Evidence, node: str, at_s: float, decision: Fact | None
) -> Fact | None:
    """Return the failed operation. A DC that is fenced may have lost its reason with its log."""
    reason = decision.detail if decision else ""
    if decision and (named := re.match(r"([^\s:]+)\S* failed there", reason)):
        candidates = failures(evidence, 0, at_s + SLACK_S, node=node, resource=named[1])
        candidates = candidates or [Fact(Kind.FAILED, decision.line, node, named[1], "operation")]
    elif re.search(r"unrecoverable|(?:container|guest).* (?:failed|unclean)", reason):
        recent = failures(evidence, at_s - RECOVERY_S, at_s + SLACK_S)  # of its connection or VM
        candidates = [fact for fact in recent if fact.resource == node] or recent
    else:
        candidates = failures(evidence, at_s - LAST_S, at_s + SLACK_S, node=node, action="stop")
        if not candidates and "resource failure" in reason:
            candidates = failures(evidence, 0, at_s + SLACK_S, node=node)
    return candidates[-1] if candidates else None


def why_not_fenced(evidence: Evidence, node: str, from_s: float, until_s: float) -> Chain:
    """Return why the fencing of a node failed or was never tried; nothing if no line says so."""
    cause = _why_no_attempt_succeeded(evidence, node, from_s, until_s)
    if not (last := evidence.first(Kind.FENCING_GIVEN_UP, from_s, until_s, node=node)):
        return cause
    text = f"Pacemaker gave up the fencing of {node} after {last.detail} attempts"
    fix = fix_of(evidence, "fencing-gives-up")
    return logged(text, last.line).of(node).because(cause).with_fix(fix).then(cause.advice)


def _why_no_attempt_succeeded(
    evidence: Evidence, node: str, from_s: float, until_s: float
) -> Chain:
    """Return why each attempt to fence `node` has failed, or why none was made."""
    refusal = evidence.first(Kind.NOT_FENCED, from_s, until_s, node=node)
    attempts = evidence.all(Kind.DEVICE_FAILED, from_s, until_s, node=node)
    if attempt := next((fact for fact in attempts if not _is_kdump(evidence, fact)), None):
        text = f"the fencing of {node} through {attempt.resource} failed"
        effect = logged(text, attempt.line, check_fence_device(attempt.resource)).of(node)
        return effect.because(_why_device_failed(evidence, attempt))
    if refusal:
        result = words.safe_text(evidence, refusal.line, refusal.detail)
        result = re.sub(r"(?i)^error(?: occurred)? \((.*)\)$", r"\1", result)
        effect = logged(f"the fencing of {node} failed ({result})", refusal.line).of(node)
        if attempts:
            fix = f"Give {node} a second fencing level with a device that cuts its power."
            text = "fence_kdump saw no crash, and no other device was tried"
            return effect.because(logged(text, attempts[0].line, fix))
        return effect.because(_why_refused(evidence, refusal))
    decision = evidence.first(Kind.UNCLEAN, from_s, until_s, node=node)
    if not decision or evidence.first(Kind.FENCE_ASKED, from_s, until_s, node=node):
        return Chain()
    cause = why_no_quorum(evidence, decision.at_s, decision.line.node)
    cause = cause or mistake(evidence, evidence.site_at(decision.at_s), "fencing-off")
    cause = cause or mistake(evidence, evidence.site_at(decision.at_s), NO_DEVICE, node)
    return cause and logged(f"{node} could not be fenced", decision.line).of(node).because(cause)


def _is_kdump(evidence: Evidence, attempt: Fact) -> bool:
    """Return whether `attempt` is of fence_kdump, whose timeout only says that it saw no crash."""
    site = evidence.site_at(attempt.at_s)
    if site and (device := site.cib.resources.get(attempt.resource)):
        return device.type == "fence_kdump"
    last = evidence.lines(attempt.line.node, attempt.at_s - 1, attempt.at_s)
    return "kdump" in attempt.resource or any(line.program == "fence_kdump" for line in last)


def _why_device_failed(evidence: Evidence, attempt: Fact) -> Chain:
    """Return what the fence agent said about its failed `attempt`."""
    request = evidence.before(Kind.FENCE_ASKED, attempt.at_s - 0.001, RECHECK_S, node=attempt.node)
    from_s = (request.at_s if request else attempt.at_s - LAST_S) - 1
    if line := words.most_telling(
        words.complaints_about(evidence, attempt, from_s, attempt.at_s + 1)
    ):
        return words.quote_as_cause(evidence, line)
    if re.search(r"(?i)timed out|timer expired", attempt.detail):
        site = evidence.site_at(attempt.at_s)
        slow = mistake(evidence, site, "fence-delay-too-long", attempt.resource)
        return logged("its agent timed out", attempt.line).because(slow)
    return not_found(f"the output of the agent of {attempt.resource}, with verbose=1")


def _why_refused(evidence: Evidence, refusal: Fact) -> Chain:
    """Return why a fencing failed though no log has an attempt of a device."""
    node = refusal.node
    if not re.search("No (such|fence) device", refusal.detail):
        ran = re.findall(r" by ([\w.-]+) ", refusal.line.text)
        if evidence.has(("pacemaker-fenced", "stonith"), *ran):
            return not_found("the output of the fence agent, with verbose=1")
        return not_found("the log of the node that ran the fence agent")
    if cause := mistake(evidence, evidence.site_at(refusal.at_s), NO_DEVICE, node):
        return cause
    if broken := [*filter(evidence.is_fence_device, failures(evidence, 0, refusal.at_s))]:
        return why_failed(evidence, broken[-1])
    fix = f"Give {node} a fence device, with that name in pcmk_host_list or pcmk_host_map."
    return logged(f"no fence device was available for {node}", refusal.line, fix)


def fencing_is_off(evidence: Evidence, until_s: float) -> Chain:
    """Return a chain if a node was lost unexpectedly, and the cluster went on without fencing."""
    for loss in node_losses(evidence, 0, until_s):
        kinds = (Kind.UNCLEAN, Kind.FENCE_ASKED, Kind.FENCED)
        if shutdown_of(evidence, loss.node, loss.at_s) or any(map(evidence.all, kinds)):
            continue
        if cause := mistake(evidence, evidence.site_at(loss.at_s), "fencing-off"):
            return cause
        for plan in evidence.all(Kind.PLANNED, loss.at_s, loss.at_s + NOTICE_S):
            if _counts_as_online(evidence, loss, plan):
                break
            if plan.action in ("Start", "Promote") and plan.node != loss.node and not plan.detail:
                text = f"{plan.node} took over from {loss.node} without fencing it"
                return logged(text, plan.line, RULES["fencing-off"].instead)
    return Chain()


def _counts_as_online(evidence: Evidence, loss: Fact, plan: Fact) -> bool:
    """Return whether the DC went on from `plan` to stop something on the node of `loss`.

    Then only a daemon of that node had left, and no fencing was due.
    """
    return bool(
        evidence.first(Kind.BEGUN, plan.at_s, plan.at_s + SLACK_S, node=loss.node, action="stop")
    )


def why_late(evidence: Evidence, fencing: Fact, from_s: float) -> Chain:
    """Return why `fencing` took long: a failed attempt before it, or a configured delay."""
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

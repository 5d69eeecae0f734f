"""Why an operation of a resource failed."""

import re
from math import inf

from quorate.incident import words
from quorate.incident.advice import advice_for_complaint, advice_of_rule, check_fence_device
from quorate.incident.chain import Chain, Fix, logged, not_found
from quorate.incident.evidence import Evidence
from quorate.incident.line import Line
from quorate.incident.messages import Fact, Kind
from quorate.incident.resources.behind import GONE, cause_behind
from quorate.incident.resources.guests import why_silently_failed
from quorate.incident.spans import LAST_S, NOTICE_S, SLACK_S
from quorate.incident.troubles import is_noise, trouble_of
from quorate.site.read.cib import Value

NOUNS = {
    "promote": "promotion",
    "demote": "demotion",
    "migrate_to": "live migration",
    "migrate_from": "live migration",
}
DISK_BUSY = "Find the mount or the logical volume that holds that disk on {}."
CLEAN_UP = "Then type `crm_resource --cleanup --resource {}`."


def failures(evidence: Evidence, from_s: float, until_s: float, **same: str) -> list[Fact]:
    """Return each failed operation once, from the line that says most about it."""
    distinct: list[Fact] = []
    latest: dict[tuple[str, str, str], int] = {}
    for kind in (Kind.FAILED, Kind.FAILED_EARLIER):
        for fact in evidence.all(kind, -inf, until_s, **same):
            key = fact.node, fact.resource, fact.action.replace("probe", "monitor")
            known = distinct[latest[key]] if key in latest else None
            if not known or (kind is Kind.FAILED and fact.at_s > known.at_s + 2 * SLACK_S):
                latest[key] = len(distinct)
                distinct.append(fact)
            elif kind is known.kind and _report_rank(fact) > _report_rank(known):
                distinct[latest[key]] = fact
    return sorted((fact for fact in distinct if fact.at_s >= from_s), key=lambda fact: fact.at_s)


def _report_rank(failure: Fact) -> tuple[bool, int]:
    """Rank the reports of one `failure`: that of its own node first, then the longer reason."""
    return failure.line.node == failure.node and bool(failure.detail), len(failure.detail)


def why_failed(evidence: Evidence, failure: Fact) -> Chain:
    """Return the chain of a failed operation."""
    effect, line = _effect_of_failure(evidence, failure), _most_telling_line(evidence, failure)
    if earlier := _failure_before_stop(evidence, failure, has_words=bool(line)):
        return effect.because(why_failed(evidence, earlier))
    if stopped := _stopped_before(evidence, failure):
        return effect.because(stopped)
    below = cause_behind(evidence, failure, line, _operation_period(evidence, failure))
    if not (line or below or failure.is_timeout):
        line = _worker_complaint(evidence, failure)
    if line:
        cause = words.quote_as_cause(evidence, line, _fix_of_failure(evidence, failure, line))
        return effect.because(cause.because(below))
    if not (below or failure.is_timeout):
        below = why_silently_failed(evidence, failure)
    if below:
        return effect.because(below)
    if failure.is_timeout or re.search(r"[a-z] \(\D|: |(?i:not installed)", failure.detail):
        return effect  # Pacemaker has given the reason
    seen = evidence.lines(failure.node, failure.at_s - LAST_S, failure.at_s + SLACK_S)
    if seen and failure.kind is Kind.FAILED:
        agent_lines = (
            candidate
            for candidate in seen
            if candidate.agent_of == failure.resource and candidate.at_s >= failure.at_s - 1
        )
        if state := next(
            (candidate for candidate in agent_lines if GONE.search(candidate.text)), None
        ):
            effect = effect.because(
                words.quote_as_cause(evidence, state)
            )  # an agent logs that as INFO
        own_log = f"the log of {failure.resource} itself on {failure.node}"
        return effect.because(not_found(own_log, from_resource=True))
    return effect.because(not_found(f"the journal of {failure.node} from the time of that failure"))


def why_barred(evidence: Evidence, bar: Fact, name: str, until_s: float) -> Chain:
    """Return why a past failure still bars resource `name`, as the fact `bar` reports.

    It may be far older than the logs.
    """
    earlier = failures(evidence, -inf, until_s, resource=name)
    earlier = [failure for failure in earlier if bar.detail or failure.node == bar.node]
    cause = why_failed(evidence, earlier[-1]) if earlier else not_found("the log of that failure")
    text = f"a failure keeps {name} from {'all nodes' if bar.detail else bar.node}"
    effect = logged(text, bar.line, f"Check {name}.").of(name)
    return effect.because(cause).then(CLEAN_UP.format(name))


def _stopped_before(evidence: Evidence, failure: Fact) -> Chain:
    """Return a chain if the monitor of `failure` was ordered while its resource was stopping.

    A new DC does not know of that stop.
    """
    name, node, at_s = failure.resource, failure.node, failure.at_s
    same = {"node": node, "resource": name}
    if not (asked := evidence.all(Kind.BEGUN, -inf, at_s, **same)) or failure.action != "monitor":
        return Chain()
    done = evidence.all(Kind.SUCCEEDED, asked[-1].at_s, at_s, **same)
    if asked[-1].action != "monitor" or not done or done[-1].action != "stop":
        return Chain()
    text = f"Pacemaker had ordered that monitor while it was still stopping {name}"
    return logged(text, done[-1].line, f"Check that {name} runs again.").then(CLEAN_UP.format(name))


def _worker_complaint(evidence: Evidence, failure: Fact) -> Line | None:
    """Return the complaint of libvirt or a systemd unit at `failure`, if its agent is unknown."""
    if words.is_agent_known(evidence, failure) or evidence.is_fence_device(failure):
        return None
    at_s, is_monitor = failure.at_s, failure.action == "monitor"
    complaints = []
    for line in evidence.lines(failure.node, at_s - NOTICE_S, at_s + 1):
        is_near = at_s - line.at_s <= SLACK_S
        is_crash = is_monitor and bool(re.search("code=(killed|dumped)", line.text))
        is_of_unit = line.program == "systemd" and ".service: " in line.text
        is_worker = line.is_of_vm or (is_of_unit and (is_near or is_crash))
        if is_worker and line.is_complaint and not is_noise(line):
            complaints.append(line)
    return words.most_telling(complaints)


def _effect_of_failure(evidence: Evidence, failure: Fact) -> Chain:
    """Return the first link of the chain of `failure`, with Pacemaker's own reason."""
    what = (
        f"the {NOUNS.get(failure.action, failure.action)} of {failure.resource} on {failure.node}"
    )
    if failure.is_timeout:
        text = f"{what} timed out{_timeout_suffix(evidence, failure)}"
    else:
        result = words.safe_text(evidence, failure.line, failure.detail)
        result = re.sub(r"^\d+ \((.*)\)$| \(\d+\)$", r"\1", result)
        result = re.sub(
            r"(?i)^(?:unknown )?error(?: occurred)?(?:$|: | \((.*?)\.?\)$)", r"\1", result
        )
        verb = "failed" if failure.kind is Kind.FAILED else "had failed"
        text = f"{what} {verb}"
        if result not in ("", "failed"):
            text += f" ({result})"
    return logged(text, failure.line, _fix_of_failure(evidence, failure, None)).of(failure.resource)


def _timeout_s(evidence: Evidence, failure: Fact) -> float:
    """Return the timeout of the failed operation, by its line or by the CIB; or 0."""
    if stated := re.search(r"(?:after |timeout=)(\w+)", f"{failure.detail} {failure.line.text}"):
        return Value("timeout", stated[1], failure.line.place).seconds()
    site = evidence.site_at(failure.at_s)
    resource = site and site.cib.resources.get(failure.resource)
    return resource.timeout_s(failure.action) if resource else 0


def _timeout_suffix(evidence: Evidence, failure: Fact) -> str:
    """Return ` after 20 s` with the timeout of `failure`, or "" if that is not known."""
    return f" after {timeout_s:g} s" if (timeout_s := _timeout_s(evidence, failure)) else ""


def _fix_of_failure(evidence: Evidence, failure: Fact, line: Line | None) -> Fix:
    """Return the fix of `failure`, for which `line` has the words."""
    name, node = failure.resource, failure.node
    if evidence.is_fence_device(failure):
        return check_fence_device(name)
    if line and re.search(r"open\(/dev/\S+\) failed: .* busy", line.text):
        return advice_of_rule("lvm-scans-guests", DISK_BUSY.format(node))
    if line and re.search(r"(?i)busy|held open|in use", line.text):
        return f"Find the program that uses it on {node} (fuser, lsof), and keep it away."
    if line and (fix := words.what_is_missing(evidence, line, name)):
        return fix
    if line and (trouble := trouble_of(line)):
        return advice_for_complaint(trouble, line)
    if not line and failure.is_timeout:
        return (
            f"Find out what slows {name} on {node}, or raise the timeout of `op {failure.action}`."
        )
    return f"Correct that error of {name} on {node}." if line else f"Check {name} on {node}."


def beginning_of(evidence: Evidence, result: Fact) -> Fact | None:
    """Return the beginning of an operation. A monitor that repeats has none."""
    same = {"node": result.node, "resource": result.resource, "action": result.action}
    if result.action == "monitor":
        return None
    return evidence.before(Kind.BEGUN, result.at_s, inf, **same)


def _operation_period(evidence: Evidence, result: Fact) -> tuple[float, float]:
    """Return the time in which the operation of `result` ran."""
    beginning = beginning_of(evidence, result)
    length_s = max(LAST_S, _timeout_s(evidence, result))
    return (beginning.at_s if beginning else result.at_s - length_s) - 1, result.at_s + 1


def _most_telling_line(evidence: Evidence, failure: Fact) -> Line | None:
    """Return the log line that best explains `failure`, or None.

    A line that also came with a success explains no failure.
    """
    from_s, until_s = _operation_period(evidence, failure)
    same = {"resource": failure.resource, "action": failure.action}
    successes = evidence.all(Kind.SUCCEEDED, -inf, from_s, **same)[-1:]
    usual = {
        line.text
        for ok in successes
        for line in words.complaints_about(evidence, ok, *_operation_period(evidence, ok))
    }
    recovery = evidence.first(Kind.BEGUN, failure.at_s + 0.001, until_s, resource=failure.resource)
    lines = words.complaints_about(
        evidence, failure, from_s, recovery.at_s if recovery else until_s
    )
    if failure.is_timeout:
        ends = (
            other
            for other in failures(evidence, from_s, until_s, node=failure.node)
            if other.is_timeout
        )
        kills_s = [failure.at_s, *(end.at_s for end in ends)]  # the kill itself causes errors
        lines = [line for line in lines if all(abs(line.at_s - s) > 1 for s in kills_s)]
    new = (line for line in lines if line.text not in usual and line.text not in failure.detail)
    return words.most_telling([*new])


def _failure_before_stop(evidence: Evidence, failure: Fact, *, has_words: bool) -> Fact | None:
    """Return the failure that a failed stop follows from. A stop includes the demotion."""
    same = {"node": failure.node, "resource": failure.resource}
    from_s = _operation_period(evidence, failure)[0] - LAST_S
    for earlier in reversed(failures(evidence, from_s, failure.at_s, **same)):
        is_alike = earlier.is_timeout or not failure.is_timeout
        is_cause = earlier.action == "demote" or (is_alike and not has_words)
        if failure.action == "stop" and earlier.action != "stop" and is_cause:
            return earlier
    return None

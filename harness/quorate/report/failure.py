"""A failure as one statement: what clients suffered, where the recovery stopped, why, the fix."""

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from quorate.errors import Unmet, one_line
from quorate.incident.chain import Chain
from quorate.incident.evidence import Evidence
from quorate.incident.mistakes import mistake
from quorate.incident.pacemaker.placement import START_PACEMAKER
from quorate.incident.trial.cause import Inquiry
from quorate.incident.trial.delays import slow_step
from quorate.incident.trial.injected import beyond_faults, faults_behind
from quorate.incident.trial.own_vm import inside
from quorate.incident.trial.recorded_evidence import evidence_of, with_real_paths
from quorate.incident.trial.running_state import broken_rules, differences, running_site
from quorate.incident.trial.unmet import stays, unmet_of
from quorate.judge.breaches import why_pacemaker_stopped
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.known_causes import possible_causes
from quorate.judge.measures.write_loss import Losses, guest_of
from quorate.judge.recovery import Recovery, Step, recovery
from quorate.record.finding import Finding
from quorate.record.overload import hangs
from quorate.record.timeline import Damaged, Record, read
from quorate.report.limits import missed
from quorate.report.verdicts import explanation, told
from quorate.runs.statement import Statement, read_statement
from quorate.runs.store import CORRECTED, TIMELINE
from quorate.site.forecast.what_if import Scheduler
from quorate.site.rules.catalogue import RULES
from quorate.storage.catalogue import promoted

GRAVEST = (
    "I5 I1 I2 I7.copies I6 I3 I4 I10 I13 I12 assertion unended.reads unended.writes expected I11 "
    "limit.reads limit.writes limit"
)
"""The order in which broken promises lead a statement. The later ones often follow from it."""
STOPPED: dict[Step, str] = {
    "detection": "the cluster did not react to the failure on {node}",
    "fencing": "the failure of {node} was detected, but it was not fenced",
    "stop": "{guest} could not be stopped on {node}",
    "promotion": "{node} was not promoted",
    "start": "{node} was promoted, but {guest} did not start there",
    "answer": "{guest} was started on {node}, but does not answer",
}
HINTS: dict[Step, str] = {
    "detection": "Check Corosync's token, and the interval and timeout of the monitor of {guest}.",
    "fencing": "Check the fence device of {node}, and its delay.",
    "stop": "Check that {guest} shuts down within the timeout of its stop operation.",
    "promotion": "Check DRBD's disk state and its fence-peer handler on {node}.",
    "start": "Check the definition of {guest} on {node}, and the disks and networks that it needs.",
    "answer": "Check the start of {guest} itself, and the network between its clients and {node}.",
}
"""Where to look, if the evidence shows no cause."""
FETCH = "the logs of the service, the storage or the BMC; the nodes' journals show no cause"


def statement_of(test: Path, judged: Judgement) -> Statement | None:
    """Return the statement of a failed test. That of an earlier release is made from its folder."""
    if judged.verdict is not Verdict.FAIL or not judged.broken:
        return None
    if not (test / CORRECTED).exists() and (stored := read_statement(test)):
        return stored
    if not judged.reads:  # nobody observed it, so pytest has said all
        return None
    with suppress(Damaged, OSError):
        return state(judged, read(test / TIMELINE), test)
    lead = _lead(judged, None)
    return _with_known_causes(Statement(what=promise_not_kept(judged, lead)), judged, lead)


def state(
    judged: Judgement, record: Record, test: Path, schedule: Scheduler | None = None
) -> Statement:
    """Make the statement of a failed test. `test` is the folder with its evidence.

    A known cause that `check` finds in the nodes' files gets the fix of `check`.
    """
    lead, evidence = _lead(judged, record), evidence_of(record, test, schedule)
    found = _diagnosed(judged, record, test, evidence)
    # To start Pacemaker is no fix if the next fencing stops it again.
    if START_PACEMAKER in found.fix and (own := why_pacemaker_stopped(record)):
        cause = f"{found.cause.rstrip('.')}, because {own.why} ({own.name})."
        found = found.model_copy(update={"cause": cause, "fix": own.fix})
    found = _with_known_causes(found, judged, lead)
    for rule in (one.name for one in possible_causes(record) if one.fix and one.fix == found.fix):
        if rule in RULES and (checked := mistake(evidence, evidence.inputs.present, rule)):
            return found.model_copy(update={"fix": with_real_paths(checked.fix)})
    return found


def promise_not_kept(judged: Judgement, finding: Finding) -> str:
    """Return the sentence of a broken promise, without the state of the whole cluster."""
    return _broken(judged, finding, unmet_of(None, finding))


def _with_known_causes(found: Statement, judged: Judgement, lead: Finding) -> Statement:
    """Return `found` with the known cause and fix of `lead`, and with those of other failures."""
    failing = [one for one in judged.breaches if one.verdict is Verdict.FAIL]
    for of_lead in (one for one in failing if one.finding == lead and one.cause):
        known = {"cause": f"{of_lead.why} ({of_lead.cause}).", "fix": of_lead.fix}
        found = found.model_copy(update={**known, "fetch": "", "new_before": []})
    others = (one for one in failing if one.risk or (one.cause and one.fix != found.fix))
    return found.model_copy(update={"known": [*dict.fromkeys(map(explanation, others))]})


def _diagnosed(judged: Judgement, record: Record, test: Path, evidence: Evidence) -> Statement:
    lead = _lead(judged, record)
    unmet = unmet_of(record, lead)
    inquiry = Inquiry(record, evidence, running_site(test, evidence.inputs.present))
    strays = [node for node in record.topology.nodes if inquiry.diagnosed(node, node)]
    has_waited = bool(unmet and unmet.waited_s is not None)
    stay = next(stays(record), None) if has_waited else None
    at: Recovery | None = None
    if has_waited and strays:
        what = [f"{strays[0]} did not rejoin the cluster.", *_suffered(judged, lead)]
        cause = inquiry.diagnosed(strays[0])
    elif stay:
        what, cause = [str(stay), *_suffered(judged, lead)], inquiry.of_stay(stay)
    elif lead.is_of("unended.reads") and (at := recovery(record, lead.subject, lead.from_s or 0)):
        at = inquiry.corrected(at)
        cause = inquiry.of_outage(at)
        at = at if inquiry.shows(at) else None
        what = [*_still_out(judged), _stopped(record, at) if at else ""]
    elif slow := slow_step(judged, record, lead):
        at, cause = slow.at, inquiry.of_delay(slow)
        what = [_broken(judged, lead, unmet), "" if lead.is_of("limit.phase") else str(slow)]
    else:
        what = [_broken(judged, lead, unmet), *_suffered(judged, lead)]
        cause = inquiry.of_promise(lead)
    faults, lack = faults_behind(record, lead), inquiry.overriding(lead, test)
    cause = lack or _beyond_lead(inside(record, judged, lead, cause), lead)
    cause = beyond_faults(cause, faults, evidence)
    noted = "" if cause or stay else next(_noted(judged, record, lead), "")
    is_own_reason = lead.is_of("expected") and not unmet
    return Statement(
        what=one_line(" ".join(filter(None, [*what, *inquiry.stayed_down()]))),
        step=at.step if at else "",
        fault=one_line("; ".join(dict.fromkeys(one.fault for one in faults))),
        cause=one_line(cause.sentence if cause else noted),
        fetch="" if cause or noted or is_own_reason else one_line(cause.fetch or FETCH),
        fix=one_line(with_real_paths(cause.fix) or ("" if noted else _hint(at))),
        new_before=[]
        if is_own_reason or lack or cause.is_of_setting
        else inquiry.new_before(cause, lead),
        differences=[
            one_line(evidence.inputs.hide(f"{text} ({rule})"))
            for rule, text in differences(inquiry.running)
            if rule not in cause.fix
        ],
        also=[name for name in broken_rules(evidence.inputs.present) if name not in cause.fix],
    )


def _hint(at: Recovery | None) -> str:
    return HINTS[at.step].format(guest=at.guest, node=at.node) if at else ""


def _beyond_lead(cause: Chain, lead: Finding) -> Chain:
    """Return a cause without the failback that the statement begins with."""
    is_said = lead.is_of("I12") and cause.cause and cause.links[0].topic == "failback"
    return cause.cause if is_said else cause


def _lead(judged: Judgement, record: Record | None) -> Finding:
    """Return the first by `GRAVEST`. An assertion may end a test in the midst of a recovery."""
    rules = GRAVEST.split()
    is_unseen = record and any(hangs(record, node) for node in record.topology.nodes)

    def rank(finding: Finding) -> int:
        unmet = unmet_of(record, finding)
        if finding.is_of("expected") and is_unseen:  # no condition about such a node holds
            return len(rules)
        if finding.is_of("expected") and (unmet is None or unmet.waited_s is None):
            return rules.index("assertion")
        return next((place for place, rule in enumerate(rules) if finding.is_of(rule)), len(rules))

    return min(judged.broken, key=rank)


def _broken(judged: Judgement, lead: Finding, unmet: Unmet | None) -> str:
    """Return the sentence of a broken promise, without the state of the whole cluster."""
    lost = {
        s: len(of.lost) for s, of in judged.losses.items() if isinstance(of, Losses) and of.lost
    }
    if lead.is_of("I5") and lost:
        counts = ", ".join(f"{number} in {store}" for store, number in lost.items())
        return f"Acknowledged writes were lost: {counts}."
    if lead.is_of("unended.reads", "unended.writes"):
        return " ".join(_still_out(judged))
    if lead.is_of("I12") and "from" in lead.facts:
        return (
            f"{lead.subject} failed back from {lead.facts['from']} to {lead.facts['node']} (I12)."
        )
    if text := missed(lead):
        return text
    if unmet:
        parts = ", ".join(unmet.missing) or unmet.sentence
        if unmet.waited_s is None:
            return f"This did not hold: {parts}."
        return f"This did not happen within {unmet.waited_s:.0f} s: {parts}."
    text = re.split(r"; (?:last )?seen: ", told(judged, lead))[0]
    return re.sub(r"^(I\d+): (.*)", r"\2 (\1)", text).rstrip(".") + "."


def _still_out(judged: Judgement) -> Iterator[str]:
    """Yield a sentence for each guest that is out at the end, or else for its first service."""
    unended = [one for one in judged.broken if one.is_of("unended.reads", "unended.writes")]
    first: dict[str, Finding] = {}
    for one in sorted(unended, key=lambda one: (one.rule, one.subject)):
        first.setdefault(guest_of(one.subject), one)
    for guest, one in first.items():
        length_s = (one.until_s or 0) - (one.from_s or 0)
        if one.is_of("unended.reads"):
            yield f"{one.subject} did not come back within {length_s:.0f} s."
        else:
            yield f"{guest} took no writes for {length_s:.0f} s, and that outage never ended."


def _suffered(judged: Judgement, lead: Finding) -> Iterator[str]:
    """Yield what clients saw, unless the leading finding says so itself."""
    if lead.is_of("I5", "limit.reads", "limit.writes", "unended"):
        return
    for guest, service in judged.reads.items():
        worst = max(service.outages, key=lambda one: one.length_s, default=None)
        if worst and guest == guest_of(guest):
            end = "" if worst.over else ", until the test ended"
            yield f"{guest} was down for {worst.length_s:.1f} s{end}."


def _stopped(record: Record, at: Recovery) -> str:
    text = STOPPED[at.step].format(guest=at.guest, node=at.node)
    if at.step == "start" and at.guest not in promoted(record.topology):
        text = f"{at.guest} did not start on {at.node}"
    if at.fenced:
        return f"{at.fenced} was fenced{', but' if at.step == 'promotion' else ' and'} {text}."
    return f"{re.sub('^the ', 'The ', text)}."


def _noted(judged: Judgement, record: Record, lead: Finding) -> Iterator[str]:
    """Yield what the snapshots say about the same guest or node, and why a wait was given up."""
    guest = record.topology.guests.get(guest_of(lead.subject))
    names = (guest.name, *(f"{name}_" for name in guest.resources)) if guest else (lead.subject,)
    for one in judged.causes if lead.is_of("unended", "expected", "I7") else ():
        if one.is_of("cause.split_brain", "cause.failure") and one.subject.startswith(names):
            yield f"{told(judged, one).rstrip('.')}."
    for one in judged.broken:
        if (unmet := unmet_of(record, one)) and unmet.impossible:
            yield f"{unmet.impossible}."

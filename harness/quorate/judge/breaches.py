"""What follows from a broken promise: its known cause, and whether the cluster's owner accepts it.

A cause counts only with its evidence and within its bound, and explains only the time that it cost.
"""

from functools import partial
from math import inf

from quorate.judge.accepted import acceptance_of, detail_of, has_few_other_outages, subject_of
from quorate.judge.cause_checks import HELD_S, RELEASED_S, period_of
from quorate.judge.cost_of_causes import cost_s, lengthened_phase
from quorate.judge.judgement import Breach, Verdict
from quorate.judge.known_causes import KnownCause, possible_causes
from quorate.judge.measures.defaults import throttled_s
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.objectives import met_without
from quorate.judge.shown_causes import causes_about, evidence_s, shown_causes
from quorate.record.events import Recovered, Write
from quorate.record.finding import Finding
from quorate.record.power import Stretch
from quorate.record.timeline import Record

AFTER_LIFT_S = 30.0
"""An operation that began under a fault can fail this long after its end."""
NO_KNOWN_CAUSE = KnownCause(verdict=Verdict.FAIL, why="", rules="")


def breach_of(record: Record, finding: Finding) -> Breach:
    """Return `finding` with its cause and its verdict, which is PASS for an effect of the fault."""
    shown = shown_causes(record, finding)
    for cause in shown:
        if _explains(record, cause, finding, shown):
            return _breach_with_cause(record, finding, cause)
    return _breach_with_cause(record, finding, NO_KNOWN_CAUSE)


def tolerated_s(record: Record, finding: Finding, period: Stretch) -> float:
    """Return how many seconds of `period` are those of a limit, or of an accepted cause."""
    shown = shown_causes(record, finding)
    tolerated = [
        cause for cause in shown if _breach_with_cause(record, finding, cause).verdict.is_green
    ]
    return cost_s(record, tolerated, finding, period)


def needs_journals(record: Record, finding: Finding) -> bool:
    """Return whether the journals decide if `finding` is a limit, or of an accepted cause."""
    return any(
        _breach_with_cause(record, finding, cause).verdict.is_green
        for cause in causes_about(record, finding)
        if cause.evidence or cause.lengthens == "resync"
    )


def why_pacemaker_stopped(record: Record) -> KnownCause | None:
    """Return the known cause for which a node was left without Pacemaker, if a journal shows it."""
    for cause in possible_causes(record):
        if cause.stops_pacemaker and evidence_s(record, cause):
            return cause
    return None


def may_tolerate_outage(record: Record) -> bool:
    """Return whether a known cause or an accepted risk may be about an outage beyond its limit."""
    rules = {risk.rule for risk in record.opened.risks}
    for cause in possible_causes(record):
        rules.update(cause.rules.split() or ["limit"])
    return not rules.isdisjoint({"limit", "limit.reads", "limit.writes"})


def _breach_with_cause(record: Record, finding: Finding, cause: KnownCause) -> Breach:
    """Return `finding` with the verdict of its `cause`, or ACCEPTED if a risk covers it."""
    verdict = cause.verdict
    note = f"{cause.why} (known_gap in the test)" if verdict is Verdict.ACCEPTED else ""
    if verdict is Verdict.FAIL:
        is_accepted, note = acceptance_of(record, finding, cause.name)
        if is_accepted:
            verdict = Verdict.ACCEPTED
    return Breach(
        finding=finding,
        verdict=verdict,
        cause=cause.name,
        why=cause.why,
        fix=cause.fix,
        subject=subject_of(record, finding),
        detail=detail_of(record, finding, cause.name or finding.rule),
        risk=note,
    )


def _explains(record: Record, cause: KnownCause, finding: Finding, shown: list[KnownCause]) -> bool:
    """Return whether `cause` explains all of `finding`, with the time of the others in `shown`."""
    period = period_of(finding)
    if finding.is_of("I4.stayed") and _wrote_without_quorum(record, finding.subject, period):
        return False
    if cause.during_fault and cause.fault and finding.until_s:
        until_s = (record.lifted_s(cause.fault) or inf) + AFTER_LIFT_S
        return cause.fault.at_s <= period.until_s and period.from_s <= until_s
    if cause.lengthens is None:
        return cause.most is None or has_few_other_outages(finding)
    if cause.lengthens == "resync":
        excess_s = (finding.value or 0.0) - (finding.limit or 0.0)
        return bool(record.of(Recovered)) and 0 < excess_s <= throttled_s(record, finding.subject)
    phase = lengthened_phase(record, cause, finding)
    if phase is None:
        return False
    excused_s = partial(cost_s, record, shown, finding)
    if finding.is_of("limit"):
        return met_without(record, finding, excused_s)
    if finding.limit is not None:
        return finding.excess_s <= excused_s(period)
    return finding.is_of("expected") or phase.has(period.from_s)


def _wrote_without_quorum(record: Record, guest: str, no_quorum: Stretch) -> bool:
    """Return whether `guest` acknowledged a write without quorum. No cause explains that."""
    held = Stretch(no_quorum.from_s + HELD_S, no_quorum.until_s - RELEASED_S)
    writes = (write for write in record.of(Write) if guest_of(write.store) == guest)
    return any(write.acknowledged_s and held.has(write.acknowledged_s) for write in writes)

"""What follows from a broken promise: its known cause, and whether the cluster's owner accepts it.

A cause counts only with its evidence and within its bound, and explains only the time that it cost.
"""

import re
from collections.abc import Iterable, Iterator
from functools import partial
from math import inf

from quorate.judge.allowances import allowed_restart_s, held_s
from quorate.judge.judgement import Breach, Verdict
from quorate.judge.known_causes import KnownCause, filled, possible_causes
from quorate.judge.measures.defaults import throttled_s
from quorate.judge.measures.injected import injected_delays
from quorate.judge.measures.outage import reads
from quorate.judge.measures.restart import restarts, seen_restart_s
from quorate.judge.measures.spans import processes
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.objectives import met_without
from quorate.record.events import JournalLine, OutageObjective, Recovered, Write
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.rules.catalogue import explained_by
from quorate.record.rules.first_wording import first_wording
from quorate.record.rules.rule import By
from quorate.record.timeline import Record, once
from quorate.risks.risk import accepting, never_accepted, why_not_accepted

WARM_S = 15.0
"""Time after its first answer in which a guest that has just booted may still pause."""
HELD_S, RELEASED_S = 2.0, 15.0
"""Writes are held this soon after the loss of quorum. They may go on this long before its return:
when the links are back, the replicas can connect before Corosync has a membership."""
LASTING = ("limit.reads", "limit.writes", "limit.echoes", "I4.stayed")
"""The rules whose time includes the stop or the boot of a VM."""
AFTER_LIFT_S = 30.0
"""An operation that began under a fault can fail this long after its end."""


def breach_of(record: Record, finding: Finding) -> Breach:
    """Return `finding` with its cause and its verdict, which is PASS for an effect of the fault."""
    shown = _shown(record, finding)
    cause = next((one for one in shown if _explains(record, one, finding, shown)), None)
    return _breach(record, finding, cause or KnownCause(verdict=Verdict.FAIL, why="", rules=""))


def tolerated_s(record: Record, finding: Finding, period: Stretch) -> float:
    """Return how many seconds of `period` are those of a limit, or of an accepted cause."""
    shown = _shown(record, finding)
    causes = (one for one in shown if _breach(record, finding, one).verdict.is_green)
    return _cost_s(record, causes, finding, period)


def needs_journals(record: Record, finding: Finding) -> bool:
    """Return whether the journals decide if `finding` is a limit, or of an accepted cause."""
    named = (one for one in possible_causes(record) if _names(record, one, finding))
    logged = (one for one in named if one.evidence or one.lengthens == "resync")
    return any(_breach(record, finding, one).verdict.is_green for one in logged)


def why_pacemaker_stopped(record: Record) -> KnownCause | None:
    """Return the known cause for which a node was left without Pacemaker, if a journal shows it."""
    causes = (one for one in possible_causes(record) if one.stops_pacemaker)
    return next((one for one in causes if _signs_s(record, one.evidence)), None)


def may_tolerate_outage(record: Record) -> bool:
    """Return whether a known cause or an accepted risk may be about an outage beyond its limit."""
    rules = {rule for one in possible_causes(record) for rule in one.rules.split() or ["limit"]}
    rules |= {risk.rule for risk in record.opened.risks}
    return bool(rules & {"limit", "limit.reads", "limit.writes"})


def _breach(record: Record, finding: Finding, cause: KnownCause) -> Breach:
    verdict, subject, risks = cause.verdict, _subject(record, finding), record.opened.risks
    note = f"{cause.why} (known_gap in the test)" if verdict is Verdict.ACCEPTED else ""
    is_open = verdict is Verdict.FAIL and not never_accepted(finding.rule)
    for rule in filter(None, (cause.name, finding.rule)) if is_open else ():
        asked = risks, rule, subject, finding.value, record.opened.day
        if risk := accepting(*asked):
            verdict, note = Verdict.ACCEPTED, risk.justification
            break
        note = note or why_not_accepted(*asked)
    known = {"cause": cause.name, "why": cause.why, "fix": cause.fix}
    return Breach(finding=finding, verdict=verdict, subject=subject, risk=note, **known)


def _subject(record: Record, finding: Finding) -> str:
    """Return the names by which a risk can mean `finding`: what it is about, and its test."""
    own = [finding.subject, guest_of(finding.subject), finding.facts.get("node")]
    disk = record.topology.disks.get(guest_of(finding.subject))
    test = re.findall(r"\.py\.(test_\w+)", record.opened.test)
    names = (str(name) for name in (*own, disk and disk.name, *test) if name)
    return ",".join(dict.fromkeys(name for name in names if "," not in name))


def _cost_s(
    record: Record, causes: Iterable[KnownCause], finding: Finding, period: Stretch
) -> float:
    """Return the seconds of `period` that `causes` have cost, and that no limit allows for yet."""
    phases = [*filter(None, (_lengthened(record, cause, finding) for cause in causes))]
    delays = injected_delays(record, finding)
    cost_s = period.covered_s([*phases, *delays]) - period.covered_s(delays)
    if not (allowed_s := allowed_restart_s(finding)):
        return cost_s
    own = [*restarts(record, guest_of(finding.subject), period), *delays]
    return max(period.covered_s([*phases, *own]) - period.covered_s(own), cost_s - allowed_s)


def _shown(record: Record, finding: Finding) -> list[KnownCause]:
    """Return the causes that name `finding`, and whose evidence is on record."""
    named = (one for one in possible_causes(record) if _names(record, one, finding))
    return [one for one in named if not one.evidence or _signs_s(record, _evidence(one, finding))]


def _evidence(cause: KnownCause, finding: Finding) -> str:
    return filled(cause.evidence, {"subject": [finding.subject]})


def _names(record: Record, cause: KnownCause, finding: Finding) -> bool:
    if By.CAUSE not in explained_by(finding):
        return False
    if not cause.rules:
        return re.search(cause.pattern, first_wording(finding)) is not None
    forms = (finding, *_as_held_writes(record, finding))
    is_named = any(one.is_of(*cause.rules.split()) and one.is_about(cause.subject) for one in forms)
    return is_named and _is_within_bound(record, cause, finding)


def _is_within_bound(record: Record, cause: KnownCause, finding: Finding) -> bool:
    guest, value = guest_of(finding.subject), finding.value or 0.0
    own_s = seen_restart_s(record, guest, _period(finding)) if finding.is_of(*LASTING) else 0.0
    wider = {one.name for one in record.of(OutageObjective) if one.guest == guest}
    return (
        (cause.most is None or value - own_s <= cause.most)
        and (cause.most_over is None or value - (finding.limit or 0.0) <= cause.most_over)
        and cause.within in ("", *wider)
    )


def _explains(record: Record, cause: KnownCause, finding: Finding, shown: list[KnownCause]) -> bool:
    period = _period(finding)
    if finding.is_of("I4.stayed") and _wrote(record, finding.subject, period):
        return False
    if cause.during_fault and cause.fault and finding.until_s:
        until_s = (record.lifted_s(cause.fault) or inf) + AFTER_LIFT_S
        return cause.fault.at_s <= period.until_s and period.from_s <= until_s
    if cause.lengthens is None:
        return cause.most is None or _few_others(finding)
    if cause.lengthens == "resync":
        excess_s = (finding.value or 0.0) - (finding.limit or 0.0)
        return bool(record.of(Recovered)) and 0 < excess_s <= throttled_s(record, finding.subject)
    if (phase := _lengthened(record, cause, finding)) is None:
        return False
    cost_s = partial(_cost_s, record, shown, finding)
    if finding.is_of("limit"):
        return met_without(record, finding, cost_s)
    if finding.limit is not None:
        return finding.excess_s <= cost_s(period)
    return finding.is_of("expected") or phase.has(period.from_s)


def _as_held_writes(record: Record, finding: Finding) -> Iterator[Finding]:
    """Yield an own VM's reads as writes if they have waited with them: a real server logs reads."""
    guest, period = guest_of(finding.subject), _period(finding)
    vm = record.topology.guests.get(guest)
    is_own = finding.is_of("limit.reads") and vm and vm.image
    if is_own and period.length_s - held_s(record, guest, period) <= HELD_S:
        yield finding.model_copy(update={"rule": "limit.writes", "subject": f"{guest}.log"})


def _period(finding: Finding) -> Stretch:
    return Stretch(finding.from_s or 0.0, finding.until_s or 0.0)


def _few_others(finding: Finding) -> bool:
    """Return whether the limits for all but the longest outage are met. `most` is for that one."""
    facts = {name: fact for name, fact in finding.facts.items() if isinstance(fact, int | float)}
    return all(
        facts.get(name, 0) <= facts.get(f"most_{name}", 0) for name in ("further", "further_s")
    )


def _wrote(record: Record, guest: str, no_quorum: Stretch) -> bool:
    """Return whether the guest acknowledged a write without quorum. No cause explains that."""
    held = Stretch(no_quorum.from_s + HELD_S, no_quorum.until_s - RELEASED_S)
    own = (write for write in record.of(Write) if guest_of(write.store) == guest)
    return any(write.acknowledged_s and held.has(write.acknowledged_s) for write in own)


@once
def _signs_s(record: Record, evidence: str) -> list[float]:
    lines = (line for line in record.of(JournalLine) if line.at_s >= record.settled_s)
    return [line.at_s for line in lines if re.search(evidence, f"{line.who}: {line.text}")]


def _lengthened(record: Record, cause: KnownCause, finding: Finding) -> Stretch | None:
    """Return the time that `cause` has cost: from its first evidence, else from its fault.

    The wait for a fencing or a start counts only until the last evidence before it.
    """
    if cause.lengthens in (None, "resync") or not record.faults:
        return None
    fault, guest = cause.fault or record.faults[-1], guest_of(finding.subject)
    signs_s = _signs_s(record, _evidence(cause, finding)) if cause.evidence else []
    from_s = signs_s[0] if signs_s else fault.at_s
    guests = [guest] if guest else record.opened.guests
    starts_s = [process.started_s for one in guests for process in processes(record, one)]
    match cause.lengthens:
        case "fault":
            return Stretch(from_s, record.lifted_s(fault) or inf)
        case "whole fault":
            return Stretch(fault.at_s, record.lifted_s(fault) or inf)
        case "stop":
            return Stretch(from_s, inf)
        case "restart":
            start_s = min((at_s for at_s in starts_s if at_s > from_s), default=inf)
            outages = (o for o in reads(record, guest) if o.began_s <= start_s <= o.ended_s)
            return next((Stretch(from_s, outage.ended_s + WARM_S) for outage in outages), None)
    fenced_s = [line.at_s for line, _ in confirmations(record)]
    ends_s = fenced_s if cause.lengthens == "fencing" else starts_s
    end_s = min((at_s for at_s in ends_s if at_s > fault.at_s), default=inf)
    last_s = max((at_s for at_s in signs_s if at_s <= end_s), default=end_s)
    return Stretch(from_s, last_s) if from_s <= end_s else None

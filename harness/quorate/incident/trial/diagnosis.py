"""Chooses the cause of a failed test, as data. `report/failure.py` puts it into words."""

from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import NamedTuple

from quorate.errors import Unmet
from quorate.incident.advice import Topic
from quorate.incident.chain import Chain
from quorate.incident.evidence import Evidence
from quorate.incident.mistakes import mistake
from quorate.incident.trial.cause import Inquiry
from quorate.incident.trial.delays import Delay, slow_step
from quorate.incident.trial.injected import beyond_faults, faults_behind
from quorate.incident.trial.leading import leading_finding
from quorate.incident.trial.own_vm import cause_inside_vm
from quorate.incident.trial.recorded_evidence import evidence_of
from quorate.incident.trial.running_state import broken_rules, differences, running_site
from quorate.incident.trial.unmet import Stay, stays, unmet_of
from quorate.judge.breaches import why_pacemaker_stopped
from quorate.judge.judgement import Breach, Judgement, Verdict
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.recovery import Recovery, recovery
from quorate.judge.shown_causes import why_nobody_was_fenced
from quorate.record.events import FaultInjecting
from quorate.record.finding import Finding
from quorate.record.timeline import Record
from quorate.site.forecast.what_if import Scheduler
from quorate.site.rules.catalogue import RULES


class Stray(NamedTuple):
    """A node that did not rejoin the cluster."""

    node: str


class StillDown(NamedTuple):
    """A guest that had not come back when the test ended."""

    stopped_at: Recovery | None
    """None if the evidence does not show at which step its recovery stopped."""


type Effect = Stray | Stay | StillDown | Delay | None
"""What went wrong, if the record tells more than the broken promise does."""


class Known(NamedTuple):
    """An entry of the table of known causes that explains a failure."""

    name: str
    why: str
    fix: str
    continues_chain: bool = False
    """Whether it is the cause of the chain's last link. Otherwise it takes the chain's place."""


@dataclass(frozen=True, kw_only=True)
class Diagnosis:
    """Why a test has failed. Without a record, only `lead` and the known causes are filled."""

    lead: Finding
    """The broken promise that the statement is about."""
    unmet: Unmet | None = None
    """The condition of `lead`, if that is one of the test's own waits."""
    effect: Effect = None
    without_pacemaker: tuple[str, ...] = ()
    """The nodes whose Pacemaker had stopped, and not started again."""
    faults: tuple[FaultInjecting, ...] = ()
    """What the test had injected when the promise was broken."""
    cause: Chain = field(default_factory=Chain)
    """What the evidence shows, without the faults themselves."""
    known: Known | None = None
    noted: Finding | None = None
    """Instead of a chain: a failed action or a split brain of the subject, from a snapshot."""
    wait_given_up: str = ""
    """Without any cause: why the test ended a wait early. That may be a mere broken limit."""
    needs_evidence: bool = False
    """Whether a cause is missing, so that somebody has to fetch more evidence."""
    other_breaches: tuple[Breach, ...] = ()
    """The other failures that have a known cause, or a risk that does not cover them."""
    new_before: tuple[str, ...] = ()
    """Rare lines of the nodes' logs before the cause."""
    differences: tuple[tuple[str, str], ...] = ()
    """Where the nodes ran otherwise than their files say, each after its rule."""
    unrelated_rules: tuple[str, ...] = ()
    """Rules of `check` that the cluster breaks, and that had no part in this failure."""

    @property
    def step(self) -> Recovery | None:
        """The step of the recovery that failed or took too long."""
        match self.effect:
            case StillDown(stopped_at):
                return stopped_at
            case Delay(slow_at):
                return slow_at
        return None

    @property
    def failed_for(self) -> list[str]:
        """The rules of `check` and the known causes for which the test failed; the lead's first."""
        names = []
        if self.known:
            names.append(self.known.name)
        if not self.known or self.known.continues_chain:
            names += self.cause.rules
        names += [breach.cause for breach in self.other_breaches if breach.cause]
        return list(dict.fromkeys(names))


def diagnose(
    judged: Judgement, record: Record, test: Path, schedule: Scheduler | None = None
) -> Diagnosis:
    """Return why a test has failed. `test` is the folder with its evidence."""
    evidence = evidence_of(record, test, schedule)
    diagnosis = _by_evidence(judged, record, test, evidence)
    known = _known_cause(judged, diagnosis.lead) or _known_lack_of_fencing(record, diagnosis.lead)
    if not known and diagnosis.cause.advises(Topic.START_PACEMAKER):
        known = _known_end_of_pacemaker(record)
    diagnosis = _with_known_cause(diagnosis, judged, known and _with_fix_of_check(known, evidence))
    unrelated = tuple(
        rule
        for rule in broken_rules(evidence.inputs.present)
        if rule not in (*diagnosis.failed_for, *diagnosis.cause.rules)
    )
    return replace(diagnosis, unrelated_rules=unrelated)


def diagnose_without_record(judged: Judgement) -> Diagnosis:
    """Return what the verdict alone says about a failed test."""
    lead = leading_finding(judged, None)
    diagnosis = Diagnosis(lead=lead, unmet=unmet_of(None, lead))
    return _with_known_cause(diagnosis, judged, _known_cause(judged, lead))


def _by_evidence(judged: Judgement, record: Record, test: Path, evidence: Evidence) -> Diagnosis:
    """Return the diagnosis by the logs and files, before the known causes are consulted."""
    lead = leading_finding(judged, record)
    unmet = unmet_of(record, lead)
    inquiry = Inquiry(record, evidence, running_site(test, evidence.inputs.present))
    effect, cause = _effect_and_cause(judged, inquiry, lead, unmet)
    overriding = inquiry.overriding(lead, test)
    cause = overriding or _without_leading_failback(
        cause_inside_vm(record, judged, lead, cause), lead
    )
    faults = faults_behind(record, lead)
    cause = beyond_faults(cause, faults, evidence)
    is_unexplained = not cause and not isinstance(effect, Stay)
    noted = _harm_in_snapshot(judged, record, lead) if is_unexplained else None
    assertion_is_reason = lead.is_of("expected") and not unmet
    logs_add_nothing = assertion_is_reason or overriding or cause.is_of_setting
    return Diagnosis(
        lead=lead,
        unmet=unmet,
        effect=effect,
        without_pacemaker=inquiry.nodes_without_pacemaker(),
        faults=tuple(faults),
        cause=cause,
        noted=noted,
        wait_given_up=_why_wait_ended(judged, record) if is_unexplained and not noted else "",
        needs_evidence=not (cause or noted or assertion_is_reason),
        new_before=() if logs_add_nothing else tuple(inquiry.new_before(cause, lead)),
        differences=tuple(
            (rule, evidence.inputs.hide(text))
            for rule, text in differences(inquiry.running)
            if rule not in cause.rules
        ),
    )


def _effect_and_cause(
    judged: Judgement, inquiry: Inquiry, lead: Finding, unmet: Unmet | None
) -> tuple[Effect, Chain]:
    """Return the effect behind the finding `lead`, and the chain of its cause."""
    record = inquiry.record
    if unmet and unmet.waited_s is not None:
        for node in record.topology.nodes:
            if inquiry.diagnosed(node, node):
                return Stray(node), inquiry.diagnosed(node)
        if stay := next(stays(record), None):
            return stay, inquiry.of_stay(stay)
    if lead.is_of("unended.reads") and (step := recovery(record, lead.subject, lead.from_s or 0)):
        step = inquiry.corrected(step)
        return StillDown(step if inquiry.shows(step) else None), inquiry.of_outage(step)
    if delay := slow_step(judged, record, lead):
        return delay, inquiry.of_delay(delay)
    return None, inquiry.of_promise(lead)


def _without_leading_failback(cause: Chain, lead: Finding) -> Chain:
    """Return `cause` without its first link, if that is the failback which `lead` states."""
    if lead.is_of("I12") and cause.cause and cause.links[0].topic == "failback":
        return cause.cause
    return cause


def _harm_in_snapshot(judged: Judgement, record: Record, lead: Finding) -> Finding | None:
    """Return a failed action or a split brain of the subject of `lead`, as a snapshot has it."""
    if guest := record.topology.guests.get(guest_of(lead.subject)):
        prefixes = (guest.name, *(f"{resource}_" for resource in guest.resources))
    else:
        prefixes = (lead.subject,)
    if lead.is_of("unended", "expected", "I7"):
        for finding in judged.causes:
            is_harm = finding.is_of("cause.split_brain", "cause.failure")
            if is_harm and finding.subject.startswith(prefixes):
                return finding
    return None


def _why_wait_ended(judged: Judgement, record: Record) -> str:
    """Return why the test has given up a wait before its timeout, or ""."""
    for finding in judged.broken:
        unmet = unmet_of(record, finding)
        if unmet and unmet.impossible:
            return unmet.impossible
    return ""


def _failing(judged: Judgement) -> list[Breach]:
    """Return the breaches in `judged` that fail the test."""
    return [breach for breach in judged.breaches if breach.verdict is Verdict.FAIL]


def _known_cause(judged: Judgement, lead: Finding) -> Known | None:
    """Return the known cause that the judge has found for `lead`."""
    for breach in _failing(judged):
        if breach.finding == lead and breach.cause:
            return Known(breach.cause, breach.why, breach.fix)
    return None


def _known_lack_of_fencing(record: Record, lead: Finding) -> Known | None:
    """Return why no fencing came. A fence-peer handler that waits for it is not the cause."""
    if cause := why_nobody_was_fenced(record, lead):
        return Known(cause.name, cause.why, cause.fix)
    return None


def _known_end_of_pacemaker(record: Record) -> Known | None:
    """Return why Pacemaker stopped. To start it is no fix if the next fencing stops it again."""
    if cause := why_pacemaker_stopped(record):
        return Known(cause.name, cause.why, cause.fix, continues_chain=True)
    return None


def _with_fix_of_check(known: Known, evidence: Evidence) -> Known:
    """Return `known` with the fix of `check`, if its rule is broken in the nodes' files."""
    if known.name in RULES and (broken := mistake(evidence, evidence.inputs.present, known.name)):
        return known._replace(fix=broken.fix)
    return known


def _with_known_cause(diagnosis: Diagnosis, judged: Judgement, known: Known | None) -> Diagnosis:
    """Return `diagnosis` with the `known` cause of its lead, and with those of other failures."""
    leading_name = known.name if known else ""
    others = tuple(
        breach
        for breach in _failing(judged)
        if breach.risk or breach.cause not in ("", leading_name)
    )
    diagnosis = replace(diagnosis, known=known, other_breaches=others)
    if known and not known.continues_chain:
        return replace(diagnosis, needs_evidence=False, wait_given_up="", new_before=())
    return diagnosis

"""Puts the diagnosis of a failed test into words: what clients suffered, why, and the fix."""

import re
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from quorate.errors import Unmet, one_line
from quorate.incident.trial.delays import Delay
from quorate.incident.trial.diagnosis import (
    Diagnosis,
    StillDown,
    Stray,
    diagnose,
    diagnose_without_record,
)
from quorate.incident.trial.recorded_evidence import with_real_paths
from quorate.incident.trial.unmet import Stay, unmet_of
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.write_loss import Losses, guest_of
from quorate.judge.recovery import Recovery, Step
from quorate.record.finding import Finding
from quorate.record.timeline import Damaged, Record, read
from quorate.report.limits import missed_limit_sentence
from quorate.report.verdicts import explanation, format_finding
from quorate.runs.statement import Statement, read_statement
from quorate.runs.store import CORRECTED, TIMELINE
from quorate.site.forecast.what_if import Scheduler
from quorate.storage.catalogue import promoted

STOPPED: dict[Step, str] = {
    "detection": "the cluster did not react to the failure on {node}",
    "fencing": "the failure of {node} was detected, but it was not fenced",
    "stop": "{guest} was not stopped on {node}",
    "promotion": "{node} was not promoted",
    "start": "{node} was promoted, but {guest} did not start there",
    "answer": "{guest} was started on {node}, but did not answer",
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
STORED_SNAPSHOT = re.compile(r"; (?:last )?seen: ")
"""In the reason that a record has for a failure, the state of the cluster follows this."""
FETCH = "the logs of the service, the storage or the BMC; no cause was found in the nodes' journals"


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
    diagnosis = diagnose_without_record(judged)
    return _statement(judged, diagnosis, [promise_not_kept(judged, diagnosis.lead)])


def state(
    judged: Judgement, record: Record, test: Path, schedule: Scheduler | None = None
) -> Statement:
    """Return the statement of what failed in a test, with its cause and its fix.

    `test` is the folder with its evidence.
    """
    diagnosis = diagnose(judged, record, test, schedule)
    sentences = _effect_sentences(judged, record, diagnosis)
    for node in diagnosis.without_pacemaker:
        sentences.append(f"Pacemaker on {node} stopped, and stayed down.")
    if diagnosis.wait_given_up:
        sentences.append(f"The test stopped waiting, because {diagnosis.wait_given_up}.")
    return _statement(judged, diagnosis, sentences)


def promise_not_kept(judged: Judgement, finding: Finding) -> str:
    """Return the sentence of a broken promise, without the state of the whole cluster."""
    return _promise_sentence(judged, finding, unmet_of(None, finding))


def without_snapshot(text: str) -> str:
    """Return the `text` of a failed wait without the state of the whole cluster that follows."""
    return STORED_SNAPSHOT.split(text)[0]


def _statement(judged: Judgement, diagnosis: Diagnosis, what: list[str]) -> Statement:
    """Return the statement of `diagnosis`, which begins with the sentences `what`."""
    fetch = (diagnosis.cause.fetch or FETCH) if diagnosis.needs_evidence else ""
    return Statement(
        what=one_line(" ".join(what)),
        step=diagnosis.step.step if diagnosis.step else "",
        fault=one_line("; ".join(dict.fromkeys(fault.fault for fault in diagnosis.faults))),
        cause=one_line(_cause_sentence(judged, diagnosis)),
        fetch=one_line(fetch),
        fix=one_line(with_real_paths(_fix(diagnosis))),
        known_cause=diagnosis.known.name if diagnosis.known else "",
        failed_for=diagnosis.failed_for,
        known=list(dict.fromkeys(map(explanation, diagnosis.other_breaches))),
        new_before=list(diagnosis.new_before),
        differences=[one_line(f"{text} ({rule})") for rule, text in diagnosis.differences],
        also=list(diagnosis.unrelated_rules),
    )


def _effect_sentences(judged: Judgement, record: Record, diagnosis: Diagnosis) -> list[str]:
    """Return what went wrong, and what clients suffered."""
    lead = diagnosis.lead
    match diagnosis.effect:
        case Stray(node):
            return [f"{node} did not rejoin the cluster.", *_outage_sentences(judged, lead)]
        case Stay(guest, node, destination):
            move = f"move to {destination}" if destination else f"leave {node}"
            return [f"{guest} did not {move}.", *_outage_sentences(judged, lead)]
        case StillDown(stopped_at):
            sentences = list(_unended_sentences(judged))
            if stopped_at:
                sentences.append(_stopped_sentence(record, stopped_at))
            return sentences
        case Delay(slow_at, took_s):
            sentences = [_promise_sentence(judged, lead, diagnosis.unmet)]
            if not lead.is_of("limit.phase"):  # the sentence of that limit names its step
                sentences.append(f"The {slow_at.step} took {took_s:.1f} s.")
            return sentences
    return [_promise_sentence(judged, lead, diagnosis.unmet), *_outage_sentences(judged, lead)]


def _cause_sentence(judged: Judgement, diagnosis: Diagnosis) -> str:
    """Return the cause as it follows `Cause: `, or "" if none was found."""
    known, chain, noted = diagnosis.known, diagnosis.cause, diagnosis.noted
    if known and known.continues_chain:
        return f"{chain.sentence.rstrip('.')}, because {known.why} ({known.name})."
    if known:
        return f"{known.why} ({known.name})."
    if chain:
        return chain.sentence
    return f"{format_finding(judged, noted).rstrip('.')}." if noted else ""


def _fix(diagnosis: Diagnosis) -> str:
    """Return the fix of the cause, or else where to look for the step that has failed."""
    if diagnosis.known:
        return diagnosis.known.fix
    if diagnosis.cause.fix:
        return diagnosis.cause.fix
    if diagnosis.step and not diagnosis.noted:
        return HINTS[diagnosis.step.step].format(
            guest=diagnosis.step.guest, node=diagnosis.step.node
        )
    return ""


def _promise_sentence(judged: Judgement, finding: Finding, unmet: Unmet | None) -> str:
    """Return the sentence of `finding`. `unmet` is its condition, if it is a failed wait."""
    if finding.is_of("I5") and (lost := _lost_writes(judged)):
        return f"Acknowledged writes were lost: {', '.join(lost)}."
    if finding.is_of("unended.reads", "unended.writes"):
        return " ".join(_unended_sentences(judged))
    if finding.is_of("I12") and "from" in finding.facts:
        old_node, new_node = finding.facts["from"], finding.facts["node"]
        return f"{finding.subject} failed back from {old_node} to {new_node} (I12)."
    if missed_limit := missed_limit_sentence(finding):
        return missed_limit
    if unmet:
        missing = ", ".join(unmet.missing) or unmet.sentence
        if unmet.waited_s is None:
            return f"This did not hold: {missing}."
        return f"This did not happen within {unmet.waited_s:.0f} s: {missing}."
    text = without_snapshot(format_finding(judged, finding))
    invariant = finding.rule.partition(".")[0]
    if text.startswith(f"{invariant}: "):  # the number goes behind the sentence
        text = f"{text.removeprefix(f'{invariant}: ')} ({invariant})"
    return f"{text.rstrip('.')}."


def _lost_writes(judged: Judgement) -> list[str]:
    """Return the number of lost writes of each store that lost some, as `3 in web.redis`."""
    return [
        f"{len(losses.lost)} in {store}"
        for store, losses in judged.losses.items()
        if isinstance(losses, Losses) and losses.lost
    ]


def _unended_sentences(judged: Judgement) -> Iterator[str]:
    """Yield a sentence for each guest that is out at the end, or else for its first service."""
    unended = [
        finding for finding in judged.broken if finding.is_of("unended.reads", "unended.writes")
    ]
    first_by_guest: dict[str, Finding] = {}
    for finding in sorted(unended, key=lambda finding: (finding.rule, finding.subject)):
        first_by_guest.setdefault(guest_of(finding.subject), finding)
    for guest, finding in first_by_guest.items():
        length_s = (finding.until_s or 0) - (finding.from_s or 0)
        if finding.is_of("unended.reads"):
            yield f"{finding.subject} did not come back within {length_s:.0f} s."
        else:
            yield f"{guest} took no writes for {length_s:.0f} s, until the test ended."


def _outage_sentences(judged: Judgement, lead: Finding) -> Iterator[str]:
    """Yield the longest outage of each guest, unless `lead` is itself about what clients saw."""
    if lead.is_of("I5", "limit.reads", "limit.writes", "unended"):
        return
    for guest, service in judged.reads.items():
        worst = max(service.outages, key=lambda outage: outage.length_s, default=None)
        if worst and guest == guest_of(guest):
            end = "" if worst.over else ", until the test ended"
            yield f"{guest} was down for {worst.length_s:.1f} s{end}."


def _stopped_sentence(record: Record, stopped_at: Recovery) -> str:
    """Return at which step a recovery has stopped."""
    guest, node, step = stopped_at.guest, stopped_at.node, stopped_at.step
    text = STOPPED[step].format(guest=guest, node=node)
    if step == "start" and guest not in promoted(record.topology):
        text = f"{guest} did not start on {node}"
    if stopped_at.fenced:
        conjunction = ", but" if step == "promotion" else " and"
        return f"{stopped_at.fenced} was fenced{conjunction} {text}."
    if STOPPED[step].startswith("{"):  # a name keeps its spelling
        return f"{text}."
    return f"{text[0].upper()}{text[1:]}."

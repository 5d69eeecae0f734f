"""Which known causes are about a finding, and which of these have their evidence on record."""

import re

from quorate.judge.cause_checks import CHECKS, period_of, reads_waited_with_writes
from quorate.judge.known_causes import KnownCause, fill_in_names, possible_causes
from quorate.judge.measures.restart import seen_restart_s
from quorate.judge.measures.write_loss import guest_of
from quorate.record.events import JournalLine, OutageObjective
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations, requests
from quorate.record.rules.catalogue import explained_by
from quorate.record.rules.first_wording import first_wording
from quorate.record.rules.rule import By
from quorate.record.timeline import Record, once

LASTING = ("limit.reads", "limit.writes", "limit.echoes", "I4.stayed")
"""The rules whose time includes the stop or the boot of a VM."""


def causes_about(record: Record, finding: Finding) -> list[KnownCause]:
    """Return the causes that name `finding` and allow its value, with or without evidence."""
    if By.CAUSE not in explained_by(finding):
        return []
    return [cause for cause in possible_causes(record) if _is_about(record, cause, finding)]


def shown_causes(record: Record, finding: Finding) -> list[KnownCause]:
    """Return the causes that are about `finding`, and whose evidence is on record."""
    causes = causes_about(record, finding)
    return [cause for cause in causes if _has_evidence(record, cause, finding)]


def why_nobody_was_fenced(record: Record, finding: Finding) -> KnownCause | None:
    """Return the known cause that delays a fencing, if `finding` waited for one that never began.

    Such a cause is past its bound, so it explains the failure and does not excuse it.
    """
    if not record.topology.fencing.enabled:
        return None
    has_begun = any(requests(record)) or any(confirmations(record))
    if has_begun or not finding.is_of("unended", "limit", "expected"):
        return None
    for cause in possible_causes(record):
        if cause.lengthens == "fencing" and _has_evidence(record, cause, finding):
            return cause
    return None


def evidence_s(record: Record, cause: KnownCause, subject: str = "") -> list[float]:
    """Return when the evidence of `cause` was logged. `subject` is that of a finding."""
    if not cause.evidence:
        return []
    return _logged_s(record, fill_in_names(cause.evidence, {"subject": [subject]}), cause.logged_on)


def _has_evidence(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether `record` has each log line of `cause`, and passes its check."""
    if cause.evidence and not evidence_s(record, cause, finding.subject):
        return False
    if not all(_logged_s(record, pattern, "") for pattern in cause.also_logged):
        return False
    return not cause.confirmed_by or CHECKS[cause.confirmed_by](record, cause, finding)


def _is_about(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether `cause` names the rule, subject and node of `finding`, within its bound."""
    if not cause.rules:
        return re.search(cause.pattern, first_wording(finding)) is not None
    forms = [finding]
    if reads_waited_with_writes(record, finding):
        store = f"{guest_of(finding.subject)}.log"
        forms.append(finding.model_copy(update={"rule": "limit.writes", "subject": store}))
    rules = cause.rules.split()
    is_named = any(form.is_of(*rules) and form.is_about(cause.subject) for form in forms)
    return is_named and _is_on_its_node(cause, finding) and _is_within_bound(record, cause, finding)


def _is_on_its_node(cause: KnownCause, finding: Finding) -> bool:
    """Return whether `finding` names no other node than the one for which `cause` is tried."""
    if cause.host:
        return finding.facts.get("node", cause.host) == cause.host
    machines = finding.facts.get("machines")
    if cause.logged_on and isinstance(machines, list):
        return all(re.fullmatch(cause.logged_on, str(machine)) for machine in machines)
    return True


def _is_within_bound(record: Record, cause: KnownCause, finding: Finding) -> bool:
    """Return whether the value of `finding` is within `most`, `most_over` and `within`."""
    guest, value = guest_of(finding.subject), finding.value or 0.0
    if cause.most is not None:
        restart_s = 0.0
        if finding.is_of(*LASTING):
            restart_s = seen_restart_s(record, guest, period_of(finding))
        if value - restart_s > cause.most:
            return False
    if cause.most_over is not None and value - (finding.limit or 0.0) > cause.most_over:
        return False
    objectives = (objective for objective in record.of(OutageObjective) if objective.guest == guest)
    return not cause.within or any(objective.name == cause.within for objective in objectives)


@once
def _logged_s(record: Record, pattern: str, nodes: str) -> list[float]:
    """Return when a line with `pattern` was logged in the test, on `nodes` or with "" on any."""
    return [
        line.at_s
        for line in record.of(JournalLine)
        if line.at_s >= record.settled_s
        and re.search(pattern, f"{line.who}: {line.text}")
        and (not nodes or re.fullmatch(nodes, line.node))
    ]

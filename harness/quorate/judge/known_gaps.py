"""Known gaps: promises that the stack under test cannot keep. A test states each with its reason.

A known gap does not fail a test, and the report names it. It counts only with the evidence of its
cause, and takes off only the phase that it lengthens. A test that ends well without a strict one
fails, so that a gap that has closed is noticed.
"""

import re
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import chain
from math import inf

from quorate.judge.allowances import allowed_restart_s, held_s
from quorate.judge.invariants.placement import without_quorum
from quorate.judge.measures.outage import reads
from quorate.judge.measures.restart import restarts, seen_restart_s
from quorate.judge.measures.spans import processes
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.objectives import measured, met_without
from quorate.judge.twin_gaps import may_be_slow_resync, twin_gap_of
from quorate.record.events import JournalLine, KnownGap, Recovered, Write
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.rules import promises
from quorate.record.rules.catalogue import explained_by
from quorate.record.rules.first_wording import first_wording
from quorate.record.rules.rule import By
from quorate.record.timeline import Record, once

WARM_S = 15.0
"""Time after its first answer in which a guest that has just booted may still pause."""
HELD_S, RELEASED_S = 2.0, 15.0
"""Writes are held this soon after the loss of quorum. They may go on this long before its return:
when the links are back, the replicas can connect before Corosync has a membership."""
LASTING = ("limit.reads", "limit.writes", "limit.echoes", "I4.stayed")
"""The rules whose time includes the stop or the boot of a VM."""


def gap_of(record: Record, finding: Finding) -> KnownGap | None:
    """Return the known gap to which a broken promise belongs, if any."""
    stated = (gap for gap in _shown(record, finding) if _covers(record, gap, finding))
    return twin_gap_of(record, finding) or next(stated, None)


def gap_s(record: Record, finding: Finding, period: Stretch) -> float:
    """Return how many seconds of a period the known gaps take off for that finding.

    A stop or a boot that its limit already allows for does not count again.
    """
    phases = [*filter(None, (_lengthened(record, gap, finding) for gap in _shown(record, finding)))]
    if not (allowed_s := allowed_restart_s(finding)):
        return period.covered_s(phases)
    own = [*restarts(record, guest_of(finding.subject), period)]
    beside_s = period.covered_s([*phases, *own]) - period.covered_s(own)
    return max(beside_s, period.covered_s(phases) - allowed_s)


def needs_journals(record: Record, finding: Finding) -> bool:
    """Return whether the journals decide if the finding belongs to a known gap."""
    is_stated = any(gap.evidence and _names(record, gap, finding) for gap in record.of(KnownGap))
    return is_stated or may_be_slow_resync(record, finding)


def closed(record: Record, found: Sequence[Finding]) -> Iterator[Finding]:
    """Yield each known gap that a test which saw the return of the cluster did not meet.

    A gap has not closed if only the `restart_s` of an own VM keeps it within the limit.
    """
    for gap in record.of(KnownGap) if record.of(Recovered) else ():
        met = chain(found, _met_by_restart(record))
        if gap.strict and not any(_names(record, gap, finding) for finding in met):
            yield promises.gap_closed(why=gap.why)


def _met_by_restart(record: Record) -> Iterator[Finding]:
    yield from (finding for finding, is_broken in without_quorum(record) if not is_broken)
    for one in measured(record):
        if one.met and (one.value or 0.0) > (one.limit or 0.0) - allowed_restart_s(one):
            yield one


def only_closed(broken: Sequence[Finding]) -> bool:
    """Return whether the cluster has only done better than the test expects. That has no cause."""
    return bool(broken) and all(finding.is_of("gap_closed") for finding in broken)


def _names(record: Record, gap: KnownGap, finding: Finding) -> bool:
    if By.GAP not in explained_by(finding):
        return False
    if not gap.rule:
        return re.search(gap.pattern, first_wording(finding)) is not None
    guest, period = guest_of(finding.subject), _period(finding)
    own_s = seen_restart_s(record, guest, period) if finding.is_of(*LASTING) else 0.0
    if gap.most is not None and (finding.value or 0.0) - own_s > gap.most:
        return False
    forms = (finding, *_as_held_writes(record, finding))
    return any(one.is_of(*gap.rule.split()) and one.is_about(gap.subject) for one in forms)


def _as_held_writes(record: Record, finding: Finding) -> Iterator[Finding]:
    """Yield an own VM's reads as writes if they have waited with them: a real server logs reads."""
    guest, period = guest_of(finding.subject), _period(finding)
    vm = record.topology.guests.get(guest)
    is_own = finding.is_of("limit.reads") and vm and vm.image
    if is_own and period.length_s - held_s(record, guest, period) <= HELD_S:
        yield finding.model_copy(update={"rule": "limit.writes", "subject": f"{guest}.log"})


def _period(finding: Finding) -> Stretch:
    return Stretch(finding.from_s or 0.0, finding.until_s or 0.0)


def _shown(record: Record, finding: Finding) -> list[KnownGap]:
    """Return the gaps that name the finding, and whose cause is on record."""
    named = (gap for gap in record.of(KnownGap) if _names(record, gap, finding))
    return [gap for gap in named if not gap.evidence or _signs_s(record, gap.evidence)]


def _covers(record: Record, gap: KnownGap, finding: Finding) -> bool:
    period = _period(finding)
    if finding.is_of("I4.stayed") and _wrote(record, finding.subject, period):
        return False
    if gap.lengthens is None:
        return gap.most is None or _few_others(finding)
    if (phase := _lengthened(record, gap, finding)) is None:
        return False
    if finding.is_of("limit"):
        return met_without(record, finding, partial(gap_s, record, finding))
    if finding.limit is not None:
        return finding.excess_s <= gap_s(record, finding, period)
    return finding.is_of("expected") or phase.has(period.from_s)


def _few_others(finding: Finding) -> bool:
    """Return whether the limits for all but the longest outage are met. `most` is for that one."""
    facts = {name: fact for name, fact in finding.facts.items() if isinstance(fact, int | float)}
    return all(
        facts.get(name, 0) <= facts.get(f"most_{name}", 0) for name in ("further", "further_s")
    )


def _wrote(record: Record, guest: str, no_quorum: Stretch) -> bool:
    """Return whether the guest acknowledged a write without quorum. No gap covers that."""
    held = Stretch(no_quorum.from_s + HELD_S, no_quorum.until_s - RELEASED_S)
    own = (write for write in record.of(Write) if guest_of(write.store) == guest)
    return any(write.acknowledged_s and held.has(write.acknowledged_s) for write in own)


@once
def _signs_s(record: Record, evidence: str) -> list[float]:
    lines = (line for line in record.of(JournalLine) if line.at_s >= record.settled_s)
    return [line.at_s for line in lines if re.search(evidence, f"{line.who}: {line.text}")]


def _lengthened(record: Record, gap: KnownGap, finding: Finding) -> Stretch | None:
    """Return the time that the gap has cost: from its first evidence, else from the last fault.

    The wait for a fencing or a start counts only until the last evidence before it.
    """
    if gap.lengthens is None or not record.faults:
        return None
    fault, guest = record.faults[-1], guest_of(finding.subject)
    signs_s = _signs_s(record, gap.evidence) if gap.evidence else []
    from_s = signs_s[0] if signs_s else fault.at_s
    guests = [guest] if guest else record.opened.guests
    starts_s = [process.started_s for one in guests for process in processes(record, one)]
    match gap.lengthens:
        case "fault":
            return Stretch(from_s, record.lifted_s(fault) or inf)
        case "stop":
            return Stretch(from_s, inf)
        case "restart":
            start_s = min((at_s for at_s in starts_s if at_s > from_s), default=inf)
            outages = (o for o in reads(record, guest) if o.began_s <= start_s <= o.ended_s)
            return next((Stretch(from_s, outage.ended_s + WARM_S) for outage in outages), None)
    fenced_s = [line.at_s for line, _ in confirmations(record)]
    ends_s = fenced_s if gap.lengthens == "fencing" else starts_s
    end_s = min((at_s for at_s in ends_s if at_s > fault.at_s), default=inf)
    last_s = max((at_s for at_s in signs_s if at_s <= end_s), default=end_s)
    return Stretch(from_s, last_s) if from_s <= end_s else None

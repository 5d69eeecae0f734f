"""How much of an outage a known cause has cost. It explains that time, and no other."""

from collections.abc import Iterable
from math import inf

from quorate.judge.allowances import allowed_restart_s
from quorate.judge.known_causes import KnownCause
from quorate.judge.measures.injected import injected_delays
from quorate.judge.measures.outage import reads
from quorate.judge.measures.restart import restarts
from quorate.judge.measures.spans import processes
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.shown_causes import evidence_s
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.timeline import Record

WARM_S = 15.0
"""Time after its first answer in which a guest that has just booted may still pause."""


def cost_s(
    record: Record, causes: Iterable[KnownCause], finding: Finding, period: Stretch
) -> float:
    """Return the seconds of `period` that `causes` have cost, and that no limit allows for yet."""
    phases = [phase for cause in causes if (phase := lengthened_phase(record, cause, finding))]

    def beyond_s(allowed: list[Stretch]) -> float:
        """Return the seconds of the period that the causes cover and `allowed` does not."""
        return period.covered_s([*phases, *allowed]) - period.covered_s(allowed)

    delays = list(injected_delays(record, finding))
    allowed_s = allowed_restart_s(finding)
    if not allowed_s:
        return beyond_s(delays)
    stops_and_boots = restarts(record, guest_of(finding.subject), period)
    return max(beyond_s([*stops_and_boots, *delays]), beyond_s(delays) - allowed_s)


def lengthened_phase(record: Record, cause: KnownCause, finding: Finding) -> Stretch | None:
    """Return the period that `cause` has cost, from its first evidence or else its fault.

    The wait for a fencing or a start counts only until the last evidence before it.
    """
    if cause.lengthens in (None, "resync") or not record.faults:
        return None
    fault, guest = cause.fault or record.faults[-1], guest_of(finding.subject)
    signs_s = evidence_s(record, cause, finding.subject)
    from_s = signs_s[0] if signs_s else fault.at_s
    match cause.lengthens:
        case "fault":
            return Stretch(from_s, record.lifted_s(fault) or inf)
        case "whole fault":
            return Stretch(fault.at_s, record.lifted_s(fault) or inf)
        case "stop":
            return Stretch(from_s, inf)
        case "restart":
            return _until_restarted(record, guest, from_s)
        case "fencing":
            ends_s = [line.at_s for line, _ in confirmations(record)]
        case _:
            ends_s = _starts_s(record, guest or cause.guest)
    end_s = min((at_s for at_s in ends_s if at_s > fault.at_s), default=inf)
    last_sign_s = max((at_s for at_s in signs_s if at_s <= end_s), default=end_s)
    return Stretch(from_s, last_sign_s) if from_s <= end_s else None


def _until_restarted(record: Record, guest: str, from_s: float) -> Stretch | None:
    """Return the time until `guest` serves after its next start; None if it does not start."""
    start_s = min((at_s for at_s in _starts_s(record, guest) if at_s > from_s), default=inf)
    for outage in reads(record, guest):
        if outage.began_s <= start_s <= outage.ended_s:
            return Stretch(from_s, outage.ended_s + WARM_S)
    return None


def _starts_s(record: Record, guest: str) -> list[float]:
    """Return when each process of `guest` started, or with "" those of all guests."""
    guests = [guest] if guest else record.opened.guests
    return [process.started_s for name in guests for process in processes(record, name)]

"""Whether a doubt can explain a broken promise.

Missing evidence explains only what rests on it alone. A disturbance explains what lack of time can
cause, if it began with the disturbance or soon after it, and lasted at most one failover longer.
"""

from collections.abc import Iterator, Sequence

from quorate.judge import objectives
from quorate.judge.doubts.slowness import too_slow
from quorate.judge.measures.outage import Outage
from quorate.record.events import ClusterView, FaultStep, HostLoad
from quorate.record.finding import Doubt, Finding, Witness
from quorate.record.power import losses_of_power
from quorate.record.timeline import Record

SURE = (
    "I1",
    "I2",
    "I5",
    "I7.copies",
    "I7.changed",
    "I7.unequal",
    "I9.line.data",
    "limit.lost_writes",
)
"""No lack of processors creates a second copy, loses a write or changes a file."""
DELIBERATE = (
    "I3.early",
    "I3.unconfirmed",
    "I7.setting",
    "I8.constraint",
    "I8.failure.setup",
    "I8.trace",
    "I10",
)
"""What a cluster or a person decides to do, or has set up. Lack of time only delays it."""
AFTER_S = 20.0
"""Time from a disturbance to its effect. An emulated cluster needs 9 to 12 s to notice a lost node
and to fence it."""
FAILOVER_S = 60.0
"""A node that was disturbed may lose the token. That costs its guests one failover, of up to 50 s
in emulation."""
DISTURBANCES = ("load", "suspended")
FINAL = ("I7", "I8")
"""The state at the end. Its period is that in which it began, and says nothing about its length."""
IN_PLACE = ("unended", *FINAL)
"""What can go wrong because a fault is still there at the end."""
BEFORE_S = 30.0
"""Time from a failure of the lab until the harness reports it."""
LAST_ANSWER_S = 5.0
"""An outage begins with the last answer, which may come this long before the lab fails."""


def forbids_pass(doubt: Doubt) -> bool:
    """Return whether a test with this doubt cannot pass.

    Load does not forbid it: a cluster that had too little time and kept its promises has kept them.
    """
    return not doubt.is_of("load")


def explained(record: Record, finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether one of the doubts can explain what was found."""
    if _unseen(finding, doubts):
        return True
    if finding.is_of("limit") and not finding.is_of(*SURE):
        return objectives.without(record, finding, lambda outage: _harmless(record, outage, doubts))
    return any(_causes(record, doubt, finding) for doubt in doubts)


def _unseen(finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether no witness of the finding can be relied on."""
    found = bool(finding.witnesses)
    return found and all(any(_blinds(d, w, finding) for d in doubts) for w in finding.witnesses)


def _blinds(doubt: Doubt, witness: Witness, finding: Finding) -> bool:
    """Return whether the doubt is about the witness at that time.

    A clock that is wrong by a second explains no overlap of a minute.
    """
    too_small = doubt.is_of("unseen.step", "unseen.disagreement") and (finding.value or 0.0) > (
        doubt.value or 0.0
    )
    return bool({*doubt.blinds} & {*witness}) and _meet(doubt, finding, 0.0) and not too_small


def _causes(record: Record, doubt: Doubt, finding: Finding) -> bool:
    if doubt.is_of("fault"):
        nothing = doubt.is_of("fault.none") and not finding.is_of(*SURE)
        remains = finding.is_of(*IN_PLACE) and _may_remain(record, doubt)
        return nothing or remains or finding.is_of("expected")
    if doubt.is_of("lab"):
        return not finding.is_of(*SURE) and _began_s(finding) >= _last_sign_s(record, doubt)
    if not doubt.is_of(*DISTURBANCES) or finding.is_of(*SURE, *DELIBERATE):
        return False
    if finding.is_of("I12") and not _was_forced(record, finding):
        return False
    failover_s = 0.0 if finding.is_of("I4.stayed") else FAILOVER_S  # none happens without quorum
    brief = finding.is_of(*FINAL) or finding.excess_s <= _length_s(doubt) + failover_s
    return brief and _meet(doubt, finding, AFTER_S)


def _was_forced(record: Record, failback: Finding) -> bool:
    """Return whether an action has failed, or the guest's new node lost its power."""
    failed = any(event.view.failures for event in record.of(ClusterView))
    return failed or bool(losses_of_power(record, str(failback.facts.get("from"))))


def _may_remain(record: Record, doubt: Doubt) -> bool:
    """Return whether the fault that is in doubt may still be there."""
    steps = {step.step for step in record.of(FaultStep) if step.fault == doubt.subject}
    return doubt.is_of("fault.unproved") and not steps & {"gone", "ended"}


def _harmless(record: Record, outage: Outage, doubts: Sequence[Doubt]) -> bool:
    """Return whether a doubt can explain an outage, or the speed of the machine in it."""
    found = Finding(rule="outage", from_s=outage.began_s, until_s=outage.ended_s)
    slow = too_slow(record, [found])
    return any(_causes(record, doubt, found) for doubt in (*doubts, *slow))


def _meet(doubt: Doubt, finding: Finding, after_s: float) -> bool:
    """Return whether the finding went on in the doubt, or began up to `after_s` after it."""
    from_s = float("-inf") if doubt.from_s is None else doubt.from_s
    until_s = float("inf") if doubt.until_s is None else doubt.until_s
    ended_s = float("inf") if finding.until_s is None else finding.until_s
    return _began_s(finding, float("-inf")) <= until_s + after_s and from_s <= ended_s


def _began_s(finding: Finding, otherwise: float = float("inf")) -> float:
    return otherwise if finding.from_s is None else finding.from_s


def _length_s(doubt: Doubt) -> float:
    ends = _ends(doubt)
    return max(ends) - min(ends) if ends else 0.0


def _ends(doubt: Doubt) -> list[float]:
    return [at_s for at_s in (doubt.from_s, doubt.until_s) if at_s is not None]


def _last_sign_s(record: Record, failure: Doubt) -> float:
    """Return since when the failure of the lab can be the cause.

    The lab reports its load every second, as long as it lives. A failure while the evidence is
    collected, or afterwards, is no cause of what was observed before.
    """
    at_s = failure.from_s or record.end_s
    signs: Iterator[float] = (load.at_s for load in record.of(HostLoad) if load.at_s <= at_s)
    last_s = max(signs, default=record.settled_s)
    if at_s > record.observed_until_s:
        return last_s - LAST_ANSWER_S
    return min(last_s, at_s - BEFORE_S)

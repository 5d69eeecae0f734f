"""Whether a doubt can explain a broken promise.

Missing evidence explains only what rests on it alone. A disturbance explains what lack of time can
cause, if it began with the disturbance or soon after it. It explains as many seconds as it lasted,
and those of a failover if it caused one. Each rule states what can explain it.
"""

from collections.abc import Iterator, Sequence
from functools import partial
from math import inf

from quorate.judge import objectives
from quorate.judge.allowances import is_within_restart
from quorate.judge.beyond_load import is_beyond_load, setbacks_s
from quorate.judge.breaches import needs_journals, tolerated_s
from quorate.judge.doubts.load import CLIENT_STALL_S
from quorate.judge.doubts.slowness import too_slow
from quorate.judge.measures.defaults import throttled_s
from quorate.judge.measures.slowness import slowness
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.recovery import is_dead_end
from quorate.record.boots import AGENT
from quorate.record.effects import effects_of
from quorate.record.events import ClusterView, FaultStep, HostLoad
from quorate.record.finding import Doubt, Finding, Witness
from quorate.record.observers import SHUTDOWN_S
from quorate.record.power import Stretch, losses_of_power
from quorate.record.rules.catalogue import RULES, explained_by
from quorate.record.rules.rule import By
from quorate.record.timeline import Record

AFTER_S = 20.0
"""Time from a disturbance to its effect. An emulated cluster needs 9 to 12 s to notice a lost node
and to fence it."""
FAILOVER_S = 60.0
"""A node that was disturbed may lose the token. That costs its guests one failover, of up to 50 s
in emulation."""
STUTTER_S = 2.0
"""A guest on a machine that is too slow may stand still for this long, times the slowness."""
BEFORE_S = 30.0
"""Time from a failure of the lab until the harness reports it."""
LAST_ANSWER_S = 5.0
"""An outage begins with the last answer, which may come this long before the lab fails."""
BY_TIMES = ("I1.survey", "I1.reported", "I2.survey", "I2.reported", "I11.rebooted", "I12", "I13")
"""Rules that compare the times of one node with those of other witnesses."""


def forbids_pass(doubt: Doubt) -> bool:
    """Return whether a test with this doubt cannot pass.

    Load does not forbid it: a cluster that had too little time and kept its promises has kept them.
    """
    return not doubt.is_of("load", "unsteady")


def is_explained(record: Record, finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether one of `doubts` can explain `finding`, so that it may be the lab's."""
    if any(doubt.is_of("damaged") for doubt in doubts) or _all_witnesses_blind(finding, doubts):
        return True
    if finding.is_of("I3.early", "I3.unconfirmed") and _stop_unseen(record, finding, doubts):
        return True
    if _rests_on_a_wrong_clock(finding, doubts) or _restart_unseen(record, finding, doubts):
        return True
    blind = (part for doubt in doubts for part in doubt.blinds)
    if needs_journals(record, finding) and any(part.startswith("journals") for part in blind):
        return True
    if finding.is_of("limit.redundant") and (taken_s := throttled_s(record, finding.subject)):
        rest_s, limit_s = (finding.value or 0) - taken_s, finding.limit or 0
        is_accepted = needs_journals(record, finding)  # then a slow machine may explain the rest
        return is_accepted and rest_s <= limit_s * slowness(record)
    if finding.is_of("limit") and By.LOAD in explained_by(finding):
        excused = partial(_excused_s, record, finding, doubts)
        return objectives.met_without(record, finding, excused, slow=True)
    return any(_can_have_caused(record, doubt, finding) for doubt in doubts)


def _all_witnesses_blind(finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether the finding has witnesses, and none of them can be relied on."""
    return bool(finding.witnesses) and all(
        any(_blinds(doubt, witness, finding) for doubt in doubts) for witness in finding.witnesses
    )


def _rests_on_a_wrong_clock(finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether the finding rests on the times of a node whose clock was set back."""
    nodes = finding.facts.get("nodes")
    named = [*nodes] if isinstance(nodes, list) else [finding.subject, finding.facts.get("node")]
    set_back = [doubt.subject for doubt in doubts if doubt.is_of("unseen.backwards")]
    if finding.is_of("limit.phase"):
        return bool(set_back)
    return finding.is_of(*BY_TIMES) and any(node in named for node in set_back)


def _restart_unseen(record: Record, finding: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether a VM's stop or boot that no observer could see may explain `finding`."""
    if not is_within_restart(record, finding):
        return False
    blind = (part for doubt in doubts if _overlaps(doubt, finding, 0.0) for part in doubt.blinds)
    return any(part.startswith(("journals", AGENT)) for part in blind)


def _stop_unseen(record: Record, takeover: Finding, doubts: Sequence[Doubt]) -> bool:
    """Return whether the node lost in `takeover` may have shut down while its agent was blind."""
    node, at_s = str(takeover.facts.get("lost")), takeover.from_s or inf
    node_faults = (fault for fault in record.faults if node in fault.victims)
    if any(effects_of(record, fault).power == "cut" for fault in node_faults):
        return False
    offs_s = [loss.from_s for loss in losses_of_power(record, node) if loss.from_s <= at_s]
    if not offs_s:
        return False
    holes = (_period(doubt) for doubt in doubts if f"{AGENT} {node}" in doubt.blinds)
    return any(hole.from_s <= offs_s[-1] <= hole.until_s + SHUTDOWN_S for hole in holes)


def _blinds(doubt: Doubt, witness: Witness, finding: Finding) -> bool:
    """Return whether `doubt` makes `witness` unreliable at the time of `finding`.

    A clock that is wrong by a second explains no overlap of a minute.
    """
    is_about_a_clock = doubt.is_of("unseen.step", "unseen.disagreement")
    if is_about_a_clock and (finding.value or 0.0) > (doubt.value or 0.0):
        return False
    return not set(doubt.blinds).isdisjoint(witness) and _overlaps(doubt, finding, 0.0)


def _can_have_caused(record: Record, doubt: Doubt, finding: Finding) -> bool:
    """Return whether what `doubt` reports can have caused `finding`."""
    by = explained_by(finding)
    if doubt.is_of("fault"):
        remains = By.FAULT_LEFT in by and _may_remain(record, doubt)
        return remains or By.FAULT_UNPROVED in by or (By.LAB in by and doubt.is_of("fault.none"))
    if doubt.is_of("emulator"):
        return By.LOAD in by and _hangs_in(doubt, finding)
    if doubt.is_of("lab"):
        before = finding.from_s is not None and finding.from_s < _last_sign_s(record, doubt)
        return By.LAB in by and not before
    return _disturbs(doubt, finding) and _load_can_have_caused(record, doubt, finding)


def _hangs_in(hang: Doubt, finding: Finding) -> bool:
    """Return whether the guest's `hang` or crash in emulation can have caused `finding`.

    That holds for a finding about the guest, its console, or a wait that the hang has spoilt.
    """
    console = f"{hang.facts.get('node')}-{hang.subject}"
    is_of_console = hang.is_of("emulator.crash") and finding.facts.get("machines") == [console]
    is_concerned = is_of_console or guest_of(finding.subject) in (hang.subject, "")
    return is_concerned and _period(finding).until_s >= _period(hang).from_s


def _load_can_have_caused(record: Record, doubt: Doubt, finding: Finding) -> bool:
    """Return whether the machine's load in `doubt` can be the cause of `finding`."""
    by = explained_by(finding)
    if is_beyond_load(record, finding):
        return False
    if is_dead_end(record, finding) and not _had_setback(record, doubt):
        return False
    if By.LOAD not in by:
        return By.FAILOVER in by and _was_forced(record, finding)
    match RULES[finding.rule].period:
        case "repeated":
            reach = Stretch(_period(doubt).from_s, _period(doubt).until_s + _after_s(record, doubt))
            return all(map(reach.has, _period(finding)))
        case "lasted":
            return finding.excess_s <= _delay_s(record, doubt, finding)
    return True


def _disturbs(doubt: Doubt, finding: Finding) -> bool:
    """Return whether `doubt` is a lack of CPU time in the cluster, at the time of `finding`."""
    is_of_cluster = doubt.is_of("load", "suspended") and not doubt.is_of("load.client")
    return is_of_cluster and _overlaps(doubt, finding, AFTER_S)


def _unasked_s(doubts: Sequence[Doubt], outage: Stretch) -> float:
    """Return the seconds at the ends of `outage` in which a stalled client sent no request.

    The middle of the outage is certain.
    """
    stalls = (_period(doubt) for doubt in doubts if doubt.is_of("load.client"))
    return outage.covered_s(
        stall
        for stall in stalls
        if min(stall.from_s - outage.from_s, outage.until_s - stall.until_s) <= CLIENT_STALL_S
    )


def _delay_s(record: Record, doubt: Doubt, finding: Finding) -> float:
    """Return by how many seconds the load in `doubt` can have lengthened `finding`.

    This is for a finding without an objective.
    """
    delay_s = _after_s(record, doubt) if By.FAILOVER in explained_by(finding) else 0.0
    if not doubt.is_of("load.slow"):
        return delay_s + doubt.length_s
    factor = objectives.lengthening(record, *_period(doubt))
    return delay_s + ((factor - 1) * finding.limit if finding.limit else factor * FAILOVER_S)


def _excused_s(record: Record, missed: Finding, doubts: Sequence[Doubt], period: Stretch) -> float:
    """Return the seconds of `period` that the lab has caused, or that are tolerated.

    The period is an outage or a phase of the objective `missed`.
    """
    excused_s = tolerated_s(record, missed, period)
    if missed.is_of("limit.phase"):  # it may include a phase whose end was not seen
        unseen = (
            doubt for doubt in doubts if doubt.subject == missed.subject and "phase" in doubt.facts
        )
        return excused_s + sum(doubt.limit or 0.0 for doubt in unseen)
    outage = missed.model_copy(update=period._asdict())
    if any(
        _can_have_caused(record, doubt, outage) for doubt in doubts if doubt.is_of("lab", "fault")
    ):
        return period.length_s
    if hangs := [doubt for doubt in doubts if doubt.is_of("emulator") and _hangs_in(doubt, outage)]:
        excused_s += period.until_s - max(
            period.from_s, min(_period(doubt).from_s for doubt in hangs)
        )
    if any(_period(doubt).has(period.until_s) for doubt in doubts if doubt.is_of("unsteady")):
        return period.length_s
    excused_s += _unasked_s(doubts, period)
    loads = [doubt for doubt in doubts if _disturbs(doubt, outage) and not doubt.is_of("load.slow")]
    slow = [*too_slow(record, [outage])]
    excused_s += Stretch(period.from_s - AFTER_S, period.until_s).covered_s(map(_period, loads))
    excused_s += sum(min(AFTER_S, STUTTER_S * (doubt.value or 0.0)) for doubt in slow)
    if any(_had_setback(record, doubt) for doubt in (*loads, *slow)):
        excused_s += FAILOVER_S * objectives.lengthening(record, *period)
    return excused_s


def _after_s(record: Record, doubt: Doubt) -> float:
    """Return for how long after its end the disturbance in `doubt` can have effects."""
    return FAILOVER_S if _had_setback(record, doubt) else AFTER_S


def _had_setback(record: Record, doubt: Doubt) -> bool:
    """Return whether an unintended node loss or a timeout came during `doubt` or soon after."""
    from_s, until_s = _period(doubt)
    return any(from_s <= at_s <= until_s + AFTER_S for at_s in setbacks_s(record))


def _was_forced(record: Record, failback: Finding) -> bool:
    """Return whether a failed action or a power loss of the new node may explain `failback`."""
    failed = any(event.view.failures for event in record.of(ClusterView))
    return failed or bool(losses_of_power(record, str(failback.facts.get("from"))))


def _may_remain(record: Record, doubt: Doubt) -> bool:
    """Return whether the fault that is in doubt may still be there."""
    steps = {step.step for step in record.of(FaultStep) if step.fault == doubt.subject}
    return doubt.is_of("fault.unproved") and not steps & {"gone", "ended"}


def _overlaps(doubt: Doubt, finding: Finding, after_s: float) -> bool:
    """Return whether `finding` overlaps `doubt` in time, or began up to `after_s` after it."""
    (from_s, until_s), (began_s, ended_s) = _period(doubt), _period(finding)
    return began_s <= until_s + after_s and from_s <= ended_s


def _period(finding: Finding) -> Stretch:
    """Return the period of `finding`, which is open where an end is not known."""
    from_s, until_s = finding.from_s, finding.until_s
    return Stretch(-inf if from_s is None else from_s, inf if until_s is None else until_s)


def _last_sign_s(record: Record, failure: Doubt) -> float:
    """Return the earliest time from which the lab's `failure` can have had effects.

    The lab reports its load every second, as long as it lives. A failure while the evidence is
    collected, or afterwards, is no cause of what was observed before.
    """
    at_s = failure.from_s or record.end_s
    signs: Iterator[float] = (load.at_s for load in record.of(HostLoad) if load.at_s <= at_s)
    last_s = max(signs, default=record.settled_s)
    if at_s > record.observed_until_s:
        return last_s - LAST_ANSWER_S
    return min(last_s, at_s - BEFORE_S)

"""Which step of a late recovery took the time, and why."""

import re
from typing import NamedTuple

from quorate.incident.chain import Chain, configured, logged
from quorate.incident.evidence import Evidence
from quorate.incident.messages import Fact, Kind
from quorate.incident.mistakes import mistake
from quorate.incident.pacemaker.moves import planned_moves, why_moved
from quorate.incident.pacemaker.settings import settings_as_cause
from quorate.incident.spans import SLACK_S
from quorate.incident.trial.recorded_evidence import RECORD
from quorate.judge.allowances import allowed_restart_s
from quorate.judge.judgement import Judgement
from quorate.judge.measures.spans import running
from quorate.judge.measures.write_loss import guest_of
from quorate.judge.recovery import STEPS, Recovery
from quorate.plan.timers import QDEVICE_TIMEOUT_S, QNETD_PATIENCE, Timers
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.timeline import Record
from quorate.site.read.cib import score
from quorate.site.site import Site

DEFAULT_DROP_S = 8.1
"""Corosync's default token with three nodes, 3.65 s, and its consensus (corosync.conf(5))."""
TIMED_OUT = re.compile(r"token timed out \((\d+)ms\), waiting (\d+)ms")
DEFAULTS_STAY = "Allow for that time in the limit. A shorter token drops a node that only stalls."


class Delay(NamedTuple):
    """A step of a recovery, and the seconds that it took."""

    at: Recovery
    took_s: float


def slow_step(judged: Judgement, record: Record, missed: Finding) -> Delay | None:
    """Return the step that missed its own limit, or else the one that made the outage too long.

    Each failover waits for Corosync. That wait is the slow step only if no other one can be.
    """
    service = (judged.writes if missed.is_of("limit.writes") else judged.reads).get(missed.subject)
    timed = missed.is_of("limit.reads", "limit.writes", "limit.phase")
    if not (timed and service and service.phases and (missed.value or 0) > (missed.limit or 0)):
        return None
    guest = guest_of(missed.subject)
    lengths_s = {phase.phase.rpartition(" ")[2]: phase.length_s for phase in service.phases}
    if "off" in lengths_s:  # a person's fencing has begun before the detection
        lengths_s["fenced"] = lengths_s.pop("off") + lengths_s.get("fenced", 0)
    runs = sorted(running(record, guest), key=lambda span: span.first_s)
    if not runs or sum(lengths_s.values()) <= (missed.limit or 0):
        return None  # a later outage has missed the limit
    first, usual_s = next(iter(lengths_s)), _default_membership_s(record.topology.timers)
    allowed_s = {first: usual_s if first in ("membership", "fenced") else 0.0}
    allowed_s["answer"] = allowed_restart_s(missed)
    beyond_s = {end: length_s - allowed_s.get(end, 0) for end, length_s in lengths_s.items()}
    missed_phases = (
        str(finding.facts.get("phase")) for finding in judged.broken if finding.subject == guest
    )
    late = [end for end in missed_phases if end in lengths_s]
    end = max(late or beyond_s, key=beyond_s.__getitem__)
    if not late and beyond_s[end] < missed.excess_s:
        end = max((end, first), key=lengths_s.__getitem__)
    step = STEPS.get(end)
    if end == "answer" and "started" not in lengths_s:  # it is back on its old node, or never left
        step = "start" if "promoted" in lengths_s else None
    elif end == first == "fenced" and not late and beyond_s[end] < SLACK_S:
        step = "detection"  # the result of a fencing waits for the new membership
    lost = [node for _, node in confirmations(record)]
    node = (lost or [runs[0].node])[0] if step in ("detection", "fencing") else runs[-1].node
    return Delay(Recovery(guest, step, node), lengths_s[end]) if step else None


def _default_membership_s(timers: Timers) -> float:
    """Return how long Corosync waits for a lost node, but no longer than with its defaults."""
    default_s = QNETD_PATIENCE * QDEVICE_TIMEOUT_S if timers.qdevice_timeout_s else DEFAULT_DROP_S
    return min(timers.membership_s, default_s)


def why_detected_late(record: Record, evidence: Evidence, loaded: Site, took_s: float) -> Chain:
    """Return a chain if Corosync's timers account for the `took_s` until a loss was detected.

    `loaded` has the values with which Corosync ran.
    """
    lost = evidence.all(Kind.TOKEN_LOST, record.settled_s)
    if not (
        timers := next(filter(None, (TIMED_OUT.search(loss.line.text) for loss in lost)), None)
    ):
        return Chain()
    drop_s = sum(map(int, timers.groups())) / 1000
    device_s = record.topology.timers.qdevice_timeout_s
    vote_s = QNETD_PATIENCE * device_s - drop_s
    if took_s > drop_s + max(vote_s, 0) + 2 * SLACK_S:
        return Chain()
    text = f"Corosync waits {drop_s:g} s for a silent node (token {timers[1]} ms, and consensus)"
    fix = "Write `token: 3000` in `totem` of corosync.conf, and take `consensus` out."
    is_default = drop_s <= DEFAULT_DROP_S
    if vote_s > 0:
        text += f", and then up to {vote_s:.1f} s for the vote of the quorum device"
        fix = "Write `timeout: 10000` in `device` of corosync.conf."
        is_default = device_s <= QDEVICE_TIMEOUT_S
    stale = mistake(evidence, loaded, "corosync-not-reloaded", of="token|consensus")
    return configured(text, RECORD, DEFAULTS_STAY if is_default else fix).because(stale)


def moved_back(record: Record, evidence: Evidence, guest: str) -> Chain:
    """Return a chain if a returning node got the primary back before `guest` had started."""
    from_s = record.faults[0].at_s if record.faults else record.settled_s
    starts_s = [span.first_s for span in running(record, guest) if span.first_s > from_s]
    victims = {node for fault in record.faults for node in fault.victims}
    for move in planned_moves(evidence, from_s, min(starts_s, default=record.end_s)):
        is_own = move.resource in record.topology.guests[guest].resources
        if is_own and move.target in victims and move.node not in victims:
            text = f"Pacemaker moved {move.resource} back to {move.target} before {guest} started"
            cause = why_moved(evidence, move).cause or _preference(record, evidence, guest, move)
            return logged(text, move.line).because(cause)
    return Chain()


def _preference(record: Record, evidence: Evidence, guest: str, move: Fact) -> Chain:
    """Return the constraint that draws `guest` back, without the scheduler's inputs."""
    site, resource = evidence.inputs.present, record.topology.guests[guest].resource
    for constraint in site.cib.find("constraints/rsc_location") if site else ():
        is_own = (constraint.get("rsc"), constraint.get("node")) == (resource, move.target)
        if site and is_own and score(constraint.get("score")) > 0:
            return settings_as_cause(site, [constraint], f"prefers {move.target}")
    return Chain()

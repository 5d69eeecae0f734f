"""The verdict of a test from its record alone: pass, fail, limit, accepted or invalid."""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.judge import objectives
from quorate.judge.breaches import breach_of
from quorate.judge.causes import causes
from quorate.judge.doubts.catalogue import doubts
from quorate.judge.doubts.evidence import stores_unread
from quorate.judge.doubts.slowness import too_slow
from quorate.judge.explanation import forbids_pass, is_explained
from quorate.judge.invariants.catalogue import violations
from quorate.judge.invariants.fallbacks import fallbacks
from quorate.judge.invariants.log_errors import known_lines, new_lines, retried_promotions
from quorate.judge.judgement import WORST, Judgement, Outage, Phase, Service, Verdict
from quorate.judge.measures import outage
from quorate.judge.measures.at_stake import at_stake
from quorate.judge.measures.clock import mean_rate
from quorate.judge.measures.performance import performance
from quorate.judge.measures.phases import detections_s, phases
from quorate.judge.measures.shortage import shortages
from quorate.judge.measures.write_loss import acknowledged_after, guest_of, losses
from quorate.judge.untested import states_of_invariants, untested
from quorate.record.events import FORMAT, Failure, Opened, StoreRead, StoreUnread, Write
from quorate.record.events.client import ServiceRemark
from quorate.record.finding import Finding
from quorate.record.inferred_power import with_power
from quorate.record.observers import ECHOES, pinged
from quorate.record.rules import disturbed, promises
from quorate.record.timeline import Damaged, Record, read
from quorate.risks.risk import Risk

WAITED = re.compile(r"not in (\d+) s: ")


def judge(record: Record, risks: Sequence[Risk] = ()) -> Judgement:
    """Judge a record, in a run or for `quorate judge`. `risks` count beside those that it has."""
    record = with_power(_with_risks(record, risks) if risks else record)
    findings = (*_broken_promises(record), *violations(record), *retried_promotions(record))
    explained_findings = (breach_of(record, finding) for finding in findings)
    breaches = [breach for breach in explained_findings if breach.verdict is not Verdict.PASS]
    broken = [breach.finding for breach in breaches if breach.verdict is Verdict.FAIL]
    reasons = [*doubts(record), *(too_slow(record, broken) if broken else ())]
    if not broken and not record.ended_well:  # a limit or an accepted risk has ended the test
        reasons += stores_unread(record)
    sure = [finding for finding in broken if not is_explained(record, finding, reasons)]
    if broken and not sure and not reasons:  # a slow machine explains a limit that was just missed
        reasons += too_slow(record, [Finding(rule="test")], least=1.0)
    unsure, invalid = (
        [finding for finding in broken if finding not in sure],
        {"verdict": Verdict.INVALID},
    )
    breaches = [
        breach.model_copy(update=invalid) if breach.finding in unsure else breach
        for breach in breaches
    ]
    least = Verdict.INVALID if any(map(forbids_pass, reasons)) else Verdict.PASS
    verdict = min([least, *(breach.verdict for breach in breaches)], key=WORST.index)
    stores = record.opened.stores
    # An inventory has one probe for each service, which may be neither TCP nor ping.
    guests = pinged(record) if record.has_observers(ECHOES.name) else ()
    return Judgement(
        format=FORMAT,
        verdict=verdict,
        broken=(*sure, *unsure),
        doubts=tuple(reasons),
        untested=tuple(untested(record)),
        breaches=tuple(breaches),
        causes=() if verdict.is_green else tuple(causes(record)),
        new_lines=tuple(new_lines(record)),
        fallbacks=tuple(fallbacks(record)),
        known_lines=known_lines(record),
        clock_rate=record.opened.clock_rate,
        mean_clock_rate=mean_rate(record),
        fault_s=record.faults[0].at_s if record.faults else record.settled_s,
        invariants=states_of_invariants(record, [breach.finding for breach in breaches]),
        reads={
            subject: _service_with_phases(record, outage.reads(record, subject), guest_of(subject))
            for subject in outage.read_subjects(record)
        },
        connections={
            guest: _service_without_phases(outage.connections(record, guest)) for guest in guests
        },
        echoes={guest: _service_without_phases(outage.echoes(record, guest)) for guest in guests},
        writes={
            store: _service_with_phases(record, outage.writes(record, store), guest_of(store))
            for store in stores
        },
        detections_s={node: round(time_s, 3) for node, time_s in detections_s(record).items()},
        acknowledged=_count_acknowledged(record, stores),
        at_stake=at_stake(record),
        remarks={event.service: event.text for event in record.of(ServiceRemark)}
        | shortages(record),
        losses={event.store: losses(record, event.store) for event in record.of(StoreRead)},
        limits=tuple(objectives.measured(record)),
        performance=tuple(performance(record)),
    )


def _with_risks(record: Record, risks: Sequence[Risk]) -> Record:
    """Return `record` as if its test had also known these accepted `risks`."""
    more = {"risks": (*record.opened.risks, *risks)}
    return Record(
        event.model_copy(update=more) if isinstance(event, Opened) else event
        for event in record.events
    )


def judge_file(file: Path, risks: Sequence[Risk] = ()) -> Judgement:
    """Judge a stored record. A damaged record is invalid."""
    try:
        return judge(read(file), risks)
    except Damaged as damage:
        return unjudged(str(damage))


def unjudged(reason: str) -> Judgement:
    """Return the judgement of a test whose record or verdict cannot be read."""
    return Judgement(verdict=Verdict.INVALID, doubts=(disturbed.damaged(reason=reason),))


def _broken_promises(record: Record) -> Iterator[Finding]:
    """Yield the broken promises other than invariants: failures, objectives, services still out."""
    for failure in record.of(Failure):
        if failure.blame == "cluster":
            waited = _waited_since_s(failure), failure.at_s
            yield promises.expected(when=waited, reason=failure.reason)
    yield from objectives.missed(record)
    yield from objectives.unended(record)
    yield from _no_more_writes(record)


def _waited_since_s(failure: Failure) -> float:
    """Return when the test began to wait for what did not happen.

    In a record of an earlier release, only the reason tells for how long it waited.
    """
    if failure.since_s is not None:
        return failure.since_s
    waited = WAITED.match(failure.reason)
    return failure.at_s - (float(waited[1]) if waited else 0.0)


def _no_more_writes(record: Record) -> Iterator[Finding]:
    """Yield each store that takes no writes or cannot be read after the test ended well."""
    if not record.ended_well:
        return
    for event in record.of(StoreUnread):
        period = record.observed_until_s, event.at_s
        yield promises.unread(event.store, period, problem=event.problem)
    for store in record.opened.stores if record.faults else ():
        if not acknowledged_after(record, store, _last_fault_s(record)):
            yield promises.no_write(store).seen_by((f"write_workload {store}",))


def _last_fault_s(record: Record) -> float:
    """Return when the last fault was lifted, or injected if it was not lifted."""
    return max([*record.lifts_s, *(fault.at_s for fault in record.faults)])


def _service_with_phases(record: Record, outages: Sequence[outage.Outage], guest: str) -> Service:
    """Return the `outages` of a service of `guest` as they are stored, with their phases."""
    guest_phases = phases(record, guest, outages)
    return Service(
        outages=_service_without_phases(outages).outages, phases=tuple(map(Phase.of, guest_phases))
    )


def _service_without_phases(outages: Sequence[outage.Outage]) -> Service:
    """Return the `outages` of a service as they are stored."""
    return Service(outages=tuple(map(Outage.of, outages)))


def _count_acknowledged(record: Record, stores: Sequence[str]) -> dict[str, int]:
    """Return the number of acknowledged writes by store."""
    counts = dict.fromkeys(stores, 0)
    for write in record.of(Write):
        if write.acknowledged_s is not None and write.store in counts:
            counts[write.store] += 1
    return counts

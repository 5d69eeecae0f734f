"""The results of an objective: what was measured, and whether that meets the limits."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from datetime import timedelta
from functools import partial

from quorate.judge.allowances import Limit, limit_for
from quorate.judge.measures.defaults import spared_s
from quorate.judge.measures.injected import injected_delays
from quorate.judge.measures.migration import in_force
from quorate.judge.measures.outage import Outage, echoes, read_samples, read_subjects, reads, writes
from quorate.judge.measures.phases import phases
from quorate.judge.measures.write_loss import losses, redundant_again, stores_of, writes_to
from quorate.record.events import (
    LossObjective,
    OutageObjective,
    PhaseObjective,
    RedundancyObjective,
)
from quorate.record.finding import Finding
from quorate.record.journal_lines import confirmations
from quorate.record.power import Stretch
from quorate.record.rules import promises
from quorate.record.rules.rule import Rule
from quorate.record.timeline import Record

Excused = Callable[[Stretch], float]
"""Returns how many seconds of an outage or a phase do not count."""
Timed = OutageObjective | PhaseObjective | RedundancyObjective
LAST_REQUEST = timedelta(seconds=1)
"""Shortest unfinished outage that counts. A shorter one may be a slow last request."""
STARVED = "starved_node.hit"
"""Such a guest answers now and then until its node is fenced. That is no worse than silence."""


class Measured(Finding):
    """An objective with its measured value. Missed, it is a broken promise."""

    met: bool | None
    """None if nothing was measured."""


def results_of(
    record: Record, objective: Timed, *, excused: Excused = lambda _: 0.0, slow: bool = False
) -> Iterator[Measured]:
    """Yield the results of an objective.

    With `slow`, a request may be slow on a slow machine.
    """
    match objective:
        case OutageObjective():
            yield from _of_outages(record, objective, excused, slow)
        case PhaseObjective():
            yield from _of_phase(record, objective, excused)
        case RedundancyObjective():
            yield _of_redundancy(record, objective)


def result_of_losses(record: Record, objective: LossObjective) -> Measured:
    """Return how many acknowledged writes of the guest were lost."""
    stores = stores_of(record, objective.guest)
    if not stores or not all(writes_to(record, store) for store in stores):
        return _result(promises.lost_writes(objective.guest, objective=objective.name), None)
    lost = {store: len(losses(record, store).lost) for store in stores}
    count = sum(lost.values())
    where = {store: number for store, number in lost.items() if number}
    found = promises.lost_writes(
        objective.guest, None, count, objective.most, objective=objective.name, stores=where
    )
    return _result(found, count <= objective.most)


def counted(outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages without one that may be only a slow last request."""
    return [o for o in outages if o.over or o.length - o.resolution > LAST_REQUEST]


def _of_outages(
    record: Record, objective: OutageObjective, excused: Excused, slow: bool
) -> Iterator[Measured]:
    guest, (from_s, until_s) = objective.guest, in_force(record, objective)

    def against(
        rule: Rule[Finding, ...], subject: str, outages: Sequence[Outage] | None
    ) -> Measured:
        if outages is None:
            return _result(rule(subject, objective=objective.name), None)
        own = [o for o in outages if from_s < o.ended_s <= until_s]
        delays = injected_delays(record, rule(subject, objective=objective.name))
        periods = ((o, Stretch(o.began_s, o.ended_s)) for o in own)
        rest = (
            replace(o, ended_s=o.ended_s - excused(p) - p.covered_s(delays)) for o, p in periods
        )
        counting = [o for o in rest if o.length > timedelta()]
        limit_of = partial(_limit_of, record, objective, own)
        apart = _against(objective, limit_of, rule, subject, counting)
        if apart.met or objective.name != STARVED:
            return _with_delays(apart, own, delays)
        whole = _against(objective, limit_of, rule, subject, _silent_until_fenced(record, counting))
        return whole if whole.met else apart

    if objective.service == "reads":
        results = [
            against(
                promises.reads,
                one,
                reads(record, one, slow=slow) if read_samples(record, one) else None,
            )
            for one in read_subjects(record, guest)
        ]
        yield from results
        # Single echoes are lost without harm.
        long = [outage for outage in echoes(record, guest) if outage.length > LAST_REQUEST]
        by_echoes = against(promises.echoes, guest, long)
        if results[0].met and not by_echoes.met:
            yield by_echoes
        return
    stores = stores_of(record, guest)
    for store in stores:
        asked = bool(writes_to(record, store))
        outages = writes(record, store, slow=slow)
        yield against(promises.writes, store, outages if asked else None)
    if not stores:
        yield against(promises.writes, guest, None)


def _with_delays(rest: Measured, outages: Sequence[Outage], delays: Sequence[Stretch]) -> Measured:
    """Return the result of an outage with the delays that the test injected, in value and limit."""
    for whole in (Stretch(o.began_s, o.ended_s) for o in outages if o.began_s == rest.from_s):
        if delay_s := whole.covered_s(delays):
            value, limit = (rest.value or 0.0) + delay_s, round((rest.limit or 0.0) + delay_s, 1)
            return rest.model_copy(update={"value": value, "limit": limit, **whole._asdict()})
    return rest


def _silent_until_fenced(record: Record, outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages as if the guest had not answered between the fault and the fencing."""
    fault_s = min((fault.at_s for fault in record.faults), default=record.end_s)
    fenced_s = min((line.at_s for line, _ in confirmations(record)), default=fault_s)
    early = [one for one in outages if fault_s < one.ended_s and one.began_s < fenced_s]
    whole = (replace(last, began_s=early[0].began_s) for last in early[-1:])
    return [*whole, *(one for one in outages if one not in early)]


def _result(found: Finding, met: bool | None) -> Measured:
    return Measured(**dict(found), met=met)


def _limit_of(
    record: Record, objective: OutageObjective, whole: Sequence[Outage], rest: Outage | None
) -> Limit:
    """Return the limit for the rest of an outage. A boot lies at the end of the whole one."""
    if rest is None:
        return limit_for(record, objective, Stretch(0.0, 0.0))
    ended_s = max(one.ended_s for one in whole if one.began_s < rest.ended_s)
    return limit_for(record, objective, Stretch(rest.began_s, ended_s))


def _against(
    objective: OutageObjective,
    limit_of: Callable[[Outage | None], Limit],
    rule: Rule[Finding, ...],
    subject: str,
    outages: Sequence[Outage],
) -> Measured:
    lasting = sorted(counted(outages), key=lambda outage: outage.length)
    *further, longest_s = [outage.length.total_seconds() for outage in lasting] or [0.0]
    few = len(further) <= objective.further and sum(further) <= objective.further_s
    longest = lasting[-1] if lasting else None
    limit = limit_of(longest)
    after_s = [o.after_s for o in lasting[:-1] if o.after_s is not None]
    found = rule(
        subject,
        (longest.began_s, longest.ended_s) if longest else None,
        longest_s,
        limit.longest_s,
        objective=objective.name,
        further=len(further),
        most_further=objective.further,
        further_s=sum(further),
        most_further_s=objective.further_s,
        after_s=[*sorted(after_s)],
        **({"restart_s": limit.restart_s} if limit.restart_s else {}),
    )
    return _result(found, few and longest_s <= limit.longest_s)


def _of_phase(record: Record, objective: PhaseObjective, excused: Excused) -> Iterator[Measured]:
    """Yield the result of a phase.

    A phase that was not observed is not measured. It yields nothing if the failover had no answer.
    """
    outages = reads(record, objective.guest)
    seen = {phase.end.what: phase for phase in phases(record, objective.guest, outages)}
    limit_s, ends_with = objective.longest_s, objective.ends_with
    guest, name = objective.guest, objective.name
    if phase := seen.get(ends_with):
        period = Stretch(phase.begin.seen_s, phase.end.seen_s)
        length_s = phase.length.total_seconds() - excused(period)
        found = promises.in_phase(guest, period, length_s, limit_s, objective=name, phase=ends_with)
        yield _result(found, length_s <= limit_s)
    elif "answer" in seen:
        found = promises.in_phase(guest, limit=limit_s, objective=name, phase=ends_with)
        yield _result(found, None)


def _of_redundancy(record: Record, objective: RedundancyObjective) -> Measured:
    limit_s, restored = objective.longest_s, redundant_again(record, objective.guest)
    more_s = spared_s(record, objective.guest)
    length_s = None if restored is None else restored.total_seconds() + more_s
    result = partial(
        promises.redundant, objective.guest, None, length_s, limit_s, objective=objective.name
    )
    found = result(spared_s=more_s) if more_s else result()
    return _result(found, None if length_s is None else length_s <= limit_s)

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
from quorate.judge.recovery import STEPS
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
    """Yield each value that was measured for `objective`, with whether it met the limit.

    With `slow`, a request may be slow on a slow machine.
    """
    match objective:
        case OutageObjective():
            yield from _results_of_outages(record, objective, excused, slow)
        case PhaseObjective():
            yield from _results_of_phase(record, objective, excused)
        case RedundancyObjective():
            yield _result_of_redundancy(record, objective)


def result_of_losses(record: Record, objective: LossObjective) -> Measured:
    """Return how many acknowledged writes of the guest were lost."""
    stores = stores_of(record, objective.guest)
    if not stores or not all(writes_to(record, store) for store in stores):
        return _as_measured(promises.lost_writes(objective.guest, objective=objective.name), None)
    lost = {store: len(losses(record, store).lost) for store in stores}
    count = sum(lost.values())
    lossy_stores = {store: number for store, number in lost.items() if number}
    finding = promises.lost_writes(
        objective.guest, None, count, objective.most, objective=objective.name, stores=lossy_stores
    )
    return _as_measured(finding, count <= objective.most)


def countable_outages(outages: Sequence[Outage]) -> list[Outage]:
    """Return `outages` without an unended one that may be only a slow last request."""
    return [
        outage
        for outage in outages
        if outage.over or outage.length - outage.resolution > LAST_REQUEST
    ]


def _results_of_outages(
    record: Record, objective: OutageObjective, excused: Excused, slow: bool
) -> Iterator[Measured]:
    """Yield a result for each service or store of the guest of `objective`."""
    guest = objective.guest
    measure = partial(_result_of_service, record, objective, excused)
    if objective.service == "reads":
        results = []
        for subject in read_subjects(record, guest):
            outages = reads(record, subject, slow=slow) if read_samples(record, subject) else None
            results.append(measure(promises.reads, subject, outages))
        yield from results
        # Single echoes are lost without harm.
        long = [outage for outage in echoes(record, guest) if outage.length > LAST_REQUEST]
        by_echoes = measure(promises.echoes, guest, long)
        if results[0].met and not by_echoes.met:
            yield by_echoes
        return
    stores = stores_of(record, guest)
    for store in stores:
        outages = writes(record, store, slow=slow) if writes_to(record, store) else None
        yield measure(promises.writes, store, outages)
    if not stores:
        yield measure(promises.writes, guest, None)


def _result_of_service(
    record: Record,
    objective: OutageObjective,
    excused: Excused,
    rule: Rule[Finding, ...],
    subject: str,
    outages: Sequence[Outage] | None,
) -> Measured:
    """Return the result for the `outages` of one service. None means that nobody asked it."""
    unmeasured = rule(subject, objective=objective.name)
    if outages is None:
        return _as_measured(unmeasured, None)
    from_s, until_s = in_force(record, objective)
    whole = [outage for outage in outages if from_s < outage.ended_s <= until_s]
    delays = injected_delays(record, unmeasured)
    shortened = []
    for outage in whole:
        period = Stretch(outage.began_s, outage.ended_s)
        rest = replace(outage, ended_s=outage.ended_s - excused(period) - period.covered_s(delays))
        if rest.length > timedelta():
            shortened.append(rest)
    compare = partial(
        _compare_outages, objective, partial(_limit_of, record, objective, whole), rule
    )
    apart = compare(subject, shortened)
    if apart.met or objective.name != STARVED:
        return _with_delays(apart, whole, delays)
    as_one = compare(subject, _silent_until_fenced(record, shortened))
    return as_one if as_one.met else apart


def _with_delays(rest: Measured, outages: Sequence[Outage], delays: Sequence[Stretch]) -> Measured:
    """Return the result `rest` with the injected `delays` added to its value and its limit."""
    for whole in (
        Stretch(outage.began_s, outage.ended_s)
        for outage in outages
        if outage.began_s == rest.from_s
    ):
        if delay_s := whole.covered_s(delays):
            value, limit = (rest.value or 0.0) + delay_s, round((rest.limit or 0.0) + delay_s, 1)
            return rest.model_copy(update={"value": value, "limit": limit, **whole._asdict()})
    return rest


def _silent_until_fenced(record: Record, outages: Sequence[Outage]) -> list[Outage]:
    """Return `outages` with those between the fault and the fencing merged into one."""
    fault_s = min((fault.at_s for fault in record.faults), default=record.end_s)
    fenced_s = min((line.at_s for line, _ in confirmations(record)), default=fault_s)
    early = [outage for outage in outages if fault_s < outage.ended_s and outage.began_s < fenced_s]
    others = [outage for outage in outages if outage not in early]
    if not early:
        return others
    return [replace(early[-1], began_s=early[0].began_s), *others]


def _as_measured(finding: Finding, met: bool | None) -> Measured:
    """Return `finding` with whether its objective was `met`; None is not measured."""
    return Measured(**dict(finding), met=met)


def _limit_of(
    record: Record, objective: OutageObjective, whole: Sequence[Outage], rest: Outage | None
) -> Limit:
    """Return the limit for `rest`, the part of one of the `whole` outages that is not excused.

    A boot lies at the end of the whole one.
    """
    if rest is None:
        return limit_for(record, objective, Stretch(0.0, 0.0))
    ended_s = max(outage.ended_s for outage in whole if outage.began_s < rest.ended_s)
    return limit_for(record, objective, Stretch(rest.began_s, ended_s))


def _compare_outages(
    objective: OutageObjective,
    limit_of: Callable[[Outage | None], Limit],
    rule: Rule[Finding, ...],
    subject: str,
    outages: Sequence[Outage],
) -> Measured:
    """Return whether the longest of `outages`, and the others together, meet `objective`."""
    lasting = sorted(countable_outages(outages), key=lambda outage: outage.length)
    *further, longest_s = [outage.length.total_seconds() for outage in lasting] or [0.0]
    has_few_others = len(further) <= objective.further and sum(further) <= objective.further_s
    longest = lasting[-1] if lasting else None
    limit = limit_of(longest)
    after_s = [outage.after_s for outage in lasting[:-1] if outage.after_s is not None]
    finding = rule(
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
    return _as_measured(finding, has_few_others and longest_s <= limit.longest_s)


def _results_of_phase(
    record: Record, objective: PhaseObjective, excused: Excused
) -> Iterator[Measured]:
    """Yield the measured length of the failover phase that `objective` limits.

    A phase that was not observed is not measured. It yields nothing if the failover had no answer.
    A person's fencing has two phases: until the node is off, and until that is confirmed.
    The limit of the fencing is for their sum.
    """
    outages = reads(record, objective.guest)
    seen = {phase.end.what: phase for phase in phases(record, objective.guest, outages)}
    limit_s, ends_with = objective.longest_s, objective.ends_with
    guest, name = objective.guest, objective.name
    if ends_with in seen:
        of_step = (phase for end, phase in seen.items() if STEPS.get(end) == STEPS.get(ends_with))
        periods = [Stretch(phase.begin.seen_s, phase.end.seen_s) for phase in of_step]
        length_s = sum(part.length_s - excused(part) for part in periods)
        period = max(periods, key=lambda part: part.length_s)
        finding = promises.in_phase(
            guest, period, length_s, limit_s, objective=name, phase=ends_with
        )
        yield _as_measured(finding, length_s <= limit_s)
    elif "answer" in seen:
        finding = promises.in_phase(guest, limit=limit_s, objective=name, phase=ends_with)
        yield _as_measured(finding, None)


def _result_of_redundancy(record: Record, objective: RedundancyObjective) -> Measured:
    """Return how long the guest of `objective` took to have two good replicas again."""
    limit_s, restored = objective.longest_s, redundant_again(record, objective.guest)
    more_s = spared_s(record, objective.guest)
    length_s = None if restored is None else restored.total_seconds() + more_s
    result = partial(
        promises.redundant, objective.guest, None, length_s, limit_s, objective=objective.name
    )
    finding = result(spared_s=more_s) if more_s else result()
    return _as_measured(finding, None if length_s is None else length_s <= limit_s)

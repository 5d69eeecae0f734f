"""The results of an objective: what was measured, and whether that meets the limits."""

from collections.abc import Callable, Iterator, Sequence
from datetime import timedelta

from pydantic import JsonValue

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
from quorate.record.timeline import Record

Harmless = Callable[[Outage], bool]
"""Returns whether the lab can have caused an outage."""
Timed = OutageObjective | PhaseObjective | RedundancyObjective
LAST_REQUEST = timedelta(seconds=1)
"""Shortest unfinished outage that counts. A shorter one may be a slow last request."""


class Measured(Finding):
    """An objective with its measured value. Missed, it is a broken promise."""

    met: bool | None
    """None if nothing was measured."""


def results_of(
    record: Record, objective: Timed, *, harmless: Harmless | None = None
) -> Iterator[Measured]:
    """Yield the results of an objective.

    With `harmless`, such outages do not count, and a write may be slow on a slow machine.
    """
    match objective:
        case OutageObjective():
            yield from _of_outages(record, objective, harmless)
        case PhaseObjective():
            yield from _of_phase(record, objective)
        case RedundancyObjective():
            yield _of_redundancy(record, objective)


def result_of_losses(record: Record, objective: LossObjective) -> Measured:
    """Return how many acknowledged writes of the guest were lost."""
    stores = stores_of(record, objective.guest)
    if not stores or not all(writes_to(record, store) for store in stores):
        return _result("limit.lost_writes", objective.guest, objective, None)
    lost = {store: len(losses(record, store).lost) for store in stores}
    count = sum(lost.values())
    return _result(
        "limit.lost_writes",
        objective.guest,
        objective,
        count <= objective.most,
        value=count,
        limit=objective.most,
        stores={store: number for store, number in lost.items() if number},
    )


def counted(outages: Sequence[Outage]) -> list[Outage]:
    """Return the outages without one that may be only a slow last request."""
    return [o for o in outages if o.over or o.length - o.resolution > LAST_REQUEST]


def _of_outages(
    record: Record, objective: OutageObjective, harmless: Harmless | None
) -> Iterator[Measured]:
    guest, (from_s, until_s) = objective.guest, in_force(record, objective)

    def against(rule: str, subject: str, outages: Sequence[Outage] | None) -> Measured:
        if outages is None:
            return _result(rule, subject, objective, None)
        own = (o for o in outages if from_s < o.ended_s <= until_s)
        counting = [o for o in own if harmless is None or not harmless(o)]
        return _against(objective, rule, subject, counting)

    if objective.service == "reads":
        results = [
            against("limit.reads", one, reads(record, one) if read_samples(record, one) else None)
            for one in read_subjects(record, guest)
        ]
        yield from results
        # Single echoes are lost without harm.
        long = [outage for outage in echoes(record, guest) if outage.length > LAST_REQUEST]
        by_echoes = against("limit.echoes", guest, long)
        if results[0].met and not by_echoes.met:
            yield by_echoes
        return
    stores = stores_of(record, guest)
    for store in stores:
        asked = bool(writes_to(record, store))
        outages = writes(record, store, slow=harmless is not None)
        yield against("limit.writes", store, outages if asked else None)
    if not stores:
        yield _result("limit.writes", guest, objective, None)


def _result(
    rule: str,
    subject: str,
    objective: Timed | LossObjective,
    met: bool | None,
    *,
    value: float | None = None,
    limit: float | None = None,
    period: tuple[float, float] | None = None,
    **facts: JsonValue,
) -> Measured:
    from_s, until_s = period or (None, None)
    return Measured(
        rule=rule,
        subject=subject,
        from_s=from_s,
        until_s=until_s,
        value=value,
        limit=limit,
        facts={"objective": objective.name, **facts},
        met=met,
    )


def _against(
    objective: OutageObjective, rule: str, subject: str, outages: Sequence[Outage]
) -> Measured:
    lasting = sorted(counted(outages), key=lambda outage: outage.length)
    *further, longest_s = [outage.length.total_seconds() for outage in lasting] or [0.0]
    few = len(further) <= objective.further and sum(further) <= objective.further_s
    longest = lasting[-1:]
    after_s = [o.after_s for o in lasting[:-1] if o.after_s is not None]
    return _result(
        rule,
        subject,
        objective,
        few and longest_s <= objective.longest_s,
        value=longest_s,
        limit=objective.longest_s,
        period=(longest[0].began_s, longest[0].ended_s) if longest else None,
        further=len(further),
        most_further=objective.further,
        further_s=sum(further),
        most_further_s=objective.further_s,
        after_s=[*sorted(after_s)],
    )


def _of_phase(record: Record, objective: PhaseObjective) -> Iterator[Measured]:
    """Yield the result of a phase.

    A phase that was not observed is not measured. It yields nothing if the failover had no answer.
    """
    outages = reads(record, objective.guest)
    seen = {phase.end.what: phase for phase in phases(record, objective.guest, outages)}
    limit_s, ends_with = objective.longest_s, objective.ends_with
    if phase := seen.get(ends_with):
        length_s = phase.length.total_seconds()
        yield _result(
            "limit.phase",
            objective.guest,
            objective,
            length_s <= limit_s,
            value=length_s,
            limit=limit_s,
            period=(phase.begin.seen_s, phase.end.seen_s),
            phase=ends_with,
        )
    elif "answer" in seen:
        yield _result(
            "limit.phase", objective.guest, objective, None, limit=limit_s, phase=ends_with
        )


def _of_redundancy(record: Record, objective: RedundancyObjective) -> Measured:
    limit_s = objective.longest_s
    restored = redundant_again(record, objective.guest)
    if restored is None:
        return _result("limit.redundant", objective.guest, objective, None, limit=limit_s)
    length_s = restored.total_seconds()
    met = length_s <= limit_s
    return _result(
        "limit.redundant", objective.guest, objective, met, value=length_s, limit=limit_s
    )

"""Compares the measures of a record with the objectives that the test required."""

from collections.abc import Iterator

from quorate.judge.allowances import with_restart
from quorate.judge.measures.outage import echoes, read_subjects, reads, writes
from quorate.judge.measures.performance import loads
from quorate.judge.measures.slowness import AROUND_S, MOST, slowness
from quorate.judge.results import (
    Excused,
    Measured,
    Timed,
    countable_outages,
    result_of_losses,
    results_of,
)
from quorate.judge.untested import is_measurable
from quorate.plan.corosync import CONSENSUS
from quorate.record.events import (
    LossObjective,
    OutageObjective,
    PhaseObjective,
    RedundancyObjective,
)
from quorate.record.finding import Doubt, Finding
from quorate.record.observers import ECHOES, READS, WRITES, terms_of
from quorate.record.rules import promises, unseen
from quorate.record.timeline import Record, once

LAST_ASKED_S = 5.0
"""Longest time from the last request to the end. A writer waits for the time-out of a write."""
BUSY, SERVING = 0.7, 0.4
"""Share of the time in which programs of an emulated node wait for its CPU: in a failover, and at
most while the node only serves its guest."""


@once
def measured(record: Record) -> list[Measured]:
    """Return each objective with its measured value."""
    results: list[Measured] = []
    for objective in _objectives_of_times(record):
        results.extend(results_of(record, objective))
    of_losses = (limit for limit in record.of(LossObjective) if is_measurable(record, limit))
    return results + [result_of_losses(record, limit) for limit in of_losses]


def met_without(record: Record, broken: Finding, excused: Excused, *, slow: bool = False) -> bool:
    """Return whether the missed objective `broken` would be met without the `excused` time.

    With `slow`, its limits count in the time of a slow lab. No limit is longer on a slow machine.
    But if a longer one would be met, a miss proves nothing.
    """
    for objective in _objectives_of_times(record):
        if broken not in map(_as_finding, results_of(record, objective)):
            continue
        limits = _for_a_slow_machine(record, objective, broken) if slow else objective
        return all(
            result.met is not False
            for result in results_of(record, limits, excused=excused, slow=slow)
            if (result.rule, result.subject) == (broken.rule, broken.subject)
        )
    return False


def missed(record: Record) -> list[Finding]:
    """Return the objectives that the cluster did not meet."""
    return [_as_finding(result) for result in measured(record) if result.met is False]


def _as_finding(result: Measured) -> Finding:
    """Return the measured `result` as a plain finding, without whether it was met."""
    return Finding.model_validate(result.model_dump(exclude={"met"}))


def unmeasured(record: Record) -> Iterator[Doubt]:
    """Yield the objectives without a measurement, which make the test invalid."""
    for result in measured(record):
        if result.met is None:
            doubt = unseen.unmeasured(result.subject, limit=result.limit, rule=result.rule)
            yield doubt.model_copy(update={"facts": doubt.facts | result.facts})


def unended(record: Record) -> Iterator[Finding]:
    """Yield services that did not answer again by the end, with or without an objective."""
    for rule, client, outages_of, subjects in (
        (promises.unended_reads, READS, reads, read_subjects(record)),
        (promises.unended_echoes, ECHOES, echoes, record.opened.guests),
        (promises.unended_writes, WRITES, writes, record.opened.stores),
    ):
        for subject in subjects:
            longest_silence_s = LAST_ASKED_S * terms_of(record, subject).patience
            for outage in countable_outages(outages_of(record, subject)):
                # Of a client that died in an outage, nobody knows the end.
                silent_s = record.observed_until_s - outage.ended_s
                if outage.over or silent_s > longest_silence_s:
                    continue
                period = outage.began_s, outage.ended_s
                finding = rule(subject, period, resolution_s=outage.resolution.total_seconds())
                yield finding.seen_by((f"{client.name} {subject}",)) if silent_s > 1 else finding


@once
def _objectives_of_times(record: Record) -> list[Timed]:
    """Return the objectives that limit times.

    A test that does not wait for the return of a node says nothing about redundancy.
    """
    outages = (with_restart(record, objective) for objective in record.of(OutageObjective))
    redundancy = record.of(RedundancyObjective) if record.return_awaited else ()
    stated: list[Timed] = [*outages, *record.of(PhaseObjective), *redundancy]
    return [objective for objective in stated if is_measurable(record, objective)]


def _for_a_slow_machine(record: Record, objective: Timed, broken: Finding) -> Timed:
    """Return the objective with limits for the machine's speed in the outage or phase that missed.

    A machine that was slow only before or after it did not lengthen it. Redundancy has no period,
    so the whole test counts. Corosync's timeouts are part of the time until a new membership, at
    any speed.
    """
    if broken.from_s is None or broken.until_s is None:
        factor = slowness(record)
    else:
        factor = lengthening(record, broken.from_s - AROUND_S, broken.until_s + AROUND_S)
    waits = isinstance(objective, PhaseObjective) and objective.ends_with == "membership"
    fixed_s = (1 + CONSENSUS) * record.opened.token_s if waits else 0.0
    limits = {name: value for name, value in objective if name in ("longest_s", "further_s")}
    longer = {
        name: limit_s + max(0.0, limit_s - fixed_s) * (factor - 1)
        for name, limit_s in limits.items()
    }
    if isinstance(objective, OutageObjective) and objective.restart_s:
        longer["restart_s"] = objective.restart_s * factor
    return objective.model_copy(update=longer)


def lengthening(record: Record, from_s: float, until_s: float) -> float:
    """Return the factor by which a slow machine can have lengthened a period.

    It lengthens what the nodes compute, and no timeout for which they wait. So beyond `MOST` it
    counts only if a node was seen to be busy.
    """
    waits = (load.processor_wait for load in loads(record, from_s, until_s).values())
    busiest, slower = max(waits, default=0.0), slowness(record, from_s, until_s)
    slower = slower if busiest > SERVING else min(MOST, slower)
    return 1 + (slower - 1) * (min(1.0, busiest / BUSY) or 1.0)

"""Compares the measures of a record with the objectives that the test required."""

from collections.abc import Iterator

from pydantic import JsonValue

from quorate.judge.doubts.slowness import AROUND_S, allowance, slowness
from quorate.judge.measures.outage import echoes, read_subjects, reads, writes
from quorate.judge.measures.performance import loads
from quorate.judge.measures.write_loss import stores_of
from quorate.judge.results import Harmless, Measured, Timed, counted, result_of_losses, results_of
from quorate.record.events import (
    LossObjective,
    OutageObjective,
    PhaseObjective,
    RedundancyObjective,
)
from quorate.record.finding import Doubt, Finding
from quorate.record.observers import terms_of
from quorate.record.timeline import Record

LAST_ASKED_S = 5.0
"""Longest time from the last request to the end. A writer waits for the time-out of a write."""
BUSY = 0.7
"""Share of a failover in which programs of an emulated node wait for its processor. While the node
only serves its guest, it is 0.15 to 0.4."""


def measured(record: Record) -> list[Measured]:
    """Return each objective with its measured value."""
    found = [one for objective in _timed(record) for one in results_of(record, objective)]
    return [*found, *(result_of_losses(record, loss) for loss in record.of(LossObjective))]


def without(record: Record, broken: Finding, harmless: Harmless) -> bool:
    """Return whether a missed objective would be met without some outages, and in the lab's time.

    No limit is longer on a slow machine. But if a longer one would be met, a miss proves nothing.
    """
    for objective in _timed(record):
        if any(_finding(one) == broken for one in results_of(record, objective)):
            eased = results_of(record, _prolonged(record, objective), harmless=harmless)
            same = (
                one for one in eased if (one.rule, one.subject) == (broken.rule, broken.subject)
            )
            return all(one.met is not False for one in same)
    return False


def missed(record: Record) -> list[Finding]:
    """Return the objectives that the cluster did not meet."""
    return [_finding(one) for one in measured(record) if one.met is False]


def _finding(one: Measured) -> Finding:
    return Finding.model_validate(one.model_dump(exclude={"met"}))


def unmeasured(record: Record) -> Iterator[Doubt]:
    """Yield the objectives without a measurement, which make the test invalid."""
    for one in measured(record):
        if one.met is None:
            named: dict[str, JsonValue] = {"rule": one.rule, **one.facts}
            yield Doubt(rule="unseen.objective", subject=one.subject, limit=one.limit, facts=named)


def unended(record: Record) -> Iterator[Finding]:
    """Yield services that did not answer again by the end, with or without an objective."""
    services = {(one, "reads"): reads(record, one) for one in read_subjects(record)}
    services |= {(guest, "echoes"): echoes(record, guest) for guest in record.opened.guests}
    services |= {(store, "writes"): writes(record, store) for store in record.opened.stores}
    for (subject, service), outages in services.items():
        asked_s = LAST_ASKED_S * terms_of(record, subject).patience
        for outage in counted(outages):
            # Of a client that died in an outage, nobody knows the end.
            if not outage.over and record.observed_until_s - outage.ended_s <= asked_s:
                yield Finding(
                    rule=f"unended.{service}",
                    subject=subject,
                    from_s=outage.began_s,
                    until_s=outage.ended_s,
                    facts={"resolution_s": outage.resolution.total_seconds()},
                )


def _timed(record: Record) -> list[Timed]:
    """Return the objectives that limit times.

    A test that does not wait for the return of a node says nothing about redundancy.
    """
    outages, phases = record.of(OutageObjective), record.of(PhaseObjective)
    redundancy = record.of(RedundancyObjective) if record.return_awaited else ()
    return [*outages, *phases, *redundancy]


def _prolonged(record: Record, objective: Timed) -> Timed:
    """Return the objective with limits for the speed that the machine had in the longest outage.

    Beyond the allowance, an outage does not count at all. A phase or a resynchronisation always
    counts, so its limit grows further.
    """
    period = _period(record, objective)
    slower = (allowance if isinstance(objective, OutageObjective) else slowness)(record, *period)
    factor = 1 + (slower - 1) * (_computed(record, *period) if period else 1)
    limits = {name: value for name, value in objective if name in ("longest_s", "further_s")}
    longer = {name: seconds * factor for name, seconds in limits.items()}
    return objective.model_copy(update=longer)


def _computed(record: Record, from_s: float, until_s: float) -> float:
    """Return how busy the busiest data node was, as a share of a failover; 1 if nobody knows.

    A slow machine lengthens what the nodes compute, and no time-out for which they wait.
    """
    busiest = max(
        (one.processor_wait for one in loads(record, from_s, until_s).values()), default=0
    )
    return min(1.0, busiest / BUSY) or 1.0


def _period(record: Record, objective: Timed) -> tuple[float, ...]:
    """Return when the service's longest outage was, with a second on each side; () without one.

    A machine that was slow only before or after an outage did not lengthen it. Redundancy takes
    longer than any outage, so the whole test counts for it.
    """
    if isinstance(objective, RedundancyObjective):
        return ()
    guest = objective.guest
    if isinstance(objective, OutageObjective) and objective.service == "writes":
        found = [outage for store in stores_of(record, guest) for outage in writes(record, store)]
    else:
        found = [outage for one in read_subjects(record, guest) for outage in reads(record, one)]
        found += echoes(record, guest)
    if not found:
        return ()
    longest = max(found, key=lambda outage: outage.length)
    return longest.began_s - AROUND_S, longest.ended_s + AROUND_S

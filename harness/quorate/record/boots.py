"""The boots of each node: what was reported in each, when each began, and how its clock went."""

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from quorate.record.events import (
    AgentStarted,
    ClockReading,
    DomainChange,
    JournalLine,
    JournalRead,
    NodeSample,
    NodeSurvey,
    PowerChange,
    ReplicaChange,
)
from quorate.record.power import STARTED
from quorate.record.timeline import Record, once

AGENT = "node_agent"
"""Name of the observer that watches a data node from inside."""


class Life(NamedTuple):
    """One boot of a node, from its start to its loss of power."""

    node: str
    boot: str


def life_of(event: NodeSample | ReplicaChange | DomainChange | JournalLine | ClockReading) -> Life:
    """Return the boot of the node that reported `event`."""
    return Life(event.node, event.boot)


@once
def samples_by_boot(record: Record) -> Mapping[Life, Sequence[NodeSample]]:
    """Return the agents' samples of each boot, in order of time."""
    samples: dict[Life, list[NodeSample]] = {}
    for sample in record.of(NodeSample):
        samples.setdefault(life_of(sample), []).append(sample)
    return samples


@once
def lives(record: Record) -> dict[Life, list[float]]:
    """Return every boot that an agent reported, with the moments of its reports in order."""
    signs = {
        life: [sample.at_s for sample in samples]
        for life, samples in samples_by_boot(record).items()
    }
    for change in record.of(ReplicaChange):
        signs.setdefault(life_of(change), []).append(change.at_s)
    return {life: sorted(moments) for life, moments in signs.items()}


def boots(record: Record) -> set[Life]:
    """Return every boot that an agent or a survey observed."""
    surveyed = (survey for survey in record.of(NodeSurvey) if survey.status.boot)
    return {
        *samples_by_boot(record),
        *(Life(survey.node, survey.status.boot) for survey in surveyed),
    }


@once
def first_signs(record: Record) -> dict[Life, float]:
    """Return when each boot of each node was first observed, in order of time.

    The first boot of a node began before the test, so its first sign is not the time of the boot.
    """
    first_s: dict[Life, float] = {}
    for life, at_s in sorted(_signs_of_life(record), key=lambda sign: sign[1]):
        if life.boot:  # else it is of a survey that was cut short
            first_s.setdefault(life, at_s)
    return first_s


@once
def lives_of(record: Record, node: str) -> list[tuple[float, Life]]:
    """Return the boots of `node` in order, each after the time of its first sign."""
    return [(at_s, life) for life, at_s in first_signs(record).items() if life.node == node]


def booted_in_test(record: Record, life: Life) -> bool:
    """Return whether the boot `life` began after the cluster had settled."""
    ordered = lives_of(record, life.node)
    if not ordered or ordered[0][1] != life:
        return True
    first_s = ordered[0][0]
    starts = (
        change
        for change in record.of(PowerChange)
        if (change.node, change.change) == (life.node, STARTED)
    )
    return any(record.settled_s < start.at_s <= first_s for start in starts)


@once
def clock_uncertainty_s(record: Record, life: Life, reader: str = AGENT) -> float:
    """Return the smallest uncertainty of the clock in `life`, by `reader` if that measured it."""
    readings = [reading for reading in record.of(ClockReading) if life_of(reading) == life]
    preferred = [reading for reading in readings if reading.reader == reader] or readings
    return min((reading.uncertainty_s for reading in preferred), default=0.0)


def _signs_of_life(record: Record) -> Iterator[tuple[Life, float]]:
    """Yield a boot and a time for each kind of evidence that the boot existed then."""
    kinds: list[Sequence[NodeSample | AgentStarted | ClockReading | JournalLine]] = [
        record.of(NodeSample),
        record.of(AgentStarted),
        record.of(ClockReading),
        record.of(JournalLine),
    ]
    for events in kinds:
        first_s = {(event.node, event.boot): event.at_s for event in reversed(events)}
        yield from ((Life(*life), at_s) for life, at_s in first_s.items())
    for stretch in record.of(JournalRead):
        yield Life(stretch.node, stretch.boot), stretch.since_s
    for survey in record.of(NodeSurvey):
        yield Life(survey.node, survey.status.boot), survey.at_s

"""When a node was off, on a target that reports no power: between the signs of two boots."""

from collections.abc import Iterator
from math import inf

from quorate.record.boots import Life, life_of, lives, lives_of
from quorate.record.effects import effects_of
from quorate.record.events import ClockReading, JournalLine, PowerChange
from quorate.record.journal_lines import confirmations
from quorate.record.observers import AGENTS, POWER_LOG
from quorate.record.power import STARTED
from quorate.record.timeline import Record


def with_power(record: Record) -> Record:
    """Return `record` with inferred changes of power, if its target reports none.

    They prove no fencing, but explain a silence.
    """
    if record.has_observers(POWER_LOG.name):
        return record
    changes = (change for node in record.opened.nodes for change in _inferred_changes(record, node))
    return Record([*record.events, *changes])


def _inferred_changes(record: Record, node: str) -> Iterator[PowerChange]:
    """Yield a stop and a start of `node` between its boots, and a stop if it ends fenced."""
    boots = lives_of(record, node)
    fenced_s = [line.at_s for line, target in confirmations(record) if target == node]
    for number, (first_s, life) in enumerate(boots, start=1):
        next_s = boots[number][0] if number < len(boots) else inf
        last_s = _last_sign_s(record, life, first_s, next_s)
        if next_s < inf or any(at_s >= last_s for at_s in fenced_s):
            yield PowerChange(at_s=last_s, node=node, change="stopped")
        if next_s < inf:
            yield PowerChange(at_s=next_s, node=node, change=STARTED)


def _last_sign_s(record: Record, life: Life, first_s: float, next_s: float) -> float:
    """Return the last report of `life`, or a fault's time that came before the next was due."""
    events: list[JournalLine | ClockReading] = [*record.of(JournalLine), *record.of(ClockReading)]
    samples_s = lives(record).get(life, [])
    signs_s = [*samples_s, *(event.at_s for event in events if life_of(event) == life)]
    last_s = max((at_s for at_s in signs_s if at_s < next_s), default=first_s)
    due_s = min(next_s, last_s + AGENTS.limits.longest_hole_s if samples_s else inf)
    faults_s = (
        fault.at_s for fault in record.faults if life.node in effects_of(record, fault).leave
    )
    return next((at_s for at_s in faults_s if last_s < at_s < due_s), last_s)

"""The steps of a test, from its record: each fault, wait and revert with its period."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.record import events
from quorate.record.timeline import Record

OF_A_FAULT = {
    "bites": "Inject: {}",
    "still bites": "Hold, and check that it is still in effect: {}",
    "ended": "Wait until it has ended by itself: {}",
    "lifted": "Revert: {}",
    "gone": "Check that it is gone: {}",
}
PLAIN: dict[type[events.Event], str] = {
    events.Settled: "Start the observers, and check that the cluster is settled",
    events.FaultInjecting: "Prepare the next fault",
    events.Kept: "Finish the test",
    events.Recovered: "Wait until the cluster is settled",
    events.ObservationEnds: "Watch the clients",
    events.Closed: "Read the stores and the logs",
}
"""The step that ends with each event."""
LEAST_S = 0.5
"""A shorter one of these is left out."""


class Period(NamedTuple):
    """A step. Each begins where the one before it ends."""

    name: str
    from_s: float
    until_s: float
    failure: events.Failure | None = None


def steps(record: Record) -> Iterator[Period]:
    """Yield the steps of a test in their order, each with its period."""
    from_s = record.opened.at_s
    for event in sorted(record.events, key=lambda event: event.at_s):
        is_start = isinstance(event, events.ConditionMet) and event.at_s < record.settled_s
        if (name := _step_name(event)) and not is_start:
            if type(event) not in PLAIN or event.at_s - from_s >= LEAST_S:
                failure = event if isinstance(event, events.Failure) else None
                yield Period(name, from_s, event.at_s, failure)
            from_s = event.at_s


def _step_name(event: events.Event) -> str:
    """Return the name of the step that ends with `event`, or "" if none does."""
    match event:
        case events.FaultStep():
            return OF_A_FAULT[event.step].format(event.fault)
        case events.ConditionMet():
            return f"Wait until {event.sentence}"
        case events.Failure():
            return f"Failed: {event.reason.partition('; last seen')[0]}"
    return PLAIN.get(type(event), "")

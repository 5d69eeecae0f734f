"""How fast the lab's clock ran in a test."""

from quorate.record.events import HostLoad
from quorate.record.timeline import Record


def real_s(record: Record, from_s: float, until_s: float) -> float:
    """Return the seconds of this machine that a period took.

    Where no rate is on record, the working rate counts: that is before and after the observation.
    """
    seen_s = took_s = 0.0
    for load in record.of(HostLoad):
        shared_s = min(until_s, load.at_s) - max(from_s, load.at_s - load.seconds)
        if load.clock and shared_s > 0:
            seen_s, took_s = seen_s + shared_s, took_s + shared_s / load.clock.rate
    return took_s + max(0.0, until_s - from_s - seen_s) / (record.opened.clock_rate or 1.0)


def mean_rate(record: Record) -> float | None:
    """Return the mean rate of a clock that followed the lab's work; None for a fixed one."""
    if not record.opened.adaptive_clock:
        return None
    paced = [(load.seconds, load.clock.rate) for load in record.of(HostLoad) if load.clock]
    if not paced:
        return record.opened.clock_rate
    return round(sum(s for s, _ in paced) / sum(s / rate for s, rate in paced), 3)

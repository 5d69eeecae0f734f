"""Coverage: gaps in what the observers saw. A gap that is too long makes a test invalid.

Each observer states its parts and the longest gap that it allows (`record/observers.py`). Gaps
count from `Settled` to `ObservationEnds`. The time for which a node has no power is no gap.
"""

from bisect import bisect_left
from collections.abc import Iterator, Sequence

from quorate.record.events import Blind, OutageObjective, Watching
from quorate.record.finding import Doubt
from quorate.record.observers import OBSERVERS, Scope, Watched
from quorate.record.power import Stretch
from quorate.record.rules import unseen
from quorate.record.timeline import Record

RATE_WINDOW_S = 10.0
RATE_TOLERANCE = 0.9
"""Share of its rate that an observer must reach. A busy machine delays single requests."""


def holes(record: Record) -> Iterator[Doubt]:
    """Yield a doubt for each observer that is absent, had a long gap, or sampled too slowly."""
    limits = record.opened.observers
    for scope in OBSERVERS:
        if scope.name not in limits and record.has_observers(scope.name):
            yield unseen.absent(scope.name).blinding(scope.name)
    for scope in (scope for scope in OBSERVERS if scope.name in limits):
        for part in scope.parts(record):
            for doubt in _gaps_of_part(record, scope, part, part.limits or limits[scope.name]):
                yield doubt.blinding(f"{scope.name} {part.name}")


def blind(event: Blind) -> Doubt:
    """Return the doubt for `event`, in which an observer reports that it could not observe."""
    doubt = unseen.blind(
        event.part, (event.at_s, None), observer=event.observer, reason=event.reason
    )
    return doubt.blinding(f"{event.observer} {event.part}")


def _gaps_of_part(
    record: Record, scope: Scope, part: Watched, watching: Watching
) -> Iterator[Doubt]:
    """Yield a doubt if `part` went unobserved for too long, and one if its rate was too low."""
    gap = _longest_gap(record, part)
    limit_s = max(watching.longest_hole_s, _harmless_s(record, scope))
    if gap.length_s > limit_s:
        yield unseen.hole(part.name, gap, gap.length_s, limit_s, observer=scope.name)
    allowed = gap if watching.longest_hole_s < gap.length_s <= limit_s else Stretch(0, 0)
    if rate := _too_low(record, part, watching, allowed):
        window, lowest_hz = rate
        yield unseen.rate(part.name, window, lowest_hz, watching.least_hz, observer=scope.name)


def _harmless_s(record: Record, scope: Scope) -> float:
    """Return the shortest limit of this test for the service that is observed, or 0.

    An outage in a shorter gap would have met every limit.
    """
    limits = [e.longest_s for e in record.of(OutageObjective) if e.service == scope.access]
    return min(limits, default=0.0)


def _longest_gap(record: Record, part: Watched) -> Stretch:
    """Return the longest period in which `part` was not observed and was not exempt."""
    since_s, until_s = record.settled_s, record.observed_until_s
    known = sorted([*zip(part.seen_s, part.seen_s, strict=True), *part.exempt])
    begin_s = end_s = since_s
    for first_s, last_s in (*known, (until_s, until_s)):
        if min(first_s, until_s) - since_s > end_s - begin_s:
            begin_s, end_s = since_s, min(first_s, until_s)
        since_s = max(since_s, last_s)
    return Stretch(begin_s, end_s)


def _too_low(
    record: Record, part: Watched, watching: Watching, gap: Stretch
) -> tuple[Stretch, float] | None:
    """Return the window with the lowest sampling rate of `part`, and that rate, if too low.

    A window has ten seconds, and one begins every five. A gap that could hide no missed limit does
    not count.
    """
    since_s, until_s = record.settled_s, record.observed_until_s
    window_s = min(RATE_WINDOW_S, until_s - since_s)
    if window_s <= watching.longest_hole_s:
        return None
    last_s, step_s = until_s - window_s, window_s / 2
    steps = int((last_s - since_s) / step_s) + 1
    begins = [*(since_s + number * step_s for number in range(steps)), last_s]
    moments = sorted((*part.seen_s, *part.held_s))
    rates = [(_rate_hz(moments, Stretch(b, b + window_s), gap), b) for b in begins]
    lowest_hz, begin_s = min(rates)
    low = lowest_hz < watching.least_hz * RATE_TOLERANCE
    return (Stretch(begin_s, begin_s + window_s), lowest_hz) if low else None


def _rate_hz(moments: Sequence[float], window: Stretch, gap: Stretch) -> float:
    """Return how many of `moments` fall into `window` per second, not counting `gap`."""
    without_s = min(gap.until_s, window.until_s) - max(gap.from_s, window.from_s)
    length_s = window.length_s - max(0.0, without_s)
    count = bisect_left(moments, window.until_s) - bisect_left(moments, window.from_s)
    return count / length_s if length_s > 0 else float("inf")

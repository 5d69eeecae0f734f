"""When probes send their requests: all at the same moments, and less often to a slow guest.

An idle guest then wakes once for all of them. In emulation, waking a guest costs more than its
answer. The same requests took 0.35 of a processor when each was sent at a moment of its own, and
0.25 at common moments.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta

from quorate import lab_time

PROBE_PERIOD = timedelta(milliseconds=96)
"""10.4 Hz, so that a busy machine still reaches 10 Hz. Other periods are multiples or fractions."""
REST = 2
"""Pause after an answer, as a multiple of the time that it took. A quick guest answers within a
third of the probe's period, so it gets a request at each tick. Stores get the same pause."""
LONGEST_S = 0.8
"""A slow guest gets its next request at the first tick after this time. The judge allows a gap of
1 s."""


class Backoff:
    """Decides at each tick of a probe whether to send a request: the slower the answers, the fewer.

    The probes take up to a quarter of an emulated node's processor at their common period. On a
    busy machine they took more, and slowed the failover that they measured.

    A request that times out closes its connection, so the next one opens a new one. Ten new
    connections a second can overload a guest that is short of processor time: guests with a sixth
    of an emulated processor answered no request for 25 s. With this backoff, a silent guest gets
    about four requests a second, at even intervals.
    """

    def __init__(self, least_ticks: int = 1) -> None:
        self._least_ticks = least_ticks
        self._open = 0
        self._ticks = 0
        self._rested_s = 0.0

    def due(self) -> bool:
        """Return whether to send a request at this tick."""
        self._ticks += 1
        if (
            self._ticks < max(self._least_ticks, self._open - 1)
            or lab_time.now_s() < self._rested_s
        ):
            return False
        self._ticks = 0
        return True

    @contextmanager
    def request(self) -> Iterator[None]:
        """Count a request as open for the duration of the context."""
        self._open += 1
        begin_s = lab_time.now_s()
        try:
            yield
            answered_s = lab_time.now_s()
            rested_s = answered_s + REST * (answered_s - begin_s)
            self._rested_s = min(rested_s, begin_s + LONGEST_S)
        finally:
            self._open -= 1


def next_due_s(since_s: float, period: timedelta) -> float:
    """Return the first multiple of the period after `since_s`, in monotonic seconds.

    Example:
        due_s = next_due_s(lab_time.now_s(), PROBE_PERIOD)
    """
    # Whole microseconds: in floating point, a multiple of the period may be its own successor.
    since_us, period_us = round(since_s * 1e6), period // timedelta(microseconds=1)
    return (since_us // period_us + 1) * period_us / 1e6

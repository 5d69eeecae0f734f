"""The burst of writes before a test's first fault. Without it, "no write lost" proves little."""

import math
from collections.abc import Iterable
from datetime import timedelta

from quorate import lab_time
from quorate.observe.pace import PROBE_PERIOD
from quorate.record.events import FaultStep, Write
from quorate.record.timeline import Timeline

ENOUGH = 50
"""Acknowledged writes to each store for which a fault waits."""
LONGEST = timedelta(seconds=6)
"""The fault does not wait longer for slow stores: a tenth of an emulated test of a power cut."""
PERIOD = 2 * PROBE_PERIOD
"""Time between two writes to a store that has enough. It leaves the CPU to the slower stores."""
INJECTING = timedelta(seconds=1)
"""The burst goes on while the fault is injected, until it takes effect, but at most this long."""


class Burst:
    """Counts acknowledged writes, and tells the writers when to hurry."""

    def __init__(self, stores: Iterable[str], timeline: Timeline) -> None:
        self._timeline = timeline
        self._acknowledged = dict.fromkeys(stores, 0)
        self._enough_s = self._end_s = -math.inf

    def begin(self) -> None:
        """Begin the burst: let the writers send quickly, so that many writes are at stake."""
        self._enough_s = lab_time.now_s() + LONGEST.total_seconds()
        self._end_s = self._enough_s + INJECTING.total_seconds()

    def fault_comes(self) -> None:
        """Extend the burst of writes for the time that a fault needs to take effect."""
        self._end_s = lab_time.now_s() + INJECTING.total_seconds()

    def count(self, write: Write) -> None:
        """Count a write if it was acknowledged."""
        if not write.problem:
            self._acknowledged[write.store] += 1

    @property
    def is_enough(self) -> bool:
        """Whether the fault may be injected: enough writes are acknowledged, or time is up."""
        late = lab_time.now_s() >= self._enough_s
        return late or all(count >= ENOUGH for count in self._acknowledged.values())

    def due_s(self, write: Write) -> float:
        """Return the lab time at which the write after `write` is due; infinity if no burst."""
        if write.problem or lab_time.now_s() >= self._end_s or self._timeline.knows(FaultStep):
            return math.inf
        enough = self._acknowledged[write.store] >= ENOUGH
        return write.at_s + (PERIOD.total_seconds() if enough else 0.0)

"""The rate of an emulated lab's clocks: that of its plan, or less on a machine that is too slow.

Linux measures its clock when it boots, so another rate needs a new cluster. The folder of all labs
keeps a lowered rate, so that the next runs of each lab find a checkpoint that fits.
"""

import time
from contextlib import suppress
from datetime import timedelta

from quorate.files import write_text
from quorate.lab.lab import Lab
from quorate.plan.plan import Acceleration

LEAST_SLOWNESS = 1.5
"""Slowness from which a new cluster is worth its minutes. Below it, a test was invalid because of a
short stutter or for another reason."""
LOWEST = 0.2
KEPT = timedelta(hours=2)
"""How long a lowered rate holds. A virtual machine with busy neighbours is slow for hours, and
then quick again."""


class ClockRate:
    """The rate that fits this machine, for the plan that the lab has now."""

    def __init__(self, lab: Lab) -> None:
        self.planned = lab.plan.clock_rate
        self._lab = lab
        self._file = lab.state.root / f"clock-rate-for-{self.planned:g}"

    def fitting(self) -> float:
        """Return the rate that a cluster should have now."""
        with suppress(OSError, ValueError):
            recent = time.time() - self._file.stat().st_mtime < KEPT.total_seconds()
            rate = float(self._file.read_text())
            if recent and self._lab.accel is Acceleration.TCG and LOWEST <= rate < self.planned:
                return rate
        return self.planned

    def lower(self, slowness: float) -> None:
        """Lower the rate, so that a lab of this slowness becomes as quick as its limits expect."""
        if slowness >= LEAST_SLOWNESS:
            rate = max(LOWEST, round(self._lab.plan.clock_rate / slowness, 1))
            rate = min(rate, self.fitting())  # another lab may have lowered it further
            write_text(self._file, f"{rate}\n")

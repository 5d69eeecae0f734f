"""The rate of each tick, from what the machines' threads did in the ticks before."""

from dataclasses import dataclass

from quorate.clock.page import LEAST_SHARE

BURST = 6
"""Ticks in a row in which a machine works, until that counts as a burst. The answer to a probe
takes fewer."""
FULL = 0.75
"""Share of the ticks with work from which the clock slows down. Any machine's work counts, so that
a chain of short steps between two nodes does too."""
RISE, FALL = 2.0, 0.85
"""The clock rises only after a tick without work. Two waves of probes are ten such ticks apart."""
MEMORY = 20
"""Ticks over which shares are averaged."""
ENOUGH = 0.8
"""Share of the CPU time that the machines get without other programs. The harness has the rest."""
NOISE = 0.05
"""CPUs. If the machines want less than that, it says little how much of it they get."""


@dataclass
class RatePolicy:
    """Chooses a rate between the working rate and real time, or less for other programs."""

    cpus: int
    rate: float = 0.0
    _streak: int = 0
    _busy: float = 0.0
    _wanted: float = 0.0
    _got: float = 0.0

    def next_rate(self, working_rate: float, *, wanted: int, got: float) -> float:
        """Return the clock's next rate, from the CPUs that the nodes `wanted` and `got`.

        Threads that wait for each other lower no rate: a node that a test has loaded must miss its
        timers as it would at a fixed rate.
        """
        self._streak = self._streak + 1 if wanted else 0
        self._busy += (bool(wanted) - self._busy) / MEMORY
        self._wanted += (min(wanted, self.cpus) - self._wanted) / MEMORY
        self._got += (got - self._got) / MEMORY
        wished_rate = self.rate * self._factor(has_work=bool(wanted))
        self.rate = min(1.0, max(working_rate * self.share, wished_rate))
        return self.rate

    def _factor(self, *, has_work: bool) -> float:
        """Return by how much the rate changes in this tick. A burst drops it to the lowest."""
        if self._streak >= BURST:
            return 0.0
        if self._busy > FULL:
            return FALL
        return 1.0 if has_work else RISE

    @property
    def share(self) -> float:
        """The factor by which the working rate is lowered while other programs take the CPUs."""
        return max(LEAST_SHARE, self._share_left_by_others)

    @property
    def missed(self) -> float:
        """The share of CPU time that the nodes miss although the clock is at its lowest rate."""
        return 1 - self._share_left_by_others / self.share

    @property
    def _share_left_by_others(self) -> float:
        """Return the share of the wanted CPU time that other programs leave, from 0 to 1."""
        return min(1.0, (self._got + NOISE) / (ENOUGH * self._wanted + NOISE))

"""The page of a lab's clock: a small file that each process of the lab maps into its memory.

Time comes in ticks. The pacer writes each tick before it begins, and never changes it. So no reader
waits for a lock, two readings never go back, and without the pacer the clock stops after two ticks.
`preload.c` has the same layout.
"""

import mmap
import sys
import time
from pathlib import Path
from struct import Struct
from typing import NamedTuple

from quorate import lab_time

TICK_NS, TICKS = 5_000_000, 16
LEAST_SHARE = 0.2
"""Other programs lower the rate to no less than this share of the working rate."""
TICK, FIRST_TICK = Struct("qqd"), 64
LAST, WORKING_RATE, TOP_RATE, WORKING_S, MISSED_S, QUICK_RATE = range(6)
"""The words before the ticks. Each is read and written in one step."""


class Tick(NamedTuple):
    """A period of `TICK_NS`, with the times at which it begins."""

    real_ns: int
    lab_ns: int
    rate: float


class Setting(NamedTuple):
    """How the clock is to run."""

    working_rate: float
    quick_rate: float = 0.0
    """The working rate for a machine as quick as the limits expect; 0 if the rate is fixed."""


class Totals(NamedTuple):
    """Sums over the lab's seconds."""

    working_s: float
    """Of the working rate, as far as other programs have left it."""
    missed_s: float
    """Of the share of the CPU time that the nodes have missed although the clock slowed down."""


class Page:
    """A `lab_time.TimeSource`."""

    def __init__(self, file: Path) -> None:
        """Map the file. Raises OSError if the lab has no clock."""
        with file.open("r+b") as opened:
            self._memory = mmap.mmap(opened.fileno(), mmap.PAGESIZE)
        self._integers = memoryview(self._memory).cast("q")
        self._numbers = memoryview(self._memory).cast("d")

    @staticmethod
    def create(file: Path, now_s: float, setting: Setting) -> None:
        """Write the shared clock `file`, whose time stands at `now_s` until a pacer runs."""
        file.write_bytes(bytes(mmap.PAGESIZE))
        page = Page(file)
        page.set(setting)
        page._publish(Tick(time.monotonic_ns() - TICK_NS, int(now_s * 1e9), setting.working_rate))

    @property
    def setting(self) -> Setting:
        """The clock's working rate and quick rate, as `set` has last stored them."""
        return Setting(self.working_rate, self._numbers[QUICK_RATE])

    def set(self, setting: Setting) -> None:
        """Store the rates of `setting` in the shared page, from which the pacer reads them."""
        self._numbers[TOP_RATE] = 1.0 if setting.quick_rate else setting.working_rate
        self._numbers[WORKING_RATE], self._numbers[QUICK_RATE] = setting

    def now_s(self) -> float:
        """Return the lab's time in seconds, which never goes back."""
        now_ns, (real_ns, lab_ns, rate) = self._present()
        return (lab_ns + int(min(now_ns - real_ns, TICK_NS) * rate)) / 1e9

    @property
    def rate(self) -> float:
        """The clock's rate at this moment, in lab seconds per real second."""
        return self._present()[1].rate

    @property
    def working_rate(self) -> float:
        """The clock's rate while a node works, if no other program takes the CPUs."""
        return self._numbers[WORKING_RATE]

    @property
    def is_fixed(self) -> bool:
        """Whether the clock has one rate, whatever the nodes and other programs do."""
        return not self._numbers[QUICK_RATE]

    @property
    def rates(self) -> tuple[float, float]:
        """The clock's lowest and highest rate."""
        least = 1.0 if self.is_fixed else LEAST_SHARE
        return self.working_rate * least, self._numbers[TOP_RATE]

    @property
    def totals(self) -> Totals:
        """The running totals that show how much other programs have slowed the clock."""
        return Totals(self._numbers[WORKING_S], self._numbers[MISSED_S])

    def extend(self, rate: float, *, share: float = 1.0, missed: float = 0.0) -> int:
        """Append a tick at `rate`, and return the real time in nanoseconds at which it begins.

        The next tick must not be added before that.
        """
        last = self._tick(self._integers[LAST])
        real_ns = max(last.real_ns + TICK_NS, time.monotonic_ns())
        self._publish(Tick(real_ns, last.lab_ns + int(TICK_NS * last.rate), rate))
        self._numbers[WORKING_S] += share * self.working_rate * rate * TICK_NS / 1e9
        self._numbers[MISSED_S] += missed * rate * TICK_NS / 1e9
        return real_ns

    def _publish(self, tick: Tick) -> None:
        """Write `tick` to the shared page, and then mark it as the latest one."""
        number = self._integers[LAST] + 1
        TICK.pack_into(self._memory, FIRST_TICK + number % TICKS * TICK.size, *tick)
        self._integers[LAST] = number

    def _tick(self, number: int) -> Tick:
        """Return the tick `number` from the ring buffer in the shared page."""
        return Tick(*TICK.unpack_from(self._memory, FIRST_TICK + number % TICKS * TICK.size))

    def _present(self) -> tuple[int, Tick]:
        """Return the real time, and the last tick that has begun."""
        while True:
            last, now_ns = self._integers[LAST], time.monotonic_ns()
            tick = self._tick(last)
            if now_ns < tick.real_ns:
                tick = self._tick(last - 1)
            if self._integers[LAST] - last < TICKS - 2:  # else the pacer has written over it
                return now_ns, tick


def adaptive_page() -> Page | None:
    """Return the clock that this process reads, if its rate follows the lab's work."""
    clock = lab_time.source()
    return clock if isinstance(clock, Page) and not clock.is_fixed else None


if __name__ == "__main__":  # like sleep(1), after the name of the page
    lab_time.follow(Page(Path(sys.argv[1])))
    lab_time.sleep(float(sys.argv[2]))

"""The time of the lab: seconds on the clocks of its nodes.

An emulated cluster on a slow machine misses its own timeouts. So its clock runs at a lower rate
than this machine's while a node works, and faster while all wait (`clock/`). Work then takes
fewer seconds by this clock, as on a quicker machine, and all timeouts and limits keep their
meaning. Under KVM and on an existing cluster, it is this machine's clock.

The harness observes and judges in the same time. Code that concerns the cluster takes it from here,
code that concerns this machine from `time`.
"""

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Protocol

LOOK_AGAIN_S = 0.01
"""Real time after which a wait looks at the rate again. It ends late by no more than that."""
SHORTEST_S = 0.0005
"""Shortest real wait. A clock that is held must not keep its readers busy."""


class TimeSource(Protocol):
    """A clock of a lab. Each rate is in its seconds for a second of this machine."""

    def now_s(self) -> float:
        """Return the clock's time in seconds, which never goes back."""

    @property
    def rate(self) -> float:
        """The clock's rate at this moment, in lab seconds per real second."""

    @property
    def working_rate(self) -> float:
        """The clock's rate while a node works, if no other program takes the CPUs."""

    @property
    def rates(self) -> tuple[float, float]:
        """The clock's lowest and highest rate."""


@dataclass(frozen=True)
class Steady:
    """A clock with one rate."""

    rate: float
    offset_s: float = 0.0

    def now_s(self) -> float:
        """Return the clock's time in seconds, which never goes back."""
        return time.monotonic() * self.rate + self.offset_s

    @property
    def working_rate(self) -> float:
        """The clock's rate while a node works, which is its only rate."""
        return self.rate

    @property
    def rates(self) -> tuple[float, float]:
        """The clock's lowest and highest rate, which are equal."""
        return self.rate, self.rate


_source: TimeSource = Steady(1.0)  # a process has one lab


def source() -> TimeSource:
    """Return the clock that this process reads."""
    return _source


def follow(clock: TimeSource) -> None:
    """Make `clock` the source of the lab's time in this process."""
    global _source  # noqa: PLW0603
    _source = clock


def leave(clock: TimeSource) -> None:
    """Replace the ended `clock` by a steady one that goes on from its time, so that waits end."""
    if _source is clock:
        rate = clock.working_rate
        follow(Steady(rate, clock.now_s() - time.monotonic() * rate))


def run_at(rate: float) -> None:
    """Set the rate of the lab's time, unless it comes from the clock of a lab that is up."""
    if isinstance(_source, Steady):
        follow(Steady(rate))


def now_s() -> float:
    """Return the monotonic time of the lab, in seconds. Every process gets the same."""
    return _source.now_s()


def sleep(seconds: float) -> None:
    """Wait for that many seconds of the lab.

    Example:
        with inject(FrozenNode(victim)):
            sleep(1.5)
    """
    wait(time.sleep, seconds)


def wait(has_come: Callable[[float], object], duration: timedelta | float) -> bool:
    """Call `has_come` until it is true or `duration` of lab time is over; return whether it was.

    `has_come` takes a timeout in seconds of this machine. It is called at least once.

    Example:
        lab_time.wait(event.wait, timedelta(seconds=2))
    """
    return any(map(has_come, timeouts(duration)))


def timeouts(duration: timedelta | float) -> Iterator[float]:
    """Yield timeouts in seconds of this machine, until a duration of the lab has passed."""
    left_s = _seconds(duration)
    if isinstance(_source, Steady) or left_s <= 0:
        yield machine_s(max(0.0, left_s))
        return
    end_s = now_s() + left_s
    yield _timeout_s(left_s)
    while (left_s := end_s - now_s()) > 0:
        yield _timeout_s(left_s)


def _timeout_s(left_s: float) -> float:
    """Return how long a wait may sleep without ending late, whatever the rate does meanwhile."""
    safe_s = max(left_s / _source.rates[1], LOOK_AGAIN_S)
    return max(SHORTEST_S, min(left_s / _source.rate, safe_s))


def lab_s(seconds: float) -> float:
    """Convert seconds of this machine to seconds of the lab, at its working rate."""
    return seconds * _source.working_rate


def machine_s(duration: timedelta | float) -> float:
    """Return the most seconds of this machine that a duration in the lab takes.

    A timeout of this length does not end early. It can end much later; `wait` is exact.

    Example:
        httpx.get(url, timeout=lab_time.machine_s(PATIENCE))
    """
    return _seconds(duration) / _source.rates[0]


def _seconds(duration: timedelta | float) -> float:
    """Return `duration` as a number of seconds."""
    return duration.total_seconds() if isinstance(duration, timedelta) else duration

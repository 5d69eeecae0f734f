"""The time of the lab: seconds on the clocks of its nodes.

An emulated cluster on a slow machine misses its own time-outs. So its clocks can run at a lower
rate than this machine's (`Plan.clock_rate`). Everything then takes fewer seconds by these clocks,
as on a quicker machine, and all time-outs and limits keep their meaning. Research calls this time
dilation (Gupta et al., "To Infinity and Beyond: Time-Warped Network Emulation", NSDI 2006).

The harness observes and judges in the same time. Code that concerns the cluster takes it from here,
code that concerns this machine from `time`.
"""

import time
from datetime import timedelta

_rate = 1.0


def run_at(rate: float) -> None:
    """Set the rate of the lab's clocks: its seconds in a second of this machine."""
    global _rate  # noqa: PLW0603  # a process has one lab
    _rate = rate


def now_s() -> float:
    """Return the monotonic time of the lab, in seconds. Every process gets the same."""
    return time.monotonic() * _rate


def sleep(seconds: float) -> None:
    """Wait for that many seconds of the lab.

    Example:
        with inject(FrozenNode(victim)):
            sleep(1.5)
    """
    time.sleep(machine_s(seconds))


def lab_s(seconds: float) -> float:
    """Convert seconds of this machine to seconds of the lab."""
    return seconds * _rate


def machine_s(duration: timedelta | float) -> float:
    """Convert a duration in the lab, or its seconds, to seconds of this machine.

    Example:
        httpx.get(url, timeout=lab_time.machine_s(PATIENCE))
    """
    seconds = duration.total_seconds() if isinstance(duration, timedelta) else duration
    return seconds / _rate

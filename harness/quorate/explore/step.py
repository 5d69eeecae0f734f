"""A schedule: faults, each with the moment of its injection."""

from dataclasses import dataclass
from typing import Literal

from quorate.faults.fault import Fault

Moment = Literal["rest", "fencing", "promotion", "start", "migration", "resync", "recovery"]
REVERTING = ("resync", "recovery")
"""Moments that follow the revert of all earlier steps."""


@dataclass(frozen=True)
class Step:
    """A fault of a schedule. It stays in place until the end, or until a later step reverts it.

    `when` is one of:

    - `"rest"`: the cluster has done what must follow the earlier steps.
    - A number: so many seconds after the step before.
    - `"fencing"`, `"promotion"`, `"start"`, `"migration"`: the step before has caused that.
    - `"resync"`, `"recovery"`: all earlier steps are reverted, and a resync has begun, or the
      cluster has settled.

    Example:
        run_schedule(Step(PowerOff(host)), Step(PowerOff(peer), when="promotion"))
    """

    fault: Fault
    when: Moment | int = "rest"

    def __str__(self) -> str:
        if isinstance(self.when, int):
            return f"{self.when} s later {self.fault.name}"
        if self.when == "rest":
            return self.fault.name
        revert = "revert; " if self.when in REVERTING else ""
        return f"{revert}at the {self.when} {self.fault.name}"


Schedule = tuple[Step, ...]


def in_words(schedule: Schedule) -> str:
    """Return the steps of `schedule` as one line for people."""
    return "; ".join(map(str, schedule))

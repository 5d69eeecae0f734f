"""Expiry: a process that lifts a fault if the harness did not.

It belongs to the target, not to the harness or the victim. So it survives a harness that was
killed, and ends with the target.
"""

import json
import os
import signal
import time
from contextlib import suppress
from pathlib import Path

from quorate.errors import LabError
from quorate.faults.catalogue import read_fault
from quorate.faults.fault import EXPIRY, Fault
from quorate.faults.own import OwnFault, stored_form
from quorate.plan.plan import Plan
from quorate.target.target import Target

FOLDER = "expiries"
"""Folder of a target that holds each fault in place, from before its injection to its lift."""


class Expiry:
    """A pending expiry of a fault, from before the injection until `cancel`."""

    def __init__(self, target: Target, fault: Fault) -> None:
        folder = target.folder / FOLDER
        folder.mkdir(exist_ok=True)
        self._order = folder / f"{time.monotonic_ns()}.json"
        part = self._order.with_suffix(".part")
        part.write_text(json.dumps(stored_form(fault)))
        part.replace(self._order)
        command = ("expire", str(self._order))
        self._process = target.run_later(command, after=EXPIRY)

    def cancel(self) -> None:
        """Kill the process that would lift the fault, and delete its file. May be called again."""
        # Kill the whole group: the process is a child of the one that entered the capsule.
        with suppress(ProcessLookupError):
            os.killpg(self._process.pid, signal.SIGKILL)
        self._process.wait()
        self._order.unlink(missing_ok=True)


def in_place(folder: Path, plan: Plan) -> dict[Path, Fault | OwnFault]:
    """Return the faults in place on the target in `folder`, oldest first, by their files.

    They outlive the process that injected them.

    Raises:
        LabError: names an order that cannot be read.
    """
    return {order: _read_order(order, plan) for order in sorted((folder / FOLDER).glob("*.json"))}


def expire(order: Path, target: Target) -> None:
    """Lift the fault stored in `order`, and print what happens for the log.

    Raises:
        LabError: the order cannot be read, or the fault cannot be lifted.
    """
    fault = _read_order(order, target.plan)
    print(f"not reverted within {EXPIRY.total_seconds():.0f} s: {fault.name}", flush=True)
    fault.lift(target)
    print(f"reverted: {fault.name}", flush=True)
    order.unlink()


def _read_order(order: Path, plan: Plan) -> Fault | OwnFault:
    """Return the fault in the file `order`. Raise LabError if it is none of this lab."""
    try:
        form = json.loads(order.read_text())
        is_own = isinstance(form, dict) and "defined_in" in form
        return OwnFault(**form) if is_own else read_fault(form, plan)
    except ValueError:
        raise LabError(f"{order}: no fault of this lab; undo it by hand, delete the file") from None

"""Periods of a test in which an error line can be expected, derived from the record."""

from collections.abc import Callable, Mapping

from quorate.judge.invariants.error_lines import ErrorLine
from quorate.record.boots import AGENT, Life, booted_in_test, first_signs
from quorate.record.events import DomainChange, NodeSample, PowerChange
from quorate.record.expected_lines import Period
from quorate.record.journal_lines import controller_starts, memberships, stops
from quorate.record.power import losses_of_power
from quorate.record.timeline import Record

Within = Callable[[Record, ErrorLine], bool]
"""Returns whether the line falls into the period."""
AFTER_LIFT_S = 120.0
"""An emulated node settles 94 s after it gets its power back (lifted at 161 s of a record, settled
at 255 s)."""
AFTER_BOOT_S = 60.0
"""An emulated node takes 25 s from its kernel's first line to the start of its controller."""
AFTER_START_S = 60.0
"""A guest's kernel in an emulated node has started 4 s after the start of its process."""
AFTER_STOP_S = 5.0
"""An agent that asked for a guest's state reported it 0.3 s after the guest had stopped."""
AFTER_CHANGE_S = 60.0
RESET_S = 10.0
"""Time that a node takes to reset itself, beside the timeout of its watchdog."""


def in_place(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` was logged between the first fault and the last lift."""
    return _since_fault(record, line, lasting_s=0.0)


def in_fault(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` was logged between the first fault and 120 s after the last lift."""
    return _since_fault(record, line, lasting_s=AFTER_LIFT_S)


def is_over(record: Record, line: ErrorLine, fault: str) -> bool:
    """Return whether `line` came more than 120 s after the fault named `fault` was lifted."""
    lifts_s = (record.lifted_s(injected) for injected in record.faults if injected.fault == fault)
    earliest_s = line.at_s - line.uncertainty_s
    return any(at_s is not None and at_s + AFTER_LIFT_S < earliest_s for at_s in lifts_s)


def at_boot(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` was logged within 60 s of a boot that began in this test."""
    life = Life(line.machine, line.boot)
    first_s = first_signs(record).get(life)
    if first_s is None or not booted_in_test(record, life):
        return False
    return line.at_s <= first_s + AFTER_BOOT_S


def at_pacemaker_start(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` came within 60 s after Pacemaker's controller started on its node."""
    starts_s = (
        start.at_s
        for start in controller_starts(record)
        if (start.node, start.boot) == (line.machine, line.boot)
    )
    return any(0 <= line.at_s - started_s <= AFTER_BOOT_S for started_s in starts_s)


def at_guest_start(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` came within 60 s of a guest's start or reboot on its node."""
    samples = (sample for sample in record.of(NodeSample) if sample.node == line.machine)
    changes = (change for change in record.of(DomainChange) if change.node == line.machine)
    starts = {process.began_s for sample in samples for process in sample.runs}
    starts |= {change.at_s for change in changes if change.event == "reboot"}
    latest_s = line.at_s + line.uncertainty_s
    return any(started_s <= latest_s <= started_s + AFTER_START_S for started_s in starts)


def at_guest_stop(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` came within 5 s after libvirt reported a guest's stop on its node."""
    latest_s = line.at_s + line.uncertainty_s
    if not record.has_observers(
        AGENT
    ):  # nobody hears libvirt, but Pacemaker reports the stop afterwards
        done_s = (stop.at_s for stop, _, done in stops(record, line.machine) if done)
        return any(0 <= at_s - line.at_s <= AFTER_STOP_S for at_s in done_s)
    return any(
        change.node == line.machine
        and change.detail.startswith("Stopped")
        and change.at_s <= latest_s <= change.at_s + AFTER_STOP_S
        for change in record.of(DomainChange)
    )


def after_change(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` came within 60 s after a change of any power or of the membership.

    Never before the change: a token lost without a reason changes the membership too, and that
    change must not excuse the loss.
    """
    changes = [*record.of(PowerChange), *memberships(record)]
    latest_s = line.at_s + line.uncertainty_s
    return any(change.at_s <= latest_s <= change.at_s + AFTER_CHANGE_S for change in changes)


def before_reset(record: Record, line: ErrorLine) -> bool:
    """Return whether `line` came just before its own node lost its power, or was reset."""
    latest_s = line.at_s + line.uncertainty_s + RESET_S + record.topology.fencing.watchdog_s
    losses = losses_of_power(record, line.machine)
    return any(s.from_s <= latest_s and line.at_s - line.uncertainty_s <= s.until_s for s in losses)


def _since_fault(record: Record, line: ErrorLine, *, lasting_s: float) -> bool:
    """Return whether `line` was logged while the faults could have effects.

    That is from the first fault until `lasting_s` after the last lift, or to the end without one.
    """
    faults, off_s = record.faults, line.uncertainty_s
    if not faults or line.at_s + off_s < faults[0].at_s:
        return False
    if any(record.lifted_s(fault) is None for fault in faults):
        return True
    return line.at_s - off_s <= max(record.lifts_s) + lasting_s


PERIODS: Mapping[Period, Within] = {
    Period.IN_PLACE: in_place,
    Period.IN_FAULT: in_fault,
    Period.AT_BOOT: at_boot,
    Period.AT_PACEMAKER_START: at_pacemaker_start,
    Period.AT_GUEST_START: at_guest_start,
    Period.AT_GUEST_STOP: at_guest_stop,
    Period.AFTER_CHANGE: after_change,
    Period.BEFORE_RESET: before_reset,
}

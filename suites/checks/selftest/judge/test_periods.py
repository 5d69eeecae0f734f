"""Moments in which a line is noise: each bound, and what a clock's uncertainty adds to it."""

from collections.abc import Callable, Sequence

import pytest
from quorate.judge.invariants.error_lines import ErrorLine
from quorate.judge.invariants.periods import (
    AFTER_BOOT_S,
    AFTER_CHANGE_S,
    AFTER_LIFT_S,
    AFTER_START_S,
    AFTER_STOP_S,
    PERIODS,
    after_change,
    at_boot,
    at_guest_start,
    at_guest_stop,
    in_fault,
    in_place,
)
from quorate.record.events import DomainChange, Event
from quorate.record.expected_lines import Period
from quorate.record.timeline import Record

from suites.checks.selftest.node_events import line, members, node_sample, power
from suites.checks.selftest.records import fault, record, step

Within = Callable[[Record, ErrorLine], bool]


def change(at_s, node, detail="", event="lifecycle"):
    return DomainChange(at_s=at_s, node=node, boot="1", guest="web", event=event, detail=detail)


EVENTS: dict[Within, Sequence[Event]] = {
    in_place: [fault(100, "alpha"), step(150, "lifted")],
    in_fault: [fault(100, "alpha"), step(150, "lifted")],
    at_guest_start: [node_sample(140, "bravo", runs="web", born_s=100)],
    at_guest_stop: [change(100, "bravo", "Stopped Shutdown")],
    after_change: [power(100, "alpha")],
}
BOUNDS: list[tuple[Within, float, float]] = [
    (in_place, 100, 150),
    (in_fault, 100, 150 + AFTER_LIFT_S),
    (at_guest_start, 100, 100 + AFTER_START_S),
    (at_guest_stop, 100, 100 + AFTER_STOP_S),
    (after_change, 100, 100 + AFTER_CHANGE_S),
]


def error_line(at_s, *, uncertainty_s=0.0, boot="1"):
    return ErrorLine(at_s, "bravo", boot, "kernel", "oh", "kernel: oh", uncertainty_s)


def name_of(value):
    return getattr(value, "__name__", "")


@pytest.mark.parametrize(("moment", "first_s", "last_s"), BOUNDS, ids=name_of)
def test_a_moment_begins_and_ends_with_its_bounds(moment, first_s, last_s):
    events = record(EVENTS[moment])
    assert moment(events, error_line(first_s))
    assert moment(events, error_line(last_s))
    assert not moment(events, error_line(first_s - 0.25))
    assert not moment(events, error_line(last_s + 0.25))


@pytest.mark.parametrize(("moment", "first_s", "last_s"), BOUNDS, ids=name_of)
def test_a_line_may_belong_to_a_moment_by_the_uncertainty_of_its_clock(moment, first_s, last_s):
    events = record(EVENTS[moment])
    assert moment(events, error_line(first_s - 0.5, uncertainty_s=0.5))
    assert moment(events, error_line(last_s - 0.5, uncertainty_s=0.5))
    assert not moment(events, error_line(first_s - 0.75, uncertainty_s=0.5))


@pytest.mark.parametrize(
    ("machine", "event", "starts"),
    [("bravo", "reboot", True), ("alpha", "reboot", False), ("bravo", "lifecycle", False)],
)
def test_a_guest_that_reboots_in_place_starts_again(machine, event, starts):
    changes = record(change(100, machine, event=event))
    assert at_guest_start(changes, error_line(110)) is starts


@pytest.mark.parametrize(
    ("machine", "detail"), [("alpha", "Stopped Shutdown"), ("bravo", "Started Booted")]
)
def test_only_a_guest_that_stops_on_that_node_counts(machine, detail):
    assert not at_guest_stop(record(change(100, machine, detail)), error_line(101))


@pytest.mark.parametrize(
    ("node", "result", "after_s", "stops"),
    [
        ("bravo", "ok", 1, True),
        ("bravo", "ok", -1, False),
        ("bravo", "ok", AFTER_STOP_S + 0.5, False),
        ("bravo", "error", 1, False),
        ("alpha", "ok", 1, False),
    ],
)
def test_without_an_agent_pacemaker_reports_the_stop_afterwards(node, result, after_s, stops):
    text = f" notice: Result of stop operation for web on {node}: {result}"
    logged = record(line(100 + after_s, node, "pacemaker-controld", text), unoffered=["node_agent"])
    assert at_guest_stop(logged, error_line(100)) is stops


@pytest.mark.parametrize("moment", [in_place, in_fault])
def test_the_end_of_a_fault_may_be_later_by_the_uncertainty_of_a_clock(moment):
    events = record(EVENTS[moment])
    end_s = next(last_s for other, _, last_s in BOUNDS if other is moment)
    assert moment(events, error_line(end_s + 0.5, uncertainty_s=0.5))
    assert not moment(events, error_line(end_s + 0.75, uncertainty_s=0.5))


@pytest.mark.parametrize("moment", [in_place, in_fault])
def test_a_fault_that_was_not_lifted_or_came_after_its_lift_lasts_to_the_end(moment):
    assert moment(record(fault(0, "alpha")), error_line(999))
    again = [fault(100, "alpha"), step(150, "lifted"), fault(200, "alpha")]
    assert moment(record(again), error_line(999))
    assert not moment(record(), error_line(1))


def test_a_fault_that_is_lifted_in_the_same_moment_is_over():
    assert not in_place(record(fault(100, "alpha"), step(100, "lifted")), error_line(101))


def test_only_the_last_lift_ends_the_noise():
    both = [fault(1, "alpha"), fault(2, "bravo", name="second")]
    lifts = [step(10, "lifted"), step(20, "lifted", name="second"), step(30, "gone")]
    assert in_place(record(both, lifts), error_line(20))
    assert not in_place(record(both, lifts), error_line(21))


def test_a_boot_is_over_sixty_seconds_after_the_first_sign_of_that_life():
    before = line(1, "bravo", "kernel", "hello")
    booted = record(before, line(70, "bravo", "kernel", "Linux version 6.1", boot="2"))
    assert at_boot(booted, error_line(70 + AFTER_BOOT_S, boot="2"))
    assert not at_boot(booted, error_line(70.25 + AFTER_BOOT_S, boot="2"))
    assert not at_boot(booted, error_line(70, boot="3"))


def test_each_change_of_power_or_of_the_membership_excuses_what_follows():
    changes = record(power(100, "alpha"), members(200, "arbiter"))
    assert [after_change(changes, error_line(at_s)) for at_s in (99, 150, 180, 200, 261)] == [
        *(False, True, False, True, False)
    ]


def test_each_period_that_a_line_can_name_is_known():
    assert {period.name.lower() for period in Period} == {m.__name__ for m in PERIODS.values()}
    assert PERIODS[Period.AT_BOOT] is at_boot

"""The readings of one clock agree, but for its uncertainty and its suspensions."""

import pytest
from quorate.judge.doubts.clocks import stepped_clocks
from quorate.record.events import ClockReading

from suites.checks.selftest.judge.reliable_record import reasons, reasons_replacing
from suites.checks.selftest.node_events import (
    clock,
    fenced,
    journal,
    members,
    node_sample,
    node_samples,
    power,
    started,
)
from suites.checks.selftest.records import record, recovered
from suites.checks.selftest.sentences import sentences


def of_clock(node):
    return lambda event: isinstance(event, ClockReading) and event.node == node


def any_clock(event):
    return isinstance(event, ClockReading)


def readings(*offsets_s, unsure_s=0.125):
    """Alpha's clock, read every ten seconds."""
    return [
        clock(10 * number, "alpha", unsure_s, offset_s=offset_s)
        for number, offset_s in enumerate(offsets_s)
    ]


@pytest.mark.parametrize("drift_s", [0.5, -0.5])
def test_readings_of_one_clock_may_differ_by_their_uncertainty_and_some_drift(drift_s):
    assert reasons_replacing(of_clock("alpha"), *readings(100, 100 + drift_s)) == []


@pytest.mark.parametrize("stepped_s", [0.5625, -0.5625])
def test_a_clock_that_differs_by_more_was_stepped(stepped_s):
    assert reasons_replacing(of_clock("alpha"), *readings(100, 100 + stepped_s)) == [
        "the clock of alpha was stepped by 0.6 s in the test"
    ]


def test_the_least_certain_reading_tells_how_far_readings_may_differ():
    unsure = [*readings(100), clock(10, "alpha", 1, offset_s=102.25)]
    assert reasons_replacing(of_clock("alpha"), *unsure) == []
    assert reasons_replacing(of_clock("alpha"), *unsure, clock(20, "alpha", 0, offset_s=99.75)) == [
        "the clock of alpha was stepped by 2.5 s in the test"
    ]


def test_any_two_readings_are_compared():
    """A clock that is stepped there and back, as one that drifts by ever so little."""
    assert reasons_replacing(of_clock("alpha"), *readings(100, 190, 100)) == [
        "the clock of alpha was stepped by 90.0 s in the test"
    ]
    assert reasons_replacing(of_clock("alpha"), *readings(100, 100.4, 100.8)) == [
        "the clock of alpha was stepped by 0.8 s in the test"
    ]


def test_a_clock_that_was_read_once_cannot_differ():
    assert reasons_replacing(of_clock("alpha"), *readings(100)) == []


def test_each_boot_has_a_clock_of_its_own():
    assert reasons(clock(50, "alpha", 0, boot="2", offset_s=90)) == []


def test_a_boot_whose_clock_was_not_read_is_named():
    seen = [
        node_sample(50, "alpha", boot="unread-boot"),
        journal("alpha", 40, 100, boot="unread-boot"),
    ]
    assert reasons(seen) == ["the clock of alpha, boot unread-b, was not read"]
    two = [node_sample(50, "bravo", boot=boot) for boot in "cb"]
    assert [r for r in reasons(two) if "clock" in r] == [
        f"the clock of bravo, boot {boot}, was not read" for boot in "bc"
    ]


HALT = [power(10, "alpha", "suspended"), power(20, "alpha", "resumed")]


def test_the_clock_of_a_suspended_node_stands_still():
    """Its offset shrinks by that time; a clock that did not stand still was stepped."""
    stilled = [clock(10, "alpha", 0, offset_s=100), clock(20, "alpha", 0, offset_s=90)]
    assert reasons_replacing(of_clock("alpha"), *HALT, *stilled) == []
    went_on = [clock(10, "alpha", 0, offset_s=100), clock(20, "alpha", 0, offset_s=100)]
    assert reasons_replacing(of_clock("alpha"), *HALT, *went_on) == [
        "the clock of alpha was stepped by 10.0 s in the test"
    ]


def test_each_suspension_between_two_readings_stills_the_clock():
    again = [power(30, "alpha", "suspended"), power(35, "alpha", "resumed")]
    stilled = [clock(5, "alpha", 0, offset_s=100), clock(40, "alpha", 0, offset_s=85)]
    assert reasons_replacing(of_clock("alpha"), *HALT, *again, *stilled) == []


@pytest.mark.parametrize(("one_s", "other_s"), [(0, 5), (11, 30), (25, 30), (5, 19)])
def test_a_suspension_before_or_after_both_readings_stills_nothing(one_s, other_s):
    shrunk = [clock(one_s, "alpha", 0, offset_s=100), clock(other_s, "alpha", 0, offset_s=90)]
    assert reasons_replacing(of_clock("alpha"), *HALT, *shrunk) == [
        "the clock of alpha was stepped by 10.0 s in the test"
    ]


def test_the_suspension_of_one_node_stills_no_others_clock():
    shrunk = [clock(0, "bravo", 0, offset_s=100), clock(30, "bravo", 0, offset_s=90)]
    assert reasons_replacing(any_clock, *HALT, *shrunk) == [
        "the clock of bravo was stepped by 10.0 s in the test"
    ]


@pytest.mark.parametrize(("joined_s", "doubted"), [(19.5, False), (17.5, True), (22, True)])
def test_a_fencer_may_be_late_just_after_a_membership_on_which_all_agree(joined_s, doubted):
    agreed = [members(joined_s, node) for node in ("bravo", "arbiter")]
    reports = [fenced(20, "alpha", on="arbiter"), fenced(21.2, "alpha", on="bravo")]
    assert bool(list(stepped_clocks(record(*agreed, *reports)))) is doubted


def test_the_fencer_of_a_node_that_boots_may_be_late():
    boot = [power(5, "alpha"), power(6, "alpha", "started"), clock(15, "alpha", 0.01, boot="2")]
    reports = [fenced(20, "bravo", on="arbiter"), fenced(23.5, "bravo", on="alpha", boot="2")]
    assert list(stepped_clocks(record(clock(1, "alpha", 0.01), *boot, *reports))) == []


@pytest.mark.parametrize(
    ("bravo_s", "arbiter_s", "doubts"),
    [
        ([10, 14], [10, 14], 0),
        ([10, 14], [14], 0),
        ([10], [10, 14], 0),
        ([10, 14], [11, 15], 0),
        ([10, 14], [12, 16], 1),
        ([10, 20], [10, 22], 1),
    ],
)
def test_a_membership_that_is_formed_again_is_no_disagreement(bravo_s, arbiter_s, doubts):
    reports = [members(at_s, "bravo") for at_s in bravo_s]
    reports += [members(at_s, "arbiter") for at_s in arbiter_s]
    assert len([*stepped_clocks(record(reports))]) == doubts


@pytest.mark.parametrize(
    ("end_s", "is_doubted"), [(51, False), (60, True), (67, True), (80, False)]
)
def test_samples_that_come_twice_and_lack_at_the_end_show_a_clock_set_back(end_s, is_doubted):
    """Ten seconds have two samples each. About as many must lack, or the agent was only silent."""
    seen = node_samples(0, 30, "alpha"), node_samples(20.5, 50.5, "alpha"), recovered(end_s)
    doubts = sentences(stepped_clocks(record(*seen)))
    assert doubts == ["the clock of alpha was set back at 20.0 s"] * is_doubted


def test_samples_before_the_start_of_their_agent_show_a_clock_set_back():
    seen = started(20, "alpha"), node_samples(10, 50, "alpha"), recovered(60)
    doubts = sentences(stepped_clocks(record(*seen)))
    assert doubts == ["the clock of alpha was set back at 10.0 s"]

"""A known gap covers the findings that it names, and only as much of them as it states."""

from math import inf

import pytest
from quorate.judge.breaches import breach_of, tolerated_s
from quorate.record.events import KnownGap
from quorate.record.power import Stretch
from quorate.record.rules import promises, safety

from suites.checks.selftest.client_events import write
from suites.checks.selftest.node_events import fenced, line, node_samples
from suites.checks.selftest.records import cut, record


def gap(rule, **more):
    return KnownGap(at_s=1, rule=rule, why="so", remedy="none", **more)


def covers(read, finding):
    return breach_of(read, finding).verdict.is_green


def outage(**others):
    return promises.reads("web", (10, 60), 50, 30, objective="cut.hit", **others)


@pytest.mark.parametrize(
    ("rule", "subject", "is_covered"),
    [
        ("limit.reads", "", True),
        ("limit.writes limit.reads", "web", True),
        ("limit", "cut.hit web", True),
        ("limit.reads", "shop", False),
        ("limit.reads", "move.hit web", False),
        ("limit.writes", "web", False),
        ("limit.writes", "", False),
    ],
)
def test_a_gap_covers_only_its_rule_and_its_subject(rule, subject, is_covered):
    stated = gap(rule, subject=subject)
    assert covers(record(stated), outage()) is is_covered


@pytest.mark.parametrize(
    ("most", "further", "further_s", "is_covered"),
    [(50, 2, 4, True), (49, 2, 4, False), (50, 3, 4, False), (50, 2, 4.5, False)],
    ids=["all at its limit", "too long", "too many others", "the others are too long"],
)
def test_a_gap_of_one_long_outage_leaves_the_limits_of_the_others(
    most, further, further_s, is_covered
):
    missed = outage(further=further, most_further=2, further_s=further_s, most_further_s=4)
    assert (covers(record(gap("limit.reads", most=most)), missed)) is is_covered


@pytest.mark.parametrize(
    ("written", "is_covered"),
    [
        (write(11, 1), True),
        (write(13, 1), False),
        (write(49, 1), False),
        (write(51, 1), True),
        (write(70, 1), True),
        (write(30, 1, good=False), True),
        (write(30, 1, store="shop.redis"), True),
    ],
    ids=["at once", "soon", "late", "links are back", "with quorum", "held", "another guest"],
)
def test_no_gap_covers_a_guest_that_writes_without_quorum(written, is_covered):
    stayed = safety.stayed("web", (10, 65), 55, 30, node="bravo")
    assert (covers(record(gap("I4.stayed"), written), stayed)) is is_covered


@pytest.mark.parametrize("lengthens", ["fencing", "start"])
@pytest.mark.parametrize(("end_s", "expected_s"), [(14, 0), (25, 5), (40, 15), (inf, 15)])
def test_a_wait_counts_from_its_first_evidence_to_the_last_before_its_end(
    lengthens, end_s, expected_s
):
    stated = gap("limit.reads", lengthens=lengthens, evidence="^agent: busy")
    events = [line(at_s, "bravo", "agent", "busy") for at_s in (15, 20, 30)]
    if end_s < inf and lengthens == "fencing":
        events += [fenced(5, "arbiter"), fenced(end_s, "alpha")]
    elif end_s < inf:
        events += node_samples(end_s, end_s + 2, "bravo", runs="web", born_s=end_s)
    assert (
        tolerated_s(record(stated, cut(10, "alpha"), events), outage(), Stretch(10, 60))
        == expected_s
    )


def test_the_start_of_another_vm_does_not_end_the_wait_for_a_start():
    stated = gap("limit.reads", lengthens="start", evidence="^agent: busy")
    events = [line(at_s, "bravo", "agent", "busy") for at_s in (15, 20, 30)]
    events += node_samples(25, 27, "bravo", runs="shop", born_s=25)
    assert tolerated_s(record(stated, cut(10, "alpha"), events), outage(), Stretch(10, 60)) == 15


def test_a_gap_of_a_restart_covers_nothing_if_the_vm_was_not_started_again():
    stated = gap("limit.reads", lengthens="restart")
    assert not covers(record(stated, cut(10, "alpha")), outage())

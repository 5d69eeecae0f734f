"""What a finding says besides its sentence: its period, its value and who saw it.

The verdict needs them to decide whether a doubt explains it.
"""

import pytest
from quorate.judge.doubts.faults import late_faults
from quorate.judge.doubts.load import lab_load
from quorate.judge.doubts.reliability import unreliable
from quorate.judge.doubts.slowness import too_slow
from quorate.judge.invariants.catalogue import violations
from quorate.judge.verdict import judge
from quorate.record.events import Failure, Kept, Triggered
from quorate.record.finding import Doubt, Finding
from quorate.record.timeline import Record

from suites.checks.selftest.failover import pacemaker
from suites.checks.selftest.judge.clients import http_samples
from suites.checks.selftest.judge.reliable_record import RELIABLE
from suites.checks.selftest.node_events import (
    FENCED,
    clock,
    fenced,
    host_load,
    joins,
    line,
    members,
    node_load,
    node_sample,
    node_samples,
    power,
    quorum,
    role,
    started,
    survey,
    view,
)
from suites.checks.selftest.records import cut, opened, record, recovered

AT_HOME = node_samples(0, 10, "alpha", runs="web")
TAKEN_OVER = [
    *(*AT_HOME, cut(10, "alpha"), power(10, "alpha")),
    *node_samples(12, 20, "bravo", runs="web", born_s=12),
]
PEER_IS_PRIMARY = role(6, "alpha", "Primary").model_copy(update={"what": "connection"})
BREACHES = {
    "twice": (
        [*AT_HOME, *node_samples(4, 9, "bravo", runs="web", born_s=3.5), node_sample(10, "bravo")],
        Finding(
            rule="I1.two_nodes",
            subject="web",
            from_s=3.5,
            until_s=10,
            value=6.5,
            facts={"nodes": ["alpha", "bravo"]},
            witnesses=(("clock alpha", "clock bravo"),),
        ),
    ),
    "twice, by a survey": (
        [
            *(clock(0, "alpha", 1), *node_samples(0, 30, "alpha", runs="web")),
            *(survey(20.5, "bravo", "web"), survey(21, "bravo", "web")),
        ],
        Finding(
            rule="I1.survey",
            subject="web",
            from_s=21,
            until_s=21,
            facts={"nodes": ["alpha", "bravo"]},
        ),
    ),
    "primary, and its peer too": (
        [role(4, "alpha", "Primary"), PEER_IS_PRIMARY],
        Finding(rule="I2.peer", subject="web", from_s=6, until_s=6, facts={"node": "alpha"}),
    ),
    "no quorum after the return": (
        [quorum(8, "bravo", lost=True), recovered(9), view(10, pacemaker("alpha"))],
        Finding(rule="I7.no_quorum", subject="bravo", from_s=8, witnesses=(("journals bravo",),)),
    ),
    "taken over without a confirmation": (
        TAKEN_OVER,
        Finding(
            rule="I3.unconfirmed",
            subject="web",
            from_s=12,
            until_s=12,
            facts={"how": "promoted", "node": "bravo", "lost": "alpha"},
            witnesses=(
                ("journals bravo", "node_agent alpha"),
                ("journals arbiter", "node_agent alpha"),
            ),
        ),
    ),
    "taken over too early": (
        [*TAKEN_OVER, fenced(15, "alpha")],
        Finding(
            rule="I3.early",
            subject="web",
            from_s=12,
            until_s=12,
            facts={"how": "promoted", "node": "bravo", "lost": "alpha", "confirmed_s": 15.0},
            witnesses=(("node_agent alpha", "clock bravo", "clock arbiter"),),
        ),
    ),
    "rebooted": (
        [node_sample(0, "bravo"), node_sample(9, "bravo", boot="2")],
        Finding(
            rule="I6.reboot",
            subject="bravo",
            from_s=9,
            until_s=9,
            witnesses=(("power_log bravo",),),
        ),
    ),
    "an error that two nodes report": (
        [
            line(at_s, node, "cron", f"bad {at_s}", priority=3)
            for at_s, node in ((3, "bravo"), (7, "alpha"))
        ],
        Finding(
            rule="I9.line",
            subject="cron",
            from_s=3,
            until_s=7,
            value=2,
            facts={"machines": ["alpha", "bravo"], "text": "bad 3", "alarm": None},
        ),
    ),
    "a bystander without an answer": (
        [
            *(cut(5, "alpha"), *node_samples(0, 40, "bravo", runs="shop")),
            *http_samples(40, (10, 25), guest="shop"),
        ],
        Finding(
            rule="I11.reads",
            subject="shop",
            from_s=9.9,
            until_s=25,
            limit=10,
            facts={"node": "bravo", "gentle": None},
        ),
    ),
    "left while another node was suspended": (
        [power(2, "arbiter", "suspended"), members(9, "bravo")],
        Finding(rule="I13.left", subject="alpha", from_s=9, until_s=9, facts={"journal": "bravo"}),
    ),
}


@pytest.mark.parametrize(("events", "expected"), BREACHES.values(), ids=BREACHES)
def test_a_breach_has_its_period_its_value_and_its_witnesses(events, expected):
    found = violations(record(events))
    assert next(one for one in found if one.is_of(expected.rule)) == expected


def test_a_node_that_was_suspended_may_leave():
    assert violations(record(power(2, "alpha", "suspended"), members(9, "bravo"))) == []


@pytest.mark.parametrize(("kind", "rules"), [("cut", ["I6.fenced"]), ("fencing", [])])
def test_only_the_fault_of_a_fencing_intends_one_by_hand(kind, rules):
    begun = cut(10, "alpha").model_copy(update={"form": {"kind": kind}})
    text = FENCED.format("alpha").replace("pacemaker-controld", "stonith_admin")
    found = violations(record(begun, line(15, "bravo", "pacemaker-fenced", f" notice: {text}")))
    assert [one.rule for one in found if one.is_of("I6")] == rules


RETURNED = [
    *(cut(10, "alpha"), power(10, "alpha"), members(12, "bravo"), power(20, "alpha", "started")),
    *(joins(30, "bravo"), joins(30, "arbiter"), role(20, "bravo", "Primary"), recovered(50)),
]
DOUBTS = {
    "an agent that was started again": (
        [started(1, "alpha"), started(9, "alpha")],
        Doubt(rule="unseen.restarts", subject="alpha", value=2, blinds=("node_agent alpha",)),
    ),
    "a guest that only the agent saw": (
        [*node_samples(49, 51, "alpha", runs="web", every_s=0.5), survey(50, "alpha")],
        Doubt(
            rule="unseen.contradiction",
            subject="alpha",
            from_s=50,
            until_s=50,
            facts={"guest": "web"},
            blinds=("node_agent alpha",),
        ),
    ),
    "clocks that disagree": (
        [members(9, "bravo"), members(11, "arbiter")],
        Doubt(
            rule="unseen.disagreement",
            from_s=9,
            value=2,
            facts={"nodes": ["bravo", "arbiter"]},
            blinds=("clock bravo", "clock arbiter"),
        ),
    ),
    "a return that DRBD did not report": (
        RETURNED,
        Doubt(
            rule="unseen.return",
            subject="bravo",
            from_s=20,
            facts={"observer": "drbd", "victim": "alpha"},
            blinds=("drbd bravo",),
        ),
    ),
}


@pytest.mark.parametrize(("events", "expected"), DOUBTS.values(), ids=DOUBTS)
def test_a_doubt_names_what_it_blinds_and_since_when(events, expected):
    assert expected in [*unreliable(record(RELIABLE, events))]


def test_a_fault_that_came_late_has_its_delay_and_the_limit():
    late = Triggered(at_s=9, fault="cut", trigger="a promotion", aimed_s=2, late_s=7)
    assert [*late_faults(record(late))] == [
        Doubt(
            rule="fault.late",
            subject="cut",
            from_s=2,
            value=7,
            limit=5,
            facts={"trigger": "a promotion"},
        )
    ]


def test_time_that_the_hypervisor_took_has_its_period():
    stolen = [host_load(at_s).model_copy(update={"stolen": 0.5}) for at_s in range(10, 20)]
    [found] = lab_load(record(stolen))
    assert (found.rule, found.from_s, found.until_s) == ("load.stolen", 9, 19)


def test_slowness_is_that_of_the_period_of_a_finding():
    """The machine is twice as slow from 10 to 20 s, and three times at the end."""
    speeds = [(at_s, 2.0 if 10 <= at_s <= 20 else 1.0) for at_s in range(30)]
    loads = [node_load(at_s, calculation_ms=2 * factor) for at_s, factor in speeds]
    _, *rest = record(loads, node_load(31, calculation_ms=6)).events
    slow = Record([opened().model_copy(update={"calculation_ms": 2.0}), *rest])
    periods = [Finding(rule="I9", from_s=from_s, until_s=from_s + 5) for from_s in (2, 12, 22)]
    assert [*too_slow(slow, periods)] == [Doubt(rule="load.slow", from_s=12, until_s=17, value=2)]


def test_what_did_not_happen_has_the_time_for_which_the_test_waited():
    failed = Failure(at_s=30, blame="cluster", reason="not in 20 s: web runs")
    first, *_ = judge(record(AT_HOME, cut(10, "alpha"), failed)).broken
    assert (first.rule, first.from_s, first.until_s) == ("expected", 10, 30)


def test_a_verdict_names_what_it_did_not_see_and_each_invariant():
    lost = judge(record(TAKEN_OVER, Kept(at_s=20)))
    assert lost.untested == (Finding(rule="untested.return", subject="alpha"),)
    assert (lost.invariants["I3"], lost.invariants["I7"]) == ("broken", "not tested")
    assert (lost.invariants["I5"], lost.invariants["I1"]) == ("not tested", "held")

"""Which doubt explains which broken promise: by its kind, its time and its witnesses."""

import pytest
from quorate.judge.explanation import is_explained
from quorate.record.finding import Doubt, Finding
from quorate.record.status import Pacemaker

from suites.checks.selftest.node_events import host_load, power, view
from suites.checks.selftest.records import cut, record

PROBE, AGENT, JOURNAL = ("http_probe web",), ("node_agent alpha",), ("journals alpha",)
CLOCKS = ("clock alpha", "clock bravo")
TIMED_OUT = Pacemaker(failures=("web_monitor_10000 on bravo: timed out",))


def banned(guest):
    return Pacemaker(bans=(f"drbd-fence-by-handler-{guest}-drbd-{guest}-clone",))


def found(rule="I11.reads", from_s=10, until_s=20):
    return Finding(rule=rule, from_s=from_s, until_s=until_s)


def seen_by(*witnesses, value=None):
    return Finding(rule="I1.two_nodes", from_s=10, until_s=20, witnesses=witnesses, value=value)


def hole(from_s=5, until_s=15, blinds=PROBE[0]):
    return Doubt(rule="unseen.hole", from_s=from_s, until_s=until_s, blinds=(blinds,))


def load(from_s=10, until_s=15):
    return Doubt(rule="load.strangers", from_s=from_s, until_s=until_s)


@pytest.mark.parametrize(
    ("finding", "doubts", "expected"),
    [
        (seen_by(PROBE), [hole()], True),
        (seen_by(PROBE), [hole(None, None)], True),
        (seen_by(PROBE), [hole(0, 9.9)], False),
        (seen_by(PROBE), [hole(0, 10)], True),
        (seen_by(PROBE), [hole(20, 30)], True),
        (seen_by(PROBE), [hole(20.1, 30)], False),
        (seen_by(PROBE), [hole(blinds=AGENT[0])], False),
        (seen_by(PROBE, AGENT), [hole()], False),
        (seen_by(PROBE, AGENT), [hole(), hole(blinds=AGENT[0])], True),
        (seen_by((*AGENT, *JOURNAL)), [hole(blinds=JOURNAL[0])], True),
        (seen_by(), [hole()], False),
    ],
)
def test_missing_evidence_explains_what_no_other_witness_saw(finding, doubts, expected):
    assert is_explained(record(), finding, doubts) is expected


@pytest.mark.parametrize("rule", ["unseen.step", "unseen.disagreement"])
@pytest.mark.parametrize(("value", "expected"), [(None, True), (2.0, True), (2.1, False)])
def test_a_wrong_clock_explains_no_overlap_that_is_longer_than_its_error(rule, value, expected):
    wrong = Doubt(rule=rule, value=2.0, blinds=(CLOCKS[0],))
    assert is_explained(record(), seen_by(CLOCKS, value=value), [wrong]) is expected


@pytest.mark.parametrize(
    ("finding", "doubt", "expected"),
    [
        (found(from_s=35, until_s=36), load(), True),
        (found(from_s=35.1, until_s=36), load(), False),
        (found(until_s=35), load(), True),
        (found(until_s=35.1), load(), False),
        (found(from_s=1, until_s=9.9), load(), False),
        (found(until_s=None), load(), True),
        (found(until_s=30), load(until_s=None), True),
        (found(until_s=30.1), load(until_s=None), False),
        (found("I2.peer"), load(), False),
        (found("I7.copies"), load(), False),
        (found("I7.state"), load(), True),
        (found(), Doubt(rule="suspended", from_s=10, until_s=11), True),
        (found(), Doubt(rule="unseen.objective", from_s=10, until_s=11), False),
    ],
)
def test_a_disturbance_explains_what_began_with_it_and_ended_soon_after_it(
    finding, doubt, expected
):
    assert is_explained(record(), finding, [doubt]) is expected


@pytest.mark.parametrize(
    ("rule", "none", "unproved"),
    [
        ("expected", True, True),
        ("unended.reads", True, True),
        ("I8.trace", True, True),
        ("I3.early", True, False),
        ("I1.one_node", False, False),
    ],
)
def test_a_fault_that_was_not_there_explains_what_the_test_expected_of_it(rule, none, unproved):
    assert is_explained(record(), found(rule), [Doubt(rule="fault.none")]) is none
    assert is_explained(record(), found(rule), [Doubt(rule="fault.unproved")]) is unproved


@pytest.mark.parametrize(
    ("finding", "last_s", "expected"),
    [
        (found(from_s=70), 98, True),
        (found(from_s=69.9), 98, False),
        (found(from_s=60), 60, True),
        (found(from_s=59.9), 60, False),
        (found("I5", from_s=70), 98, False),
        (found(from_s=None), 98, True),
    ],
)
def test_a_failure_of_the_lab_explains_what_began_after_its_last_sign_of_life(
    finding, last_s, expected
):
    loads = [host_load(at_s) for at_s in (last_s - 1, last_s, 101)]
    failed = Doubt(rule="lab", from_s=100)
    assert is_explained(record(loads), finding, [failed]) is expected


@pytest.mark.parametrize(("until_s", "excused"), [(139.0, True), (140.0, False)])
def test_load_delays_the_stop_without_quorum_by_no_more_than_it_lasts(until_s, excused):
    stayed = Finding(rule="I4.stayed", from_s=100.0, until_s=until_s, limit=30.0)
    busy = Doubt(rule="load.strangers", from_s=120.0, until_s=129.0)
    assert is_explained(record(), stayed, [busy]) is excused


@pytest.mark.parametrize(
    ("event", "excused"),
    [
        (power(11, "alpha"), False),
        (power(11, "bravo"), True),
        (view(11, Pacemaker()), False),
        (view(11, TIMED_OUT), True),
    ],
)
def test_load_explains_a_failback_only_by_a_failure_that_it_may_have_caused(event, excused):
    back = Finding(rule="I12", from_s=12, until_s=12, facts={"node": "alpha", "from": "bravo"})
    assert is_explained(record(event), back, [load()]) is excused


@pytest.mark.parametrize(
    ("lost_s", "until_s", "excused"), [(20, 75, True), (20, 76, False), (40, 75, False)]
)
def test_the_time_of_a_failover_is_granted_if_the_load_caused_one(lost_s, until_s, excused):
    assert is_explained(record(power(lost_s, "bravo")), found(until_s=until_s), [load()]) is excused


@pytest.mark.parametrize(
    ("first_s", "last_s", "excused"), [(11, 30, True), (5, 12, False), (11, 50, False)]
)
def test_load_explains_an_alarm_only_if_it_explains_each_repeat(first_s, last_s, excused):
    assert is_explained(record(), found("I9.line", first_s, last_s), [load()]) is excused


@pytest.mark.parametrize(
    ("reason", "events", "excused"),
    [
        ("not in 20 s: web answers", [], True),
        ("no fence device covers alpha", [], False),
        ("no fence device covers alpha", [power(12, "bravo")], True),
        ("Pacemaker's scheduler can place web nowhere", [], False),
        ("Pacemaker's scheduler can place web nowhere", [power(12, "bravo")], True),
        ("Pacemaker's scheduler can place web nowhere", [view(12, TIMED_OUT)], True),
        ("Pacemaker's scheduler can place web nowhere", [view(12, banned("web"))], True),
        ("Pacemaker's scheduler can place web nowhere", [view(12, banned("shop"))], False),
    ],
)
def test_load_explains_a_dead_end_only_if_it_can_have_barred_the_guest(reason, events, excused):
    waited = Finding(rule="expected", from_s=10, until_s=30, facts={"reason": reason})
    assert is_explained(record(cut(5, "alpha"), events), waited, [load()]) is excused


@pytest.mark.parametrize(
    ("rule", "limit", "length_s", "excused"),
    [
        ("expected", None, 109, True),
        ("expected", None, 111, False),
        ("I4.stayed", 30, 44, True),
        ("I4.stayed", 30, 46, False),
    ],
)
def test_a_slow_machine_stretches_a_limit_or_else_one_failover(rule, limit, length_s, excused):
    half_slower = host_load(20, strangers=1 / 3)
    lasted = Finding(rule=rule, from_s=10, until_s=10 + length_s, limit=limit)
    slow = Doubt(rule="load.slow", from_s=10, until_s=40, value=1.5)
    assert is_explained(record(half_slower), lasted, [slow]) is excused


@pytest.mark.parametrize(
    ("subject", "until_s", "excused"),
    [
        ("web", 40, True),
        ("web.redis", 40, True),
        ("", 40, True),
        ("shop", 40, False),
        ("web", 25, False),
    ],
)
def test_a_guest_that_hangs_in_the_emulator_explains_only_its_later_trouble(
    subject, until_s, excused
):
    hang = Doubt(rule="emulator", subject="web", from_s=30)
    silent = Finding(rule="I11.reads", subject=subject, from_s=10, until_s=until_s)
    assert is_explained(record(), silent, [hang]) is excused


@pytest.mark.parametrize("rule", ["I3.early", "I3.unconfirmed"])
@pytest.mark.parametrize(
    ("events", "doubt", "excused"),
    [
        ([power(20, "alpha")], hole(15, 25, AGENT[0]), True),
        ([power(20, "alpha")], hole(10, 15, AGENT[0]), True),
        ([power(20, "alpha")], hole(10, 13, AGENT[0]), False),
        ([power(20, "alpha")], hole(21, 25, AGENT[0]), False),
        ([power(20, "alpha")], hole(15, 25, "node_agent bravo"), False),
        ([power(31, "alpha")], hole(15, 35, AGENT[0]), False),
        ([cut(19, "alpha"), power(20, "alpha")], hole(15, 25, AGENT[0]), False),
        ([cut(19, "arbiter"), power(20, "alpha")], hole(15, 25, AGENT[0]), True),
    ],
)
def test_a_takeover_needs_no_fencing_if_the_old_node_may_have_shut_down_unseen(
    rule, events, doubt, excused
):
    takeover = Finding(rule=rule, subject="web", from_s=30, facts={"lost": "alpha"})
    assert is_explained(record(events, host_load(60)), takeover, [doubt]) is excused


@pytest.mark.parametrize(
    ("finding", "excused"),
    [
        (Finding(rule="limit.phase", subject="web"), True),
        (Finding(rule="limit.reads", subject="web"), False),
        (Finding(rule="I1.survey", facts={"nodes": ["alpha", "bravo"]}), True),
        (Finding(rule="I1.survey", facts={"nodes": ["arbiter", "bravo"]}), False),
        (Finding(rule="I12", subject="web", facts={"node": "alpha"}), True),
        (Finding(rule="I12", subject="web", facts={"node": "bravo"}), False),
        (Finding(rule="I11.rebooted", subject="alpha"), True),
        (Finding(rule="I6.power", subject="alpha"), False),
    ],
)
def test_a_clock_that_was_set_back_explains_what_rests_on_the_times_of_its_node(finding, excused):
    set_back = Doubt(rule="unseen.backwards", subject="alpha")
    assert is_explained(record(), finding, [set_back]) is excused
    assert not is_explained(record(), finding, [])

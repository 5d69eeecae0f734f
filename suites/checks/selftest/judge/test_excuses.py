"""What doubts, faults and the time before a test excuse, by doctored copies of a real power cut."""

from dataclasses import replace

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import (
    ClusterView,
    Configuration,
    Failure,
    FaultInjecting,
    FaultStep,
    JournalLine,
    NodeLoad,
    Write,
)
from quorate.record.status import Barred, Fencing
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, boot_of, changed, honest, with_events
from suites.checks.selftest.judge.test_broken_records import FAIL
from suites.checks.selftest.judge.test_kinds import FENCED, LATE, busy, left
from suites.checks.selftest.judge.variations import crashed, end_s, journal, power, view
from suites.checks.selftest.sentences import texts

FINAL_STATES = ["a resource left stopped", "no DC in the end", "a store is gone in the end"]
DELIBERATE = [
    "left in maintenance",
    "a node left in standby",
    "a node left in its own maintenance",
    "a resource left unmanaged",
    "a rule is left",
]
FAILED = "web_monitor_10000 on bravo: timed out"
REQUESTED = " notice: Requesting peer fencing (reboot) targeting {}"


def broken(name):
    return FAIL[name][0]()


def under_load(record, since_s, until_s):
    return Record(map(busy(since_s, until_s), record.events))


def beside(record, *events):
    return Record([*record.events, *events])


def unexplained(record):
    """Return the rule that fails the record, or else its verdict."""
    judgement = judge(record)
    return judgement.broken[0].rule if judgement.verdict is Verdict.FAIL else judgement.verdict


def who_left(record):
    return [finding.subject for finding in judge(record).broken if finding.is_of("I13")]


def members(after_s, node, ids):
    boot = next(line.boot for line in honest().of(JournalLine) if line.node == node)
    line = journal(after_s, "bravo", "corosync", f"  [QUORUM] Members[{len(ids.split())}]: {ids}")
    return line.model_copy(update={"node": node, "boot": boot})


def views(since_s, **update):
    """Return the record with each view of the cluster changed from that moment on."""

    def change(event):
        if isinstance(event, ClusterView) and event.view.members and event.at_s >= at(since_s):
            return event.model_copy(update={"view": replace(event.view, **update)})
        return event

    return changed(change)


def other_fault(node, since_s, until_s, *, fences=False, disturbs=True, **form):
    """Return the events of one more fault, with all its proofs."""
    begins = FaultInjecting(
        at_s=at(since_s),
        fault="other",
        victims=(node,),
        may_be_fenced=(node,) if fences else (),
        disturbs_guests=disturbs,
        form=form,
    )
    steps = {"bites": since_s, "still bites": until_s, "lifted": until_s, "gone": until_s}
    return [begins, *(FaultStep(at_s=at(s), fault="other", step=k) for k, s in steps.items())]


@pytest.mark.parametrize("name", DELIBERATE)
def test_no_load_explains_what_only_an_order_causes(name):
    assert judge(under_load(broken(name), end_s() - 10, end_s())).verdict is Verdict.FAIL


def test_no_load_explains_a_takeover_before_the_fencing():
    assert unexplained(under_load(broken("taken over 0.9 s too early"), 5, 11)) == "I3.early"


@pytest.mark.parametrize("name", FINAL_STATES)
def test_load_explains_a_final_state_only_if_it_began_with_the_load(name):
    assert judge(under_load(broken(name), 10, 16)).verdict is Verdict.FAIL
    assert judge(under_load(broken(name), end_s() - 10, end_s())).verdict is Verdict.INVALID


@pytest.mark.parametrize(
    ("since_s", "expected"), [(2, "I8.failure"), (45, Verdict.INVALID), (66, "I8.failure")]
)
def test_load_explains_a_failed_action_that_came_with_it(since_s, expected):
    record = under_load(views(50, failures=(FAILED,)), since_s, since_s + 6)
    assert unexplained(record) == expected


@pytest.mark.parametrize(
    ("reason", "expected"), [(FAILED, "I8.failure.setup"), ("its fail count is 3", Verdict.INVALID)]
)
def test_no_load_explains_that_an_agent_is_not_configured(reason, expected):
    failed = views(50, failures=(FAILED,), barred=(Barred("web", "bravo", reason),))
    assert unexplained(under_load(failed, 45, 51)) == expected


def test_load_at_any_time_explains_a_fail_count_because_nobody_knows_its_time():
    assert unexplained(under_load(broken("a fail count is left"), 10, 16)) is Verdict.INVALID


@pytest.mark.parametrize("name", [*DELIBERATE, "copies of a disk differ"])
def test_a_fault_that_came_late_explains_no_final_state(name):
    assert judge(beside(broken(name), LATE)).verdict is Verdict.FAIL


@pytest.mark.parametrize(("step", "expected"), [("bites", "I8.trace"), ("gone", Verdict.INVALID)])
def test_only_a_fault_that_may_still_be_there_explains_its_trace(step, expected):
    events = broken("a rule is left").events
    record = Record(e for e in events if not (isinstance(e, FaultStep) and e.step == step))
    assert unexplained(record) == expected


@pytest.mark.parametrize(("after_s", "expected"), [(-1, Verdict.INVALID), (1, "I11.stopped")])
def test_a_lab_that_fails_after_the_observation_explains_nothing_in_it(after_s, expected):
    failure = Failure(at_s=at(end_s() + after_s), reason="no journal", blame="lab")
    assert unexplained(beside(changed(crashed(55)), failure)) == expected


@pytest.mark.parametrize(
    ("lost", "expected"),
    [
        (["Suppressed 12 messages from ssh.service"], "I4.started"),
        (["Missed 3 kernel messages"], "I4.started"),
        (["Suppressed 12 messages from corosync.service"], "I13.quorum"),
        (["Missed 3 kernel messages", "Failed to write entry"], "I13.quorum"),
    ],
)
def test_lost_lines_hide_the_return_of_quorum_only_if_they_may_be_corosyncs(lost, expected):
    """They do not hide that it was lost without a cause."""
    lines = [journal(13, "bravo", "systemd-journald", text) for text in lost]
    assert unexplained(beside(broken("bravo kept its guests without quorum"), *lines)) == expected


@pytest.mark.parametrize(
    ("how", "expected"),
    [
        ({"fences": True}, Verdict.PASS),
        ({"service": "corosync"}, Verdict.PASS),
        ({"fences": True, "ports": [5405, 5406, 7788]}, Verdict.PASS),
        ({"fences": True, "ports": [7788]}, "I13.left"),
        ({"fences": True, "networks": ["lan"]}, "I13.left"),
        ({"fences": True, "delay_ms": 1}, "I13.left"),
        ({"guest": "web"}, "I13.left"),
        ({"disturbs": False}, "I13.left"),
    ],
)
def test_a_node_may_leave_only_under_a_fault_that_can_cause_that(how, expected):
    assert unexplained(beside(left("1 2", 50, 65), *other_fault("arbiter", 45, 60, **how))) == (
        expected
    )


def test_a_node_that_has_booted_and_joined_may_not_leave_again():
    assert who_left(left("2 3", 66, 69)) == ["alpha"]


def test_a_node_leaves_when_it_is_told_late_of_its_own_fencing():
    told = journal(65, "bravo", "pacemaker-fenced", FENCED.format("alpha", "pacemaker-controld"))
    assert who_left(beside(left("2 3", 66, 69), told)) == []


def test_no_node_may_leave_while_another_one_is_off():
    assert who_left(with_events(members(20, "bravo", "2"), members(25, "bravo", "2 3"))) == [
        "arbiter"
    ]


def test_a_node_that_is_alone_is_the_one_that_has_left():
    assert who_left(beside(left("1 2", 66, 69), members(66, "arbiter", "3"))) == ["arbiter"]


def test_a_node_that_was_suspended_may_miss_the_others():
    halt = power(62, "arbiter", "suspended"), power(65, "arbiter", "resumed")
    assert who_left(with_events(*halt, members(66, "arbiter", "3"))) == []


@pytest.mark.parametrize(
    ("how", "expected"),
    [
        ({"guest": "web"}, Verdict.PASS),
        ({"guest": "shop"}, "I11.stopped"),
        ({"delay_ms": 1}, "I11.stopped"),
    ],
)
def test_a_guest_may_stop_only_under_a_fault_that_can_cause_that(how, expected):
    assert (
        unexplained(beside(changed(crashed(55)), *other_fault("bravo", 50, 60, **how))) == expected
    )


def test_a_harmless_fault_of_its_new_node_lets_no_guest_fail_back():
    record = beside(broken("web went back"), *other_fault("bravo", 50, 60, disturbs=False))
    assert "I12" in {finding.rule for finding in judge(record).broken}


@pytest.mark.parametrize(("node", "expected"), [("arbiter", "I6.attempt"), ("alpha", Verdict.PASS)])
def test_pacemaker_may_not_even_try_to_fence_a_healthy_node(node, expected):
    history = honest().of(ClusterView)[-1].view.fencings
    failed = view(fencings=(*history, Fencing(node, "reboot", "failed", "")))
    asked = with_events(journal(50, "bravo", "pacemaker-fenced", REQUESTED.format(node)))
    assert unexplained(failed) == unexplained(asked) == expected


@pytest.mark.parametrize("fences", [True, False])
def test_a_later_loss_of_power_has_nothing_at_stake_if_nobody_has_written(fences):
    def idle(event):
        return None if isinstance(event, Write) and at(44.5) < event.at_s < at(50) else event

    record = beside(changed(idle), *other_fault("bravo", 50, 60, fences=fences))
    assert ("unseen.old_write" in {doubt.rule for doubt in judge(record).doubts}) is fences


@pytest.mark.parametrize(
    ("apart_s", "waited_s", "expected"),
    [(0.4, 4.9, Verdict.INVALID), (0.2, 4.9, Verdict.PASS), (0.4, 5.0, Verdict.PASS)],
)
def test_a_clock_was_set_back_if_a_counter_shrinks_by_it(apart_s, waited_s, expected):
    of_bravo = {"node": "bravo", "boot": boot_of("bravo"), "free_mib": 500, "calculation_ms": 1}
    loads = [
        NodeLoad(at_s=at(after_s), processor_s=counted_s, memory_s=0, disk_s=0, **of_bravo)
        for after_s, counted_s in ((59, 4.0), (60, 5.0), (60 + apart_s, waited_s))
    ]
    judgement = judge(with_events(*loads))
    assert judgement.verdict is expected
    told = [f"the clock of bravo was set back at {at(60.4):.1f} s"]
    assert [*texts(judgement.doubts)] == (told if expected is Verdict.INVALID else [])


def with_old_constraint():
    def change(event):
        if isinstance(event, Configuration):
            return event.model_copy(update={"elements": event.elements | {"cli-prefer-web": "1"}})
        return event

    return changed(change)


def old_line(text):
    line = journal(0, "bravo", "pacemaker-fenced", text)
    return with_events(line.model_copy(update={"at_s": honest().opened.at_s - 0.001}))


@pytest.mark.parametrize(
    "case",
    [
        with_old_constraint,
        lambda: views(-99, bans=("cli-ban-web-on-arbiter",)),
        lambda: views(-99, failures=(FAILED,)),
        lambda: old_line(FENCED.format("arbiter", "pacemaker-controld")),
        lambda: old_line(REQUESTED.format("arbiter")),
    ],
    ids=["constraint", "ban", "failure", "fencing", "request"],
)
def test_what_was_there_before_the_test_is_no_finding_of_it(case):
    assert unexplained(case()) is Verdict.PASS

"""What no lack of CPU time can have caused: there is no timeout behind it."""

import pytest
from quorate.judge.beyond_load import is_beyond_load
from quorate.judge.measures.failed_actions import refused_starts, timeouts_s
from quorate.record.finding import Finding
from quorate.record.status import Pacemaker

from suites.checks.selftest.node_events import line, members, power, view
from suites.checks.selftest.records import record

REBOOT = [power(20, "alpha"), power(50, "alpha", "started")]
FAILURE = "web_start_0 on bravo: error"
BEGUN = " notice: Requesting local execution of start operation for web on bravo"
RESULT = " notice: Result of start operation for web on bravo: Error"


def of_two(*events):
    return record(*events, nodes={"alpha": "data", "bravo": "data"})


def of_bravo(rule, at_s=200):
    return Finding(rule=rule, subject="bravo", from_s=at_s)


@pytest.mark.parametrize("rule", ["I6.power", "I6.fenced"])
@pytest.mark.parametrize(
    ("events", "expected"),
    [
        (REBOOT, True),
        ([members(5, "bravo", "1 2"), *REBOOT, members(60, "alpha", "1")], True),
        ([*REBOOT, members(60, "bravo", "1 2")], False),
        ([*REBOOT, members(260, "bravo", "1 2")], True),
        ([power(20, "alpha"), power(250, "alpha", "started")], False),
        ([power(20, "bravo"), power(50, "bravo", "started")], False),
        ([], False),
    ],
    ids=["booted", "alone", "joined", "joined later", "still off", "its own boot", "no boot"],
)
def test_no_load_explains_a_fencing_by_a_peer_that_has_not_joined(rule, events, expected):
    assert is_beyond_load(of_two(events), of_bravo(rule)) is expected


def test_among_three_nodes_load_can_cost_one_its_power_after_the_boot_of_another():
    assert not is_beyond_load(record(REBOOT), of_bravo("I6.power"))


@pytest.mark.parametrize(
    ("at_s", "node", "who", "text", "expected"),
    [
        (190, "bravo", "corosync-qdevice", "Connect timeout", False),
        (210, "bravo", "corosync", "[VOTEQ ] lost contact with quorum device", False),
        (70, "bravo", "corosync-qdevice", "Connect timeout", True),
        (230, "bravo", "corosync-qdevice", "Connect timeout", True),
        (190, "alpha", "corosync-qdevice", "Connect timeout", True),
        (190, "bravo", "sshd", "Connect timeout", True),
        (190, "bravo", "corosync", "[KNET  ] pmtud: Global data MTU changed", True),
    ],
)
def test_load_costs_one_of_two_nodes_its_quorum_only_by_a_late_vote(
    at_s, node, who, text, expected
):
    logged = line(at_s, node, who, text)
    assert is_beyond_load(of_two(logged), of_bravo("I13.quorum")) is expected
    assert not is_beyond_load(record(logged), of_bravo("I13.quorum"))


def failed_start(*more, failure=FAILURE):
    begun, ended = (
        line(s, "bravo", "pacemaker-controld", t) for s, t in ((10, BEGUN), (15, RESULT))
    )
    return record(
        view(1, Pacemaker()), begun, ended, *more, view(20, Pacemaker(failures=(failure,)))
    )


@pytest.mark.parametrize(
    ("at_s", "node", "who", "is_refused"),
    [
        (12, "bravo", "libvirtd", False),
        (15.5, "bravo", "pacemaker-controld", False),
        (16.5, "bravo", "libvirtd", True),
        (9, "bravo", "libvirtd", True),
        (12, "alpha", "libvirtd", True),
        (12, "bravo", "kernel", True),
    ],
    ids=["in the start", "in its output", "afterwards", "before", "elsewhere", "the kernel's"],
)
def test_a_failed_start_is_a_timeout_only_if_its_own_lines_say_so(at_s, node, who, is_refused):
    failed = failed_start(line(at_s, node, who, "Timed out during operation"))
    assert refused_starts(failed) == ({FAILURE: ("web", "bravo")} if is_refused else {})
    assert timeouts_s(failed) == ([] if is_refused else [20])
    assert is_beyond_load(failed, Finding(rule="I8.failure", subject=FAILURE)) is is_refused


def test_a_failed_start_may_be_a_timeout_if_pacemaker_says_so_or_nothing_was_logged():
    assert not refused_starts(failed_start(failure="web_start_0 on bravo: Timed Out"))
    assert not refused_starts(failed_start(failure="web_start_0 on alpha: error"))


@pytest.mark.parametrize(("node", "expected"), [("bravo", True), ("alpha", False)])
def test_no_load_explains_a_wait_that_was_given_up_for_a_refused_start(node, expected):
    waited = Finding(rule="expected", facts={"reason": f"web may not run on {node}, as it failed"})
    assert is_beyond_load(failed_start(), waited) is expected

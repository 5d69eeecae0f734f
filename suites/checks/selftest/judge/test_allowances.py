"""A known gap, load, a lifted fault and an allowed fencing cover their cause, and nothing else."""

import pytest
from quorate.judge.allowances import held_s
from quorate.judge.breaches import breach_of
from quorate.judge.invariants.fencing import only_intended_nodes_lose_power
from quorate.judge.measures.outage import SLOW_WRITE, writes
from quorate.record.events import Failure, FencingAllowed, KnownGap
from quorate.record.events.effects import Effects
from quorate.record.power import Stretch
from quorate.record.rules import safety

from suites.checks.selftest.client_events import write
from suites.checks.selftest.doctored import at, changed, honest, unanswered
from suites.checks.selftest.failover import allowed
from suites.checks.selftest.judge import variations
from suites.checks.selftest.judge.test_excuses import beside, unexplained
from suites.checks.selftest.judge.test_kinds import both, busy
from suites.checks.selftest.node_events import fenced, journal, line, members, power, quorum
from suites.checks.selftest.records import cut, fault, record, step

TOTEM = r"^corosync: +\[TOTEM \]"
STOP = " notice: Requesting local execution of stop operation for web on bravo"


def gap(rule="limit", **more):
    return KnownGap(at_s=1, rule=rule, why="so", remedy="none", **more)


@pytest.mark.parametrize(
    ("lengthens", "evidence", "limit_s", "expected"),
    [
        ("fencing", TOTEM, 25, "limit"),
        ("fencing", TOTEM, 21, "limit.reads"),
        ("fencing", "nobody logs this", 25, "limit.reads"),
        ("fencing", "probe operation", 25, "limit.reads"),
        ("fencing", "", 20, "accepted"),
        ("fencing", "", 16, "limit.reads"),
        ("start", "Actions: ", 24, "limit"),
        ("start", "Actions: ", 16, "limit.reads"),
        ("restart", "Actions: ", 10, "limit"),
        ("restart", "Actions: ", 5, "limit.reads"),
        ("fault", "", 1, "accepted"),
    ],
)
def test_a_gap_takes_off_only_the_phase_that_its_evidence_shows(
    lengthens, evidence, limit_s, expected
):
    """web is out for 29 s. Corosync logs from 2 to 7 s, the scheduler from 8 s; fenced at 9 s."""
    stated = gap(lengthens=lengthens, evidence=evidence)
    assert unexplained(beside(honest(), allowed(limit_s), stated)) == expected


@pytest.mark.parametrize(
    "how", [{"most": 240}, {"lengthens": "fencing", "evidence": TOTEM}, {"lengthens": "restart"}]
)
def test_a_gap_about_one_outage_covers_no_others(how):
    drops = both(*(unanswered("web", at_s, at_s + 3) for at_s in range(44, 69, 5)))
    assert unexplained(beside(drops, gap(**how))) == "limit.reads"


@pytest.mark.parametrize(("evidence", "expected"), [(TOTEM, "limit"), ("probe op", "expected")])
def test_a_start_on_the_wrong_node_is_a_gap_only_if_its_cause_came_first(evidence, expected):
    stayed = Failure(at_s=at(30), reason="did not hold: web has moved", blame="cluster")
    stated = gap("expected", lengthens="start", evidence=evidence)
    assert unexplained(beside(honest(), stayed, stated)) == expected


@pytest.mark.parametrize(
    ("stop_s", "wrote_s", "covered"),
    [(15, 5, True), (15, 40, False), (45, 5, False)],
    ids=["held", "it writes", "the stop begins late"],
)
def test_a_guest_may_stay_without_quorum_only_while_its_stop_hangs(stop_s, wrote_s, covered):
    stated = gap("I4.stayed", lengthens="stop", evidence="stop operation")
    stop = line(stop_s, "bravo", "pacemaker-controld", STOP)
    held = record(stated, cut(3, "alpha"), stop, write(wrote_s, 1))
    assert (
        breach_of(held, safety.stayed("web", (10, 65), 55, 30, node="bravo")).verdict.is_green
        is covered
    )


def test_no_load_explains_a_split_brain():
    split = variations.journal(48, "bravo", "kernel", "block drbd1: Split-Brain detected")
    assert unexplained(beside(changed(busy(40, 46)), split)) == "I9.line.data.split_brain"


def test_seconds_of_load_explain_no_minute_without_a_failover():
    assert unexplained(both(busy(10, 16), unanswered("shop", 12, 67))) == "limit.reads"


def of_bravo(*events):
    read = record(journal("arbiter", 0, 500), *events)
    return [one.rule for one in only_intended_nodes_lose_power(read) if one.subject == "bravo"]


def is_fenced(at_s):
    return [power(at_s, "bravo"), fenced(at_s + 1, "bravo", on="arbiter")]


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([power(38, "bravo")], ["I6.unasked"]),
        ([power(12, "bravo")], ["I6.unasked"]),
        (is_fenced(38), ["I6.power"]),
        ([members(17, "arbiter", "1 3"), *is_fenced(38)], []),
    ],
)
def test_a_node_that_stayed_a_member_without_its_links_keeps_its_power(events, expected):
    effects = Effects(leave=("bravo",), lingers=False)
    links = fault(10, "bravo").model_copy(update={"effects": effects})
    assert of_bravo(links, step(16, "lifted"), events) == expected


def test_a_loss_of_power_that_nobody_asked_for_has_its_moment():
    links = fault(10, "bravo").model_copy(update={"effects": Effects(leave=("bravo",))})
    read = record(journal("arbiter", 0, 500), links, power(38, "bravo"))
    [found] = only_intended_nodes_lose_power(read)
    assert (found.rule, found.from_s) == ("I6.unasked", 38)


@pytest.mark.parametrize(("at_s", "expected"), [(60, ["I6.power"]), (105, []), (200, ["I6.power"])])
def test_a_fencing_may_be_allowed_only_when_the_quorum_has_just_returned(at_s, expected):
    allows = FencingAllowed(at_s=1, node="bravo", why="so", when="quorum returns")
    lost = [quorum(20, node, lost=True) for node in ("alpha", "bravo", "arbiter")]
    assert of_bravo(allows, lost, quorum(100, "arbiter"), is_fenced(at_s)) == expected


@pytest.mark.parametrize(
    ("texts", "expected"),
    [
        ([], ["I6.power"]),
        ([STOP], []),
        ([" notice: Initiating stop operation web_stop_0 on bravo"], []),
        ([STOP, " notice: Result of stop operation for web on bravo: OK"], ["I6.power"]),
    ],
)
def test_a_fencing_may_be_allowed_only_after_a_stop_that_did_not_succeed(texts, expected):
    allows = FencingAllowed(at_s=1, node="bravo", why="so", when="a stop fails")
    lines = [line(20, "bravo", "pacemaker-controld", text) for text in texts]
    assert of_bravo(allows, lines, is_fenced(60)) == expected


@pytest.mark.parametrize(
    ("resets_s", "reason", "is_limit"),
    [
        ([11, 18], "External Fencing Operation", True),
        ([11, 18], "Stonith failed", False),
        ([11, 18, 30], "External Fencing Operation", False),
    ],
)
def test_one_more_reset_is_a_limit_if_the_dc_was_faster_than_a_persons_fencing(
    resets_s, reason, is_limit
):
    by_hand = fault(10, "bravo").model_copy(update={"form": {"kind": "fencing"}})
    told = line(18, "arbiter", "pacemaker-controld", f" notice: Transition 6 aborted: {reason}")
    resets = [[power(at_s, "bravo"), power(at_s + 1, "bravo", "started")] for at_s in resets_s]
    asks = " notice: Requesting fencing (reboot) targeting node bravo"
    read = record(by_hand, line(17, "arbiter", "pacemaker-controld", asks), told, *resets)
    [finding] = only_intended_nodes_lose_power(read)
    assert breach_of(read, finding).verdict == ("limit" if is_limit else "fail")


def test_reads_may_notice_held_writes_a_moment_sooner_and_later():
    real, edge_s = honest(), SLOW_WRITE.total_seconds()
    held = [one for store in ("web.redis", "web.file") for one in writes(real, store)]
    began_s, ended_s = min(one.began_s for one in held), max(one.ended_s for one in held)
    whole = Stretch(began_s - 10, ended_s + 10)
    assert held_s(real, "web", whole) == pytest.approx(ended_s - began_s + 2 * edge_s)

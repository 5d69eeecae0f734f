"""Slowness of the machine makes a missed limit invalid. It never makes a test pass."""

import pytest
from quorate.judge.doubts.load import too_busy
from quorate.judge.judgement import Verdict
from quorate.judge.measures.clock import mean_rate, real_s
from quorate.judge.measures.outage import writes
from quorate.judge.measures.slowness import allowance, slowness
from quorate.judge.verdict import judge
from quorate.record.events import HostLoad, NodeLoad, PhaseObjective
from quorate.record.events.machine import Pacing
from quorate.record.timeline import Record

from suites.checks.selftest.client_events import write
from suites.checks.selftest.doctored import at, boot_of, changed, running, unanswered
from suites.checks.selftest.failover import allowed
from suites.checks.selftest.judge.slow_nodes import REFERENCE, load, of
from suites.checks.selftest.node_events import host_load, line
from suites.checks.selftest.records import cut, recovered


@pytest.mark.parametrize(
    ("loads", "expected"),
    [
        ([load(1, 30.0), load(2, 2.0), load(3, 9.0), load(4, 1.5)], 2.0),
        ([load(1, 2.0, "alpha"), load(2, 2.0, "alpha"), load(1, 1.5)], 1.5),
        ([load(1, 0.5)], 1.0),
        ([], 1.0),
    ],
    ids=["the lower quartile", "the quickest node counts", "quick machine", "not measured"],
)
def test_it_is_the_speed_against_that_of_the_limits(loads, expected):
    assert slowness(of(loads)) == pytest.approx(expected)


@pytest.mark.parametrize(("seconds", "expected"), [(4, 1.2), (5, 4.0)])
def test_a_node_counts_if_it_was_there_for_a_quarter_of_the_time(seconds, expected):
    survivor = [load(1 + second, 4.0) for second in range(seconds)]
    assert slowness(of([load(1, 1.2, "alpha"), *survivor])) == pytest.approx(expected)


@pytest.mark.parametrize("taker", ["strangers", "stolen"])
def test_processor_time_that_others_took_is_slowness(taker):
    """A processor at three quarters of its time, which needs 1.2 times as long for each step."""
    busy = [host_load(at_s).model_copy(update={taker: 0.25}) for at_s in (1, 2)]
    assert slowness(of(load(1, 1.2), busy)) == pytest.approx(1.6)
    gone = host_load(1).model_copy(update={taker: 1.0})
    assert slowness(of(load(1, 1.2), gone)) == pytest.approx(12.0)


@pytest.mark.parametrize(
    ("waited", "expected"),
    [({"alpha": 0.7, "bravo": 0.1}, 2.4), ({"alpha": 0.25}, 1.6), ({"alpha": 0.0}, 1.2), ({}, 1.2)],
)
def test_another_lab_is_slowness_as_far_as_a_node_waited(waited, expected):
    shared = host_load(1).model_copy(update={"neighbours": 0.5, "waited": waited})
    assert slowness(of(load(1, 1.2), shared)) == pytest.approx(expected)


def test_without_a_reference_no_machine_is_slow():
    assert slowness(of(load(1, 9.0), reference={})) == 1.0


def test_only_the_time_from_the_fault_to_the_recovery_counts():
    before, within, after = load(1, 3.0), load(5, 1.5), load(9, 3.0)
    assert slowness(of(before, cut(4, "alpha"), within, recovered(8), after)) == 1.5


def test_the_limits_allow_for_a_slow_machine_up_to_a_point():
    assert [allowance(of(load(1, factor))) for factor in (1.5, 1.8, 9.0)] == [1.5, 1.8, 1.8]


def test_the_allowance_of_a_period_is_that_of_its_speed():
    uneven = of(load(1, 1.2), load(9, 1.7))
    assert [allowance(uneven, 0, 5), allowance(uneven, 5, 10)] == pytest.approx([1.2, 1.7])


def real(slower, *, limit_s, since_s=-999, until_s=999, change=lambda event: event, also=()):
    """Return the record of a real power cut, with an outage of 27 s, on a slower machine.

    It is slower from `since_s` to `until_s` seconds after the fault.
    """
    first, *events = changed(change).events
    seconds = [event.at_s for event in events if isinstance(event, HostLoad)]
    speeds = [load(s, slower if at(since_s) <= s < at(until_s) else 1.0) for s in seconds]
    return Record([first.model_copy(update=REFERENCE), *events, *speeds, allowed(limit_s), *also])


@pytest.mark.parametrize(
    ("slower", "limit_s", "expected"),
    [
        (1.0, 30, Verdict.PASS),
        (1.0, 20, Verdict.FAIL),
        (1.5, 20, Verdict.INVALID),
        (1.5, 15, Verdict.FAIL),
        (3.5, 16, Verdict.INVALID),
        (3.5, 5, Verdict.FAIL),
        (20, 3, Verdict.FAIL),
    ],
)
def test_an_outage_is_judged_by_the_speed_of_the_machine(slower, limit_s, expected):
    """Nobody saw the nodes compute, so they may have waited for a timeout."""
    assert judge(real(slower, limit_s=limit_s)).verdict is expected


@pytest.mark.parametrize(
    ("busy", "limit_s", "expected"),
    [
        (0.7, 19, Verdict.INVALID),
        (1.0, 17, Verdict.FAIL),
        (0.35, 24, Verdict.INVALID),
        (0.35, 21, Verdict.FAIL),
    ],
)
def test_a_slow_machine_lengthens_an_outage_as_far_as_a_node_computes(busy, limit_s, expected):
    counted = (
        e.model_copy(update={"processor_s": busy * e.at_s}) if isinstance(e, NodeLoad) else e
        for e in real(1.5, limit_s=limit_s).events
    )
    assert judge(Record(counted)).verdict is expected


def test_a_limit_that_a_slow_machine_explains_has_that_as_its_doubt():
    [doubt] = judge(real(1.5, limit_s=20)).doubts
    assert (doubt.rule, doubt.value) == ("load.slow", pytest.approx(1.5, abs=0.1))


def test_a_machine_that_is_slow_after_an_outage_does_not_excuse_it():
    assert judge(real(1.7, limit_s=20, since_s=35)).verdict is Verdict.FAIL


@pytest.mark.parametrize(
    ("since_s", "until_s", "expected"),
    [(39, 43, Verdict.INVALID), (33, 38.5, Verdict.FAIL), (44, 49, Verdict.FAIL)],
    ids=["in the outage", "before", "after"],
)
def test_a_stutter_of_the_machine_explains_only_an_outage_at_that_moment(
    since_s, until_s, expected
):
    """The bystander does not answer from 40 to 42.6 s. It may be out for 1.5 s."""
    silent, limit = unanswered("shop", 40, 42.6), allowed(1.5, guest="shop")
    short = real(3.0, limit_s=55, since_s=since_s, until_s=until_s, change=silent, also=(limit,))
    assert judge(short).verdict is expected


@pytest.mark.parametrize(
    ("since_s", "until_s", "expected"), [(1, 15, Verdict.INVALID), (39, 43, Verdict.FAIL)]
)
def test_a_stutter_in_a_short_outage_of_reads_explains_no_long_one_of_writes(
    since_s, until_s, expected
):
    """The bystander takes no writes in the first 12 s, and does not answer from 40 to 40.9 s."""
    silent, writes_limit = unanswered("shop", 40, 40.9), {"service": "writes", "further": 1}
    limit = allowed(9, guest="shop").model_copy(update=writes_limit)
    short = real(3.0, limit_s=55, since_s=since_s, until_s=until_s, change=silent, also=(limit,))
    assert judge(short).verdict is expected


@pytest.mark.parametrize(
    ("slower", "ends_with", "expected"),
    [
        (1.0, "answer", Verdict.FAIL),
        (1.7, "answer", Verdict.INVALID),
        (2.7, "membership", Verdict.FAIL),
    ],
)
def test_a_slow_machine_lengthens_a_phase_but_no_timeout(slower, ends_with, expected):
    """The membership took 6.7 s, the guest's boot a little longer."""
    phase = PhaseObjective(
        at_s=at(-1), name="power_cut.hit", guest="web", ends_with=ends_with, longest_s=5.5
    )
    assert judge(real(slower, limit_s=55, also=(phase,))).verdict is expected


@pytest.mark.parametrize(("slower", "outages"), [(1.0, 1), (1.5, 0)])
def test_a_write_is_slow_from_a_time_on_that_depends_on_the_machine(slower, outages):
    """On the machine of the limits a write is slow from 1.5 s on."""
    slow = [write(3 * n, n, took_s=1.9 if n == 5 else 0.1) for n in range(1, 10)]
    assert len(writes(of(slow, load(10, slower)), "web.redis", slow=True)) == outages


@pytest.mark.parametrize(("slower", "expected"), [(1.7, Verdict.FAIL), (1.9, Verdict.INVALID)])
def test_a_broken_promise_proves_nothing_on_a_machine_that_is_slower_still(slower, expected):
    """The cluster's own time-outs are fixed."""
    late = line(at(40), "bravo", "ping(ping)", "ERROR: timed out", boot=boot_of("bravo"))
    assert judge(real(slower, limit_s=55, also=(late,))).verdict is expected


@pytest.mark.parametrize(("limit_s", "expected"), [(20, Verdict.INVALID), (30, Verdict.PASS)])
def test_a_hypervisor_that_takes_too_much_raises_doubt_about_a_broken_promise_only(
    limit_s, expected
):
    def change(event):
        stolen = isinstance(event, HostLoad) and at(1) <= event.at_s <= at(8)
        return event.model_copy(update={"stolen": 0.5}) if stolen else event

    quick = real(1.0, limit_s=limit_s)
    assert judge(Record([change(event) for event in quick.events])).verdict is expected


@pytest.mark.parametrize("has_clock", [False, True], ids=["fixed rate", "adaptive clock"])
@pytest.mark.parametrize(
    ("taken", "limit_s", "expected"),
    [(0.0, 20, Verdict.FAIL), (0.5, 20, Verdict.INVALID), (0.5, 30, Verdict.PASS)],
)
def test_another_lab_makes_a_missed_limit_invalid_with_a_doubt_of_load(
    has_clock, taken, limit_s, expected
):
    clock = Pacing(rate=0.04, working_rate=0.04, missed=taken) if has_clock else None
    shared = {"neighbours": 0.5, "clock": clock}

    def change(event):
        if not isinstance(event, HostLoad):
            return event
        return event.model_copy(update=shared | {"waited": dict.fromkeys(event.waited, taken)})

    judgement = judge(real(1.0, limit_s=limit_s, change=change))
    assert judgement.verdict is expected
    assert any(doubt.is_of("load") for doubt in judgement.doubts) == (expected is Verdict.INVALID)


def test_slowness_excuses_no_second_copy():
    second = running("alpha", ["web"], 60, 65, boot=boot_of("alpha", last=True))
    assert judge(real(3.5, limit_s=55, also=(*second,))).verdict is Verdict.FAIL


@pytest.mark.parametrize(("since_s", "expected"), [(0, Verdict.FAIL), (38, Verdict.INVALID)])
def test_only_the_speed_in_the_longest_outage_of_that_guest_eases_its_limit(since_s, expected):
    """web is out for 27 s from the fault on; shop, the bystander, for 2.6 s from 40 s on."""
    silent, limit = unanswered("shop", 40, 42.6), allowed(2, guest="shop")
    short = real(
        1.5, limit_s=55, since_s=since_s, until_s=since_s + 6, change=silent, also=(limit,)
    )
    assert judge(short).verdict is expected


@pytest.mark.parametrize(("busy", "expected"), [(0.2, Verdict.FAIL), (0.8, Verdict.INVALID)])
def test_a_very_slow_machine_explains_a_long_outage_only_if_the_nodes_computed(busy, expected):
    counted = (
        e.model_copy(update={"processor_s": busy * e.at_s}) if isinstance(e, NodeLoad) else e
        for e in real(6, limit_s=5).events
    )
    assert judge(Record(counted)).verdict is expected


def paced(at_s, *, missed, rate=0.5):
    """Return a second in which other programs took most of a machine whose clock adapts."""
    clock = Pacing(rate=rate, working_rate=0.1, missed=missed)
    return host_load(at_s, strangers=0.8).model_copy(update={"clock": clock})


@pytest.mark.parametrize(("missed", "expected"), [(0.0, 1.0), (0.5, 2.0)])
def test_load_counts_only_as_far_as_the_clock_has_not_made_up_for_it(missed, expected):
    loads = [paced(second, missed=missed) for second in range(1, 9)]
    assert slowness(of(loads)) == expected
    assert [doubt.rule for doubt in too_busy(loads, 3.0)] == (["load.strangers"] if missed else [])


def test_a_calculation_that_was_not_measured_hides_no_slowness():
    assert slowness(of([load(1, 0.0), load(2, 0.0), load(3, 2.0)])) == pytest.approx(2.0)


def test_the_record_tells_how_fast_the_clock_ran():
    loads = [paced(1, missed=0, rate=0.1), paced(2, missed=0, rate=0.5)]
    adaptive = of(loads, reference={"adaptive_clock": True, "clock_rate": 0.1})
    assert (mean_rate(adaptive), real_s(adaptive, 0.5, 3.0)) == (0.167, pytest.approx(17.0))
    fixed = of([host_load(1)], reference={"clock_rate": 0.1})
    assert (mean_rate(fixed), real_s(fixed, 0.5, 3.0)) == (None, pytest.approx(25.0))

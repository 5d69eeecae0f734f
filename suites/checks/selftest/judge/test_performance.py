"""Latency, load and reactions while a fault was in place, from made records."""

import pytest
from quorate.judge.measures.performance import Latency, Load, loads, performance
from quorate.judge.verdict import judge
from quorate.record.events import NodeLoad
from quorate.record.status import Pacemaker

from suites.checks.selftest.client_events import sample, write
from suites.checks.selftest.doctored import honest
from suites.checks.selftest.node_events import line, power, view
from suites.checks.selftest.records import fault, record, step
from suites.checks.selftest.sentences import texts

IN_PLACE = [fault(9, "alpha"), step(10, "bites"), step(20, "lifted")]


def load(at_s, free_mib, waited_s, *, boot="1"):
    return NodeLoad(
        at_s=at_s,
        node="alpha",
        boot=boot,
        free_mib=free_mib,
        processor_s=waited_s,
        memory_s=0.0,
        disk_s=waited_s / 2,
        calculation_ms=0.0,
    )


def test_latency_is_that_of_requests_sent_while_the_fault_was_in_place():
    times = [(5, 3.0), (11, 0.01), (12, 0.02), (13, 0.09), (25, 3.0)]
    reads = [sample(at_s, took_s=took_s) for at_s, took_s in times]
    writes = [write(at_s, number, took_s=0.1 * number) for number, at_s in enumerate((11, 13), 1)]
    [under] = performance(record(IN_PLACE, reads, writes, sample(14, good=False), sample(15)))
    assert (under.fault, under.length_s) == ("fault", 10.0)
    assert under.reads == {"web": Latency(15.0, 90.0)}
    assert under.writes == {"web": Latency(150.0, 200.0)}


def test_the_verdict_has_the_performance_under_each_fault():
    assert [one.fault for one in judge(honest()).performance] == [honest().faults[0].fault]


def test_a_fault_that_was_never_in_place_has_no_performance():
    assert list(performance(record(fault(9, "alpha")))) == []


def test_a_fault_that_was_not_lifted_lasts_to_the_end():
    [under] = performance(record(IN_PLACE[:2], sample(32)))
    assert under.length_s == 22.0


def test_what_gave_way_until_the_next_fault_is_named_once():
    reads = [sample(at_s, good=at_s != 12) for at_s in (8, 10, 11, 12, 13, 21)]
    views = [
        view(at_s, Pacemaker(failures=failures))
        for at_s, failures in ((5, ("old",)), (15, ("old", "new")), (16, ("new",)), (25, ("late",)))
    ]
    cuts = [power(17, "bravo"), power(18, "bravo", "started"), power(30, "alpha")]
    later = [fault(23, "alpha", name="later"), step(24, "bites", name="later")]
    killed = "Out of memory: Killed process 7 (stress-ng) total-vm:9kB"
    kills = [line(at_s, "alpha", "kernel", killed) for at_s in (5, 14, 15)]
    under, _ = performance(record(IN_PLACE, later, reads, views, kills, cuts))
    assert texts(under.gave) == (
        "web reads: out for 2.0 s",
        "new",
        "alpha had no memory left: the OOM killer killed stress-ng",
        "bravo lost its power",
    )


def test_what_gives_way_during_an_injection_gave_way_to_that_fault():
    """The first program that the kernel ended is the proof that the memory was used up."""
    later = [fault(23, "alpha", name="later"), step(24, "bites", name="later")]
    kill = line(23.5, "alpha", "kernel", "Out of memory: Killed process 7 (stress-ng) total-vm:9kB")
    first, second = performance(record(IN_PLACE, later, kill))
    assert texts(first.gave) == ()
    assert texts(second.gave) == ("alpha had no memory left: the OOM killer killed stress-ng",)


@pytest.mark.parametrize(
    ("kind", "times"), [("power_off", 1), ("shutdown", 1), ("fencing", 1), ("carrier_loss", 2)]
)
def test_the_fault_itself_is_not_listed_as_affected(kind, times):
    injected = fault(9, "alpha").model_copy(update={"form": {"kind": kind}})
    twice = [power(9.5, "alpha"), power(12, "alpha", "started"), power(15, "alpha")]
    [under] = performance(record(injected, step(10, "bites"), twice))
    assert texts(under.gave) == ("alpha lost its power",) * times


def test_the_load_of_a_node_is_that_of_its_last_boot():
    seen = [load(1, 10, 0.0), load(2, 900, 0.5), load(4, 600, 1.5), load(9, 5, 9.0)]
    anew = [load(5, 700, 0.0, boot="2"), load(7, 650, 1.0, boot="2")]
    assert loads(record(seen), 2, 4) == {"alpha": Load(600, 0.5, 0.0, 0.25)}
    assert loads(record(seen, anew), 2, 8) == {"alpha": Load(650, 0.5, 0.0, 0.25)}


def test_one_sample_is_no_load():
    assert loads(record(load(1, 10, 0.0)), 0, 2) == {}


@pytest.mark.parametrize("next_s", [20.5, 24])
def test_an_outage_gave_way_to_the_fault_that_most_of_it_passed_under(next_s):
    """The first request without an answer was sent before the second fault."""
    levels = [*IN_PLACE, fault(next_s, "alpha", name="next"), step(24.5, "bites", name="next")]
    reads = [sample(at_s, good=not 20 < at_s < 30) for at_s in (10.0, 19.9, 20.4, 25.0, 30.0)]
    first, second = performance(record(levels, reads))
    assert (texts(first.gave), texts(second.gave)) == ((), ("web reads: out for 10.1 s",))


def test_shares_and_lengths_are_rounded():
    third = [load(1, 900, 0.0), load(4, 900, 1.0)]
    assert loads(record(third), 1, 4)["alpha"].processor_wait == 0.333
    [under] = performance(record(fault(9, "alpha"), step(10, "bites"), step(20.26, "lifted")))
    assert under.length_s == 10.3


def test_what_happens_at_either_end_of_a_fault_belongs_to_it():
    ends = [write(10, 1, took_s=0.1), write(20, 2, took_s=0.3)]
    [under] = performance(record(IN_PLACE, ends, power(9, "bravo")))
    assert under.writes == {"web": Latency(200.0, 300.0)}
    assert texts(under.gave) == ("bravo lost its power",)

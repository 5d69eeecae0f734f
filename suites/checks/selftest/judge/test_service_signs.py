"""A service without a VM, on a cluster that pcs set up. The records are of the test bed."""

from dataclasses import replace

import pytest
from quorate.judge.verdict import judge
from quorate.record.events import ConsoleLine, DomainChange, GuestLoad, NodeSample, NodeSurvey, Read

from suites.checks.selftest.doctored import edited, logging, named, outcome
from suites.checks.selftest.judge.test_topologies import of_plan
from suites.checks.selftest.judge.test_witnesses import CONTRADICTED, without

ADDRESS = "web", "address 10.88.0.100"


@pytest.fixture
def cut():
    return named("service-power-cut")


@pytest.fixture
def survivor(cut):
    return next(node for node in cut.opened.nodes if node not in cut.faults[0].victims)


def states(record):
    judged = judge(record)
    return judged.verdict, {judged.invariants[number] for number in ("I1", "I4", "I11", "I12")}


def test_it_is_judged_in_full(cut):
    assert states(cut) == ("pass", {"held"})


def test_signs_that_no_node_ever_had_prove_nothing(cut):
    assert states(edited(cut, NodeSample, lambda _: {"signs": ()})) == ("pass", {"not tested"})


def test_the_place_of_a_service_is_not_tested_only_without_its_signs(cut):
    def is_untested(record):
        return any("where web ran" in one.subject for one in judge(record).untested)

    assert is_untested(edited(cut, NodeSample, lambda _: {"signs": ()}))
    assert not is_untested(cut)


def test_its_address_may_not_be_on_both_nodes(cut, survivor):
    both = edited(cut, NodeSample, lambda e: {"signs": e.signs or (ADDRESS,)}, node=survivor)
    assert outcome(both) == ("fail", {"I1.two_nodes"})


def test_it_may_not_start_without_quorum(cut, survivor):
    text = "[QUORUM] This node is within the non-primary component"
    assert "I4.started" in outcome(logging(cut, survivor, 1, "corosync", text, priority=5))[1]


def test_its_server_may_not_restart_on_a_node_that_no_fault_hit(cut, survivor):
    end_s = cut.observed_until_s - cut.faults[0].at_s
    record = edited(
        cut, NodeSample, lambda _: {"signs": (ADDRESS,)}, end_s - 6, end_s - 3, node=survivor
    )
    assert outcome(record) == ("fail", {"I11.stopped"})


@pytest.mark.parametrize("missing", [(), ("node_agent",)])
def test_it_may_not_fail_back(missing):
    assert judge(without(named("service-failback"), *missing)).invariants["I12"] == "broken"


@pytest.mark.parametrize("missing", [(), ("node_agent", "journals")])
def test_a_probe_that_answers_through_the_power_cut_asks_something_else(cut, missing):
    record = without(cut, *missing)
    assert judge(record).verdict == "pass"
    proxy = edited(record, Read, lambda read: {"answered_s": read.at_s + 0.01, "problem": None})
    assert outcome(proxy) == CONTRADICTED


def test_in_a_lab_it_needs_neither_a_console_nor_libvirt():
    def as_signs(sample):
        return {"runs": (), "open": (), "signs": tuple((g, f"mount /{g}") for g in sample.guests)}

    record = edited(of_plan(), (ConsoleLine, DomainChange, GuestLoad), None)
    guests = record.topology.guests
    for name, guest in guests.items():
        guests[name] = guest.model_copy(update={"kind": "resource", "signs": (f"mount /{name}",)})
    record = edited(record, NodeSurvey, lambda e: {"status": replace(e.status, guests=())})
    assert states(edited(record, NodeSample, as_signs)) == ("pass", {"held"})

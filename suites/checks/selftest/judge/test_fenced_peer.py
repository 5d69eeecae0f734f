"""Of two nodes that do not hear each other, the cluster may fence the one that no fault names."""

from quorate.judge.invariants.relocation import bystanders_undisturbed, no_failback
from quorate.judge.measures.effects import fenced_instead

from suites.checks.selftest.judge.failover_phases import FAILOVER, measured
from suites.checks.selftest.node_events import fenced, node_sample
from suites.checks.selftest.records import cut, fault, record, step

OF_BRAVO = fault(10, "bravo")
OF_BOTH = OF_BRAVO.model_copy(update={"may_be_fenced": ("bravo", "alpha")})
ALPHA_IS_LOST = [event for event in FAILOVER if event != cut(10, "alpha")]


def found(check, *events):
    return [(one.rule, one.subject) for one in check(record(*events))]


def instead(*events):
    return fenced_instead(record(OF_BOTH, *events), OF_BOTH)


def test_the_guest_of_the_fenced_peer_is_no_bystander():
    assert found(bystanders_undisturbed, ALPHA_IS_LOST, OF_BOTH) == []
    assert found(bystanders_undisturbed, ALPHA_IS_LOST, OF_BRAVO) == [("I11.stopped", "web")]


def test_it_may_not_fail_back():
    back = node_sample(40, "alpha", runs="web", boot="2", born_s=39)
    assert found(no_failback, ALPHA_IS_LOST, OF_BOTH, back) == [("I12", "web")]


def test_its_failover_has_the_same_phases():
    assert measured([*ALPHA_IS_LOST, OF_BOTH]) == measured(FAILOVER)


def test_a_peer_counts_only_if_it_was_fenced_after_the_fault_and_the_victim_was_not():
    assert instead(fenced(17, "alpha")) == ("alpha",)
    assert instead(fenced(10, "alpha")) == ("alpha",)
    assert instead() == ()
    assert instead(fenced(9, "alpha")) == ()
    assert instead(fenced(17, "arbiter")) == ()
    assert instead(fenced(17, "alpha"), fenced(18, "bravo", on="arbiter")) == ()


def test_a_fencing_long_after_the_lift_is_not_the_faults():
    lifted = step(20, "lifted")
    assert instead(lifted, fenced(80, "alpha")) == ("alpha",)
    assert instead(lifted, fenced(81, "alpha")) == ()
    assert instead(fenced(17, "alpha"), lifted, fenced(81, "bravo", on="arbiter")) == ("alpha",)

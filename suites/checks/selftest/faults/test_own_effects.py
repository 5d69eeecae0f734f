"""A user's fault that states no effects may cause what it could in version 0.2.0."""

from quorate import KilledProcess, Stress
from quorate.faults.fault import NodeFault
from quorate.faults.inject import _injection_event
from quorate.faults.process import refused_promotion
from quorate.record.effects import effects_of

from suites.checks.selftest.faults.examples import PLAN
from suites.checks.selftest.records import record

NODE = PLAN.data_nodes[0]


class PulledPlug(NodeFault):
    fencing_allowed = True


def power_under(fault):
    return effects_of(record(), _injection_event(fault, "fault", PLAN)).power


def test_an_own_fault_may_cut_the_power():
    assert power_under(PulledPlug(NODE)) == "may be cut"


def test_a_shipped_fault_may_not_unless_it_says_so():
    assert power_under(Stress(NODE, "memory")) == "kept"
    assert power_under(KilledProcess(NODE, "corosync")) == "kept"


def test_a_refused_promotion_needs_no_plan():
    assert [one.machines for one in refused_promotion(NODE)] == [None]

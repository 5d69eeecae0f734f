"""A person fences a healthy node, and its fence device first waits for its delay.

In `fenced-by-hand-after-a-delay`, alpha was switched off 10.5 s after the request. Corosync missed
it 6 s later, and the fencing was confirmed at once.
"""

import pytest
from quorate.incident.trial.delays import slow_step
from quorate.judge.verdict import judge
from quorate.record.events import FaultInjecting, PhaseObjective
from quorate.report.lanes import lanes

from suites.checks.selftest.doctored import edited, named

RECORD = "fenced-by-hand-after-a-delay"


def late_phases(record):
    return {finding.facts["phase"]: finding.value for finding in judge(record).broken}


def test_the_delay_of_the_device_is_no_part_of_the_detection():
    judged = judge(named(RECORD))
    lengths_s = {phase.phase: phase.length_s for phase in judged.reads["web"].phases}
    assert judged.verdict == "pass"
    assert lengths_s["fault → off"] == pytest.approx(10.5, abs=0.1)
    assert lengths_s["off → membership"] == pytest.approx(6.0, abs=0.1)


@pytest.mark.parametrize(
    ("phase", "step", "took_s"), [("fenced", "fencing", 10.5), ("membership", "detection", 6.0)]
)
def test_each_of_the_two_waits_can_miss_its_limit_and_is_blamed(phase, step, took_s):
    def shorten(objective):
        return {"longest_s": 5.0} if objective.ends_with == phase else {}

    record = edited(named(RECORD), PhaseObjective, shorten)
    assert late_phases(record) == {phase: pytest.approx(took_s, abs=0.1)}

    judged = judge(record)
    delay = slow_step(judged, record, judged.broken[0])
    assert (delay.at.step, delay.at.node) == (step, "alpha")
    assert delay.took_s == pytest.approx(took_s, abs=0.1)


def test_the_detection_of_another_fault_begins_with_that_fault():
    def freeze(fault):
        return {"form": fault.form | {"kind": "frozen_node"}}

    record = edited(named(RECORD), FaultInjecting, freeze)
    assert late_phases(record) == {"membership": pytest.approx(16.5, abs=0.1)}


def test_the_lane_of_the_fencing_shows_the_delay():
    first, *_ = lanes(named(RECORD)).bars["web fencing"]
    assert first.until_s - first.from_s == pytest.approx(10.5, abs=0.1)

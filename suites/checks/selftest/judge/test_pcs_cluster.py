"""Real records of the test bed: a group without a VM, observed through SSH alone."""

import pytest
from quorate.judge.verdict import judge

from suites.checks.selftest.doctored import captured
from suites.checks.selftest.existing.loopback import CAPTURED


def judged(name):
    return judge(captured(CAPTURED / f"pcs-{name}.jsonl.xz"))


def test_a_fencing_by_hand_passes_and_only_writes_are_not_tested():
    found = judged("fence")
    assert found.verdict == "pass"
    assert [key for key, state in found.invariants.items() if state == "not tested"] == ["I5"]


@pytest.mark.parametrize(("name", "rule"), [("failed-stop", "I6"), ("swapped-devices", "expected")])
def test_a_broken_cluster_fails_and_the_lab_is_not_blamed(name, rule):
    found = judged(name)
    assert found.verdict == "fail"
    assert any(finding.is_of(rule) for finding in found.broken)

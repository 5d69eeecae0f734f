"""The limits for an existing cluster, whose services and fence devices take their own time."""

import pytest
from quorate.judge.limits import DEFAULT, in_force


@pytest.fixture
def lab_and_real():
    return in_force(DEFAULT), in_force(DEFAULT, restart_s=100)


@pytest.mark.parametrize(("fault", "more_s"), [("power_cut", 120), ("planned_move", 100)])
def test_a_moved_service_gets_its_restart_and_the_switching(lab_and_real, fault, more_s):
    lab, real = (one[fault]["hit"] for one in lab_and_real)
    assert real.keys() == {"reads", "writes", "lost_writes"}
    for access in ("reads", "writes"):
        assert real[access] == lab[access] | {"longest_s": lab[access]["longest_s"] + more_s}


@pytest.mark.parametrize(
    ("fault", "part", "more_s"), [("power_cut", "bystander", 20), ("replication_loss", "hit", 0)]
)
def test_reads_may_wait_as_long_as_held_writes(lab_and_real, fault, part, more_s):
    lab, real = (one[fault][part] for one in lab_and_real)
    assert real["reads"] == real["writes"]
    assert real["writes"]["longest_s"] == lab["writes"]["longest_s"] + more_s

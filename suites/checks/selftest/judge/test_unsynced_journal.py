"""A node that loses its power loses its last log lines. That contradicts no other witness."""

import pytest
from quorate.judge.doubts.contradictions import contradictions
from quorate.record.boots import Life
from quorate.record.events import PowerChange
from quorate.storage import drbd

from suites.checks.selftest.node_events import journal
from suites.checks.selftest.records import record


@pytest.mark.parametrize(("cut_s", "doubts"), [(21, 0), (40, 1)])
def test_a_replica_may_go_down_unlogged_only_just_before_the_power(cut_s, doubts):
    down = drbd.read_change("change device name:web disk:Failed", Life("alpha", "a"), 20)
    cut = PowerChange(at_s=cut_s, node="alpha", change="stopped")
    assert len([*contradictions(record(journal("alpha", 0, 100), down, cut))]) == doubts

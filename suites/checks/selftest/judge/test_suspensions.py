"""A node that this machine has suspended raises a doubt, unless nothing was observed then."""

import pytest
from quorate.judge.doubts.faults import suspensions
from quorate.record.events import ObservationEnds

from suites.checks.selftest.node_events import power
from suites.checks.selftest.records import record


@pytest.mark.parametrize(("at_s", "nodes"), [(0, ["bravo"]), (59, ["bravo"]), (60, []), (61, [])])
def test_only_a_suspension_during_the_observation_counts(at_s, nodes):
    pause = power(at_s, "bravo", "suspended"), power(at_s + 2, "bravo", "resumed")
    doubts = suspensions(record(pause, ObservationEnds(at_s=60)))
    assert [doubt.subject for doubt in doubts] == nodes

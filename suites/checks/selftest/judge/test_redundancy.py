"""When a guest had two good replicas again, and the objective for that."""

from collections.abc import Iterable
from datetime import timedelta

import pytest
from quorate.judge.measures.write_loss import redundant_again
from quorate.judge.objectives import unmeasured
from quorate.record.events import Event, RedundancyObjective, ReplicaChange

from suites.checks.selftest.node_events import node_samples, power, role
from suites.checks.selftest.records import record, step
from suites.checks.selftest.sentences import lines, sentences

BOTH: list[Event | Iterable[Event]] = [node_samples(0, 100, "alpha"), node_samples(0, 100, "bravo")]


def disk(at_s, node, state, *, boot="1", what=""):
    """Return DRBD's event for a disk: this node's, or that of its peer."""
    of_peer = what == "peer"
    return ReplicaChange(
        at_s=at_s,
        node=node,
        boot=boot,
        guest="web",
        change="change" if state else "destroy",
        what="peer-device" if of_peer else "device",
        states={"peer-disk" if of_peer else "disk": state} if state else {},
    )


def peer(at_s, node, state, *, boot="1"):
    """Return DRBD's event for the disk of this node's peer."""
    return disk(at_s, node, state, boot=boot, what="peer")


CUT: list[Event | Iterable[Event]] = [
    node_samples(0, 10, "alpha"),
    node_samples(0, 100, "bravo"),
    power(10, "alpha"),
    peer(12, "bravo", "DUnknown"),
    peer(20, "bravo", "Outdated"),
    disk(60, "alpha", "Inconsistent", boot="2"),
    peer(60, "alpha", "UpToDate", boot="2"),
    peer(61, "bravo", "Inconsistent"),
    disk(75, "alpha", "UpToDate", boot="2"),
]


@pytest.mark.parametrize(
    ("events", "after_s"),
    [
        ([*BOTH], 0.0),
        (CUT, 45.0),
        ([*BOTH, role(5, "alpha", "Secondary")], 0.0),
        ([*BOTH, peer(12, "bravo", "DUnknown"), disk(13, "alpha", "Failed")], 70.0),
        ([*BOTH, disk(10, "alpha", ""), peer(11, "bravo", ""), peer(35, "bravo", "UpToDate")], 5.0),
        ([*BOTH, power(40, "alpha"), peer(41, "bravo", "Outdated"), power(50, "bravo")], 70.0),
    ],
    ids=["healthy", "power cut", "other events", "never again", "destroyed", "blackout"],
)
def test_the_time_from_the_lift_to_two_good_replicas_is_measured(events, after_s):
    found = redundant_again(record(*events, step(30, "lifted")), "web")
    assert found == timedelta(seconds=after_s)


def test_a_power_cut_without_a_report_of_the_guests_replicas_is_not_measured():
    assert redundant_again(record(*CUT, step(30, "lifted")), "shop") is None


@pytest.mark.parametrize(
    ("limit_s", "shown"), [(45, "45.0 s (limit 45 s)"), (44.9, "45.0 s (limit 44.9 s): missed")]
)
def test_the_time_to_redundancy_has_a_limit(limit_s, shown):
    seen = record(*CUT, step(30, "lifted"), objective(limit_s))
    assert lines(seen) == [f"power_cut.hit web redundant again: {shown}"]


def test_a_redundancy_that_nobody_saw_is_not_measured():
    seen = record(objective(60))
    expected = "power_cut.hit web redundant again: not seen: not measured"
    assert sentences(unmeasured(seen)) == [expected]


def test_redundancy_is_not_asked_of_a_cluster_without_agents():
    assert sentences(unmeasured(record(objective(60), unoffered=("node_agent",)))) == []


def objective(after_s):
    """Return the objective for web."""
    return RedundancyObjective(at_s=0, name="power_cut.hit", guest="web", longest_s=after_s)

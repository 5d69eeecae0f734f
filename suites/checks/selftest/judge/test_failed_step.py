"""At which step and on which node a recovery has stopped, in records of real power cuts."""

from dataclasses import replace

import pytest
from quorate.judge.recovery import Recovery, last_view, recovery
from quorate.record.events import ClusterView, FaultInjecting, JournalLine, PowerChange
from quorate.record.events.effects import Effects
from quorate.record.timeline import read

from suites.checks.selftest.broken_runs import unpacked
from suites.checks.selftest.doctored import edited, honest
from suites.checks.selftest.node_events import fenced, node_samples, power
from suites.checks.selftest.records import cut, record
from suites.checks.selftest.views import started


def of_web(record):
    return recovery(record, "web", record.faults[0].at_s)


@pytest.mark.parametrize(
    ("step", "node", "fenced"),
    [("fencing", "alpha", ""), ("promotion", "bravo", "alpha"), ("start", "bravo", "alpha")],
)
def test_a_step_has_its_node(tmp_path, step, node, fenced):
    record = read(unpacked(step, tmp_path) / "timeline.jsonl")
    assert of_web(record) == Recovery("web", step, node, fenced)


def test_a_guest_that_runs_again_lacks_only_its_answer():
    assert of_web(honest()) == Recovery("web", "answer", "bravo", "alpha")


@pytest.fixture(scope="module")
def unlogged(tmp_path_factory):
    record = read(unpacked("fencing", tmp_path_factory.mktemp("run")) / "timeline.jsonl")
    return edited(record, JournalLine, None)


@pytest.mark.parametrize(
    ("power", "role", "step", "node"),
    [
        ("cut", "Stopping", "detection", "alpha"),
        ("shut down", "Stopping", "stop", "alpha"),
        ("shut down", "Started", "detection", "alpha"),
        ("shut down", "Starting", "promotion", "bravo"),
    ],
)
def test_only_after_a_shutdown_the_role_of_the_guest_decides(unlogged, power, role, step, node):
    view = replace(last_view(unlogged), resources=(replace(started("web", "alpha"), role=role),))
    record = edited(unlogged, ClusterView, lambda _: {"view": view})
    record = edited(record, FaultInjecting, lambda _: {"effects": Effects(power=power)})
    assert of_web(record) == Recovery("web", step, node)


def test_a_node_that_has_kept_its_power_need_not_be_missed(unlogged):
    record = edited(edited(unlogged, PowerChange, None), ClusterView, None)
    assert of_web(record) == Recovery("web", "promotion", "bravo")


def test_of_two_nodes_that_were_promoted_in_turn_the_first_has_failed_to_start_it():
    lost = [*node_samples(0, 10, "alpha", runs="web"), cut(10, "alpha"), power(10.2, "alpha")]
    tried = node_samples(20, 30, "bravo", primary="web") + node_samples(31, 60, "bravo")
    back = [power(25, "alpha", "started"), *node_samples(40, 60, "alpha", primary="web", boot="2")]
    both = record(lost, fenced(15, "alpha"), tried, back)
    assert of_web(both) == Recovery("web", "start", "bravo", "alpha")

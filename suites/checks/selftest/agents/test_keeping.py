"""A silent node's agent is started anew."""

import time
from collections.abc import Callable

import pytest
from quorate.errors import LabError
from quorate.record.events import AgentStarted, Blind, Failure, PowerChange

from suites.checks.selftest.agents.nodes import STARTED, ended, nodes_queried

Keep = Callable[[str], None]


@pytest.fixture
def keep(agents, lab, monkeypatch):
    """The keeper's round for a node, once, a moment after alpha was heard; bravo never was."""
    agents._transport._socket.bind(("127.77.0.1", 0))
    agents._log.last_line_s["alpha"] = time.monotonic()
    agents._log.last_line_s["bravo"] = float("-inf")

    def keep(name):
        rounds = iter([False, True])
        with monkeypatch.context() as patch:
            patch.setattr(agents._end, "wait", lambda _: next(rounds))
            agents._keep_running(lab.plan.nodes[name])

    return keep


def test_a_silent_nodes_agent_is_started_anew_and_then_left_alone(keep, shell, timeline):
    for name in ("alpha", "bravo", "bravo"):
        keep(name)
    assert nodes_queried(shell, STARTED) == ["bravo"]
    assert [(e.node, e.boot) for e in timeline.of(AgentStarted)] == [("bravo", "boot-of-bravo")]


def test_a_node_without_power_is_out_of_sight_and_not_asked(keep, lab, timeline, shell):
    lab.hypervisor.power_off("bravo")
    keep("bravo")
    [gap] = timeline.of(Blind)
    assert (gap.part, gap.reason) == ("bravo", "bravo: no power")
    assert nodes_queried(shell, "") == []


@pytest.mark.parametrize("reported", [("stopped",), ("stopped", "started")])
def test_a_node_that_has_just_got_its_power_back_is_not_asked(keep, timeline, shell, reported):
    for change in reported:
        timeline.note(PowerChange(node="bravo", change=change))
    keep("bravo")
    assert nodes_queried(shell, "") == []


def test_when_the_lab_has_ended_the_keeper_ends_too(agents, lab, timeline, monkeypatch):
    monkeypatch.setattr(lab.hypervisor, "is_running", ended)
    monkeypatch.setattr(agents._end, "wait", lambda _: False)
    agents._log.last_line_s["bravo"] = float("-inf")
    agents._keep_running(lab.plan.nodes["bravo"])
    assert [gap.reason for gap in timeline.of(Blind)] == ["the lab has ended"]
    assert not timeline.knows(Failure)


def test_a_node_that_has_nothing_to_answer_is_out_of_sight(keep, timeline, shell):
    shell.answer(STARTED, "\n")
    keep("bravo")
    assert [gap.reason for gap in timeline.of(Blind)] == ["bravo: did not report its time"]


def test_a_gap_is_noted_once_for_each_reason_however_often_the_node_is_tried(
    keep, lab, agents, timeline, shell
):
    shell.silent.add("bravo")
    keep("bravo")
    keep("bravo")
    lab.hypervisor.power_off("bravo")
    keep("bravo")
    lab.hypervisor.power_on("bravo")
    keep("bravo")
    silent = "bravo: does not answer (it is a fake)"
    assert [gap.reason for gap in timeline.of(Blind)] == [silent, "bravo: no power"]
    shell.silent.clear()
    keep("bravo")
    agents._log.last_line_s["bravo"] = float("-inf")
    shell.silent.add("bravo")
    keep("bravo")
    assert [gap.reason for gap in timeline.of(Blind)] == [silent, "bravo: no power", silent]


def test_a_lab_that_was_killed_ends_the_observation(agents, lab, monkeypatch):
    monkeypatch.setattr(lab.hypervisor, "is_running", ended)
    monkeypatch.setattr(agents._end, "wait", lambda _: False)
    agents._log.last_line_s["bravo"], lab.gone = float("-inf"), "killed"
    with pytest.raises(LabError, match="has ended"):
        agents._keep_running(lab.plan.nodes["bravo"])

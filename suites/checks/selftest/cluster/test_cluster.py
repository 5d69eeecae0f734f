"""The cluster as a test sees it: asked at once, noted, waited for, and who is who."""

import re

import pytest
from quorate import lab_time
from quorate.cluster import snapshot
from quorate.cluster.cluster import Broken, Cluster
from quorate.cluster.condition import Condition
from quorate.errors import LabError
from quorate.observe.clock import Clock
from quorate.record.boots import Life
from quorate.record.events import (
    EVENT,
    Blind,
    ClusterView,
    DomainChange,
    ExpectedError,
    Failure,
    FencingAllowed,
    KnownGap,
    NodeSurvey,
    PowerChange,
)
from quorate.record.status import NodeStatus, Pacemaker
from quorate.record.timeline import Timeline
from quorate.suites.quorum.held_writes import expect_failed_stop

from suites.checks.selftest.answers import ALONE, WEB, answer
from suites.checks.selftest.judge import log_lines
from suites.checks.selftest.node_events import line
from suites.checks.selftest.records import cut, step


@pytest.fixture
def timeline():
    return Timeline()


@pytest.fixture
def cluster(lab, timeline):
    """A quorate cluster whose nodes run no guest, but for web on alpha."""
    answer(lab)
    return Cluster(lab, timeline)


def test_the_ends_of_a_guest_are_those_that_libvirt_saw(cluster, timeline, plan):
    for guest, detail in (
        ("web", "Started Booted"),
        ("web", "Stopped Shutdown"),
        ("shop", "Stopped Destroyed"),
    ):
        timeline.note(
            DomainChange(node="alpha", boot="1", guest=guest, event="lifecycle", detail=detail)
        )
    assert cluster.ends_of(plan.guests["web"]) == ["Stopped Shutdown"]


def test_a_fencing_that_a_test_allows_ends_no_wait(cluster, timeline, plan):
    cluster.allow_fencing(plan.nodes["bravo"], "its guest cannot be stopped")
    [allowed] = timeline.of(FencingAllowed)
    assert (allowed.node, allowed.why) == ("bravo", "its guest cannot be stopped")


def test_every_node_is_asked_once(cluster, lab):
    assert list(cluster.status().reachable) == ["alpha", "bravo", "arbiter"]
    surveyed = [name for name, command in lab.shell.asked if "boot_id" in command]
    assert sorted(surveyed) == ["alpha", "arbiter", "bravo"]


def test_a_node_without_power_is_not_asked(cluster, lab):
    lab.hypervisor.power_off("bravo")
    assert cluster.status().nodes["bravo"] is None
    assert "bravo" not in dict(lab.shell.asked)


def test_a_node_that_does_not_answer_is_none(cluster, lab):
    lab.shell.silent.add("alpha")
    assert cluster.status().nodes["alpha"] is None


def test_each_answer_and_each_gap_is_an_event(cluster, lab, timeline):
    lab.shell.silent.add("arbiter")
    lab.hypervisor.power_off("bravo")
    cluster.status()
    [answer] = timeline.of(NodeSurvey)
    assert (answer.node, answer.status) == ("alpha", NodeStatus("2", {}, ("web",)))
    gaps = {gap.part: gap for gap in timeline.of(Blind)}
    assert {gap.observer for gap in gaps.values()} == {"survey"}
    assert sorted(gaps) == ["arbiter", "bravo"]
    assert gaps["bravo"].reason == "no power"
    assert "does not answer" in gaps["arbiter"].reason


def test_a_node_that_has_just_got_its_power_back_is_not_asked(cluster, timeline):
    timeline.note(PowerChange(node="alpha", change="started"))  # as a restore may report it
    assert "alpha" in cluster.status().reachable
    for change in ("stopped", "started"):
        timeline.note(PowerChange(node="alpha", change=change))
    assert "alpha" not in cluster.status().reachable
    assert timeline.of(Blind)[-1].reason == "it boots"


@pytest.mark.parametrize(
    ("login_s", "booted_s", "is_asked"), [(-100, -10, False), (-1, -10, True), (-100, -70, True)]
)
def test_a_snapshot_does_not_wait_for_a_boot(cluster, timeline, clock, login_s, booted_s, is_asked):
    del clock
    lab_time.sleep(100)
    now_s = lab_time.now_s()
    timeline.note(Clock(0.0, 0.1, now_s + login_s).reading(Life("alpha", "1"), "node_agent"))
    timeline.note(PowerChange(at_s=now_s + booted_s - 1, node="alpha", change="stopped"))
    timeline.note(PowerChange(at_s=now_s + booted_s, node="alpha", change="started"))
    assert ("alpha" in cluster.status().reachable) == is_asked


def test_what_is_noted_is_read_back_as_it_was(cluster, tmp_path):
    cluster.timeline = Timeline(tmp_path / "timeline.jsonl")
    status = cluster.status()
    lines = (tmp_path / "timeline.jsonl").read_bytes().splitlines()
    cluster.timeline.close()
    stored = [EVENT.validate_json(line) for line in lines]
    surveys = {event.node: event.status for event in stored if isinstance(event, NodeSurvey)}
    assert surveys == status.nodes
    assert [event.view for event in stored if isinstance(event, ClusterView)] == [status.view]


def asked_for_a_view(lab):
    return [name for name, command in lab.shell.asked if command.startswith("crm_mon")]


def test_the_arbitrators_view_is_enough(cluster, lab, timeline):
    assert cluster.status().view.dc == "alpha"
    assert asked_for_a_view(lab) == ["arbiter"]
    [event] = timeline.of(ClusterView)
    assert (event.node, event.view.dc) == ("arbiter", "alpha")


@pytest.mark.parametrize("said", ["", ALONE.format("arbiter", "")], ids=["nothing", "no quorum"])
def test_another_node_is_asked_when_one_has_no_quorate_view(cluster, lab, said):
    lab.shell.answer("^crm_mon", said, on="arbiter")
    assert cluster.status().view.dc == "alpha"
    assert asked_for_a_view(lab) == ["arbiter", "alpha"]


def test_a_node_that_did_not_answer_is_not_asked_for_its_view(cluster, lab):
    lab.shell.silent.add("arbiter")
    assert cluster.status().view.dc == "alpha"
    assert asked_for_a_view(lab) == ["alpha"]


def test_a_node_that_goes_silent_in_between_has_no_view(cluster, lab, monkeypatch):
    survey = snapshot._survey

    def last_word(target, timeline, query, node):
        said = survey(target, timeline, query, node)
        lab.shell.silent.add(node.name)
        return said

    monkeypatch.setattr(snapshot, "_survey", last_word)
    status = cluster.status()
    assert len(status.reachable) == 3
    assert status.view == Pacemaker()


def test_without_a_quorate_node_the_view_is_empty(cluster, lab, timeline):
    lab.shell.answer("^crm_mon", ALONE.format("alpha", ""))
    assert cluster.status().view == Pacemaker()
    assert asked_for_a_view(lab) == ["arbiter", "alpha", "bravo"]
    assert not timeline.knows(ClusterView)


def test_a_guest_has_one_host(cluster, plan):
    assert cluster.host_of(plan.guests["web"]) == plan.nodes["alpha"]


@pytest.mark.parametrize(("name", "where"), [("shop", "no node"), ("web", "alpha and bravo")])
def test_a_guest_without_one_host_is_a_broken_promise(cluster, lab, plan, name, where):
    lab.shell.answer("boot_id", WEB, on="bravo")
    with pytest.raises(Broken, match=f"^{name} runs on {where}: DC alpha"):
        cluster.host_of(plan.guests[name])


def test_roles_are_asked_for_not_names(cluster, plan):
    one, other = plan.data_nodes
    assert (cluster.peer_of(one), cluster.peer_of(other)) == (other, one)
    assert cluster.arbitrator == plan.arbitrator
    assert cluster.nodes == tuple(plan.nodes.values())


def test_expected_noise_is_noted_with_its_reason(cluster, timeline):
    cluster.expects(r"^kernel: I/O error, dev vdb", "its backing device is gone")
    [noise] = timeline.of(ExpectedError)
    assert noise.pattern == r"^kernel: I/O error, dev vdb"
    assert noise.why == "its backing device is gone"


def test_expected_noise_is_a_pattern_or_refused_at_once(cluster):
    with pytest.raises(re.error):
        cluster.expects("(", "a slip of the pen")
    assert not cluster.timeline.knows(ExpectedError)


def test_a_known_gap_is_noted_with_its_reason_and_a_remedy(cluster):
    cluster.known_gap("I4 limit.writes", "DRBD holds its writes", "a shorter timeout")
    [gap] = cluster.timeline.of(KnownGap)
    assert (gap.rule, gap.pattern) == ("I4 limit.writes", "")
    assert (gap.why, gap.remedy) == ("DRBD holds its writes", "a shorter timeout")
    with pytest.raises(re.error):
        cluster.known_gap("I4", "a slip of the pen", "none", subject="(")
    with pytest.raises(ValueError, match="name a rule"):
        cluster.known_gap(subject="web", why="the rule is forgotten", remedy="none")


def test_a_check_that_fails_is_noted_and_the_test_goes_on(cluster):
    cluster.check(Condition("all is well", lambda _: True))
    cluster.check(Condition("web has moved", lambda _: False))
    [noted] = cluster.timeline.of(Failure)
    assert (noted.reason, noted.blame) == ("did not hold: web has moved", "cluster")


def test_an_unknown_alarm_is_refused_with_the_known_ones(cluster):
    with pytest.raises(ValueError, match="no alarm hung, write some of split_brain "):
        cluster.expects("", "a slip of the pen", alarms="hung")


@pytest.mark.parametrize(
    ("node", "task", "breaches"),
    [("bravo", "worker", 0), ("bravo", "corosync", 1), ("arbiter", "worker", 1)],
)
def test_held_writes_explain_only_the_hung_tasks_that_wait_for_them(cluster, node, task, breaches):
    expect_failed_stop(cluster, cluster.target.plan.nodes["bravo"])
    stated = [one.model_copy(update={"at_s": 1.0}) for one in cluster.timeline.of(ExpectedError)]
    hung = line(130, node, "kernel", log_lines.HUNG.replace("drbd_w_web", task))
    assert len(log_lines.found(stated, cut(5, "alpha"), hung)) == breaches


def test_a_held_stop_may_time_out_minutes_after_the_fault_is_lifted(cluster):
    expect_failed_stop(cluster, cluster.target.plan.nodes["bravo"])
    stated = [one.model_copy(update={"at_s": 1.0}) for one in cluster.timeline.of(ExpectedError)]
    text = " error: Result of stop operation for shop on bravo: Timed out after 6m"
    lifted = step(65, "lifted", name="power cut of alpha")
    events = cut(5, "alpha"), lifted, line(375, "bravo", "pacemaker-controld", text)
    assert log_lines.found([], *events)
    assert not log_lines.found(stated, *events)


def test_a_command_gives_its_output_or_whether_it_succeeds(cluster, shell):
    shell.answer("^hostname", "alpha")
    shell.answer("^false", code=1)
    node = cluster.data_nodes[0]
    assert cluster.run(node, "hostname") == "alpha"
    assert [cluster.succeeds(node, one) for one in ("hostname", "false")] == [True, False]
    with pytest.raises(LabError, match="alpha: `false` ended with 1"):
        cluster.run(node, "false")


def test_either_of_two_conditions_is_broken_only_if_both_are():
    yes, no = Condition("yes", lambda _: True), Condition("no", lambda _: False)
    unsure = Condition("unsure", lambda _: False, unknown=lambda _: True)
    found = [(one.holds(0), one.broken(0)) for one in (yes | no, no | yes, no | unsure, no | no)]
    assert found == [(True, False), (True, False), (False, False), (False, True)]
    assert (yes & (no | unsure)).lacking(0) == ["either (no) or (unsure)"]


def test_a_silent_node_is_an_error_unless_it_may_be_down(cluster, shell):
    shell.silent.add("alpha")
    assert not cluster.succeeds(cluster.data_nodes[0], "true", may_be_down=True)
    with pytest.raises(LabError, match="does not answer"):
        cluster.succeeds(cluster.data_nodes[0], "true")

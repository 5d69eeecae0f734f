"""The beginning of every node is asked for once, and noted."""

import pytest
from quorate.build.baseline import LabBaseline
from quorate.cluster.node_state import parse_node_state
from quorate.observe.final_state import FinalState
from quorate.record.events import Configuration, Event, Versions
from quorate.record.timeline import Timeline

from suites.checks.selftest.final_state.observed import (
    LEFT,
    QUERY,
    blind,
    configurations,
    queried_nodes,
    traces,
)
from suites.checks.selftest.lab_files import save_checkpoint
from suites.checks.selftest.node_answers import node_answer


def test_it_is_an_observer_that_may_see_nothing_for_a_minute(lab, timeline):
    observer = FinalState(lab, timeline)
    assert (observer.name, observer.watching.longest_hole_s) == ("final_state", 60)


def test_the_beginning_of_every_node_is_noted(lab, timeline):
    lab.shell.answer(QUERY, node_answer(LEFT), on="bravo")
    FinalState(lab, timeline).start()
    state = parse_node_state("alpha", node_answer())
    assert configurations(timeline, "beginning") == dict.fromkeys(lab.plan.nodes, state.elements)
    assert [e.files for e in timeline.of(Configuration)] == [state.files] * 3
    assert traces(timeline, "beginning") == {"alpha": (), "bravo": ("file /core",), "arbiter": ()}


def test_each_node_is_asked_once_by_one_command(lab, timeline):
    FinalState(lab, timeline).start()
    assert sorted(node for node, _ in lab.shell.asked) == ["alpha", "arbiter", "bravo"]


def test_the_beginning_is_asked_for_once_in_the_life_of_a_checkpoint(lab, timeline):
    save_checkpoint(lab, "one")
    first = Timeline()
    FinalState(lab, first).start()
    restore(lab)
    lab.shell.silent.update(lab.plan.nodes)
    FinalState(lab, timeline).start()
    assert without_times(timeline) == without_times(first)
    assert len(configurations(timeline, "beginning")) == 3


def restore(lab):
    lab.baseline = LabBaseline(lab, lambda: None, restores=True)
    lab.baseline.begin_test()


@pytest.mark.parametrize("changing", [(True, False), (False, True, False)])
def test_what_a_fixture_changes_before_the_trial_is_the_beginning_of_that_test_alone(lab, changing):
    save_checkpoint(lab, "one")
    for changes in changing:
        restore(lab)
        lab.shell.answer("== complete", node_answer(LEFT) if changes else node_answer())
        if changes:
            lab.shell.answer("touch /core")
            lab.shell.check(lab.plan.nodes["alpha"], "touch /core")
        timeline = Timeline()
        FinalState(lab, timeline).start()
        assert traces(timeline, "beginning")["alpha"] == (("file /core",) if changes else ())


def without_times(timeline):
    return [event.model_dump(exclude={"at_s"}) for event in timeline.of(Event)]


def test_of_another_checkpoint_it_is_asked_for_anew(lab, timeline):
    save_checkpoint(lab, "one")
    FinalState(lab, Timeline()).start()
    save_checkpoint(lab, "two")
    restore(lab)
    lab.shell.answer(QUERY, node_answer(LEFT))
    FinalState(lab, timeline).start()
    assert set(traces(timeline, "beginning").values()) == {("file /core",)}


def test_a_beginning_of_which_a_part_was_not_seen_is_never_stored(lab, timeline):
    save_checkpoint(lab, "one")
    lab.shell.silent.add("bravo")
    FinalState(lab, timeline).start()
    assert blind(timeline) == {"bravo": "bravo: does not answer (it is a fake)"}
    assert set(configurations(timeline, "beginning")) == {"alpha", "arbiter"}
    lab.shell.silent.clear()
    restore(lab)
    again = Timeline()
    FinalState(lab, again).start()
    assert len(configurations(again, "beginning")) == 3
    assert blind(again) == {}


def test_a_node_without_power_is_not_asked(lab, timeline):
    lab.hypervisor.powered["alpha"] = False
    FinalState(lab, timeline).start()
    assert blind(timeline) == {"alpha": "alpha: no power"}
    assert "alpha" not in queried_nodes(lab)


@pytest.mark.parametrize(
    ("answer", "reason"),
    [
        (node_answer({"cib": ""}), "its CIB is no XML"),
        (node_answer(whole=False), "cut short"),
        (node_answer({"failed: cibadmin ended with 102": ""}), "cibadmin ended with 102"),
    ],
)
def test_an_unreadable_answer_is_blindness_never_an_empty_configuration(
    lab, timeline, answer, reason
):
    lab.shell.answer(QUERY, answer, on="arbiter")
    FinalState(lab, timeline).start()
    assert set(configurations(timeline, "beginning")) == {"alpha", "bravo"}
    assert set(traces(timeline, "beginning")) == {"alpha", "bravo"}
    assert reason in blind(timeline)["arbiter"]


def test_a_question_that_fails_is_blindness(lab, timeline):
    lab.shell.answer(QUERY, node_answer(), code=127, stderr="no shell", on="arbiter")
    FinalState(lab, timeline).start()
    assert blind(timeline)["arbiter"].endswith("ended with 127: no shell")


def test_the_versions_on_every_node_are_noted(lab, timeline):
    answer = "== versions\nlinux 6.12.122+deb13-cloud-amd64\npacemaker 3.0.0-2\n" + node_answer()
    lab.shell.answer(QUERY, answer)
    FinalState(lab, timeline).start()
    found = {"linux": "6.12.122+deb13-cloud-amd64", "pacemaker": "3.0.0-2"}
    assert {e.node: e.found for e in timeline.of(Versions)} == dict.fromkeys(lab.plan.nodes, found)

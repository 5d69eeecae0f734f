"""On a machine that is too slow for a test, the next tests get a cluster with slower clocks."""

import os
import time
from dataclasses import replace
from types import SimpleNamespace

import pytest
from quorate import lab_time
from quorate.build import living as module
from quorate.build.clock_rate import KEPT, ClockRate
from quorate.lab.checkpoint import Unrestorable
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.runs.run_folder import milestones


@pytest.fixture
def lab(living_cluster, monkeypatch):
    """A lab with a checkpoint for rate 1. Its builds note their rate."""
    lab = living_cluster
    monkeypatch.setattr(lab_time, "_rate", 1.0)  # restores it
    monkeypatch.setattr(milestones, "facts", {})
    monkeypatch.setattr(module, "_resumed", lambda *_, **__: rate_of(lab) == 1)
    monkeypatch.setattr(module, "_taken_over", lambda *_, **__: False)
    monkeypatch.setattr(module, "_build", lambda *_, **__: lab.note(f"build at {rate_of(lab)}"))
    monkeypatch.setattr(module, "_save", lambda _: lab.note("save"))
    return lab


def rate_of(lab):
    """The rate, on which the plan, its file and the time of the lab agree."""
    (rate,) = {lab.plan.clock_rate, load(lab.state.plan).clock_rate, lab_time.lab_s(1)}
    return rate


def begin_run(lab, plan, **options):
    lab.plan = plan
    module.living_cluster(lab, changed=plan, keep=False, **{"changes": (), **options})
    lab.baseline.begin_test()
    return lab.baseline


@pytest.mark.parametrize(
    ("slowness", "done", "rates"),
    [
        (1.4, ["restore", "restore"], "1"),
        (1.5, ["build at 0.7", "save", "restore"], "1, then 0.7"),
        (2.6, ["build at 0.4", "save", "restore"], "1, then 0.4"),
        (30, ["build at 0.2", "save", "restore"], "1, then 0.2"),
    ],
)
def test_the_next_test_is_as_quick_as_the_limits_expect(lab, plan, slowness, done, rates):
    baseline = begin_run(lab, plan)
    baseline.slow_down(slowness)
    baseline.begin_test()
    baseline.begin_test()
    assert (lab.done, milestones.facts["clock_rate"]) == (done, rates)


def test_the_rate_sinks_from_the_present_one_down_to_the_lowest(lab, plan, terminal):
    baseline = begin_run(lab, plan)
    for _ in range(3):
        baseline.slow_down(2)
        baseline.begin_test()
    assert lab.done == ["build at 0.5", "save", "build at 0.2", "save", "restore"]
    assert "clock rate 0.2 instead of 1: this machine was too slow" in terminal.getvalue()


def test_the_next_run_begins_with_the_lowered_rate_unless_it_chooses_another(lab, plan):
    begin_run(lab, plan).slow_down(2)
    begin_run(lab, plan)
    assert rate_of(lab) == 0.5
    begin_run(lab, plan.model_copy(update={"clock_rate": 0.9}))
    assert rate_of(lab) == 0.9


def other_lab(lab, plan):
    """The rate of a second lab on this machine."""
    state = replace(lab.state, name="other")
    state.prepare()
    return ClockRate(SimpleNamespace(plan=plan, state=state, accel=lab.accel))


def test_another_labs_rate_holds_for_the_next_run_and_not_for_this_one(lab, plan):
    baseline = begin_run(lab, plan)
    other_lab(lab, plan).lower(2)
    baseline.begin_test()
    assert (lab.done, rate_of(lab)) == (["restore"], 1)
    begin_run(lab, plan)
    assert rate_of(lab) == 0.5


def test_no_lab_raises_the_rate_that_another_has_lowered(lab, plan):
    baseline = begin_run(lab, plan)
    other_lab(lab, plan).lower(2.6)
    baseline.slow_down(1.5)
    baseline.begin_test()
    assert rate_of(lab) == 0.4


def test_a_lowered_rate_ends_with_the_first_run_after_its_time(lab, plan):
    begin_run(lab, plan).slow_down(2)
    baseline = begin_run(lab, plan)
    (file,) = lab.state.root.glob("clock-rate-*")
    os.utime(file, (0, time.time() - KEPT.total_seconds() - 1))
    baseline.begin_test()
    assert (lab.done[-1], rate_of(lab)) == ("restore", 0.5)
    begin_run(lab, plan)
    assert rate_of(lab) == 1


@pytest.mark.parametrize("text", ["", "slow", "0", "nan", "7"])
def test_a_damaged_file_is_ignored(lab, text):
    (lab.state.root / "clock-rate-for-1").write_text(text)
    assert ClockRate(lab).fitting() == 1


def test_a_lab_with_kvm_keeps_real_time(lab, plan):
    lab.accel = Acceleration.KVM
    baseline = begin_run(lab, plan)
    baseline.slow_down(3)
    baseline.begin_test()
    assert (lab.done, rate_of(lab)) == (["restore"], 1)


def test_the_new_cluster_gets_the_changes_and_keeps_its_rate(lab, plan, monkeypatch):
    def derive(lab, _changes, changed, **_):
        lab.use(changed)
        lab.note(f"change at {rate_of(lab)}")

    monkeypatch.setattr(module, "derive", derive)
    monkeypatch.setattr(module, "verify", lambda _: None)
    baseline = begin_run(lab, plan, changes=[module.Change.model_construct(title="a change")])
    baseline.slow_down(2)
    baseline.begin_test()
    assert lab.done == ["change at 1.0", "build at 0.5", "save", "change at 0.5"]


def test_a_run_without_checkpoints_saves_none(lab, plan):
    baseline = begin_run(lab, plan, restores=False)
    baseline.slow_down(2)
    baseline.begin_test()
    assert lab.done == ["build at 1.0", "build at 0.5"]


def test_a_new_cluster_is_trusted_again(lab, plan):
    baseline = begin_run(lab, plan)
    baseline.distrust("web does not answer")
    baseline.slow_down(2)
    baseline.begin_test()
    baseline.begin_test()
    assert lab.done == ["build at 0.5", "save", "restore"]


def test_the_run_goes_on_if_the_new_cluster_cannot_be_saved(lab, plan, monkeypatch):
    def refuse(_):
        raise Unrestorable("too busy")

    monkeypatch.setattr(module, "_save", refuse)
    baseline = begin_run(lab, plan)
    baseline.slow_down(2)
    baseline.begin_test()
    assert (lab.done, baseline.restores) == (["build at 0.5", "build at 0.5"], False)

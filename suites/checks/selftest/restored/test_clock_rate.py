"""The clock rate is chosen once, and lowered only if the machine was too slow for a test."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from quorate import lab_time
from quorate.build import living as module
from quorate.build.clock_rate import ClockRate
from quorate.errors import LabError
from quorate.host import speed
from quorate.lab import choices
from quorate.lab.checkpoint import Unrestorable
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.runs.run_folder import milestones
from quorate.waiting import Timeout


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
    assert "clock rate 0.2: this machine was too slow" in terminal.getvalue()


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


@pytest.mark.parametrize("stored", ["", "slow", "0", "nan", "7"])
def test_the_machine_is_measured_once_before_the_first_build(lab, plan, monkeypatch, stored):
    choices.remember(lab.state, speed.RATE, stored)
    lab.node_image, measures = None, [2.0, 4.0]
    monkeypatch.setattr(speed, "measure_slowness", lambda _: measures.pop(0))
    begin_run(lab, plan)
    assert lab.done == ["build at 0.4", "save"]
    begin_run(lab, plan)
    assert rate_of(lab) == 0.4
    choices.forget_unused(lab.state)
    begin_run(lab, plan)
    assert rate_of(lab) == 0.2


@pytest.mark.parametrize(
    ("slowness", "rates"), [(0.5, [1, 0.6]), (1.2, [0.7, 0.6]), (2.8, [0.3] * 2), (30, [0.2] * 2)]
)
def test_the_rate_leaves_a_margin_and_more_of_it_in_a_vm(slowness, rates, monkeypatch):
    monkeypatch.setattr("quorate.lab.this_machine.is_virtual", [True, False].pop)
    assert [speed.rate_for(slowness) for _ in rates] == rates


@pytest.mark.parametrize("where", ["file", "profiles", "settings"])
def test_the_users_rate_is_kept_even_if_it_is_1(lab, tmp_path, where, terminal):
    file = tmp_path / "own.yml"
    file.write_text("version: 1\nclock_rate: 1\n")
    ways = {"file": file, "profiles": [str(file)], "settings": ["clock_rate=1"]}
    choices.remember(lab.state, speed.RATE, "0.4")
    baseline = begin_run(lab, load(**{where: ways[where]}))
    baseline.slow_down(2)
    baseline.begin_test()
    assert (lab.done, rate_of(lab)) == (["restore"], 1)
    assert "at your clock rate 1; try --set clock_rate=0.5" in terminal.getvalue()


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
    baseline = begin_run(lab, plan, changes=[module.Change(title="a change", nodes="true")])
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


@pytest.fixture
def failing_kvm(lab, monkeypatch):
    """A lab under KVM without a checkpoint. Only an emulated build succeeds."""

    def build(*_, **__):
        lab.note(f"build with {lab.accel}")
        if lab.accel is Acceleration.KVM:
            raise Timeout("not in 300 s: web answers")

    lab.accel = Acceleration.KVM
    monkeypatch.setattr(module, "_resumed", lambda *_, **__: False)
    monkeypatch.setattr(module, "_build", build)
    choices.remember(lab.state, speed.RATE, "0.5")
    return lab


def test_a_build_that_fails_under_auto_is_repeated_in_emulation(failing_kvm, terminal):
    failing_kvm._wanted_accel = "auto"
    begin_run(failing_kvm, load())
    assert failing_kvm.done == ["build with kvm", "build with tcg", "save"]
    assert milestones.facts == {"profile": "tcg", "clock_rate": "0.5"}
    assert "KVM failed (not in 300 s: web answers); building once more" in terminal.getvalue()
    assert "the build under KVM failed" in choices.recall(failing_kvm.state, "kvm")


def test_a_change_that_cannot_be_built_leaves_kvm_on(failing_kvm, plan):
    failing_kvm._wanted_accel, failing_kvm.unchanged = "auto", plan
    with pytest.raises(Timeout):
        begin_run(failing_kvm, load(settings=["nodes.alpha.cpus=2"]))
    assert failing_kvm.done == ["build with kvm"]
    assert choices.recall(failing_kvm.state, "kvm") is None


def test_a_cluster_that_emulation_cannot_build_either_leaves_kvm_on(failing_kvm, monkeypatch):
    def build(lab, **_):
        raise LabError(f"no boot with {lab.accel}")

    failing_kvm._wanted_accel = "auto"
    monkeypatch.setattr(module, "_build", build)
    with pytest.raises(LabError, match="no boot with tcg"):
        begin_run(failing_kvm, load())
    assert choices.recall(failing_kvm.state, "kvm") is None


@pytest.mark.parametrize(("wanted", "gone"), [("kvm", None), ("auto", "it was ended")])
def test_kvm_stays_if_it_was_asked_for_or_is_not_to_blame(failing_kvm, plan, wanted, gone):
    failing_kvm._wanted_accel, failing_kvm.gone = wanted, gone
    with pytest.raises(Timeout):
        begin_run(failing_kvm, plan)
    assert failing_kvm.done == ["build with kvm"]

"""A lab's clock begins at the speed that was measured once, or has the user's fixed rate."""

import pytest
from quorate import lab_time
from quorate.build import living as module
from quorate.clock.page import Setting
from quorate.errors import LabError
from quorate.host import speed
from quorate.lab import choices
from quorate.lab.images import image
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.runs.run_folder import milestones
from quorate.waiting import Timeout


@pytest.fixture
def lab(living_cluster, monkeypatch):
    """A lab with a checkpoint."""
    lab = living_cluster
    monkeypatch.setattr(lab_time, "_source", lab_time.Steady(1.0))  # restores it
    monkeypatch.setattr(milestones, "facts", {})
    monkeypatch.setattr(image, "for_nodes", lambda *_: None)
    monkeypatch.setattr(module, "_try_restore", lambda *_, **__: True)
    monkeypatch.setattr(module, "_try_take_over", lambda *_, **__: False)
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


def test_one_checkpoint_serves_each_rate(plan):
    assert load(settings=["clock_rate=0.1"]).build_digest == plan.build_digest


@pytest.mark.parametrize("stored", ["", "slow", "0", "nan", "inf"])
def test_the_machine_is_measured_once_before_the_first_build(lab, plan, monkeypatch, stored):
    choices.remember(lab.state, speed.CHOICE, stored)
    measures = [2.0, 4.0]
    monkeypatch.setattr(speed, "measure_slowness", lambda _: measures.pop(0))
    begin_run(lab, plan)
    begin_run(lab, plan)
    assert (rate_of(lab), lab.clock.setting) == (0.1, Setting(0.1, quick_rate=0.2))
    assert milestones.facts["clock"] == "adaptive"
    choices.forget_unused(lab.state)
    begin_run(lab, plan)
    assert rate_of(lab) == 0.05


def test_a_measurement_that_fails_stops_no_run(lab, plan, monkeypatch, terminal):
    def fail(_):
        raise LabError("a test VM measured nothing")

    choices.remember(lab.state, speed.CHOICE, "")
    monkeypatch.setattr(speed, "measure_slowness", fail)
    begin_run(lab, plan)
    assert (rate_of(lab), speed.known_slowness(lab.state)) == (0.05, None)
    assert "the clock begins slowly" in terminal.getvalue()


@pytest.mark.parametrize("where", ["file", "profiles", "settings"])
def test_the_users_rate_is_fixed_even_if_it_is_1(lab, tmp_path, where):
    file = tmp_path / "own.yml"
    file.write_text("version: 1\nclock_rate: 1\n")
    ways = {"file": file, "profiles": [str(file)], "settings": ["clock_rate=1"]}
    speed.remember_slowness(lab.state, 2.0)
    begin_run(lab, load(**{where: ways[where]}))
    assert (rate_of(lab), lab.clock.setting, milestones.facts["clock"]) == (
        1,
        Setting(1.0),
        "fixed",
    )


def test_a_lab_with_kvm_keeps_real_time(lab, plan):
    lab.accel = Acceleration.KVM
    speed.remember_slowness(lab.state, 2.0)
    begin_run(lab, plan)
    assert (rate_of(lab), lab.clock.setting) == (1, Setting(1.0))


def test_a_changed_cluster_keeps_the_rate(lab, plan, monkeypatch):
    monkeypatch.setattr(module, "derive", lambda lab, _changes, changed, **_: lab.use(changed))
    monkeypatch.setattr(module, "verify", lambda _: None)
    speed.remember_slowness(lab.state, 2.0)
    begin_run(lab, plan, changes=[module.Change(title="a change", nodes="true")])
    assert rate_of(lab) == 0.1


@pytest.fixture
def failing_kvm(lab, monkeypatch):
    """A lab under KVM without a checkpoint. Only an emulated build succeeds."""

    def build(*_, **__):
        lab.note(f"build with {lab.accel}")
        if lab.accel is Acceleration.KVM:
            raise Timeout("not in 300 s: web answers")

    lab.accel = Acceleration.KVM
    monkeypatch.setattr(module, "_try_restore", lambda *_, **__: False)
    monkeypatch.setattr(module, "_build", build)
    speed.remember_slowness(lab.state, 1.6)
    return lab


def test_a_build_that_fails_under_auto_is_repeated_in_emulation(failing_kvm, terminal):
    failing_kvm._wanted_accel = "auto"
    begin_run(failing_kvm, load())
    assert failing_kvm.done == ["build with kvm", "build with tcg", "save"]
    assert milestones.facts == {"profile": "tcg", "clock_rate": "0.125", "clock": "adaptive"}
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

"""A lab goes back to its checkpoint, or to the moment at which it was frozen."""

import json
import subprocess

import pytest
from quorate.errors import LabError
from quorate.lab import lab as module, this_machine
from quorate.lab.images import disk
from quorate.lab.images.image import Image
from quorate.lab.machines import definition_digest
from quorate.lab.suspension import PAUSE, RESUME
from quorate.plan.plan import Acceleration

from suites.checks.selftest.lab.parts import STACK, parts, without_forgetting


def test_a_saved_cluster_comes_back_in_a_new_capsule(opened, done):
    opened.resume(keep=False)
    assert without_forgetting(done)[-5:] == [
        "libvirt open",
        "checkpoint define",
        "fence device",
        "capsule kill_machines",
        "checkpoint restore",
    ]


def test_a_save_goes_on_from_what_was_saved(opened, done):
    opened.save(STACK)
    assert without_forgetting(done) == [
        "checkpoint save",
        "capsule kill_machines",
        "checkpoint restore",
    ]


def test_a_checkpoint_needs_no_file_that_the_next_build_of_its_lab_replaces(opened, monkeypatch):
    """Another lab may have taken it over by then."""
    monkeypatch.setattr(module, "rebase", disk.rebase)
    state, image = opened.state, opened.node_image.disk
    for folder in (state.checkpoint, state.disks, image.parent):
        folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["qemu-img", "create", "-q", "-f", "qcow2", image, "1M"], check=True)
    disk.overlay(box := state.disks / "box.img", image)
    for node in opened.plan.nodes:
        disk.overlay(state.checkpoint / f"{node}.img", box)
    opened.save(STACK)
    box.unlink()
    chain = ["qemu-img", "info", "--backing-chain", state.checkpoint / "bravo.img"]
    assert f"backing file: {image}" in subprocess.check_output(chain, text=True)


def test_under_kvm_guests_are_paused_while_they_are_saved(opened, done, monkeypatch):
    opened.accel = Acceleration.KVM
    acts = {PAUSE: "suspend", RESUME: "resume"}
    monkeypatch.setattr(
        opened.shell, "check", lambda node, command: done.append(f"{node} {acts[command]}")
    )
    opened.save(STACK)
    paused, resumed = sorted(done[:2]), sorted(done[-2:])
    assert paused == ["alpha suspend", "bravo suspend"]
    assert without_forgetting(done[2:-2]) == [
        "checkpoint save",
        "capsule kill_machines",
        "checkpoint restore",
    ]
    assert resumed == ["alpha resume", "bravo resume"]


def test_a_restore_drops_connections_into_the_earlier_life(opened, done):
    opened.restore()
    forgotten = ["forget alpha", "forget bravo", "forget arbiter"]
    assert done == [*forgotten, "capsule kill_machines", "checkpoint restore"]


def test_a_checkpoint_is_named_after_all_that_made_it(lab, tmp_path):
    lab.open()
    first = lab.digest(STACK)
    machines = f"{definition_digest()}-{this_machine.digest()}"
    assert first == f"{lab.plan.build_digest}-node-1-guest-1-{machines}-tcg-stack"
    changes: list[tuple[str, object]] = [
        ("plan", lab.plan.model_copy(update={"release": "bookworm"})),
        ("node_image", Image(tmp_path / "node-2")),
        ("guest_image", Image(tmp_path / "guest-2")),
        ("accel", Acceleration.KVM),
    ]
    for name, value in changes:
        before = getattr(lab, name)
        setattr(lab, name, value)
        assert lab.digest(STACK) != first
        setattr(lab, name, before)
    assert lab.digest("other") != first
    lab.close()


@pytest.fixture
def frozen(opened, done, monkeypatch):
    """A lab upon checkpoint `base`; what is frozen lies upon it too."""
    monkeypatch.setattr(opened.checkpoint, "identity", "base", raising=False)
    kept = parts(done, "frozen", "save restore define")
    kept.valid_for = lambda identity: identity == "base"
    kept.is_emulated = True
    monkeypatch.setattr(module, "Checkpoint", lambda *_: kept)
    return opened


def test_a_lab_that_was_frozen_goes_on_from_the_checkpoint(frozen, done):
    frozen.freeze("run/test")
    assert without_forgetting(done) == [
        "frozen save",
        "capsule kill_machines",
        "checkpoint restore",
    ]


def test_a_thawed_lab_is_a_new_capsule_in_the_old_moment(frozen, done):
    frozen.thaw("run/test")
    steps = [step for step in without_forgetting(done) if not step.startswith("libvirt")]
    assert steps[-4:] == [
        "capsule enter_network",
        "frozen define",
        "fence device",
        "frozen restore",
    ]


@pytest.mark.parametrize("is_emulated", [True, False])
def test_only_a_lab_that_was_frozen_in_emulation_gets_a_clock(frozen, state, is_emulated):
    """One that 0.7.0 has frozen has left no page."""
    state.clock.unlink(missing_ok=True)
    module.Checkpoint().is_emulated = is_emulated
    frozen.thaw("run/test")
    assert state.clock.exists() == is_emulated


def test_a_lab_that_was_frozen_under_a_change_is_thawed(frozen, state, monkeypatch, done):
    monkeypatch.setattr(frozen.checkpoint, "identity", "another")
    folder = state.derived / "token"
    folder.mkdir(parents=True)
    with pytest.raises(LabError, match="nothing frozen"):
        frozen.thaw("run/test")
    (folder / "manifest.json").write_text(json.dumps({"identity": "base"}))
    frozen.thaw("run/test")
    assert done[-1] == "frozen restore"


def test_what_lies_upon_another_checkpoint_is_not_thawed(frozen, state, monkeypatch):
    monkeypatch.setattr(frozen.checkpoint, "identity", "another")
    (state.frozen / "run" / "test").mkdir(parents=True)
    (state.frozen / "run" / "test" / "manifest.json").touch()
    with pytest.raises(LabError, match="nothing frozen as 'x/y'; there is: run/test"):
        frozen.thaw("x/y")

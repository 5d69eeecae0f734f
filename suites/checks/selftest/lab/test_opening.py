"""The order of a lab's life: what is asked for first, what is dropped, what stays."""

import sys
from datetime import timedelta
from pathlib import Path
from types import SimpleNamespace

import pytest
from quorate.errors import InputError, LabError
from quorate.lab import lab as module
from quorate.lab.state import LabBusy
from quorate.plan.plan import Acceleration

from suites.checks.selftest.lab.parts import without_forgetting


def test_what_would_fail_late_is_asked_first(lab, done):
    lab.open()
    assert done == ["root?", "memory?", "keys", "images", "accel"]
    assert lab.timings == lab.plan.timings_with(Acceleration.TCG)
    lab.close()


@pytest.mark.parametrize(
    ("refuses", "error"), [("require_root", LabError), ("check_memory", InputError)]
)
def test_a_lab_that_cannot_work_is_not_held(lab, refuses, error, monkeypatch):
    def refuse(*_):
        raise error("no")

    monkeypatch.setattr(module, refuses, refuse)
    with pytest.raises(error):
        lab.open()
    lab.state.lock().close()


def test_only_emulated_clocks_can_run_slower(lab, monkeypatch):
    lab.plan = lab.plan.model_copy(update={"clock_rate": 0.5})
    lab.open()
    lab.close()
    monkeypatch.setattr("quorate.lab.accel.choose", lambda *_: Acceleration.KVM)
    with pytest.raises(LabError, match="clock_rate: a lab with KVM runs in real time"):
        lab.open()
    lab.close()


def test_slower_clocks_choose_emulation(lab, monkeypatch):
    monkeypatch.setattr("quorate.lab.accel.choose", lambda wanted, *_: wanted)
    lab.plan = lab.plan.model_copy(update={"clock_rate": 0.5})
    lab.open()
    lab.close()
    assert lab.accel is Acceleration.TCG


def test_the_kernel_of_a_change_does_not_decide_whether_kvm_works(lab, monkeypatch):
    tried = []
    monkeypatch.setattr("quorate.lab.accel.choose", lambda _, __, node: tried.append(node))
    monkeypatch.setattr(module.image, "for_nodes", lambda _, plan: f"image of {plan.release}")
    lab.unchanged = lab.plan.model_copy(update={"release": "bookworm"})
    lab.open()
    lab.close()
    assert tried == ["image of bookworm"]


def test_an_open_lab_is_held_until_it_is_closed(lab):
    lab.open()
    with pytest.raises(LabBusy):
        lab.state.lock()
    lab.close()
    lab.state.lock().close()


def test_a_lab_that_is_let_go_may_outlive_the_run(opened, done):
    opened.close()
    assert without_forgetting(done) == ["capsule leave"]


def test_machines_from_nothing_leave_no_older_checkpoint(opened, done):
    opened.boot(keep=False)
    assert without_forgetting(done) == [
        "checkpoint discard",
        "libvirt close",
        "capsule stop",
        "capsule start",
        "capsule enter_network",
        "libvirt open",
        "machines prepare",
        "libvirt define_pool",
        "libvirt define_networks",
        "machines up",
        "fence device",
    ]


def test_a_lab_that_is_taken_down_keeps_its_checkpoint(lab, done):
    lab.attach()
    done.clear()
    lab.down()
    lab.down()
    steps = ["libvirt close", "capsule stop", "capsule stop"]
    assert without_forgetting(done) == steps
    with pytest.raises(AssertionError, match="the lab is down"):
        _ = lab.hypervisor


@pytest.mark.parametrize(
    ("running", "gone"), [(True, None), (False, "the lab was ended from outside; run this again")]
)
def test_a_lab_whose_processes_are_not_there_is_gone(lab, monkeypatch, running, gone):
    monkeypatch.setattr(lab, "capsule", SimpleNamespace(running=running))
    assert lab.gone == gone


def test_a_command_for_later_is_a_shell_that_sleeps_until_then(lab, state, monkeypatch):
    """It is started in the capsule, and names the lab and its plan."""
    spawned: dict[Path, list[str]] = {}

    def spawn(command, *, log_to):
        spawned[log_to] = command

    monkeypatch.setattr(lab.capsule, "spawn", spawn, raising=False)
    lab.run_later(("expire", "an order"), after=timedelta(minutes=30))
    [(log, (*shell, script))] = spawned.items()
    assert log == state.folder / "expiry.log"
    assert shell == ["sh", "-c"]
    assert script.startswith(
        f"sleep 1800 && exec {sys.executable} -m quorate.cli expire 'an order' "
    )
    assert script.endswith(f" --lab default --lab-dir {state.root}")

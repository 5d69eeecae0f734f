"""The doctor: what is lacking is named with its way out, and nothing is built to find out."""

import os
from pathlib import Path
from types import SimpleNamespace

import psutil
import pytest
from quorate.errors import LabError
from quorate.host import checks, doctor
from quorate.host.checks import Verdict
from quorate.lab.state import State
from quorate.plan.load import DEFAULT_PLAN


@pytest.fixture
def state(tmp_path):
    """A lab that was never up."""
    return State(tmp_path, "default")


def test_a_missing_package_is_named_with_the_line_that_brings_it(tmp_path):
    """A proof may be a command, a path or a pattern."""
    (tmp_path / "there-1.gemspec").touch()
    listed = (
        f"# comment\n\nsh dash\n{tmp_path}/there-*.gemspec here\n{tmp_path}/gone file\nno-such-x x"
    )
    found = checks.packages(listed)
    assert found.verdict is Verdict.LACKING
    assert found.detail == "missing: file x; run `apt-get install file x`"


def test_packages_that_are_all_there_are_counted():
    """The comment above them is not one."""
    assert checks.packages("# two words\nsh dash\n/bin/sh dash\n").detail == "all 2 are there"


def test_a_missing_python_module_is_named():
    """The command line works without it, so it can say so."""
    assert checks.modules(["os", "no_such_module"]).verdict is Verdict.LACKING
    assert checks.modules(["os"]).verdict is Verdict.OK


@pytest.mark.parametrize(("sudo", "verdict"), [("/bin/sudo", Verdict.OK), (None, Verdict.LACKING)])
def test_sudo_at_hand_is_as_good_as_root(monkeypatch, sudo, verdict):
    """Every command can then be typed with it."""
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr("shutil.which", lambda _: sudo)
    assert checks.rights().verdict is verdict


def test_a_plan_that_wants_too_much_memory_is_lacking(monkeypatch):
    """With the plan's own complaint."""
    total = type("Memory", (), {"total": 2**30})
    monkeypatch.setattr("psutil.virtual_memory", lambda: total)
    found = checks.memory(DEFAULT_PLAN)
    assert found.verdict is Verdict.LACKING
    assert "this machine has 1024 MiB" in found.detail


def test_little_disk_space_is_lacking_only_before_the_images_are_built(monkeypatch, state):
    """A built image needs no room any more."""
    monkeypatch.setattr(doctor, "NEEDED_MIB", 2**40)
    assert doctor.disk_space(state).verdict is Verdict.LACKING
    for kind in ("node", "guest"):
        (state.images / f"{kind}-image-abc").mkdir(parents=True)
    assert doctor.disk_space(state).verdict is Verdict.NOTE


def test_a_device_that_does_not_open_is_lacking(tmp_path):
    """The device is tried, not looked for."""
    assert checks.tun(tmp_path / "tun").verdict is Verdict.LACKING
    assert checks.tun(Path(os.devnull)).verdict is Verdict.OK


def test_a_device_that_only_root_may_open_is_not_called_lacking(monkeypatch):
    """A lab runs as root; what another user may open says nothing."""

    def refuse(*_):
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(os, "open", refuse)
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert checks.tun(Path(os.devnull)).verdict is Verdict.NOTE


def test_namespaces_are_tried_by_root_only(monkeypatch):
    """A refusal comes with its way out."""

    def refuse(*_, **__):
        raise LabError("unshare failed")

    monkeypatch.setattr(checks, "run", refuse)
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    assert checks.namespaces().verdict is Verdict.NOTE
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    assert checks.namespaces().verdict is Verdict.LACKING


def test_acceleration_is_tried_with_the_newest_image_and_builds_none(monkeypatch, state):
    """Emulation is no lack."""
    assert doctor.acceleration(state).detail == "not tried yet: no image"
    for age, name in ((2, "node-image-old"), (1, "node-image-new")):
        (state.images / name).mkdir(parents=True)
        os.utime(state.images / name, (1000 - age, 1000 - age))
    monkeypatch.setattr("quorate.lab.accel.why_not_kvm", lambda _, image: image.folder.name)
    assert doctor.acceleration(state).detail == "tcg, since node-image-new"
    assert doctor.acceleration(state).verdict is Verdict.OK


@pytest.mark.parametrize(
    ("times", "stolen", "verdict", "detail"),
    [
        (1.0, 0.0, Verdict.OK, "1.0 times as long as its limits expect"),
        (1.5, 0.0, Verdict.OK, "1.5 times as long as its limits expect"),
        (2.0, 0.0, Verdict.NOTE, "expect; for tests, add `--set clock_rate=0.5`"),
        (2.3, 0.0, Verdict.NOTE, "expect; for tests, add `--set clock_rate=0.4`"),
        (2.0, 0.2, Verdict.NOTE, "expect; for tests, add `--set clock_rate=0.4`"),
        (20.0, 1.0, Verdict.NOTE, "expect; for tests, add `--set clock_rate=0.1`"),
    ],
)
def test_a_slow_machine_is_noted_with_the_rate_that_suits_it(
    monkeypatch, times, stolen, verdict, detail
):
    monkeypatch.setattr(doctor, "step_ns", lambda: times * doctor.REFERENCE_NS)
    taken = SimpleNamespace(steal=100 * stolen)
    monkeypatch.setattr(psutil, "cpu_times_percent", lambda **_: taken)
    found = doctor.speed_at(1.0)
    assert found.verdict is verdict
    assert found.detail.endswith(detail)


def test_a_lab_is_seen_with_its_checkpoint_and_left_alone(state):
    """Looking makes no folder."""
    assert doctor.lab(state).detail == "default is down; no checkpoint"
    assert not state.folder.exists()
    state.checkpoint.mkdir(parents=True)
    (state.checkpoint / "manifest.json").touch()
    assert doctor.lab(state).detail == "default is down; a checkpoint"


def test_the_speed_is_measured_while_all_processors_work(monkeypatch):
    """Two processors that share a core are fast while only one of them works."""
    workers: list[int] = []

    def step_ns():
        workers.append(len(psutil.Process().children()))
        return 1.0

    monkeypatch.setattr(doctor, "BUSY_S", 0.01)
    monkeypatch.setattr(doctor, "step_ns", step_ns)
    doctor.speed_at(1.0)
    assert set(workers) == {psutil.cpu_count()}
    assert not psutil.Process().children()


def test_a_step_takes_some_nanoseconds():
    assert 10 < doctor.step_ns() < 100_000

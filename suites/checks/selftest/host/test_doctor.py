"""The doctor: what is lacking is named with its way out, and nothing is built to find out."""

import os
from pathlib import Path

import pytest
from quorate.errors import LabError
from quorate.host import checks, doctor, speed
from quorate.host.bug_report import bug_report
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
    assert found.detail == f"missing: file x; to install them with apt, type `sh {checks.INSTALL}`"


def test_vagrant_is_not_sought_in_an_apt_that_lacks_it(tmp_path, monkeypatch):
    """As on Ubuntu 24.04."""
    (tmp_path / "apt-get").symlink_to("/bin/false")
    monkeypatch.setenv("PATH", str(tmp_path), prepend=":")
    detail = checks.packages("no-such-x x\nno-such-y vagrant").detail
    assert detail.startswith("missing: x vagrant; apt has no Vagrant")
    assert "QUORATE_TREE=yes" in detail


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
    monkeypatch.setattr("quorate.lab.accel.plain_reason", lambda: None)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    assert doctor.acceleration(state).detail == "not tried yet: no image"
    for age, name in ((2, "node-image-old"), (1, "node-image-new")):
        (state.images / name).mkdir(parents=True)
        os.utime(state.images / name, (1000 - age, 1000 - age))
    monkeypatch.setattr("quorate.lab.accel.why_not_kvm", lambda _, image: image.folder.name)
    assert doctor.acceleration(state).detail == "emulation (TCG), since node-image-new"
    assert doctor.acceleration(state).verdict is Verdict.OK


@pytest.mark.parametrize(
    ("times", "verdict", "detail"),
    [
        (0.7, Verdict.OK, "rate 0.25 while a node works, and faster while all wait"),
        (2.0, Verdict.OK, "rate 0.10 while a node works, and faster while all wait"),
        (7.0, Verdict.OK, "rate 0.05 while a node works, and faster while all wait"),
        (20.0, Verdict.NOTE, "; for tests, add `--set clock_rate=0.04`"),
    ],
)
def test_the_speed_is_told_with_the_rate_of_the_next_run(
    monkeypatch, state, times, verdict, detail
):
    assert doctor.speed(DEFAULT_PLAN, state).detail.startswith("not measured yet")
    (state.images / "node-image-abc").mkdir(parents=True)
    monkeypatch.setattr(speed, "run_probe", lambda *_, **__: f"calculation={times * 1.3:.3f}\n" * 9)
    found = doctor.speed(DEFAULT_PLAN, state)
    assert found.verdict is verdict
    assert found.detail.endswith(detail)


def test_a_lab_is_seen_with_its_checkpoint_and_left_alone(state):
    """Looking makes no folder."""
    assert doctor.lab(state).detail == "default is down; a new start builds the cluster"
    assert not state.folder.exists()
    state.checkpoint.mkdir(parents=True)
    (state.checkpoint / "manifest.json").touch()
    assert doctor.lab(state).detail == "default is down; a new start restores its saved cluster"


def test_a_report_has_the_ends_of_the_logs_and_no_secret(state, tmp_path, monkeypatch):
    state.prepare()
    key = b"0123456789abcdefghij"
    (state.keys / "fence.key").write_bytes(key)
    monkeypatch.setenv("ANYTHING", "hunter2")
    lines = [
        *["an early line"] + ["filling"] * 9000,
        f"the key is {key.hex()}",
        "Err http://me:hunter2@mirror.example/debian",
        "fence_ipmilan --password hunter2",
        '<nvpair name="passwd" value="hunter2"/>',
        "-----BEGIN OPENSSH PRIVATE KEY-----\nhunter2\n-----END OPENSSH PRIVATE KEY-----",
        "Token has not been received",
    ]
    (state.folder / "vagrant.log").write_text("\n".join(lines))
    text = bug_report(state, [doctor.lab(state)], tmp_path / "gone.txt")
    for hidden in ("hunter2", key.hex(), "an early line"):
        assert hidden not in text
    for shown in ("default is down", "flags: ", "mirror.example", lines[-1], "not read: No such"):
        assert shown in text

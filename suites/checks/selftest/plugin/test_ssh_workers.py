"""A run on several machines: real SSH workers of pytest-xdist, each with a folder of its own."""

import json
import subprocess
import sys
from contextlib import ExitStack

import pytest
from quorate.errors import Exit

from suites.checks.selftest.plugin.sshd import sshd

pytestmark = pytest.mark.programs
TESTS = """
import os, pathlib, signal, time
import psutil, pytest
from quorate.lab.state import State
from quorate.pytest_plugin.stash import folder_of

@pytest.mark.parametrize("number", range(5))
def test_it(timeline, request, number):
    here = pathlib.Path.cwd()
    (folder_of(request.node) / "where").write_text(here.name)
    if (here / "dies").exists():
        os.kill(int((here / "dies").read_text()), signal.SIGKILL)
        os.kill(os.getpid(), signal.SIGKILL)
    if (here / "cut").exists():
        global lab
        lab = globals().get("lab") or State(here / "labs").lock()
        if not (here / "was cut").exists():
            (here / "was cut").touch()
            # This ends the session of sshd, and leaves the worker and the server.
            sessions = [one for one in psutil.Process().parents() if "sshd" in one.name()]
            next(one for one in sessions if one.pid != int((here / "cut").read_text())).kill()
            time.sleep(60)
    if (here / "full").exists():
        pytest.exit("no space for a lab", 11)
    assert number != 3
"""


@pytest.fixture
def night(tmp_path):
    """Runs a nightly run on machines with these troubles. Returns its status and its output."""

    def run(*options, **machines):
        specs = [*options]
        for name in ("here", *machines):
            (tmp_path / name).mkdir()
            (tmp_path / name / "test_own.py").write_text(TESTS)
        for name, trouble in machines.items():
            address, server = servers.enter_context(sshd(tmp_path / "sshd" / name))
            (tmp_path / name / trouble).write_text(str(server.pid))
            if trouble == "off":
                server.kill()
            specs += ["--tx", f"ssh={address}//chdir={tmp_path / name}"]
        command = [sys.executable, "-m", "quorate.cli", "night", "--tests", "test_own.py", "-m", ""]
        done = subprocess.run(
            [*command, "-Werror", *specs],
            cwd=tmp_path / "here",
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return done.returncode, done.stdout

    with ExitStack() as servers:
        yield run


def test_the_tests_of_a_lost_machine_run_on_the_other_and_all_arrive(night, tmp_path):
    status, output = night(east="well", west="dies", north="off")
    assert status == Exit.FAILED, output
    assert "Failed: 4 passed, 1 failed, 0 invalid, 0 not run" in output
    assert "north is left out: it does not answer" in output
    assert "west is left out from now on" in output
    run = tmp_path / "here/reports/latest"
    assert [file.read_text() for file in run.glob("*/where")] == ["east"] * 5
    assert len([*run.glob("allure/*-result.json")]) == 5
    assert "the labs ran on east, west" in json.loads((run / "run.json").read_text())["machine"]
    assert not [*(tmp_path / "east/reports").iterdir()]
    assert not (tmp_path / "east/_pytest").exists()


def test_a_worker_that_has_lost_its_connection_leaves_the_lab_to_the_next(night):
    _, output = night(east="cut")
    assert "Failed: 4 passed, 1 failed, 0 invalid, 0 not run" in output, output
    assert "is in use" not in output


def test_this_machine_can_work_beside_another(night, tmp_path):
    _, output = night("--tx", "popen", east="well")
    assert "Failed: 4 passed, 1 failed, 0 invalid, 0 not run" in output
    places = (tmp_path / "here/reports/latest").glob("*/where")
    assert {file.read_text() for file in places} == {"here", "east"}


def test_without_a_machine_the_tests_are_named_as_not_run(night):
    status, output = night(east="full")
    assert status == Exit.LAB, output
    assert "east is left out from now on: no space for a lab" in output
    assert output.count("NOT RUN test_own.py::test_it[") == 5
    assert "Incomplete: 0 passed" in output

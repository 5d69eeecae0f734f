"""The command line: one line for each known error, and no lab taken from who holds it."""

import json
import re
import signal
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.cli import lab_commands
from quorate.errors import ClusterError, Exit, LabError
from quorate.lab.capsule import Capsule
from quorate.lab.state import State
from quorate.paths import CHECKOUT

from suites.checks.selftest.command_line import replace_lab
from suites.checks.selftest.lab.parts import noting


def test_help_and_doctor_need_no_libvirt_binding():
    """So that the doctor can say on any machine that it is missing."""
    block = "import sys; sys.modules['libvirt'] = None; import quorate.cli.run, quorate.host.doctor"
    block += "; quorate.cli.run.load()"
    subprocess.run([sys.executable, "-c", block], check=True, cwd=CHECKOUT)


def test_ssh_enters_the_labs_network_and_hands_over_the_whole_command(
    quorate, monkeypatch, tmp_path
):
    """What follows the node's name is the command's own, options too."""
    calls: list[list[str]] = []
    monkeypatch.setattr(Capsule, "enter_network", lambda _: calls.append(["entered"]))
    monkeypatch.setattr("os.execvp", lambda _, words: calls.append(words))
    assert quorate("ssh", "--lab-dir", tmp_path, "alpha", "ls", "--lab", "-l").code == 0
    assert calls[0] == ["entered"]
    assert calls[1][:3] == ["ssh", "-i", str(tmp_path / "default" / "keys" / "ssh")]
    assert calls[1][-4:] == ["root@10.77.0.11", "ls", "--lab", "-l"]


def test_down_is_harmless_when_there_is_no_lab(quorate, stopped, tmp_path):
    """Nothing is made, either."""
    done = quorate("down", "--lab-dir", tmp_path, "--lab", "none")
    assert (done.code, done.out) == (0, "lab none: there is none\n")
    assert not stopped
    assert not list(tmp_path.iterdir())


def test_down_ends_the_lab_and_forgets_its_checkpoint_only_when_told(quorate, stopped, tmp_path):
    """A checkpoint is minutes of work."""
    checkpoint = State(tmp_path, "default").checkpoint
    checkpoint.mkdir(parents=True)
    assert quorate("down", "--lab-dir", tmp_path).out == "lab default: was down\n"
    assert checkpoint.exists()
    done = quorate("down", "--lab-dir", tmp_path, "--discard")
    assert done.out.splitlines()[1:] == ["lab default: its checkpoints are deleted"]
    assert not checkpoint.exists()
    assert stopped == ["default", "default"]


def test_down_leaves_a_lab_that_a_run_holds(quorate, stopped, tmp_path):
    """And says who holds it."""
    with State(tmp_path, "default").lock():
        done = quorate("down", "--lab-dir", tmp_path, "--discard")
    assert done.code == Exit.LAB
    assert done.err.startswith("quorate: lab 'default' is in use by process ")
    assert not stopped


@pytest.fixture
def starting(monkeypatch):
    """What `quorate up` does with its lab."""
    done: list[str] = []

    class Started:
        def __init__(self, plan, state, *, wanted_accel):
            done.append(f"{state.name} {wanted_accel} {plan.corosync.token_ms}")

        open = noting(done, "open")
        down = noting(done, "down")
        close = noting(done, "close")

    replace_lab(monkeypatch, Started)
    return done


def test_up_leaves_a_settled_cluster(quorate, monkeypatch, tmp_path, starting):
    monkeypatch.setattr("quorate.cli.lab_commands.living_cluster", noting(starting, "cluster"))
    setting = ("--set", "corosync.token_ms=5000")
    done = quorate("up", "--lab-dir", tmp_path, "--lab", "two", "--accel", "tcg", *setting)
    assert starting == ["two tcg 5000", "open", "cluster", "close"]
    assert done.out.startswith("lab two is up: `quorate status`")


@pytest.mark.parametrize("trouble", [ClusterError("web runs nowhere"), LabError("no space")])
def test_up_leaves_nothing_that_is_half_built(quorate, monkeypatch, tmp_path, starting, trouble):
    def fail(*_, **__):
        raise trouble

    monkeypatch.setattr("quorate.cli.lab_commands.living_cluster", fail)
    done = quorate("up", "--lab-dir", tmp_path)
    assert starting[1:] == ["open", "down", "close"]
    assert (done.code, str(trouble) in done.err) == (Exit.LAB, True)


class Attached:
    """A lab that is up."""

    def __init__(self, *_, **__):
        self.up = False

    def attach(self):
        self.up = True


def test_a_fault_that_nobody_lifted_is_lifted_in_its_lab(quorate, monkeypatch, tmp_path):
    """One that was lifted has no order any more."""
    lifted: list[tuple[Path, bool]] = []

    def expire(order, lab):
        lifted.append((order, lab.up))

    replace_lab(monkeypatch, Attached)
    monkeypatch.setattr("quorate.faults.expiry.expire", expire)
    assert quorate("expire", tmp_path / "order", "--lab-dir", tmp_path).code == 0
    assert lifted == []
    (tmp_path / "order").touch()
    assert quorate("expire", tmp_path / "order", "--lab-dir", tmp_path).code == 0
    assert lifted == [(tmp_path / "order", True)]


def test_an_interrupt_ends_with_130_and_no_traceback(quorate, monkeypatch):
    """As a shell reads it."""

    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(lab_commands, "examine", interrupt)
    monkeypatch.setattr("os._exit", sys.exit)
    done = quorate("doctor")
    assert done.code == Exit.INTERRUPTED
    assert "Traceback" not in done.err


def test_an_interrupt_of_the_imports_is_silent():
    """They take about a second. Here the signal comes while Python looks for `typer`."""
    program = """
import os, signal, sys

class Interrupt:
    def find_spec(name, *_):
        if name == "typer":
            os.kill(os.getpid(), signal.SIGINT)

sys.meta_path.insert(0, Interrupt)
from quorate.cli.main import main
main()
"""
    command = [sys.executable, "-c", program]
    done = subprocess.run(command, capture_output=True, text=True, check=False, cwd=CHECKOUT)
    assert (done.returncode, done.stdout, done.stderr) == (-signal.SIGINT, "", "")


def test_a_defect_has_the_status_of_no_verdict(quorate, monkeypatch):
    """Python exits with 1, which means a broken promise."""

    def fail(*_):
        raise ZeroDivisionError("here")

    monkeypatch.setattr(lab_commands, "examine", fail)
    done = quorate("doctor")
    assert done.code == Exit.LAB
    assert done.err.endswith("ZeroDivisionError: here\n")


def test_a_lab_that_is_down_is_json_for_a_script(quorate, tmp_path):
    done = quorate("status", "--json", "--lab-dir", tmp_path)
    assert done.code == Exit.DOWN
    assert json.loads(done.out) == {"up": False, "settled": False}


def test_the_version_is_printed(quorate):
    done = quorate("--version")
    assert done.code == 0
    assert re.fullmatch(r"quorate \d+\.\d+\.\d+\n", done.out)


@pytest.mark.parametrize("option", ["-h", "--help"])
def test_help_has_a_short_name(quorate, option):
    done = quorate("status", option)
    assert done.code == 0
    assert "--json" in done.out


def test_a_narrow_terminal_breaks_no_line_of_the_doctor(quorate, tmp_path, monkeypatch):
    monkeypatch.setenv("COLUMNS", "30")
    findings = json.loads(quorate("doctor", "--lab-dir", tmp_path, "--json").out)
    assert len(quorate("doctor", "--lab-dir", tmp_path).out.splitlines()) == len(findings)


def test_findings_are_there_for_a_script_too(quorate, tmp_path):
    done = quorate("doctor", "--lab-dir", tmp_path, "--json")
    found = {one["what"]: one["verdict"] for one in json.loads(done.out)}
    assert found["lab"] == "ok"
    assert done.code == (Exit.FAILED if "lacking" in found.values() else Exit.OK)

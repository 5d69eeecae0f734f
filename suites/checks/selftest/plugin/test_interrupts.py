"""No timeout has to expire before an interrupted run ends. What hangs here does so for ever."""

import os
import signal
import subprocess
import sys
from contextlib import contextmanager
from datetime import timedelta

import pytest
from quorate.errors import Exit
from quorate.waiting import wait_until

from suites.checks.selftest.plugin.sshd import sshd

pytestmark = pytest.mark.programs
PYTEST = ("-m", "pytest", "-p", "no:cacheprovider")
HEAD = """
import pathlib, threading, types
from datetime import timedelta
import pytest
from quorate.waiting import wait_until

def hang(*_):
    threading.Event().wait()

def begin_and_hang(*_):
    pathlib.Path("begun").touch()
    hang()

@pytest.fixture(autouse=True)
def soon(timeline):
    from quorate.pytest_plugin import interrupt
    interrupt.FIRST_S = interrupt.progress.BEAT_S = 0.2
"""


@contextmanager
def interrupted(folder, tests, words=PYTEST, ignored="PIPE", number=signal.SIGTERM):
    """Yield a process that has got a signal in its test."""
    (folder / "test_own.py").write_text(HEAD + tests)
    command = ["env", "--default-signal", f"--ignore-signal={ignored}", sys.executable, *words]
    env = os.environ | {"PYTHONPATH": os.pathsep.join(sys.path)}
    with subprocess.Popen(command, cwd=folder, env=env, stdout=subprocess.PIPE, text=True) as run:
        try:
            wait_until("the test begins", (folder / "begun").exists, every=timedelta(seconds=0.05))
            run.send_signal(number)
            yield run
        finally:
            run.kill()


def ending(run):
    """Return the output of a run that ends as an interrupted one."""
    output, _ = run.communicate(timeout=60)
    assert run.returncode == Exit.INTERRUPTED, output
    return output


LAB = """
from quorate import PowerOff
from quorate.faults.inject import Injector
from quorate.observe.observation import Observation
from quorate.observe.observer import Observer
from quorate.record.observers import READS
from suites.checks.selftest.fakes import FakeShell, FakeTarget

class Stuck(Observer):
    name, stop = READS.name, hang

@pytest.fixture
def target(plan, tmp_path):
    target = FakeTarget(plan, tmp_path, FakeShell())
    target.baseline.restores = {restores}
    return target

@pytest.fixture
def inject(target, timeline):
    observation = Observation(target, timeline, run="1", observers=lambda *_: [Stuck()])
    expiry = lambda *_: types.SimpleNamespace(cancel=lambda: None)
    injector = Injector(target, timeline, ready=lambda: None, expiry=expiry)
    yield injector
    injector.close()
    observation.close()
"""
NO_RETURN = """
def test_it(target, inject):
    target.power.power_on = hang
    with inject(PowerOff(target.plan.nodes["alpha"])):
        begin_and_hang()
"""
TWO_FAULTS = """
def test_it(target, inject):
    target.power.power_off = begin_and_hang
    with inject(*(PowerOff(target.plan.nodes[name]) for name in ("alpha", "bravo"))):
        pass
"""
SLOW_RETURN = """
def test_it(target, inject):
    def power_on(node):
        wait_until("alpha has booted", pathlib.Path("booted").exists)
        pathlib.Path("reverted").touch()
    target.power.power_on = power_on
    with inject(PowerOff(target.plan.nodes["alpha"])):
        begin_and_hang()
"""


@pytest.mark.parametrize("test", [NO_RETURN, TWO_FAULTS], ids=["revert", "two injections"])
def test_a_lab_with_a_checkpoint_waits_for_no_fault_and_no_observer(tmp_path, test):
    with interrupted(tmp_path, LAB.format(restores=True) + test) as run:
        assert "not reverted: power" in ending(run)
    assert (tmp_path / "reports/latest/report.html").exists()


def test_without_a_checkpoint_the_fault_is_reverted_and_the_wait_is_named(tmp_path):
    with interrupted(tmp_path, LAB.format(restores=False) + SLOW_RETURN) as run:
        assert any("not ended yet: waiting until alpha has booted" in line for line in run.stdout)
        run.terminate()  # a second signal breaks no revert
        (tmp_path / "booted").touch()
        ending(run)
    assert (tmp_path / "reverted").exists()


OWN_TEARDOWN = """
@pytest.fixture
def tape_robot():
    yield
    threading.Event().wait()

def test_it(tape_robot): begin_and_hang()
"""


def test_a_teardown_of_the_user_is_named_and_ctrl_c_ends_it(tmp_path):
    with interrupted(tmp_path, OWN_TEARDOWN) as run:
        assert any("waiting in tape_robot (test_own.py:" in line for line in run.stdout)
        run.send_signal(signal.SIGINT)
        run.communicate(timeout=60)


CAUGHT = """
def test_it():
    try:
        begin_and_hang()
    except KeyboardInterrupt:
        raise OSError("another error") from None

def test_next(): hang()
"""


def test_no_test_begins_after_an_interrupt_that_was_caught(tmp_path):
    with interrupted(tmp_path, CAUGHT) as run:
        assert "1 failed" in ending(run)
    assert "test_next" not in (tmp_path / "reports/latest/run.json").read_text()


OVER_SSH = """
from fabric import Config, Connection
from quorate.target.node_command import RUNNERS

def test_it():
    config = Config(overrides=RUNNERS, runtime_ssh_path="node/config")
    command = f"touch {pathlib.Path.cwd()}/begun; cat"
    Connection("node", config=config).run(command, hide=True, warn=True, in_stream=False)
"""


def test_a_command_on_a_node_is_not_awaited(tmp_path):
    with sshd(tmp_path / "node"), interrupted(tmp_path, OVER_SSH) as run:
        ending(run)


PARENT = """
import sys
from quorate.runs.pytest_process import run_pytest
try:
    run_pytest(["-p", "no:cacheprovider"])
except KeyboardInterrupt:
    sys.exit(130)
"""


@pytest.mark.parametrize(
    ("ignored", "number"),
    [("INT", signal.SIGTERM), ("INT", signal.SIGHUP), ("TERM", signal.SIGHUP)],
)
def test_a_gate_in_the_background_of_a_script_passes_a_signal_on(tmp_path, ignored, number):
    test = "def test_it(): begin_and_hang()"
    with interrupted(tmp_path, test, ("-c", PARENT), ignored, number) as gate:
        ending(gate)
    assert "was interrupted by" in (tmp_path / "reports/latest/report.html").read_text()


BETWEEN_RUNS = """
import pathlib, sys, threading
from quorate.cli.options import app
from quorate.cli.run import run

app.command("other")(lambda: None)

@app.command(sys.argv[1])
def between_two_runs():
    try:
        pathlib.Path("begun").touch()
        threading.Event().wait()
    finally:
        print("the lab is down", flush=True)

run()
"""


@pytest.mark.parametrize("command", ["gate", "night", "explore"])
def test_a_command_cleans_up_after_a_signal_between_two_runs(tmp_path, command):
    with interrupted(tmp_path, "", ("-c", BETWEEN_RUNS, command), "INT") as run:
        assert ending(run) == "the lab is down\n"

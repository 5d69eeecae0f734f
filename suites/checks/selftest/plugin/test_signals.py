"""A run that is ended from outside leaves its results."""

import json
import os
import signal
import subprocess
import sys
from datetime import timedelta

import pytest
from lxml import html
from quorate.errors import Exit
from quorate.report.page import write_report
from quorate.signals import own_timeout
from quorate.waiting import wait_until

pytestmark = pytest.mark.programs
TESTS = """
import os, pathlib, signal, time
import pytest

def test_first(timeline): pass

@pytest.fixture
def fault():
    yield
    os.kill(os.getpid(), signal.SIGTERM)  # as `timeout` does, once more
    pathlib.Path("reverted").touch()

def test_cut_off(timeline, fault):
    (folder,) = pathlib.Path("reports/latest").glob("*cut_off")
    (folder / "timeline.jsonl").write_text('{"kind": "opened"}')
    pathlib.Path("begun").touch()
    time.sleep(80)  # until the signal ends it

def test_never(timeline): pass
"""


def ended_by(number, folder):
    """Return the exit status and the run. Before SIGHUP, the terminal goes away."""
    (folder / "test_own.py").write_text(TESTS)
    terminal, screen = os.openpty()
    command = ["env", "--default-signal", sys.executable, "-m", "pytest", "-p", "no:cacheprovider"]
    with subprocess.Popen(command, cwd=folder, stdout=screen, stderr=screen) as run:
        os.close(screen)
        wait_until("the test begins", (folder / "begun").exists, every=timedelta(seconds=0.05))
        if number == signal.SIGHUP:
            os.close(terminal)
        run.send_signal(number)
    if number != signal.SIGHUP:
        os.close(terminal)
    return run.returncode, (folder / "reports/latest").resolve()


@pytest.mark.parametrize(
    "number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP], ids=lambda one: one.name
)
def test_a_signal_ends_a_run_as_ctrl_c_does(number, tmp_path):
    status, run = ended_by(number, tmp_path)
    assert status == Exit.INTERRUPTED
    assert (tmp_path / "reverted").exists()
    assert "test_first" in (run / "junit.xml").read_text()
    assert json.loads((run / "run.json").read_text())["ended"]
    page = html.parse(run / "report.html").getroot().text_content()
    by = "Ctrl-C" if number == signal.SIGINT else number.name
    assert f"was interrupted by {by}. It was in test_own.py::test_cut_off." in page
    assert "not sound" not in page


def test_the_page_of_a_killed_run_has_its_signature(tmp_path):
    _, run = ended_by(signal.SIGKILL, tmp_path)
    write_report({run.name: run}, tmp_path / "page.html")
    page = html.parse(tmp_path / "page.html").getroot()
    assert "was killed, or has not ended yet. It was in" in page.text_content()
    assert "The run ended in this test" in page.text_content()
    assert "not recorded" not in page.text_content()
    assert "started by" in page.get_element_by_id("signature").text_content()


def test_a_build_takes_nothing_from_the_timeout_of_the_first_test():
    before = signal.setitimer(signal.ITIMER_REAL, 1000)
    with own_timeout(4):
        during_s, _ = signal.setitimer(signal.ITIMER_REAL, 60)  # as if the build had taken long
    after_s, _ = signal.setitimer(signal.ITIMER_REAL, *before)
    assert during_s > 3000
    assert 900 < after_s <= 1000

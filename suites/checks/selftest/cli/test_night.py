"""`quorate night` with a real pytest."""

import time
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from lxml import html
from quorate.cli import night_commands
from quorate.errors import Exit
from quorate.exploration import Exploration
from quorate.explore.store import Result
from quorate.night import history, running
from quorate.night.night import _exclusive_lock
from quorate.night.stored import read_run
from quorate.project.launch import PLUGINS
from quorate.runs.pytest_process import NO_TESTS, Ended, run_module, selects_none
from quorate.runs.request import RunRequest

from suites.checks.selftest.outcomes import counts_of_allure

pytest_plugins = ["pytester"]
SUITE = """
import pathlib, pytest

@pytest.mark.parametrize("name", "abc")
def test_it(timeline, name, pytestconfig):
    assert pytestconfig.getoption("quorate_return")
    with open("order", "a") as order:
        order.write(name)
    if pathlib.Path(f"interrupt-{name}").exists():
        raise KeyboardInterrupt
    assert name != "a"
"""
OWN = ("night", "--tests", "test_own.py", "-m", "")


@pytest.fixture
def here(tmp_path, monkeypatch, _pytest_in_this_process):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("QUORATE_LAB_DIR", str(tmp_path / "labs"))
    Path("test_own.py").write_text(SUITE)
    return tmp_path / "reports"


@pytest.fixture(autouse=True)
def _pytest_in_this_process(request, pytester, monkeypatch, capsys):
    """Only a test with `own_process` waits a second for each start of pytest."""

    def run_here(_, words, **__):
        status = pytester.inline_run(*words, "--assert=plain").ret
        capsys.readouterr()
        return status

    if "own_process" not in request.fixturenames:
        monkeypatch.setattr(running, "run_module", run_here)
        monkeypatch.setattr(
            running, "selects_none", lambda words, _: run_here("", [*words, "--co"]) == NO_TESTS
        )


@pytest.fixture
def own_process():
    """Pytest runs as it does for a user."""


@pytest.mark.usefixtures("own_process")
def test_an_interrupted_night_continues_and_keeps_its_failure(quorate, here, pytester, capsys):
    Path("interrupt-b").touch()
    assert quorate(*OWN).code == Exit.INTERRUPTED
    listed = pytester.runpytest("-p", "quorate.night.plugin", "--co", "test_own.py")
    assert "the night continues: 1 judged, 2 left" in listed.outlines
    capsys.readouterr()
    Path("interrupt-b").unlink()
    done = quorate(*OWN)
    assert (done.code, Path("order").read_text()) == (Exit.FAILED, "abbc")
    assert done.out == (here / "night.txt").read_text()
    assert done.out.startswith("Failed: 2 passed, 1 failed, 0 invalid, 0 not run")
    assert "\nRed: test_it[a] (AssertionError: assert 'a' != 'a')\n" in done.out
    assert counts_of_allure(here, "night-allure") == {"passed": 2, "failed": 1}
    heading = html.parse(here / "night.html").find(".//header").text_content()
    assert "failed 1 of 3" in heading
    assert "was interrupted" not in heading
    assert "was interrupted" in min(here.glob("*/report.html")).read_text()


@pytest.mark.parametrize(("mark", "runs"), [("quick", 1), ("slow", 2)])
def test_a_second_pytest_runs_only_for_slow_tests(quorate, here, mark, runs):
    Path("test_own.py").write_text(f"{SUITE}\n@pytest.mark.{mark}\ndef test_more(timeline): ...")
    done = quorate("night", "--tests", "test_own.py", "-k", "[b] or more")
    assert done.out.startswith("Passed: 2 passed")
    assert len([run for run in here.glob("*/night.json") if not run.parent.is_symlink()]) == runs


@pytest.mark.usefixtures("here")
def test_pytest_says_whether_it_has_a_test_to_run():
    assert [
        selects_none([*PLUGINS, "test_own.py", "-k", name], RunRequest())
        for name in ("it", "other")
    ] == [False, True]


def test_a_list_of_tonights_tests_changes_nothing(quorate, here):
    here.mkdir()
    for name in ("night.txt", "night.html"):
        (here / name).write_text("last night's")
    assert quorate("night", "--tests", "test_own.py", "--collect-only").code == Exit.OK
    assert [file.read_text() for file in here.iterdir()] == ["last night's"] * 2


@pytest.mark.usefixtures("here")
def test_a_gate_lists_its_tests_once(quorate):
    done = quorate("gate", "pacemaker.resource_stickiness=7", "--", "test_own.py", "--co")
    assert (done.code, done.out.count("test_own.py::test_it[a]")) == (Exit.OK, 1)
    assert done.out.startswith("each test runs 6 times")


@pytest.mark.usefixtures("here")
def test_what_a_night_has_left_is_named_and_runs_in_the_next(quorate):
    assert "Not run: test_it[b], test_it[c]\n" in quorate(*OWN, "-x").out
    assert "Newly red: none\nStill red: test_it[a] (" in quorate(*OWN, "--keep=2").out
    assert Path("order").read_text() == "aabc"


@pytest.mark.parametrize(("verdict", "status"), [("fail", Exit.FAILED), ("invalid", Exit.OK)])
def test_spare_time_goes_to_schedules(quorate, here, monkeypatch, verdict, status):
    results = [Result(verdict=verdict, injected=1, broken=["I5"])]

    def one_schedule(*_):
        if not results:
            raise Ended(Exit.OUT_OF_TIME)
        return results.pop()

    monkeypatch.setattr(Exploration, "_test", one_schedule)
    until = time.strftime("%H:%M", time.localtime(time.time() + 7200))
    done = quorate(*OWN, "-k", "[b]", f"--lab-dir={here}", "--explore", "--until", until)
    assert done.code == status
    assert f"1 {verdict}" in (text := (here / "night.txt").read_text())
    assert ("failure_" in text) == (verdict == "fail")


@pytest.fixture(autouse=True)
def _no_hard_exit(monkeypatch):
    monkeypatch.setattr("quorate.cli.run.os._exit", lambda _: None)


@pytest.mark.parametrize(
    ("ended", "status", "problem"),
    [
        (11, 11, "the lab failed"),
        (-9, 11, "exit status -9"),
        (12, 12, "time was over"),
        (5, 5, ""),
        (1, 1, "exit status 1"),
    ],
)
@pytest.mark.usefixtures("here")
def test_a_night_without_a_verdict_is_no_pass(quorate, monkeypatch, ended, status, problem):
    monkeypatch.setattr(running, "run_module", lambda *_, **__: ended)
    done = quorate("night")
    assert (done.code, done.out.split(":")[0]) == (status, "Incomplete")
    assert problem in done.out


def test_broken_clusters_are_tested_until_all_are_caught_then_weekly(quorate, here, monkeypatch):
    statuses = [Exit.FAILED, Exit.OK]
    monkeypatch.setattr(night_commands, "CHECKOUT", here.parent)
    monkeypatch.setattr(
        running, "run_module", lambda name, *_, **__: name != "pytest" and statuses.pop(0)
    )
    assert ["caught" in quorate("night", "--prove").out for _ in range(3)] == [True, False, False]
    assert not statuses


def test_a_second_night_is_refused(quorate, here):
    with _exclusive_lock(here):
        quorate("night").refuses("another night", Exit.LAB)


def test_a_run_that_is_out_of_time_is_ended(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.runs.pytest_process.CLEANING_S", 0.1)
    (tmp_path / "deaf.py").write_text(
        "import signal, time; signal.signal(2, print); time.sleep(60)"
    )
    began_s = time.monotonic()
    assert run_module("deaf", [], cwd=tmp_path, within_s=0.3) == Exit.OUT_OF_TIME
    assert time.monotonic() - began_s < 30


@pytest.mark.parametrize(("hours", "ahead"), [(2, 2), (0, 24), (-1, 23)])
def test_the_given_time_is_the_next_one_on_the_clock(hours, ahead):
    now = datetime(2026, 1, 10, tzinfo=UTC).astimezone()
    end_s = night_commands.next_time(now + timedelta(hours=hours), now)
    assert end_s - now.timestamp() == 3600 * ahead


def test_the_pytest_of_a_night_reads_no_earlier_night(quorate, here, monkeypatch):
    quorate(*OWN, "-k", "[b]")
    earlier, read, run_here = (here / "latest").resolve(), [], running.run_module

    def watched(*call, **options):
        with monkeypatch.context() as patch:
            patch.setattr(history, "read_run", lambda run: read.append(run) or read_run(run))
            read.append("pytest")
            return run_here(*call, **options)

    monkeypatch.setattr(running, "run_module", watched)
    assert quorate(*OWN, "-k", "[b]").code == Exit.OK
    assert "pytest" in read
    assert earlier not in read

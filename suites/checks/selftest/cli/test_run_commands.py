"""Stored runs are judged again, and listed with labs and moments."""

import json
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.verdict import judge_file
from quorate.lab.state import State
from quorate.paths import CHECKOUT
from quorate.runs import test_file
from quorate.runs.store import write_verdict

from suites.checks.selftest.verdicts import store_record


@pytest.fixture
def run(tmp_path):
    """A run of one judged test."""
    folder = tmp_path / "test_cut[web]"
    write_verdict(folder, judge_file(store_record(folder)))
    return tmp_path


def test_a_stored_run_is_judged_again_without_a_lab(quorate, run):
    """And shows what the run stored."""
    done = quorate("judge", run)
    assert done.code == 0
    assert done.out.splitlines()[:2] == ["test_cut[web]", "  verdict: invalid"]
    assert "\n  web reads: 1 outage, 1.1 s (± 0.1 s), 0.1 s before the fault; " in done.out
    assert "DIFFERS" not in done.out


def test_every_test_is_judged_whatever_the_one_before_it_differs_in(quorate, run):
    """With a line for each difference, and 1 in the end."""
    store_record(run / "test_a")
    file = run / "test_cut[web]" / "verdict.json"
    file.write_text(json.dumps(json.loads(file.read_text()) | {"verdict": "fail"}))
    store_record(run / "test_z").unlink()
    write_verdict(run / "test_z", judge_file(run / "test_z" / "timeline.jsonl"))
    done = quorate("judge", run)
    assert done.code == 1
    assert [line for line in done.out.splitlines() if not line.startswith("  ")] == [
        *("test_a", "test_cut[web]", "test_z")
    ]
    assert [line for line in done.out.splitlines() if "DIFFERS" in line] == [
        "  DIFFERS FROM THE RUN: no verdict was stored",
        "  DIFFERS FROM THE RUN: verdict: was fail, is invalid",
    ]
    assert done.out.startswith("test_a\n  verdict: invalid\n")
    assert "no verdict was stored\ntest_cut[web]\n" in done.out


CLASS = "suites/test_a.py::TestCut::test_cut[web]"


def test_a_test_in_a_class_is_one_test(quorate, run):
    """In junit.xml, its class belongs to the name of its file."""
    test_file.write(run / "test_cut[web]", test_file.About(id=CLASS))
    case = """<testcase classname="suites.test_a.TestCut" name="test_cut[web]" time="75">
        <properties><property name="cluster_s" value="60"/></properties></testcase>"""
    (run / "junit.xml").write_text(f"<testsuite>{case}</testsuite>")
    done = quorate("judge", run)
    assert done.code == 0
    assert [line for line in done.out.splitlines() if not line.startswith(" ")] == [CLASS]
    done = quorate("report", "--table", run)
    assert done.out.splitlines()[1].split()[:4] == [CLASS, "invalid", "75", "15"]
    assert "\n  1 test: 0 passed, 0 failed, 1 invalid\n" in done.out
    [outcome] = json.loads(quorate("compare", run, run, "--json").out)["outcomes"]
    assert (outcome["test"], outcome["before"]) == (CLASS, ["invalid"])


def test_the_latest_run_is_judged_unless_another_is_named(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("reports/latest").mkdir(parents=True)
    store_record(Path("reports/latest/test_last"))
    assert quorate("judge").out.startswith("test_last\n")


@pytest.mark.parametrize(
    ("shell", "why"),
    [
        ("> /dev/full", "No space left on device"),
        (">&-", "it is closed"),
        ("| true", None),  # silent, as other tools: the reader has read enough
    ],
)
def test_a_judgement_that_cannot_be_printed_is_one_line(run, shell, why):
    """Never a traceback, and never a success."""
    program = f"{sys.executable} -c 'from quorate.cli.main import main; main()' judge"
    script = f"set -o pipefail; {{ sleep 0.2; {program} '{run}'; }} {shell}"
    done = subprocess.run(
        ["bash", "-c", script], cwd=CHECKOUT, capture_output=True, text=True, check=False
    )
    assert done.returncode == Exit.LAB
    line = f"quorate: cannot write to standard output: {why}\n" if why else ""
    assert done.stderr == line


@pytest.mark.parametrize("words", ["--help", "--version"])
def test_what_is_printed_by_the_way_cannot_be_lost_either(words):
    done = subprocess.run(
        ["bash", "-c", f"PYTHONUNBUFFERED= {sys.executable} -m quorate.cli {words} >/dev/full"],
        cwd=CHECKOUT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == Exit.LAB
    assert done.stderr == "quorate: No space left on device\n"


def test_a_stored_run_is_judged_for_a_script_too(quorate, run):
    done = quorate("judge", run, "--json")
    assert done.code == 0
    [(name, judged)] = json.loads(done.out).items()
    assert name == "test_cut[web]"
    assert judged["judged"]["verdict"] == "invalid"
    assert judged["differences"] == []
    (run / "test_cut[web]" / "verdict.json").unlink()
    done = quorate("judge", run, "--json")
    assert done.code == Exit.FAILED
    assert json.loads(done.out)["test_cut[web]"]["differences"] == ["no verdict was stored"]


def test_labs_moments_and_runs_are_listed(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    frozen = State(tmp_path / "labs", "blue").frozen / "run" / "test"
    frozen.mkdir(parents=True)
    (frozen / "manifest.json").touch()
    (tmp_path / "labs" / "blue" / "lock").touch()
    (tmp_path / "reports" / "first").mkdir(parents=True)
    (tmp_path / "reports" / "first" / "run.json").touch()
    assert quorate("list", "--lab-dir", "labs").out.splitlines() == [
        "lab blue: down",
        "  frozen: run/test",
        "run reports/first",
    ]
    assert json.loads(quorate("list", "--lab-dir", "labs", "--json").out) == {
        "labs": {"blue": "down"},
        "frozen": {"blue": ["run/test"]},
        "runs": ["reports/first"],
    }

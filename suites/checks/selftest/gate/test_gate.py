"""The change gate: what runs, and how it ends."""

import json
import subprocess
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.runs.pytest_process import run_pytest

from suites.checks.selftest.gate.stand_in import SKIPPED
from suites.checks.selftest.stored_runs import TOKEN, rounds
from suites.checks.selftest.verdicts import verdict_of_reads

pytest_plugins = ["pytester"]
TOKEN_MS, MOVE = "corosync.token_ms=2000", "failover/test_move.py"


def test_both_sides_run_in_turn_on_one_lab(quorate, stand_in):
    done = quorate("gate", TOKEN_MS, "--", MOVE)
    assert done.code == Exit.OK
    assert stand_in.sides == [
        "changed",
        "unchanged",
        "unchanged",
        "changed",
        "changed",
        "unchanged",
    ]
    assert all("--keep-lab" in words for _, _, words in stand_in.runs)


def test_an_interruption_ends_the_command_after_pytest_has_cleaned_up(monkeypatch):
    monkeypatch.setattr("psutil.Process.terminal", lambda _: "/dev/pts/0")  # it interrupts both
    process = MagicMock()
    wait = process.wait
    wait.side_effect = [KeyboardInterrupt, Exit.INTERRUPTED]
    monkeypatch.setattr(subprocess, "Popen", lambda *_, **__: process)
    with pytest.raises(KeyboardInterrupt):
        run_pytest([])
    assert wait.call_count == 2


def test_a_change_that_breaks_a_promise_does_not_pass_the_gate(quorate, stand_in):
    late = verdict_of_reads(90, broken=[f"{TOKEN}: 90 s of 12 s"], verdict="fail")
    stand_in.before, stand_in.after = {".": [verdict_of_reads(20)]}, {".": [late]}
    done = quorate("gate", TOKEN_MS, "--repeat=1", "--", MOVE, "-k", "web")
    assert done.code == Exit.FAILED
    assert f"newly broken: {TOKEN}: 90 s of 12 s" in done.out
    stored = Path("reports/latest/comparison")
    found, page = (stored.with_suffix(suffix).read_text() for suffix in (".json", ".html"))
    assert json.loads(found)["outcomes"][0]["after"] == [Verdict.FAIL]
    assert json.loads(found)["measures"][0]["pairs_s"] == [[20, 90]]
    assert TOKEN in page
    assert "20.0 s before, 90.0 s after" in page


def test_a_harmless_change_passes_the_gate(quorate, stand_in):
    stand_in.before, stand_in.after = {".": [verdict_of_reads(20)]}, {".": [verdict_of_reads(21)]}
    assert quorate("gate", TOKEN_MS, "--repeat=1", "--", MOVE).code == Exit.OK


def plain_run(folder, result):
    """Store a run of a test that injects no fault."""
    folder.mkdir()
    case = f'<testcase classname="suites.smoke" name="test_fencing_is_on" time="1">{result}'
    (folder / "junit.xml").write_text(f"<testsuite>{case}</testcase></testsuite>")
    return folder


@pytest.mark.parametrize(
    ("result", "code", "printed"),
    [
        ('<failure message="assert off&#10; + x"/>', Exit.FAILED, "newly broken: assert off (sui"),
        ('<error message="no answer"/>', Exit.INVALID, "not compared: suites.smoke.py.test"),
        ("", Exit.OK, "1 pass  1 pass"),
    ],
)
def test_a_test_without_a_fault_counts_as_well(quorate, tmp_path, result, code, printed):
    done = quorate(
        "compare", plain_run(tmp_path / "before", ""), plain_run(tmp_path / "after", result)
    )
    assert done.code == code
    assert printed in done.out


def test_skipped_tests_compare_nothing(quorate, stand_in):
    stand_in.before = stand_in.after = {".": [SKIPPED]}
    quorate("gate", TOKEN_MS, "--", MOVE).refuses("no test gave a verdict: all were skipped")


def test_two_stored_runs_are_compared(quorate, tmp_path):
    [(before, after)] = rounds(tmp_path, (20, 21), verdict="invalid")
    done = quorate("compare", before, after, "--json")
    assert done.code == Exit.INVALID
    assert json.loads(done.out)["outcomes"][0]["test"] == "test_cut[web]"
    quorate("compare", before, tmp_path).refuses(f"{tmp_path}: no verdict in it")

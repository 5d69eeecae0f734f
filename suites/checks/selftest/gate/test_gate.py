"""The change gate: what runs, and how it ends."""

import json
import subprocess
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from quorate.compare.comparison import Pair
from quorate.errors import Exit
from quorate.gate.choice import Choice
from quorate.gate.rounds import Rounds
from quorate.judge.judgement import Verdict
from quorate.runs import pytest_process
from quorate.runs.pytest_process import run_pytest

from suites.checks.selftest.gate.stand_in import request_in
from suites.checks.selftest.stored_runs import TOKEN, rounds


def test_both_sides_run_in_turn_on_one_lab(monkeypatch, tmp_path):
    done: list[tuple[str, ...]] = []

    def run_pytest(arguments):
        done.append(tuple(arguments[:-1]))
        (tmp_path / str(len(done))).mkdir()
        Path(request_in(arguments).note).write_text(str(tmp_path / str(len(done))))
        return Exit.FAILED

    monkeypatch.setattr(pytest_process, "run_pytest", run_pytest)
    unchanged, changed = ("suites",), ("suites", "--change=token")
    (both := Rounds(unchanged, changed, Choice())).run(2)
    assert [(before.name, after.name) for before, after in both.pairs] == [("2", "1"), ("3", "4")]
    assert done == [changed, unchanged, unchanged, changed]


def test_an_interruption_ends_the_command_after_pytest_has_cleaned_up(monkeypatch):
    monkeypatch.setattr("psutil.Process.terminal", lambda _: "/dev/pts/0")  # it interrupts both
    process = MagicMock()
    wait = process.__enter__.return_value.wait
    wait.side_effect = [KeyboardInterrupt, Exit.INTERRUPTED]
    process.__exit__.return_value = False
    monkeypatch.setattr(subprocess, "Popen", lambda *_, **__: process)
    with pytest.raises(KeyboardInterrupt):
        run_pytest([])
    assert wait.call_count == 2


@pytest.fixture
def gated(monkeypatch):
    """The runs that the gate finds instead of making them."""
    pairs: list[Pair] = []
    monkeypatch.setattr(Rounds, "_both", lambda self, _: setattr(self, "pairs", pairs))
    return pairs


def test_a_change_that_breaks_a_promise_does_not_pass_the_gate(quorate, gated, tmp_path):
    gated += rounds(tmp_path, (20, 90), broken=[f"{TOKEN}: 90 s of 12 s"], verdict="fail")
    done = quorate("gate", "corosync.token_ms=2000", "--", "suites/failover")
    assert done.code == Exit.FAILED
    assert f"newly broken: {TOKEN}: 90 s of 12 s" in done.out
    stored = tmp_path / "after0" / "comparison"
    found, page = (stored.with_suffix(suffix).read_text() for suffix in (".json", ".html"))
    assert json.loads(found)["outcomes"][0]["after"] == [Verdict.FAIL]
    assert json.loads(found)["measures"][0]["pairs_s"] == [[20, 90]]
    assert TOKEN in page
    assert "20.0 s before, 90.0 s after" in page


def test_a_harmless_change_passes_the_gate(quorate, gated, tmp_path):
    gated += rounds(tmp_path, (20, 21))
    assert quorate("gate", "corosync.token_ms=2000", "--", "suites/failover").code == Exit.OK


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
def test_a_test_without_a_fault_counts_as_well(quorate, gated, tmp_path, result, code, printed):
    gated.append((plain_run(tmp_path / "before", ""), plain_run(tmp_path / "after", result)))
    done = quorate("gate", "corosync.token_ms=2000", "-v", "--", "suites/smoke")
    assert done.code == code
    assert printed in done.out


def test_skipped_tests_compare_nothing(quorate, gated, tmp_path):
    skipped = [plain_run(tmp_path / name, "<skipped/>") for name in ("before", "after")]
    gated.append((skipped[0], skipped[1]))
    done = quorate("gate", "corosync.token_ms=2000", "--", "suites/smoke")
    done.refuses("no test gave a verdict: all were skipped")


def test_a_run_without_a_verdict_ends_the_gate_with_its_status(quorate, monkeypatch):
    monkeypatch.setattr(pytest_process, "run_pytest", lambda _: Exit.LAB)
    assert quorate("gate", "corosync.token_ms=2000", "--", "suites/failover").code == Exit.LAB


def test_two_stored_runs_are_compared(quorate, tmp_path):
    [(before, after)] = rounds(tmp_path, (20, 21), verdict="invalid")
    done = quorate("compare", before, after, "--json")
    assert done.code == Exit.INVALID
    assert json.loads(done.out)["outcomes"][0]["test"] == "test_cut[web]"
    quorate("compare", before, tmp_path).refuses(f"{tmp_path}: no verdict in it")

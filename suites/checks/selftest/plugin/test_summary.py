"""What a run shows in the end: each test's verdict, and repeats spread out."""

import io
import json

import pytest
from quorate.pytest_plugin import run as plugin, stash
from quorate.runs.run_folder import milestones

from suites.checks.selftest.verdicts import HEALTHY


@pytest.fixture
def run(tmp_path, monkeypatch):
    """Two repeats of one test, emulated."""
    monkeypatch.setattr(milestones, "facts", {"profile": "tcg", "clock_rate": "0.5"})
    for name in ("test_cut[web-repeat1]", "test_cut[web-repeat2]"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "verdict.json").write_text(json.dumps(HEALTHY))
    return tmp_path


class Summary:
    """The lines of a run's summary, written by pytest's own terminal."""

    def __init__(self, config, monkeypatch):
        self._config, self._monkeypatch = config, monkeypatch

    def __call__(self, run, *, repeats=1, verbose=1):
        self._monkeypatch.setattr(self._config.option, "quorate_repeat", str(repeats))
        if run is not None:
            self._config.stash[stash.RUN] = run
        screen = io.StringIO()
        try:
            terminal = pytest.TerminalReporter(self._config, screen)
            with self._monkeypatch.context() as patch:
                patch.setattr(self._config.option, "verbose", verbose)
                plugin.pytest_terminal_summary(terminal, self._config)
        finally:
            if run is not None:  # else this run of the self-tests would draw a report there
                del self._config.stash[stash.RUN]
        return screen.getvalue().splitlines()


@pytest.fixture
def summary(pytestconfig, monkeypatch):
    """Makes the summary of a run, and puts this run's own folder back afterwards."""
    own = pytestconfig.stash.get(stash.RUN, None)
    if own is not None:
        del pytestconfig.stash[stash.RUN]
    yield Summary(pytestconfig, monkeypatch)
    if own is not None:
        pytestconfig.stash[stash.RUN] = own


def test_each_judged_test_has_its_verdict(summary, run, terminal):
    lines = summary(run)
    assert lines[0].strip("= ") == "verdicts"
    assert lines[1] == "acceleration: tcg, clock rate: 0.5"
    assert lines[2:4] == ["test_cut[web-repeat1]", "  verdict: pass"]
    assert lines[4].startswith("  web reads: 1 outage, 22.4 s")
    assert lines.count("  verdict: pass") == 2
    assert terminal.getvalue() == ""


def test_a_damaged_verdict_does_not_keep_the_others_from_being_shown(summary, run):
    (run / "test_cut[web-repeat1]" / "verdict.json").write_text("{}")
    lines = summary(run)
    assert lines[2:4] == ["test_cut[web-repeat1]", "  verdict: invalid"]
    assert "  verdict: pass" in lines[lines.index("test_cut[web-repeat2]") :]


def test_repeats_are_shown_together(summary, run, terminal):
    summary(run, repeats=2)
    rows = [" ".join(line.split()) for line in terminal.getvalue().splitlines()]
    assert "test_cut[web]" in rows
    [row] = [row for row in rows if row.startswith("web reads, longest")]
    assert row == "web reads, longest 2 22.4 s 22.4 s 22.4 s 22.4 s"


def test_without_a_judged_test_there_is_no_summary(summary, tmp_path, terminal):
    assert summary(None) == summary(tmp_path) == summary(tmp_path, repeats=2) == []
    assert terminal.getvalue() == ""


def test_a_passed_test_takes_one_line(summary, run):
    limits = ["power_cut.hit web.redis writes: longest 24.0 s of 80 s, 0 further of 1"]
    whole = HEALTHY | {"limits": limits, "acknowledged": {"web.redis": 61}}
    (run / "test_cut[web-repeat1]" / "verdict.json").write_text(json.dumps(whole))
    assert summary(run, verbose=0)[1:-1] == [
        "PASS cut[web-repeat1]: outage 24.0 s (limit 80 s), no write lost",
        "PASS cut[web-repeat2]: outage 24.0 s, writes not checked",
    ]

"""Fixtures for a trial with fake lab, observers and clock."""

import pytest
from quorate.trial.trial import Trial

from suites.checks.selftest.trial.passage import run_through
from suites.checks.selftest.trials import Stage, fake_observers


@pytest.fixture
def folder(tmp_path):
    folder = tmp_path / "run" / "test_one"
    folder.mkdir(parents=True)
    return folder


@pytest.fixture
def stage(lab, clock, folder, monkeypatch):
    clock.now_s = 0.0
    stage = Stage(lab.plan, lab, clock, folder / "timeline.jsonl")
    fake_observers(stage, monkeypatch)
    monkeypatch.setattr(lab, "freeze", lambda name: stage.call(f"freeze {name}"))
    yield stage
    stage.timeline.close()


@pytest.fixture
def trial(stage, folder):
    return Trial(stage.cluster, folder)


@pytest.fixture
def begun(trial, stage):
    return run_through(trial, stage)


@pytest.fixture
def returning(stage, folder):
    """A trial that waits for the return of the cluster."""
    return run_through(Trial(stage.cluster, folder, returns=True), stage)


@pytest.fixture
def freezing(stage, folder):
    """A trial that freezes its lab when it fails."""
    return run_through(Trial(stage.cluster, folder, freeze=True), stage)

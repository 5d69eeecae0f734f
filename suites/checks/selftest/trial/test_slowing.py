"""An invalid test tells its target how slow the machine was."""

from contextlib import suppress

import pytest
from quorate.errors import Invalid
from quorate.record.finding import Doubt


@pytest.fixture
def slowdowns(lab, monkeypatch):
    slowdowns = []
    monkeypatch.setattr("quorate.trial.slowness", lambda _: 2.5)
    monkeypatch.setattr(lab.baseline, "slow_down", slowdowns.append)
    return slowdowns


@pytest.mark.parametrize(("error", "times"), [(Invalid("no"), [2.5]), (AssertionError("no"), [])])
def test_only_an_invalid_test_tells_it_and_only_once(begun, slowdowns, error, times):
    with suppress(Invalid):
        begun.failed(error)
    begun.judge()
    assert slowdowns == times


def test_a_test_that_passed_changes_nothing(begun, slowdowns):
    begun.passed()
    assert slowdowns == []


def test_slower_clocks_are_no_remedy_for_other_programs(begun, slowdowns, monkeypatch):
    busy = Doubt(rule="load.strangers", value=0.8, limit=0.4, facts={"busiest": "", "window_s": 5})
    other = Doubt(rule="lab", facts={"reason": "no way in"})
    monkeypatch.setattr("quorate.judge.verdict.doubts", lambda _: [busy, other])
    assert begun.judge().verdict == "invalid"
    assert slowdowns == []


def test_a_run_that_freezes_labs_keeps_their_checkpoint(freezing, slowdowns):
    with pytest.raises(Invalid):
        freezing.failed(Invalid("no"))
    assert slowdowns == []

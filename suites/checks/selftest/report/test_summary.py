"""A page reads each record only once, and is the same with or without its stored summary."""

import json

import pytest
from quorate.judge.verdict import judge
from quorate.report import recorded
from quorate.report.recorded import SUMMARY
from quorate.runs.store import TIMELINE

from suites.checks.selftest.doctored import honest
from suites.checks.selftest.runs.test_corrected import down, store


@pytest.fixture
def page(tmp_path, quorate):
    def write():
        assert quorate("report", tmp_path / "run", "--page", tmp_path / "page.html").code == 0
        return (tmp_path / "page.html").read_text()

    return write


def test_the_second_page_reads_no_record(tmp_path, page, monkeypatch):
    store(tmp_path / "run", honest(), judge(honest()))
    first = page()
    assert "What happened, step by step" in first
    monkeypatch.setattr("quorate.record.timeline.EVENT", None)
    assert page() == first


def test_a_summary_without_a_verdict_spares_no_judgement(tmp_path, page):
    test = store(tmp_path / "run", down(), judge(honest()))
    assert recorded.summary_of(test).verdict is None
    assert "The cluster failed" in page()


def test_a_changed_record_is_judged_anew(tmp_path, page):
    test = store(tmp_path / "run", honest(), judge(honest()))
    assert "The cluster passed" in page()
    (store(tmp_path / "other", down()) / TIMELINE).replace(test / TIMELINE)
    assert "The cluster failed" in page()


@pytest.mark.parametrize("is_damaged", [True, False], ids=["damaged", "of other code"])
def test_a_summary_that_is_not_ours_does_not_count(tmp_path, page, is_damaged):
    test = store(tmp_path / "run", down(), judge(honest()))
    summary = recorded.summary_of(test).model_dump(mode="json")
    foreign = json.dumps(summary | {"verdict": "pass", "made_by": "an earlier release"})
    (test / SUMMARY).write_text("" if is_damaged else foreign)
    assert "The cluster failed" in page()

"""A real power cut of a twin with GFS2. DLM and Pacemaker both ask for the fencing."""

from dataclasses import replace

from quorate.judge.verdict import judge
from quorate.record.events import ClusterView
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import CAPTURED, captured

GFS2 = CAPTURED.with_name("power-cut-gfs2.jsonl.xz")


def test_merged_requests_are_one_fencing():
    judged = judge(captured(GFS2))
    assert (judged.verdict, judged.new_lines) == ("pass", ())


def test_a_later_fencing_is_a_second_one():
    last = captured(GFS2).of(ClusterView)[-1]
    first, merged = last.view.fencings
    view = replace(last.view, fencings=(first, replace(merged, completed="2026-12-29 21:08:55Z")))
    doctored = last.model_copy(update={"view": view})
    judged = judge(Record(doctored if event is last else event for event in captured(GFS2).events))
    assert [finding.rule for finding in judged.broken] == ["I6.fenced"]

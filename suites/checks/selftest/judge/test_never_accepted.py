"""No risk, no known gap and no expected line excuses a lost write or a VM that ran twice."""

from types import SimpleNamespace

import pytest
from quorate.cluster.expectations import Expectations
from quorate.judge.verdict import judge
from quorate.record.events import KnownGap, StoreRead, StoreUnread
from quorate.record.timeline import Record
from quorate.risks.risk import Risk

from suites.checks.selftest.doctored import at, honest, logging

TWICE = "pacemaker-schedulerd:  error: ocf resource {} might be active on 2 nodes"
SPLIT = "kernel: block drbd1: Split-Brain detected, 1 primaries, automatically solved."
IO_ERROR = "kernel: block drbd1: local WRITE IO error sector 2048+8 on dm-0"
FAILED = "pacemaker-controld:  error: Result of stop operation for web on bravo: Error"


def logged(*lines):
    record = honest()
    for line in lines:
        record = logging(record, "bravo", 20, *line.split(": ", 1))
    return record


def unreadable():
    read = honest().of(StoreRead)[0]
    unread = StoreUnread(at_s=read.at_s, store=read.store, problem="Bad file format")
    return Record(unread if event is read else event for event in honest().events)


@pytest.mark.parametrize(
    ("record", "verdict"),
    [
        (lambda: logged(TWICE.format("shop")), "fail"),
        (lambda: logged(*(f"{IO_ERROR} {'x' * n}" for n in range(6)), SPLIT), "fail"),
        (unreadable, "fail"),
        (lambda: logged(TWICE.format("shop-ip"), IO_ERROR), "accepted"),
    ],
    ids=["active twice", "split brain behind other lines", "unreadable store", "other alarms"],
)
def test_a_risk_or_a_gap_covers_only_other_harms(record, verdict):
    rules = {breach.finding.rule for breach in judge(record()).breaches}
    risks = [Risk(rule=rule, reason="it is a test VM") for rule in rules]
    gap = KnownGap(at_s=at(-1), rule=" ".join(rules), why="it is a test VM", remedy="")
    assert judge(record(), risks).verdict == verdict
    assert judge(Record([*record().events, gap])).verdict == verdict


@pytest.mark.parametrize(
    ("line", "alarms", "verdict"),
    [
        (FAILED, None, "pass"),
        (SPLIT, None, "fail"),
        (IO_ERROR, None, "fail"),
        (SPLIT, "split_brain", "pass"),
        (TWICE.format("web-ip"), "active_twice", "pass"),
        (TWICE.format("web"), "active_twice", "fail"),
    ],
)
def test_a_wide_pattern_expects_no_alarm_about_data(line, alarms, verdict):
    noted, cluster = [], Expectations()
    cluster.timeline = SimpleNamespace(note=noted.append)
    cluster.expects("^(kernel|pacemaker)", "they are noisy", alarms=alarms)
    expected = noted[0].model_copy(update={"at_s": at(-1)})
    assert judge(Record([*logged(line).events, expected])).verdict == verdict

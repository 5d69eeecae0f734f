"""The time in which Quorate itself sent no request is no outage of the cluster."""

import pytest
from quorate.judge.verdict import judge
from quorate.record.events import IcmpSample, Read
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, changed, honest, unanswered
from suites.checks.selftest.judge.test_broken_records import FAIL


def stalled(record, since_s, until_s):
    def is_unsent(event):
        return isinstance(event, IcmpSample | Read) and at(since_s) < event.at_s < at(until_s)

    return Record(event for event in record.events if not is_unsent(event))


@pytest.mark.parametrize(
    ("outage", "stall", "verdict"),
    [
        ((50, 52.5), (50.15, 51.3), "invalid"),
        ((50, 52.5), (51.3, 52.5), "invalid"),
        ((50, 52.8), (50.8, 52), "fail"),
        ((50, 52.5), (47, 48.2), "fail"),
        ((50, 55), (50.15, 51.3), "fail"),
    ],
    ids=["at its beginning", "at its end", "in its middle", "before it", "too short"],
)
def test_a_stall_explains_only_the_end_of_an_outage_that_it_hides(outage, stall, verdict):
    """The limit of the bystander is 2 s."""
    judgement = judge(stalled(changed(unanswered("shop", *outage)), *stall))
    assert judgement.verdict == verdict
    assert "load.client" in {doubt.rule for doubt in judgement.doubts}


def test_a_stall_that_can_hide_no_missed_limit_lets_a_test_pass():
    assert judge(stalled(honest(), 50, 51.2)).verdict == "pass"


def test_a_stall_explains_nothing_that_the_cluster_did():
    assert judge(stalled(FAIL["web went back"][0](), 50, 51.2)).verdict == "fail"

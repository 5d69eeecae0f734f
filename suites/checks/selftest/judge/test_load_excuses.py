"""Load excuses only what a timeout can cause, and an earlier fault only the outage that it made."""

import pytest
from quorate.judge.doubts.evidence import writes_at_stake
from quorate.judge.explanation import is_explained
from quorate.judge.verdict import judge
from quorate.record.events import Read
from quorate.record.rules import conduct, disturbed
from quorate.record.timeline import Record, read

from suites.checks.selftest.broken_runs import unpacked
from suites.checks.selftest.doctored import (
    at,
    changed,
    edited,
    honest,
    logging,
    named,
    unacknowledged,
)
from suites.checks.selftest.judge.test_witnesses import without


def test_no_load_removes_a_bridge(tmp_path):
    record = read(unpacked("start", tmp_path) / "timeline.jsonl")
    assert judge(record).verdict == "fail"
    late = logging(record, "bravo", 22, "libvirtd", "Timed out during operation")
    assert judge(late).verdict == "invalid"


@pytest.mark.parametrize("rule", [conduct.stopped, conduct.rebooted], ids=["stop", "reboot"])
def test_a_slow_machine_stops_no_bystander_unless_something_timed_out(rule):
    stopped = rule("shop", at(40), node="bravo")
    slow = [disturbed.slow(when=(at(0), at(60)), value=1.9)]
    assert not is_explained(honest(), stopped, slow)
    text = "error: Result of monitor operation for shop on bravo: Timed Out after 30s"
    assert is_explained(logging(honest(), "bravo", 35, "pacemaker-controld", text), stopped, slow)


@pytest.mark.parametrize(("after_s", "stores"), [(12, set()), (70, {"shop.file", "shop.redis"})])
def test_a_later_fault_needs_writes_at_stake_once_the_failover_is_over(after_s, stores):
    later = honest().faults[0].model_copy(update={"at_s": at(after_s), "fault": "another"})
    record = Record([*changed(unacknowledged("shop", after_s - 10, after_s)).events, later])
    assert {doubt.subject for doubt in writes_at_stake(record)} == stores


@pytest.mark.parametrize(("since_s", "verdict"), [(-2.5, "invalid"), (10, "fail")])
def test_an_outage_before_any_fault_does_not_fail_an_existing_cluster(since_s, verdict):
    record = without(named("live-standby"), "host_load")
    record = edited(
        record, Read, lambda _: {"answered_s": None}, since_s, since_s + 2, guest="shop"
    )
    assert judge(record).verdict == verdict

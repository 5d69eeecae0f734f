"""The watch ends a test at a violation of the given invariants, and at no other."""

import time
from datetime import timedelta

import pytest
from quorate.errors import ClusterError
from quorate.judge.invariants.catalogue import violations
from quorate.record.timeline import Timeline
from quorate.trial.violation_watch import ViolationWatch

from suites.checks.selftest.failover import good
from suites.checks.selftest.judge.test_broken_promises import TWICE

SOON = timedelta(milliseconds=10)
LONG_S = 5.0


@pytest.fixture
def timeline():
    """A record in which web runs twice, which violates I1."""
    timeline = Timeline()
    for event in good(*TWICE).events:
        timeline.note(event)
    yield timeline
    timeline.close()


def test_a_violation_ends_what_the_main_thread_does(timeline):
    watch = ViolationWatch(timeline, ["I1"], period=SOON)
    record = timeline.record()
    after_s = next(f.from_s for f in violations(record) if f.is_of("I1")) - record.faults[0].at_s
    ended = f"ended early: I1: web ran on alpha and bravo at {after_s:.1f} s"
    watch.start()
    with pytest.raises(ClusterError, match=ended):
        time.sleep(LONG_S)
    watch.stop()


def test_a_violation_of_another_invariant_does_not(timeline):
    watch = ViolationWatch(timeline, ["I12"], period=SOON)
    watch.start()
    time.sleep(20 * SOON.total_seconds())
    watch.stop()


def test_after_its_end_it_raises_nothing(timeline):
    watch = ViolationWatch(timeline, ["I1"], period=SOON)
    watch.stop()
    watch.start()
    time.sleep(20 * SOON.total_seconds())

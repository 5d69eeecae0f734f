"""A burst of writes runs up to the first fault, and the judge says how much was at stake."""

import math

import pytest
from quorate.judge.measures.at_stake import AtStake, at_stake
from quorate.observe.burst import ENOUGH, INJECTING, LONGEST, PERIOD, Burst
from quorate.record.events import FaultInjecting, FaultStep, Opened, Write
from quorate.record.timeline import Record

from suites.checks.selftest.write_workload.store import STRUCK


def write(at_s, problem=None):
    ends = {"ended_s": at_s + 0.1, "acknowledged_s": None if problem else at_s + 0.1}
    return Write(at_s=at_s, store="web.file", number=1, problem=problem, **ends)


@pytest.fixture
def burst(timeline, clock):
    burst = Burst(["web.file"], timeline)
    assert burst.due_s(write(clock.now_s)) == math.inf
    burst.begin()
    return burst


def test_a_fault_waits_for_fifty_writes_to_each_store(workload, redis, file):
    workload.start()
    workload.before_fault()
    assert min(len(redis.entries), len(file.entries)) >= 50


def test_a_store_gets_no_pause_until_it_has_acknowledged_enough(burst):
    for _ in range(ENOUGH):
        burst.count(write(1000, "TimeoutError"))
        assert (burst.is_enough, burst.due_s(write(1000))) == (False, 1000)
        burst.count(write(1000))
    assert (burst.is_enough, burst.due_s(write(1000))) == (True, 1000 + PERIOD.total_seconds())


def test_a_store_that_refuses_is_not_flooded(burst):
    assert burst.due_s(write(1000, "ConnectionRefusedError")) == math.inf


def test_a_slow_store_does_not_hold_the_fault_up(burst, clock):
    clock.jump(LONGEST.total_seconds())
    assert burst.is_enough


def test_the_burst_lasts_until_the_fault_takes_effect(burst, timeline):
    burst.fault_comes()
    timeline.note(STRUCK)
    assert burst.due_s(write(1000)) == 1000
    timeline.note(FaultStep(fault=STRUCK.fault, step="bites"))
    assert burst.due_s(write(1000)) == math.inf


def test_the_burst_ends_if_the_fault_takes_long(burst, clock):
    burst.fault_comes()
    clock.jump(INJECTING.total_seconds())
    assert burst.due_s(write(1000)) == math.inf


def test_at_stake_is_what_was_acknowledged_before_the_power_cut():
    opened = Opened.model_construct(at_s=0, stores=("web.file", "web.redis"))
    slow = FaultInjecting(at_s=1.5, fault="slow", victims=("alpha",), may_be_fenced=())
    cut = STRUCK.model_copy(update={"at_s": 4.0})
    writes = [write(1), write(2), write(3, "TimeoutError"), write(3.95)]
    assert at_stake(Record([opened, *writes])) == {}
    assert at_stake(Record([opened, slow, *writes]))["web.file"].acknowledged == 1
    assert at_stake(Record([opened, slow, cut, *writes])) == {
        "web.file": AtStake(acknowledged=2, last_age_s=1.9),
        "web.redis": AtStake(acknowledged=0, last_age_s=None),
    }

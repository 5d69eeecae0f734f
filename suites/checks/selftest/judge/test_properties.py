"""What holds for the verdict of any change of a real record."""

import pytest
from hypothesis import given, settings, strategies
from quorate.judge.verdict import judge
from quorate.record.events import ClockReading, FaultInjecting, Read, Write
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import honest, on_hardware_timers
from suites.checks.selftest.judge.doctors import (
    CONTRADICTIONS,
    EVIDENCE,
    HARMS,
    LOSSES,
    edited,
    machine_is_busy,
    plus,
)
from suites.checks.selftest.judge.variations import taken_over_early

BEST_FIRST = ["pass", "invalid", "fail"]
REAL = [honest, on_hardware_timers]
records = strategies.sampled_from(REAL)
shares = strategies.floats(0, 1)
harms = strategies.tuples(strategies.sampled_from([*HARMS]), shares)


def seeded(examples):
    return settings(derandomize=True, max_examples=examples, deadline=None, database=None)


def moment_s(record, share):
    """Return a moment in the failover: alpha has left the cluster, and has no power."""
    cut = record.faults[-1]
    from_s, until_s = cut.at_s + 7.5, record.lifted_s(cut) - 3
    return from_s + share * (until_s - from_s)


def verdict(record):
    return judge(record).verdict


@pytest.mark.parametrize("real", REAL)
def test_each_real_record_passes(real):
    assert verdict(real()) == "pass"


@seeded(15)
@given(
    records,
    strategies.none() | shares,
    strategies.sets(strategies.sampled_from(EVIDENCE), max_size=1),
    strategies.lists(harms, min_size=2, max_size=3),
)
def test_making_a_record_worse_never_improves_its_verdict(real, load, missing, worse):
    record = real() if load is None else machine_is_busy(real(), moment_s(real(), load))
    verdicts = []
    for name, share in worse:
        record = HARMS[name](record, moment_s(real(), share))
        verdicts.append(verdict(Record(e for e in record.events if type(e) not in missing)))
    assert "pass" not in verdicts
    assert verdicts == sorted(verdicts, key=BEST_FIRST.index)


@pytest.mark.parametrize("kind", EVIDENCE)
@seeded(3)
@given(records, strategies.sets(strategies.sampled_from(EVIDENCE), max_size=2))
def test_taking_evidence_away_gives_no_pass_and_blames_no_cluster(kind, real, more):
    missing = {kind, *more}
    assert verdict(Record(e for e in real().events if type(e) not in missing)) == "invalid"


@pytest.mark.parametrize("name", CONTRADICTIONS)
@seeded(3)
@given(records, shares)
def test_witnesses_that_contradict_each_other_give_no_pass(name, real, share):
    assert verdict(CONTRADICTIONS[name](real(), moment_s(real(), share))) != "pass"


@pytest.mark.parametrize("name", LOSSES)
@seeded(4)
@given(records, shares)
def test_each_loss_of_power_membership_or_quorum_needs_a_cause(name, real, share):
    judged = judge(LOSSES[name](real(), moment_s(real(), share)))
    assert judged.verdict == "fail"
    assert any(found.is_of("I6", "I13") for found in judged.broken)


@pytest.mark.parametrize("name", HARMS)
def test_each_harm_fails_by_itself(name):
    assert verdict(HARMS[name](honest(), moment_s(honest(), 0.5))) == "fail"


@pytest.mark.parametrize(
    ("kind", "what"), [(Write, "a write"), (Read, "a read"), (FaultInjecting, "a fault")]
)
def test_a_record_with_events_twice_is_damaged(kind, what):
    judged = judge(plus(honest(), *honest().of(kind)))
    assert (judged.verdict, judged.doubts[0].rule) == ("invalid", "damaged")
    assert judged.doubts[0].facts["reason"].endswith(f"{what} stands in it twice")


def test_a_takeover_that_the_clocks_cannot_place_is_no_pass():
    judged = judge(edited(taken_over_early(), ClockReading, lambda _: {"uncertainty_s": 0.49}))
    assert (judged.verdict, judged.doubts[0].rule) == ("invalid", "unseen.order")
    assert judged.doubts[0].facts["invariant"] == "I3"


@pytest.mark.parametrize("kind", [Read, Write])
def test_a_client_that_ends_just_before_the_guest_is_back_blames_no_cluster(kind):
    real = on_hardware_timers()
    kept = (e for e in real.events if not isinstance(e, kind) or e.at_s < moment_s(real, 1))
    assert verdict(Record(kept)) == "invalid"

"""A known gap does not fail a test; a closed gap does, and so do two copies and lost writes."""

from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import KnownGap, Recovered
from quorate.report.verdicts import reasons

from suites.checks.selftest.failover import allowed, good
from suites.checks.selftest.judge.failovers import failure
from suites.checks.selftest.judge.test_broken_promises import TWICE
from suites.checks.selftest.sentences import texts

MISSED = "power_cut.hit web reads: longest outage 12.1 s (limit 10 s)"
CLOSED = "a known gap has closed, remove it from the test: it is slow"


def gap(pattern):
    return KnownGap(at_s=1, pattern=pattern, why="it is slow", remedy="buy a faster one")


def judged(*events, ended_well=True):
    return judge(good(*events, drop=lambda e: isinstance(e, Recovered) and not ended_well))


def test_a_known_gap_is_named_and_does_not_fail_the_test():
    found = judged(allowed(10), gap("^power_cut.hit web reads"))
    assert (found.verdict, texts(found.broken)) == (Verdict.PASS, ())
    [line] = (line for line in reasons(found) if line.startswith("known gap: "))
    assert line.startswith(f"known gap: {MISSED}")
    assert line.endswith("(it is slow; buy a faster one)")


def test_a_stored_pattern_has_the_first_wording():
    old = "power_cut.hit web reads: longest 12.1 s of 10 s, 0 further of 0"
    found = judged(allowed(10), gap(f"^{old}$"))
    assert found.verdict is Verdict.PASS


def test_only_the_promise_that_it_names_is_excused():
    found = judged(allowed(10), failure("web is nowhere", "cluster"), gap("^power_cut.hit"))
    assert found.verdict is Verdict.FAIL
    assert texts(found.broken) == ("web is nowhere",)


def test_a_gap_that_has_closed_fails_the_test():
    found = judged(gap("^I4: "))
    assert (found.verdict, texts(found.broken)) == (Verdict.FAIL, (CLOSED,))


def test_a_race_that_the_stack_wins_closes_no_gap():
    race = KnownGap(at_s=1, rule="limit", strict=False, why="a race", remedy="none")
    assert judged(race).verdict is Verdict.PASS
    assert judged(allowed(10), race).verdict is Verdict.PASS
    assert judged(race.model_copy(update={"strict": True})).verdict is Verdict.FAIL


def test_a_test_that_did_not_end_well_closes_no_gap():
    found = judged(gap("^I4: "), failure("web is nowhere", "cluster"), ended_well=False)
    assert CLOSED not in texts(found.broken)


def test_two_copies_of_a_guest_are_no_known_gap():
    found = judged(*TWICE, gap("^I1: "))
    assert found.verdict is Verdict.FAIL
    assert any(reason.startswith("I1: ") for reason in texts(found.broken))

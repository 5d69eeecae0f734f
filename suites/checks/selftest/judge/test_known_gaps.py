"""A gap that a test states is a limit or an accepted risk, never a pass. It covers no harm."""

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import KnownGap
from quorate.report.verdicts import reasons

from suites.checks.selftest.doctored import with_events
from suites.checks.selftest.failover import allowed, good
from suites.checks.selftest.judge.failovers import failure
from suites.checks.selftest.judge.test_broken_promises import TWICE
from suites.checks.selftest.sentences import texts

MISSED = "power_cut.hit web reads: longest outage 12.1 s (limit 10 s)"


def gap(pattern):
    return KnownGap(at_s=1, pattern=pattern, why="it is slow", remedy="buy a faster one")


def judged(*events):
    return judge(good(*events))


def test_a_gap_without_evidence_is_accepted_with_its_reason():
    found = judged(allowed(10), gap("^power_cut.hit web reads"))
    assert (found.verdict, texts(found.broken)) == (Verdict.ACCEPTED, ())
    promise, why = [*reasons(found)][:2]
    assert promise.startswith(f"accepted: {MISSED}")
    assert why == "Accepted: it is slow (known_gap in the test). Fix: buy a faster one."


@pytest.mark.parametrize(
    ("stated", "verdict"),
    [
        ({"evidence": "TOTEM", "most": 60}, "limit"),
        ({"evidence": "TOTEM", "lengthens": "fencing"}, "limit"),
        ({"evidence": "TOTEM"}, "accepted"),
        ({"most": 60}, "accepted"),
        ({"evidence": "TOTEM", "most": 26}, "fail"),
        ({"evidence": "nobody logs this", "most": 60}, "fail"),
    ],
    ids=str,
)
def test_a_limit_needs_evidence_and_a_bound(stated, verdict):
    own = KnownGap(at_s=1, rule="limit", why="it is slow", remedy="none", **stated)
    assert judge(with_events(allowed(25), own)).verdict == verdict


def test_a_stored_pattern_has_the_first_wording():
    old = "power_cut.hit web reads: longest 12.1 s of 10 s, 0 further of 0"
    found = judged(allowed(10), gap(f"^{old}$"))
    assert found.verdict is Verdict.ACCEPTED


def test_only_the_promise_that_it_names_is_excused():
    found = judged(allowed(10), failure("web is nowhere", "cluster"), gap("^power_cut.hit"))
    assert found.verdict is Verdict.FAIL
    assert texts(found.broken) == ("web is nowhere",)


def test_a_promise_that_is_kept_is_a_pass_whatever_the_test_has_stated():
    found = judged(KnownGap(at_s=1, rule="I4", why="it is slow", remedy="none", strict=True))
    assert (found.verdict, found.breaches) == (Verdict.PASS, ())


def test_two_copies_of_a_guest_are_no_known_gap():
    found = judged(*TWICE, gap("^I1: "))
    assert found.verdict is Verdict.FAIL
    assert any(reason.startswith("I1: ") for reason in texts(found.broken))

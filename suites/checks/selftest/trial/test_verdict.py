"""A trial is judged once from its record."""

import re
from datetime import date

import pytest
from quorate.cluster.cluster import Broken
from quorate.errors import ClusterError, InputError, Invalid, LabError
from quorate.judge.judgement import Verdict
from quorate.record.events import Closed, Failure, Kept, KnownGap, ObservationEnds, Recovered
from quorate.record.timeline import read
from quorate.report.story import story
from quorate.risks.risk import Risk
from quorate.runs.store import VERDICT, judged_anew
from quorate.trial.trial import Trial, blame
from quorate.waiting import Impossible, Timeout

from suites.checks.selftest.sentences import texts
from suites.checks.selftest.trial.passage import BROKEN, OOPS, noted, run_through, stored, trouble
from suites.checks.selftest.views import seen


def test_a_cluster_that_kept_its_promise_and_is_settled_passes(begun, stage):
    begun.passed()
    assert stage.done[0] == "web answered"
    kinds = (Kept, Recovered, ObservationEnds, Closed, Failure)
    assert noted(stage, *kinds) == [Kept, Recovered, ObservationEnds, Closed]
    assert stored(begun) == ("pass", [], [])
    assert read(stage.record).events == stage.timeline.record().events


def test_a_test_ends_when_its_promise_is_kept(begun, stage):
    """What it did not see is named."""
    stage.status = seen(stage.status, dc=None)
    begun.passed()
    assert stage.done.count("cluster status") == 1
    judged = begun.judge()
    assert (judged.verdict, texts(judged.untested)) == (Verdict.PASS, ("the return of alpha",))
    assert (judged.invariants["I6"], judged.invariants["I7"]) == ("held", "not tested")


def test_a_test_of_the_return_waits_for_it(returning, stage):
    stage.status = seen(stage.status, dc=None)
    with pytest.raises(Timeout, match=r"^not in 300 s: the cluster is settled"):
        returning.passed()
    assert not stage.timeline.knows(Recovered)
    assert not (returning.folder / VERDICT).exists()


def test_a_failed_action_does_not_keep_a_cluster_from_being_settled_after_the_fault(begun, stage):
    """The judge names it; to wait for it in vain would hide what."""
    stage.status = seen(stage.status, failures=("web_start on alpha",))
    begun.passed()
    assert stage.timeline.knows(Recovered)


def test_every_broken_promise_is_told_in_one_line(begun, stage):
    stage.timeline.note(OOPS)
    stage.timeline.note(Failure(at_s=30, reason="web is nowhere", blame="cluster"))
    with pytest.raises(Broken, match=f"^web is nowhere; {re.escape(BROKEN)}$"):
        begun.passed()
    assert stored(begun) == ("fail", ["web is nowhere", BROKEN], [])


def test_a_lab_that_was_unfit_makes_no_honest_test(begun, stage):
    stage.timeline.note(OOPS)
    stage.timeline.note(Failure(at_s=30, reason="nobody asks", blame="lab"))
    with pytest.raises(Invalid, match=f"^nobody asks; {re.escape(BROKEN)}$"):
        begun.passed()
    assert stored(begun) == ("invalid", [BROKEN], ["nobody asks"])


@pytest.mark.parametrize("error", [AssertionError("web is nowhere\nassert 1 == 2"), Broken("x")])
def test_a_failure_of_the_cluster_is_judged_by_its_first_line(begun, stage, error):
    begun.failed(error)
    line = str(error).splitlines()[0]
    assert trouble(stage) == [(line, "cluster")]
    assert stored(begun) == ("fail", [line], [])
    assert not stage.timeline.knows(Recovered)


def test_the_record_keeps_the_accepted_risks_and_is_judged_again_by_them(stage, folder):
    terms = {"reason": "it is slow", "by": "Ann", "until": date(9999, 1, 1)}
    risk = Risk(rule="expected", finding="web is nowhere", **terms)
    trial = Trial(stage.cluster, folder, risks=[risk])
    run_through(trial, stage)
    assert trial.failed(AssertionError("web is nowhere")) is False
    assert trial.tolerance == "ACCEPTED: it is slow (Ann, until 9999-01-01)."
    assert judged_anew(folder) == trial.judge()


def test_a_failure_that_a_known_gap_explains_is_accepted(freezing, stage):
    gap = KnownGap(pattern="^web is nowhere", why="it is slow", remedy="wait")
    stage.timeline.note(gap)
    assert freezing.failed(AssertionError("web is nowhere")) is False
    assert stored(freezing)[0] == "accepted"
    assert freezing.tolerance.startswith("ACCEPTED: it is slow (known_gap in the test).")
    assert not any(call.startswith("freeze") for call in stage.done)


@pytest.mark.parametrize(
    ("error", "line"),
    [
        (Invalid("it does not bite"), "it does not bite"),
        (LabError("alpha: no answer\nssh"), "alpha: no answer"),
        (ZeroDivisionError(), "ZeroDivisionError"),
        (OSError(24, "Too many open files"), "[Errno 24] Too many open files"),
    ],
    ids=lambda value: "" if isinstance(value, str) else type(value).__name__,
)
def test_any_other_failure_is_the_labs(begun, error, line):
    with pytest.raises(Invalid, match=f"^{re.escape(line)}$") as invalid:
        begun.failed(error)
    assert invalid.value.__suppress_context__
    assert stored(begun) == ("invalid", [], [line])


@pytest.mark.parametrize("error", [Invalid("it skipped itself"), LabError("alpha: no answer")])
def test_a_harm_that_the_lab_does_not_explain_fails_and_does_not_run_again(begun, stage, error):
    split = {"who": "kernel", "text": "block drbd1: Split-Brain detected but unresolved"}
    stage.timeline.note(OOPS.model_copy(update=split))
    with pytest.raises(Broken, match="Split-Brain"):
        begun.failed(error)
    assert stored(begun)[0] == "fail"


def test_it_is_judged_once(begun, stage):
    stage.timeline.note(OOPS)
    with pytest.raises(Broken) as broken:
        begun.passed()
    done, first = list(stage.done), begun.judge()
    begun.failed(broken.value)
    assert begun.judge() is first
    assert stage.done == done
    assert trouble(stage) == []
    assert stored(begun) == ("fail", [BROKEN], [])


def test_what_was_found_invalid_stays_so(begun, stage):
    stage.timeline.note(Failure(at_s=30, reason="nobody asks", blame="lab"))
    with pytest.raises(Invalid, match=r"^nobody asks$") as invalid:
        begun.passed()
    with pytest.raises(Invalid, match=r"^nobody asks$"):
        begun.failed(invalid.value)
    assert stored(begun) == ("invalid", [], ["nobody asks"])


# Whose failure it is.


@pytest.mark.parametrize(
    ("error", "whose"),
    [
        (ClusterError("x"), "cluster"),
        (Broken("x"), "cluster"),
        (Timeout("x"), "cluster"),
        (Impossible("x"), "cluster"),
        (AssertionError("x"), "cluster"),
        (Invalid("x"), "lab"),
        (LabError("x"), "lab"),
        (InputError("x"), "lab"),
        (OSError("x"), "lab"),
        (KeyError("x"), "lab"),
        (KeyboardInterrupt(), "lab"),
    ],
    ids=lambda value: value if isinstance(value, str) else type(value).__name__,
)
def test_only_a_broken_promise_is_the_clusters(error, whose):
    assert blame(error) == whose


# What a person is told.


def test_the_story_is_that_of_the_record(begun, stage):
    told = begun.describe()
    assert list(told) == ["story"]
    assert told["story"].splitlines() == story(stage.timeline.record())
    assert "power cut of alpha" in told["story"]


def test_the_verdict_is_told_once_there_is_one(begun):
    begun.passed()
    first, *_, last = begun.describe()["verdict"].splitlines()
    assert first == "verdict: pass"
    assert last == "stored: reports/run/test_one"


def test_nobody_waits_for_the_writes_of_a_lab_that_was_killed(begun, stage):
    stage.lab.gone = "killed"
    with pytest.raises(Invalid, match="killed"):
        begun.passed()

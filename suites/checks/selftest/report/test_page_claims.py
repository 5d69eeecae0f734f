"""The page to sign, and the terminal, claim no more than was shown."""

import pytest
from quorate.judge.judgement import Verdict
from quorate.record.finding import Doubt, Finding
from quorate.runs.test_file import About, Selection, write_selection

from suites.checks.selftest.report.test_page import (
    CUT,
    NOWHERE,
    OTHER,
    page_of,
    passed,
    store,
    text,
)
from suites.checks.selftest.verdicts import tolerated

LATE = Finding(rule="I4.late", facts={"text": "late"})


def test_the_first_screen_counts_the_tests_that_were_not_named(tmp_path):
    store(tmp_path)
    unnamed = (About(id="b.py::test_b", marks=("power",)), OTHER)
    write_selection(tmp_path, Selection(selected=(CUT,), unnamed=unnamed))
    header = text(page_of(tmp_path))
    assert "1 of 3 tests ran" in header
    assert "Power and whole machines: 1 of 2 tests" in header


@pytest.mark.parametrize(
    ("verdict", "risk", "words"),
    [
        (Verdict.LIMIT, "", "Limit of the stack: a race. What helps: wait."),
        (Verdict.ACCEPTED, "rare (Ann)", "Accepted: rare (Ann). Cause: a race. Fix: wait."),
    ],
)
def test_a_promise_that_was_not_kept_is_no_pass(tmp_path, quorate, verdict, risk, words):
    store(tmp_path, **tolerated(LATE, verdict, fix="wait", risk=risk))
    page = page_of(tmp_path)
    assert "Not kept Limits and accepted risks: I4 (" in text(page)
    assert page.xpath("//header/@class") == [verdict]
    assert words in text(page, "//*[@id='signature']")
    first, promise, why, *_, last = quorate("report", tmp_path).out.splitlines()
    assert first.startswith(f"{verdict.upper()} cut[web]: outage")
    assert (promise, why) == ("  not kept: late.", f"  {words}")
    assert f"0 pass, 1 {verdict}, 0 invalid, 0 fail" in last


def test_the_wait_of_the_other_guest_stands_beside_the_promise(tmp_path):
    store(tmp_path)
    assert "shop." in text(page_of(tmp_path), "//table[@class='matrix']//td")


def test_an_invalid_test_leads_with_reason_and_remedy(tmp_path):
    busy = Doubt(rule="load.strangers", facts={"text": "a backup ran"})
    store(tmp_path, verdict=Verdict.INVALID, broken=(NOWHERE,), doubts=(busy,))
    page = page_of(tmp_path)
    assert "a backup ran Run nothing else" in text(page, "(//article)[1]//dd")
    assert not page.xpath("//article//li[not(ancestor::details)]")


@pytest.mark.parametrize(
    ("reason", "words"),
    [
        ("no fence device covers alpha", "It stays down"),
        ("bravo was fenced, no fault intended it", "Still down when the test ended"),
    ],
)
def test_an_outage_without_an_end_says_whether_one_can_come(tmp_path, reason, words):
    web = passed().reads["web"]
    outages = tuple(outage.model_copy(update={"over": False}) for outage in web.outages)
    ended = Finding(rule="expected", facts={"reason": f"it has become impossible: {reason}"})
    reads = {"web": web.model_copy(update={"outages": outages})}
    store(tmp_path, verdict=Verdict.FAIL, broken=(ended,), reads=reads, writes={})
    assert words in text(page_of(tmp_path))

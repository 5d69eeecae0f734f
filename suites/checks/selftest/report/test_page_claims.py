"""The page to sign, and the terminal, claim no more than was shown."""

import pytest
from quorate.judge.judgement import Breach, Verdict
from quorate.plan.load import load
from quorate.record.finding import Doubt, Finding
from quorate.report.overview import FAMILIES
from quorate.runs.statement import Statement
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
    assert "passed 1 of 1 test, but 2 more did not run Too little was tested" in header
    assert page_of(tmp_path).xpath("//header/@class") == ["gap"]
    assert "Power and whole machines: 1 test" in header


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
    assert page.xpath("//header/@class") == ["gap"]
    assert "it may go live, with the punch list below" in text(page)
    assert f"{verdict.capitalize()}: late. In Cut [web]." in text(page, "//ol")
    assert (risk or "a race. What helps: wait") in text(page, "//ol")
    assert words in text(page, "//article")
    first, promise, why, *_, last = quorate("report", tmp_path).out.splitlines()
    assert first.startswith(f"{verdict.upper()} cut[web]: outage")
    assert (promise, why) == ("  not kept: late.", f"  {words}")
    assert f"0 passed, 0 failed, 0 invalid, 1 {verdict}" in last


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
    "reason", ["no fence device covers alpha", "web is down for longer than its limit of 34 s"]
)
def test_of_an_outage_without_an_end_the_page_tells_no_future(tmp_path, reason):
    web = passed().reads["web"]
    outages = tuple(outage.model_copy(update={"over": False}) for outage in web.outages)
    ended = Finding(rule="expected", facts={"reason": f"it has become impossible: {reason}"})
    reads = {"web": web.model_copy(update={"outages": outages})}
    store(tmp_path, verdict=Verdict.FAIL, broken=(ended,), reads=reads, writes={})
    words = text(page_of(tmp_path))
    assert "Still down when the test ended" in words
    assert "stays down" not in words


def failed(run, name, *breaches, **said):
    folder = store(
        run,
        About(id=f"a.py::test_{name}"),
        verdict=Verdict.FAIL,
        broken=(NOWHERE,),
        breaches=breaches,
    )
    Statement(**said).write(folder)


def test_the_punch_list_has_one_row_for_each_cause_with_its_one_fix(tmp_path):
    for name in ("web", "shop"):
        failed(tmp_path, name, what=f"{name} was down.", cause=f"{name} waited", fix="Type `a`.")
    known = Breach(finding=LATE, verdict=Verdict.FAIL, cause="slow", why="it is slow", fix="Do b.")
    said = {"what": "It hung.", "cause": "it is slow", "fix": "Do b.", "known_cause": "slow"}
    failed(tmp_path, "other", known, known, **said)
    failed(tmp_path, "both", known, what="It is unclear.")
    store(tmp_path, **tolerated(LATE, cause="race"))
    page = page_of(tmp_path)
    rows = [" ".join(row.text_content().split()) for row in page.xpath("//header//ol/li")]
    assert sorted(rows[:3]) == [
        "Failed: It is unclear. In Both. No fix is known yet. The test has the evidence.",
        "Failed: late. In Both, and 1 more test. Cause: it is slow. Fix: Do b.",
        "Failed: shop was down. In Shop, and 1 more test. Cause: shop waited. Fix: Type a.",
    ]
    assert rows[3:] == ["Limit: late. In Cut [web]. No setting prevents it: a race."]
    assert page.xpath("//header//ol//code/text()") == ["a"]
    assert "The cluster failed 4 of 5 tests Do not go live." in text(page)


def test_only_a_whole_pass_may_go_live_without_terms(tmp_path):
    store(tmp_path)
    assert "it may go live, if you accept what was not tested" in text(page_of(tmp_path))
    store(tmp_path, About(id="a.py::test_all", marks=(*FAMILIES,)))
    assert page_of(tmp_path).xpath("//header/@class") == ["pass"]
    assert "it may go live." in text(page_of(tmp_path))
    write_selection(tmp_path, Selection(selected=(CUT,), left_out=(OTHER,)))
    assert "it may go live, if you accept what was not tested" in text(page_of(tmp_path))
    write_selection(tmp_path, Selection(selected=(CUT, OTHER)))
    assert "Do not sign yet." in text(page_of(tmp_path))


def test_the_settings_show_no_json_and_no_machine_of_the_reference(tmp_path):
    store(tmp_path)
    plan = load(settings=["corosync.token_ms=5000"]).model_dump_json().replace("alpha", "east")
    (tmp_path / "plan.json").write_text(plan)
    shown = text(page_of(tmp_path), "//table[.//th='Setting']")
    assert "corosync.token_ms" in shown
    assert not {*shown} & {*'{["'}
    assert "alpha" not in shown

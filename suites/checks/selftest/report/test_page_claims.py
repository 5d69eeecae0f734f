"""The page to sign, and the terminal, claim no more than was shown."""

import pytest
from quorate.judge.judgement import Gap, Verdict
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

pytest_plugins = ["pytester"]
GAP = Gap(finding=Finding(rule="I4.late", facts={"text": "late"}), why="it hangs", remedy="wait")


def test_the_first_screen_counts_the_tests_that_were_not_named(tmp_path):
    store(tmp_path)
    unnamed = (About(id="b.py::test_b", marks=("power",)), OTHER)
    write_selection(tmp_path, Selection(selected=(CUT,), unnamed=unnamed))
    header = text(page_of(tmp_path))
    assert "1 of 3 tests ran" in header
    assert "Power and whole machines: 1 of 2 tests" in header


def test_a_promise_under_a_known_gap_is_on_the_first_screen_and_counted(tmp_path, quorate):
    store(tmp_path, gaps=(GAP,))
    page = page_of(tmp_path)
    assert "Not kept Under a known gap: I4 (" in text(page)
    assert page.xpath("//header/@class") == ["gap"]
    first, *more, last = quorate("report", tmp_path).out.splitlines()
    assert first.startswith("PASS cut[web]: outage")
    assert "  known gap: it hangs. Fix: wait" in more
    assert last.endswith("1 with a known gap")


def test_the_closing_line_of_a_run_counts_the_known_gaps(pytester, tmp_path):
    verdict = store(tmp_path, gaps=(GAP,)) / "verdict.json"
    pytester.makepyfile(f"""
        import shutil
        from quorate.pytest_plugin.stash import folder_of

        def test_gap(timeline, request): shutil.copy({str(verdict)!r}, folder_of(request.node))
        def test_other(timeline): pass
    """)
    pytester.runpytest().stdout.fnmatch_lines(["*= 2 passed, *1 with a known gap in *"])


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

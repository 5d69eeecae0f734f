"""`make pages`: each kind of page in Chromium, on a desk, on a phone and on paper."""

import lzma
import re
from dataclasses import replace
from pathlib import Path
from urllib.parse import unquote, urlsplit

import pytest
from quorate.compare import page as comparison
from quorate.compare.comparison import compare
from quorate.compare.story import Proof
from quorate.incident.explain import explain
from quorate.judge.judgement import Verdict
from quorate.night.history import History
from quorate.night.history_page import write_history
from quorate.report.incidents import write_incidents
from quorate.report.page import write_report
from quorate.report.site_check import write_check
from quorate.runs.night import Night
from quorate.runs.results import by_name
from quorate.runs.test_file import About

from suites.checks.selftest.doctored import CAPTURED
from suites.checks.selftest.incident.logs import unpack_incidents
from suites.checks.selftest.outcomes import (
    RUNS,
    counts_in,
    counts_of_allure,
    counts_of_junit,
    run_of,
)
from suites.checks.selftest.report.test_page import MARKUP, NOWHERE, store
from suites.checks.selftest.site.example import checked, edited
from suites.checks.selftest.verdicts import tolerated

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.slow
PAGES = ("report", "comparison", "history", "check", "incidents")
VIEWS = {"desk": (1280, "screen"), "phone": (390, "screen"), "A4": (673, "print")}
"""The width in pixels; that of A4 is without its margins."""
FILE = "suites/failover/test_power_cut.py"


@pytest.fixture(scope="module")
def pages(tmp_path_factory):
    """Pages of a real power cut, with each kind of verdict."""
    folder = tmp_path_factory.mktemp("pages")
    runs = folder / "before", folder / "after"
    changes = {
        "test_guest_moves_when_its_node_loses_power[web]": {
            "verdict": Verdict.FAIL,
            "broken": (NOWHERE,),
        },
        "test_invalid": {"verdict": Verdict.INVALID},
        "test_limit": tolerated(NOWHERE, why=MARKUP),
    }
    for name, changed in changes.items():
        about = About(id=f"{FILE}::{name}", promise=MARKUP, marks=("power",))
        for test in (store(runs[0], about), store(runs[1], about, **changed)):
            (test / "timeline.jsonl").write_bytes(lzma.decompress(CAPTURED.read_bytes()))
    for run in runs:
        (night := Night()).write(run)
    write_report(by_name(runs), folder / "report.html")
    proof = Proof(
        "a-rule", "x" * 60, "Fix it", f"no_write_is_lost{'_at_all' * 9}[web]", "turned green"
    )
    comparison.write(
        replace(compare([runs]), proofs=(proof,)),
        comparison.Runs(runs[:1], runs[1:]),
        folder / "comparison.html",
    )
    write_history(History(folder, night.began), [], folder / "history.html")
    write_check(
        [checked(edited(folder / "site", "drbd.res | ko-count 3; |"))], folder / "check.html"
    )
    write_incidents(explain([unpack_incidents(folder) / "bad_include"]), folder / "incidents.html")
    return folder


@pytest.mark.parametrize("scheme", ["light", "dark"])
@pytest.mark.parametrize("view", VIEWS)
@pytest.mark.parametrize("name", PAGES)
def test_page_fits_and_everyone_can_read_it(browser, pages, name, view, scheme):
    """It is no wider than its window, loads nothing, logs nothing, and axe-core finds nothing."""
    from axe_playwright_python.sync_playwright import Axe

    (width, media), address, seen = VIEWS[view], (pages / f"{name}.html").as_uri(), []
    with browser.new_page(viewport={"width": width, "height": 900}, offline=True) as page:
        page.on("request", lambda request: seen.append(request.url))
        page.on("console", lambda message: seen.append(message.text))
        page.emulate_media(media=media, color_scheme=scheme)
        page.goto(address)
        page.evaluate("document.querySelectorAll('.printed').forEach(one => one.open = true)")

        assert seen == [address]
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert not (found := Axe().run(page)).violations_count, found.generate_report()


def test_the_comparison_has_all_its_columns_on_a4(browser, pages):
    """Paper has no scrollbar."""
    with browser.new_page(viewport={"width": VIEWS["A4"][0], "height": 900}) as page:
        page.emulate_media(media="print")
        page.goto((pages / "comparison.html").as_uri())
        hidden = "all => all.map(one => one.scrollWidth - one.clientWidth)"
        assert {*page.eval_on_selector_all(".wide", hidden)} == {0}


def test_the_reason_of_a_failure_needs_neither_a_click_nor_a_script(browser, pages):
    """It is on the first screen."""
    size = {"width": 1400, "height": 900}
    with browser.new_page(viewport=size, java_script_enabled=False, offline=True) as page:
        page.goto((pages / "report.html").as_uri())
        assert page.get_by_text("web is nowhere").first.bounding_box()["y"] < size["height"]


@pytest.mark.parametrize("name", RUNS)
def test_a_copied_run_has_its_links_its_counts_and_its_sheet(browser, pytester, tmp_path, name):
    """Each link leads to its place or file. The counts agree, and the sheet is one of A4."""
    run = run_of(pytester, name).rename(tmp_path / "a copy #1")
    address = (run / "report.html").as_uri()
    with browser.new_page(viewport={"width": 1280, "height": 800}, offline=True) as page:
        page.goto(address)
        found = counts_in(page.inner_text("#counts"))
        assert found == counts_of_junit(run) == counts_of_allure(run) == RUNS[name][1]
        assert all(one.bounding_box()["y"] < 800 for one in page.locator(".punch p").all())

        for link in {*page.eval_on_selector_all("a", "all => all.map(one => one.href)")}:
            if link.startswith(f"{address}#"):
                _follow(page, link.removeprefix(address))
            else:
                file = Path(unquote(urlsplit(link).path))
                assert file.is_relative_to(run)
                assert file.is_file()
        page.locator("summary", has_text="Evidence").first.click()
        page.get_by_role("link", name="test.json").first.click()
        assert "test_guest_moves" in page.content()

        page.goto(address)
        assert _sheets(page) == 1


def _follow(page, anchor):
    """Its place is at the top of the window, unless the page ends before."""
    link = page.locator(f"a[href='{anchor}']").first
    link.click()
    assert page.evaluate(
        """() => Math.abs(document.querySelector(':target').getBoundingClientRect().top) < 2
        || scrollY + innerHeight >= document.documentElement.scrollHeight - 1"""
    )
    if anchor.startswith("#test-") and (case := re.search(r"\[(\w+)\]", link.inner_text())):
        assert case[1] in page.inner_text(":target h3")


def test_a_punch_list_with_fifteen_causes_fits_on_the_sheet(browser, tmp_path):
    """Each has a cause and a remedy of the usual length."""
    for number in range(15):
        words = {"why": "the cause takes some words, " * 5, "fix": "So does what helps. " * 8}
        known = tolerated(NOWHERE, cause=f"cause-{number}", **words)
        store(
            tmp_path, About(id=f"{FILE}::test_guest_serves_again_after_a_fault[{number}]"), **known
        )
    write_report(by_name([tmp_path]), tmp_path / "report.html")
    with browser.new_page(offline=True) as page:
        page.goto((tmp_path / "report.html").as_uri())
        assert (page.locator(".punch li").count(), _sheets(page)) == (15, 1)


def _sheets(page):
    """Return how many sheets of A4 the part to sign takes."""
    page.evaluate("document.querySelectorAll('main > :not(#sheet)').forEach(e => e.remove())")
    return len(re.findall(rb"/Type /Page\b", page.pdf(prefer_css_page_size=True)))

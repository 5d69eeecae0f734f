"""`make pages`: each kind of page in Chromium, on a desk, on a phone and on paper."""

import lzma
import shutil

import pytest
from quorate.compare import page as comparison
from quorate.compare.comparison import compare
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
from suites.checks.selftest.report.test_page import MARKUP, NOWHERE, store
from suites.checks.selftest.site.example import checked, edited
from suites.checks.selftest.verdicts import tolerated

pytestmark = pytest.mark.slow
PAGES = ("report", "comparison", "history", "check", "incidents")
VIEWS = {"desk": (1400, "screen"), "phone": (390, "screen"), "A4": (673, "print")}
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
    comparison.write(compare([runs]), [runs], folder / "comparison.html")
    write_history(History(folder, night.began), [], folder / "history.html")
    write_check(
        [checked(edited(folder / "site", "drbd.res | ko-count 3; |"))], folder / "check.html"
    )
    write_incidents(explain([unpack_incidents(folder) / "bad_include"]), folder / "incidents.html")
    return folder


@pytest.fixture(scope="module")
def browser():
    """The Chromium of this machine."""
    from playwright.sync_api import sync_playwright

    chromium = shutil.which("chromium") or pytest.exit("no browser: apt-get install chromium", 2)
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=chromium)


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
        page.add_style_tag(content="article.test { content-visibility: visible }")

        assert seen == [address]
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        assert not (found := Axe().run(page)).violations_count, found.generate_report()


def test_the_reason_of_a_failure_needs_neither_a_click_nor_a_script(browser, pages):
    """It is on the first screen."""
    size = {"width": 1400, "height": 900}
    with browser.new_page(viewport=size, java_script_enabled=False, offline=True) as page:
        page.goto((pages / "report.html").as_uri())
        assert page.get_by_text("web is nowhere").first.bounding_box()["y"] < size["height"]

"""`make pages`: a report with any number of causes, a gate and a night can be read and signed."""

import sys
from pathlib import Path

import pytest
from lxml import html
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.judge.known_causes import TABLE
from quorate.paths import CHECKOUT
from quorate.report.page import write_report
from quorate.runs.results import by_name
from quorate.runs.run_folder import user
from quorate.runs.statement import Statement
from quorate.runs.test_file import About

from suites.checks.pages.reading import read
from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import PASSED, STUCK, judged, outage
from suites.checks.selftest.night.test_three_nights import BOTH, CUT, LATE_START, MOVE, night
from suites.checks.selftest.report.test_page import NOWHERE, store

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.slow
VMS = {"shop": 8, "mail": 4, "dns": 4}
GATE = ("gate", "new", "--against", "cluster")
REFUSED = "fencing_is_tried_again_until_the_device_accepts_it"
LATE = [judged(outage(90))]
WITH_FIX = [*{cause.fix: cause for cause in TABLE if cause.fix}.values()]


@pytest.mark.parametrize("count", [1, 3, 5, 8, 15, len(WITH_FIX)])
def test_a_report_keeps_its_gaps_in_sight_and_with_the_signatures(browser, tmp_path, count):
    """Each failure has another of the known causes, with its real words."""
    for cause in WITH_FIX[:count]:
        about = About(id=f"a.py::test_guest_serves_again[{cause.name}]", marks=("power",))
        folder = store(tmp_path, about, verdict=Verdict.FAIL, broken=(NOWHERE,))
        what = "web did not come back within 120 s. alpha was fenced, but bravo was not promoted."
        Statement(what=what, cause=cause.why, fix=cause.fix, failed_for=[]).write(folder)
    write_report(by_name([tmp_path]), tmp_path / "report.html")

    seen = read(browser, tmp_path / "report.html")

    assert f"failed {count} of {count} test" in seen.first_screen
    assert seen.first_screen.count("Failed: web did not come back") >= min(count, 3)
    for text in (seen.first_screen, seen.signed_sheet):
        assert "Not tested Networks; disks" in text
        assert "Any fault that this page does not name." in text
    assert count > 8 or seen.signed_sheet == seen.sheets[0]


@pytest.fixture
def with_fixes(quorate, stand_in):
    """A cluster, and its fixes in `new`. One of them is proved."""
    company(Path("cluster"), VMS, *[("crm.txt", "fence_apc", "fence_ipmilan")] * 2, node_gib=32)
    quorate("check", "cluster", "--fixes", "new", "--choose", "all")
    stand_in.before, stand_in.blames = {REFUSED: LATE}, {REFUSED: ["fencing-gives-up"]}


def _read_gate(browser):
    seen = read(browser, Path("reports/latest/comparison.html"))
    assert "Any fault that this page does not name." in seen.first_screen
    assert len(seen.signed_sheet.partition("For the change")[0]) > 100
    assert str(Path.cwd()) not in seen.whole
    return seen


@pytest.mark.usefixtures("with_fixes")
def test_a_finished_gate(browser, quorate):
    """The proved fix comes first."""
    assert quorate(*GATE).code == Exit.OK
    seen = _read_gate(browser)
    for text in (seen.first_screen, seen.signed_sheet):
        assert "The change passes the gate. Findings: 1 fixed and proved by a test" in text
    assert "Repeat a fencing until it succeeds. Proved" in seen.first_screen


@pytest.mark.usefixtures("with_fixes")
def test_an_interrupted_gate(browser, quorate, stand_in, monkeypatch):
    """Its first screen warns against signing, and says how to go on."""
    monkeypatch.setattr("os._exit", sys.exit)
    stand_in.results_left = 2
    assert quorate(*GATE).code == Exit.INTERRUPTED
    first_screen = _read_gate(browser).first_screen
    for words in ("Do not sign yet", "have no result yet", "The gate was interrupted. Type the"):
        assert words in first_screen


@pytest.mark.usefixtures("stand_in")
def test_a_vm_that_does_not_fit(browser, quorate):
    """The reason comes before an error that the cluster had already."""
    old_error = [("crm.txt", "fence_apc", "fence_ipmilan")] * 2
    company(Path("cluster"), VMS, *old_error, node_gib=32)
    company(Path("new"), VMS | {"crm": 24}, *old_error, node_gib=32)
    assert quorate(*GATE).code == Exit.FAILED
    seen = _read_gate(browser)
    assert "a survivor needs 40 GiB, and has 32 GiB" in seen.first_screen
    assert seen.whole.index("a survivor needs") < seen.whole.index("fence-device-shares-power")


def test_a_broken_test_that_is_accepted(browser, quorate, stand_in):
    """The headline and the signed sheet say by whom."""
    stand_in.after = {r"its_node_loses_power\[shop": LATE}
    gate = ("gate", "corosync.token_ms=2000")
    option = quorate(*gate).out.splitlines()[-2].partition(": ")[2].split()
    assert "Worse: " in _read_gate(browser).first_screen
    assert quorate(*gate, *option).code == Exit.OK
    seen = _read_gate(browser)
    for text in (seen.first_screen, seen.signed_sheet):
        assert f"What is worse was accepted by {user()}." in text


def test_three_nights(browser, tmp_path, monkeypatch):
    """A good night, a harmful edit, and its undoing."""
    monkeypatch.chdir(tmp_path)
    Path("pytest.ini").write_text("[pytest]\naddopts = --quorate-plan=twin\nquorate_files = files")
    Path("reports").mkdir()

    def first_screens():
        history, report = (read(browser, Path(f"reports/{n}.html")) for n in ("history", "night"))
        assert "Not tested" in report.first_screen
        assert "Not tested" in report.signed_sheet
        assert str(tmp_path) not in history.whole + report.whole
        return f"{history.first_screen} {report.first_screen}"

    _, first, _ = night(BOTH)
    assert "The cluster passed 2 of 2 tests" in first_screens()
    there = first.night.cluster, {CUT: PASSED}
    night({CUT: STUCK, MOVE: PASSED}, LATE_START, on_the_good_cluster=there)
    second = first_screens()
    for words in ("Newly red", "start-delay", "The cluster failed 1 of 2 tests"):
        assert words in second
    night(BOTH)
    assert "Each test in 3 nightly runs" in first_screens()


@pytest.mark.parametrize(
    "sample", sorted(CHECKOUT.glob("docs/samples/*.html")), ids=lambda p: p.name
)
def test_a_real_page_of_the_manual(browser, tmp_path, sample):
    """It says on its first screen what was not tested, and has no dead link."""
    seen = read(browser, sample.copy_into(tmp_path))
    assert "Any fault that this page does not name." in seen.first_screen
    assert "Tested by: name" in seen.signed_sheet
    assert html.parse(sample).xpath("//a[not(starts-with(@href, '#'))]") == []

"""Stored nights: their news, their summary, their page, and which are kept."""

import json
import re
from datetime import UTC, datetime

import pytest
from lxml import html
from quorate.judge.judgement import Verdict
from quorate.night.history import History
from quorate.night.history_page import write_history
from quorate.night.news import news
from quorate.night.summary import summary
from quorate.record.finding import Finding
from quorate.runs import night, test_file as files
from quorate.runs.results import by_name, results, worst
from quorate.runs.statement import Statement

from suites.checks.selftest.stored_runs import run
from suites.checks.selftest.verdicts import tolerated, verdict_of_reads as reads

FAILED, INVALID = reads(20, verdict="fail"), reads(900, verdict="invalid")


def day(number):
    return datetime(2026, 1, number, tzinfo=UTC)


def stored(reports, number, **verdicts):
    folder = run(reports / f"run{number}", verdicts)
    folder.mkdir(exist_ok=True)
    night.Night(began=day(number)).write(folder)
    return folder


def test_only_a_recent_night_with_the_same_arguments_continues(tmp_path):
    night.Night(began=day(1)).write(tmp_path)
    first = night.begin(tmp_path, [])
    assert day(1) != first.began == night.begin(tmp_path, []).began
    assert night.begin(tmp_path, ["-x"]).began != first.began


def test_the_accepted_run_shows_what_grows_a_little_each_night(tmp_path, quorate):
    first = stored(tmp_path, 1, a=reads(20), b=reads(20), c=reads(20), d=reads(1))
    stored(tmp_path, 2, a=reads(26), b=FAILED, c=reads(20), d=reads(1))
    stored(tmp_path, 3, a=reads(33), b=FAILED, c=INVALID, d=reads(4))
    still = "b (since 2026-01-02, last passed on 2026-01-01)"
    assert [*news(History(tmp_path, day(3))).values()] == [[], [still], [], ["c"], [], []]
    assert "4 passed, 0 failed" in quorate("accept", first).out
    slow = ["a (web reads: 33 s, was 20 s)"]
    assert [*news(History(tmp_path, day(3))).values()] == [[], [still], slow, ["c"], [], []]


@pytest.mark.parametrize(
    ("earlier", "slow"),
    [
        ([reads(1, verdict="fail")], []),
        ([reads(14), reads(1, verdict="fail")], []),
        ([reads(4), reads(60, verdict="fail")], ["a (web reads: 14 s, was 4 s)"]),
    ],
)
def test_an_outage_is_not_compared_with_that_of_a_failure(tmp_path, earlier, slow):
    for number, verdict in enumerate([*earlier, reads(14)], start=1):
        stored(tmp_path, number, a=verdict)
    assert news(History(tmp_path, day(len(earlier) + 1)))["Newly slow"] == slow


def test_the_trend_has_no_figure_of_an_invalid_test(tmp_path):
    for number, verdict in enumerate((reads(20), INVALID, reads(22)), start=1):
        stored(tmp_path, number, **{"<b>": verdict})
    write_history(History(tmp_path, day(3)), [], tmp_path / "page.html")
    page = html.parse(tmp_path / "page.html")
    assert page.xpath("//svg/@aria-label") == ["Seconds: 20.0, 22.0"]
    assert page.xpath("//p[@class='nights']/a/@class") == ["pass", "invalid", "pass"]
    assert page.xpath("//h3/code/text()") == ["<b>"]


def test_a_test_of_another_design_leaves_no_night_incomplete(tmp_path):
    folder, other = stored(tmp_path, 1, a=reads(20)), files.About(id="b.py::test_b")
    (folder / "b.py.test_b").mkdir()
    files.write(folder / "b.py.test_b", other)
    files.write_selection(folder, files.Selection(selected=(other,)))
    case = '<testcase classname="b" name="test_b"><skipped message="needs SBD"/></testcase>'
    (folder / "junit.xml").write_text(f"<testsuite>{case}</testsuite>")
    first = next(summary(History(tmp_path, day(1)), []))
    assert first.startswith("Passed: 1 passed, 0 failed, 0 invalid, 0 not run, 1 skipped")


def test_the_summary_stays_short(tmp_path):
    stored(tmp_path, 1, **dict.fromkeys("abcdefghijkl", FAILED))
    lines = [*summary(History(tmp_path, day(1)), ["one", "two"])]
    assert (len(lines), re.sub(r" \(.*?\)", "", lines[3])) == (9, "Red: a, b, c, and 9 more")


def test_the_summary_has_each_fix_once(tmp_path):
    folder = stored(tmp_path, 1, a=FAILED, b=FAILED, c=FAILED, d=FAILED)
    for test, fix in zip("abcd", ("Remove it.", "Remove it.", "", "Wait."), strict=True):
        Statement(what="web is down.", fix=fix).write(folder / test)
    lines = summary(History(tmp_path, day(1)), [])
    assert [line for line in lines if "Fix" in line] == [
        "Fix for a: Remove it.",
        "Fix for d: Wait.",
    ]


@pytest.mark.parametrize("verdict", [Verdict.LIMIT, Verdict.ACCEPTED])
def test_a_limit_and_an_accepted_risk_are_not_counted_as_passed(tmp_path, verdict):
    met = reads(20).model_copy(update=tolerated(Finding(rule="I4.late"), verdict))
    stored(tmp_path, 1, a=met, b=reads(20))
    subject = next(summary(History(tmp_path, day(1)), []))
    word = "Accepted" if verdict == "accepted" else "Passed"
    assert f"{word}: 1 passed, 0 failed, 0 invalid, 0 not run, 1 {verdict}" in subject


def test_a_night_of_many_tests_is_told_by_suite(tmp_path):
    def ids(suite, number):
        return [f"suites/{suite}/test_a.py::test_a[{each}]" for each in range(number)]

    for number, last in ((1, FAILED), (2, reads(20))):
        folder = stored(tmp_path, number)
        for test in (*ids("failover", 30), *ids("links", 2)):
            name = files.folder_name(test)
            run(folder, {name: last if test.endswith("[29]") else reads(20)})
            files.write(folder / name, files.About(id=test))
    wanted = tuple(files.About(id=test) for test in (*ids("links", 5), *ids("rejoin", 40)))
    files.write_selection(folder, files.Selection(selected=wanted))
    history = History(tmp_path, day(2))
    assert [*summary(history, [])][-1] == "Not run: 43 tests (3 of links, 40 of rejoin)"
    write_history(history, [], tmp_path / "page.html")
    page = html.parse(tmp_path / "page.html")
    assert page.xpath("//tr[td='links']/td/text()") == ["links", *"2000030"]
    assert page.xpath("//details[@open]//h3/code/text()") == ids("failover", 30)[-1:]
    assert len(page.xpath("//h3")) == 32


@pytest.mark.parametrize(
    ("first", "same_night", "counts"),
    [(INVALID, True, "pass"), (FAILED, True, "fail"), (INVALID, False, "invalid")],
)
def test_a_test_that_was_cut_off_counts_by_its_later_result(tmp_path, first, same_night, counts):
    runs = [stored(tmp_path, 1, a=first), stored(tmp_path, 2, a=reads(20))]
    if same_night:
        night.Night(began=day(1)).write(runs[1])
    assert History(tmp_path, day(1)).last["a"].verdict == counts
    assert worst(results(by_name(runs))) == {"a": counts}


def test_only_old_nights_that_nobody_accepted_are_removed(tmp_path):
    reports = tmp_path / "reports"
    runs = [stored(reports, number, a=FAILED) for number in (2, 3, 4, 5)]
    night.accept(runs[0])
    run(reports / "by-hand", {"a": FAILED})
    (reports / "link").symlink_to(stored(tmp_path, 1, a=FAILED))
    night.Night(began=day(3), proves=True).write(run(reports / "proof", {"a": FAILED}))
    night.remove_old(reports, keep=2)
    left = {one.parent.name for one in reports.glob("*/a")}
    assert left == {"by-hand", "link", "run2", "run4", "run5"}
    assert json.loads((runs[0] / night.ACCEPTED).read_text())["by"]


def test_a_folder_without_a_verdict_is_not_accepted(quorate, tmp_path):
    quorate("accept", tmp_path).refuses("no verdict in it")


def test_the_history_says_since_when_a_test_is_red_and_when_it_last_passed(tmp_path):
    limit = reads(20).model_copy(update=tolerated(Finding(rule="I4.late", facts={"text": "late"})))
    nights = [(reads(20), limit), (reads(20), limit), (FAILED, limit), (INVALID, limit)]
    for number, (a, b) in enumerate([*nights, (FAILED, limit), (FAILED, limit)], start=1):
        stored(tmp_path, number, a=a, b=b, c=reads(20))
    write_history(history := History(tmp_path, day(6)), [], tmp_path / "page.html")
    page = html.parse(tmp_path / "page.html")
    assert [one.text_content() for one in page.xpath("//article/p[b]")] == [
        "Failed since 2026-01-03, last passed on 2026-01-02.",
        "Limit since 2026-01-01, no kept night has a pass.",
    ]
    assert "".join(page.xpath("//p[@class='nights']/a/text()")) == "✓✓✗?✗✗" + "L" * 6 + "✓" * 6
    assert "since 2026-01-03, last passed on 2026-01-02" in news(history)["Still red"][0]

"""A test is red from its first failure until it passes, whatever the nights between show."""

import shlex
from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.verdict import judge
from quorate.night import stored
from quorate.night.context import NightContext
from quorate.night.history import History, valid_results
from quorate.night.history_page import write_history
from quorate.night.summary import summary
from quorate.risks.file import risks_at
from quorate.risks.risk import Risk
from quorate.runs.night import Night
from quorate.runs.rows import answer

from suites.checks.selftest.doctored import changed, unanswered
from suites.checks.selftest.gate.stand_in import INVALID, PASSED, SKIPPED, STUCK, store

CUT, OTHER = "suites/a.py::test_cut[web]", "suites/a.py::test_other"
FIRST = datetime(2030, 3, 1, 22, tzinfo=UTC)


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("pytest.ini").write_text("[pytest]\naddopts = -p quorate.pytest_plugin.plugin\n")


@cache
def long_outage():
    return judge(changed(unanswered("web", 0, 48)))


def night(number, result, risks=()):
    """Store a night, and return its status, its mail by the title of each line, and its page."""
    results = {OTHER: PASSED} if result is None else {OTHER: PASSED, CUT: result}
    tonight = Night(began=FIRST + timedelta(days=number - 1), is_good=result is PASSED)
    tonight.write(run := store(results))
    history, context = History(run.parent, tonight.began), NightContext(accepted=risks)
    write_history(history, [], Path("history.html"), context)
    mail = dict(line.split(": ", 1) for line in summary(history, [], context))
    return answer(context.table(history)), mail, Path("history.html").read_text()


def test_nights_without_a_valid_result_change_nothing():
    for number, result in enumerate([PASSED, PASSED, STUCK, STUCK, STUCK], start=1):
        night(number, result)
    dates = "since 2030-03-03, last passed on 2030-03-02"
    for number, result in enumerate([INVALID, None, SKIPPED, STUCK], start=6):
        status, mail, page = night(number, result)
        assert (status, mail["Newly red"]) == (Exit.FAILED, "none")
        assert mail["Still red"].startswith("test_cut[web]")
        assert dates in mail["Still red"]
        assert ("1 still red" in mail["Failed"]) == (result is not STUCK)
        assert dates in page.partition("<h2>Still red</h2>")[2].partition("</ul>")[0]
    status, mail, _ = night(10, PASSED)
    assert (status, mail["Still red"]) == (Exit.OK, "none")
    assert night(11, STUCK)[1]["Newly red"].startswith("test_cut[web]")


def test_a_failure_is_not_new_each_night_after_an_accepted_pass(quorate):
    night(1, PASSED)
    assert quorate("accept", "reports/latest").code == Exit.OK
    assert night(2, STUCK)[1]["Newly red"] != "none"
    assert "since 2030-03-02" in night(3, STUCK)[1]["Still red"]


def test_a_test_that_stays_invalid_is_named_each_night():
    assert night(1, INVALID)[1]["Newly invalid"].startswith("test_cut[web]")
    assert night(2, INVALID)[1]["Still invalid"].startswith("test_cut[web]")


@pytest.mark.parametrize("has_record", [True, False])
def test_the_command_of_the_mail_accepts_the_earlier_failure_too(quorate, has_record):
    night(1, long_outage() if has_record else STUCK)
    _, mail, _ = night(2, INVALID)
    _, *words = shlex.split(mail["To accept all this"].split("`")[1])
    assert quorate(*words).code == Exit.OK
    status, mail, _ = night(3, INVALID, risks_at(Path()))
    assert (status, "test_cut[web]" in mail["Still red"]) == (Exit.INVALID, True)


def test_to_accept_a_later_night_ends_only_the_red_of_a_test_that_is_gone(quorate):
    night(1, STUCK)
    night(2, None)
    assert quorate("accept", "reports/latest").code == Exit.OK
    assert night(3, None)[0] == Exit.OK
    assert night(4, INVALID)[0] == Exit.FAILED


def test_the_mail_and_the_page_name_each_risk_that_covers_nothing():
    rules = ("limit.read", "limit.reads", "part:gone", "one-ring")
    _, mail, page = night(1, PASSED, [Risk(rule=rule, reason="known", by="Ann") for rule in rules])
    assert "did you mean limit.reads?" in mail["The accepted risk limit.read covers nothing"]
    assert mail["The accepted risk part:gone covers nothing"] == "no row has that name"
    assert mail["Accepted risks that cover nothing in these tests"] == "limit.reads"
    assert "limit.read covers nothing" in page


def test_the_order_of_a_night_reads_only_the_runs_with_a_last_result(monkeypatch):
    results = [{CUT: STUCK, OTHER: PASSED}, {OTHER: PASSED}, {CUT: INVALID}, {OTHER: PASSED}]
    runs = []
    for number, of_night in enumerate([{OTHER: PASSED}, *results]):
        runs.append(store(of_night))
        Night(began=FIRST + timedelta(days=number)).write(runs[-1])
    read, verdicts = [], stored.verdicts
    monkeypatch.setattr(stored, "verdicts", lambda run: read.append(run) or verdicts(run))
    history = History(runs[0].parent, FIRST + timedelta(days=9))
    assert (history.reds, len(history.turns)) == ([CUT], 2)
    assert valid_results(runs[0].parent, "")[CUT].run == runs[1]
    assert read == [runs[4], runs[3], runs[1]]

"""`--confirm` repeats a failed test, which stays failed; its statement leads each output."""

import json

import pytest
from lxml import etree
from quorate.errors import Exit
from quorate.report.allure_counts import recount
from quorate.runs.counts import Counts
from quorate.runs.request import RunRequest

from suites.checks.selftest.outside import RunFolder
from suites.checks.selftest.plugin.inner_run import STASH

pytest_plugins = ["pytester"]
TEST = """
from quorate.judge.judgement import Judgement, Verdict
from quorate.pytest_plugin.stash import folder_of
from quorate.record.finding import Finding
from quorate.runs.statement import Statement
from quorate.runs.store import write_verdict

VERDICTS = {0!r}.split()

@pytest.fixture(scope="session")
def machines():
    print("the lab starts")

def test_it(request, machines):
    verdict, folder = Verdict(VERDICTS.pop(0)), folder_of(request.node)
    broken = Finding(rule="expected", facts=dict(reason="late"))
    write_verdict(folder, Judgement(verdict=verdict, broken=(broken,)))
    if verdict == "fail":
        Statement(what="web is down.", cause="A ban.", fix="Remove it.").write(folder)
        raise ClusterError("late")
    if verdict == "invalid":
        raise Invalid("too slow")
"""
LINES = ["web is down.", "Cause: A ban.", "Fix: Remove it."]


def run(suite, verdicts, *options, more=""):
    (suite.path / "selftest" / "test_one.py").write_text(STASH + TEST.format(verdicts) + more)
    plugins = [RunFolder(suite.path / "run")]
    return suite.runpytest_inprocess(
        "selftest", "-s", "--junitxml=j.xml", *options, plugins=plugins
    )


@pytest.mark.parametrize(
    ("verdicts", "often"),
    [
        ("fail pass pass", "failed 1 of 3"),
        ("fail fail fail", "failed 3 of 3"),
        ("fail invalid pass", "failed 1 of 2, 1 more invalid"),
        ("invalid fail pass fail", "failed 2 of 3"),
    ],
)
def test_a_failed_test_stays_failed_and_tells_how_often(suite, verdicts, often):
    result = run(suite, verdicts, "--confirm=2")
    result.assert_outcomes(failed=1)
    assert result.ret == Exit.FAILED
    assert result.stdout.str().count("the lab starts") == 1
    result.stdout.fnmatch_lines(
        [f"FAIL *: {often}", *(f"  {line}" for line in LINES)], consecutive=True
    )
    [failure] = etree.parse(suite.path / "j.xml").iter("failure")
    assert failure.get("message") == "\n".join([*LINES, f"It {often}."])


def test_the_next_test_has_the_same_lab_and_is_not_repeated(suite):
    result = run(suite, "fail pass", "--confirm=1", more="def test_next(machines): print('once')")
    result.assert_outcomes(failed=1, passed=1)
    assert [result.stdout.str().count(text) for text in ("the lab starts", "once")] == [1, 1]


def test_a_passed_repeat_does_not_replace_the_failure_in_allure(suite):
    run(suite, "fail pass", "--confirm=1", "--alluredir=allure")
    results = [json.loads(file.read_text()) for file in suite.path.glob("allure/*-result.json")]
    assert sorted({one["historyId"]: one["status"] for one in results}.values()) == [
        "failed",
        "passed",
    ]
    recount(suite.path / "allure", "run", Counts({}))
    [result] = [json.loads(file.read_text()) for file in suite.path.glob("allure/*-result.json")]
    assert (result["status"], result["steps"][-1]["status"]) == ("failed", "passed")


@pytest.mark.parametrize("verbose", [False, True])
def test_a_failure_begins_with_its_statement(suite, verbose):
    result = run(suite, "fail", *["-v"] * verbose)
    result.stdout.fnmatch_lines(["*_ test_it _*", *LINES], consecutive=True)
    assert ("it happened so" in result.stdout.str()) is verbose
    result.stdout.fnmatch_lines(["selftest/test_one.py:*: late", "Evidence: *"], consecutive=True)
    assert "outcome.py" not in result.stdout.str()
    assert not [*suite.path.glob("run/*/confirm-*")]


def test_a_nightly_run_can_spare_a_test_its_repeats(suite):
    with RunRequest(once=["selftest/test_one.py::test_it"]).passed() as once:
        done = run(
            suite, "fail pass", "--confirm=1", "-p", "quorate.pytest_plugin.named_tests", *once
        )
    done.assert_outcomes(failed=1)
    assert not [*suite.path.glob("run/*/confirm-*")]

"""The manual's command for Allure, with the real Allure. It needs Node.js and npm's registry."""

import json
import subprocess

import pytest

from suites.checks.selftest.manual import sample
from suites.checks.selftest.plugin.test_allure import TESTS

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.slow


def test_two_runs_give_the_report_of_the_second_and_a_trend(pytester, monkeypatch):
    """Given a passed, a failed and an invalid test, when the command is pasted after each of two
    runs, then the report shows the second run by suite, and each test has its earlier result.
    """
    monkeypatch.setattr("quorate.pytest_plugin.reruns.RUNS", 1)
    command = sample("allure")
    pytester.makepyfile(test_own=TESTS)
    report = pytester.path / "reports/allure"
    for chosen, count in (("passed", 1), ("", 3)):
        pytester.runpytest_inprocess("-p", "quorate.pytest_plugin.plugin", "-k", chosen)
        subprocess.run(["sh", "-ec", command], check=True)
        assert f"Quorate: {count} test" in (report / "index.html").read_text()
    tree = json.loads((report / "widgets/tree.json").read_text())
    assert [group["name"] for group in tree["groupsById"].values()] == ["test_own.py"]
    assert len(tree["leavesById"]) == 3
    lines = (pytester.path / "reports/allure-history.jsonl").read_text().splitlines()
    first, second = (json.loads(line)["testResults"] for line in lines)
    assert len(first) == 1
    assert first.keys() < second.keys()

"""The page, the terminal, junit.xml and Allure have the same counts."""

import pytest
from lxml import html
from quorate.runs.junit import cases

from suites.checks.selftest.outcomes import (
    RUNS,
    counts_in,
    counts_of_allure,
    counts_of_junit,
    run_of,
)

pytest_plugins = ["pytester"]


@pytest.mark.parametrize("name", ["others", "cut-off"])
def test_each_output_counts_each_selected_test_once(pytester, quorate, monkeypatch, name):
    monkeypatch.setattr("quorate.pytest_plugin.reruns.RUNS", 2)
    run, expected = run_of(pytester, name), RUNS[name][1]
    sentence = html.parse(run / "report.html").find(".//*[@id='counts']").text
    assert counts_in(sentence) == counts_of_junit(run) == counts_of_allure(run) == expected
    assert f"{sentence}. Not selected: 1 other test." in (run / "allure/allurerc.json").read_text()
    assert f"\n  {sentence}\n" in quorate("report", run).out
    again = [case.runs_again for case in cases(run) if case.test.endswith("[again]")]
    assert again == ([True, False] if name == "others" else [False])

"""Pytest's junit.xml: which test a case is, how long it took, and the summary of a run."""

import pytest
from quorate.errors import InputError
from quorate.runs.junit import Case, cases, durations, summary

pytest_plugins = ["pytester"]

JUNIT = """<?xml version="1.0"?>
<testsuites><testsuite name="pytest">
<testcase classname="suites.storage.test_full_disk" name="test_full[web-/var]" time="120.5">
<properties><property name="cluster_s" value="100.0"/></properties></testcase>
<testcase classname="suites.smoke.test_installation" name="test_addresses" time="2.3"/>
</testsuite></testsuites>
"""


def test_each_observed_test_has_its_time_and_the_clusters_part(tmp_path):
    (tmp_path / "junit.xml").write_text(JUNIT)
    [found] = durations(tmp_path)
    assert found.test == "suites.storage.test_full_disk.py.test_full[web-.var]"
    assert (found.whole_s, found.cluster_s, found.harness_s) == (120.5, 100, 20.5)


SUITE = """
import pytest

@pytest.mark.parametrize("part", ["web", "web-/var", "a::b"])
def test_it(part): pass

class TestCut:
    class TestAgain:
        def test_it(self): pass
"""
CONFTEST = """
from pathlib import Path
from quorate.runs import test_file

def pytest_runtest_setup(item):
    folder = Path("run") / f"any-name-{abs(hash(item.nodeid))}"
    folder.mkdir(parents=True)
    test_file.write(folder, test_file.About(id=item.nodeid))
"""


def test_a_case_is_found_by_the_id_in_its_tests_folder(pytester, monkeypatch):
    """Pytest writes junit.xml itself, where a class belongs to the name of the file."""
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    pytester.makepyfile(**{"suites/test_a": SUITE, "conftest": CONFTEST})
    pytester.runpytest_subprocess("--junitxml=run/junit.xml").assert_outcomes(passed=4)
    names = ["test_it[web]", "test_it[web-/var]", "test_it[a::b]", "TestCut::TestAgain::test_it"]
    found = [case.test for case in cases(pytester.path / "run")]
    assert found == [f"suites/test_a.py::{name}" for name in names]


def test_a_run_without_junit_has_no_durations(tmp_path):
    assert durations(tmp_path) == []


@pytest.mark.parametrize("text", ["", JUNIT[:200], JUNIT.replace("120.5", "long")])
def test_a_damaged_junit_is_refused_in_one_line(tmp_path, text):
    (tmp_path / "junit.xml").write_text(text)
    with pytest.raises(InputError, match=r"^\S+/junit\.xml: damaged: .*; delete it"):
        durations(tmp_path)


def test_the_slowest_ten_tests_come_first():
    took = [Case(f"test_{number}", number, 0.75 * number) for number in range(12)]
    first, *slowest = summary(took)
    assert first == "12 tests in 66 s, the harness's own share 25%; slowest:"
    assert slowest[0] == "  11 s, of which the harness 3 s: test_11"
    assert len(slowest) == 10


def test_a_test_that_ran_again_is_one_test():
    first, *slowest = summary([Case("test", 5, 4), Case("test", 7, 5)])
    assert first == "1 test in 12 s, the harness's own share 25%; slowest:"
    assert len(slowest) == 2


def test_without_a_test_there_is_no_summary():
    assert [*summary([])] == []


def test_the_harness_takes_no_negative_time():
    assert Case("test", 5, 5.1).harness_s == 0


def test_the_reason_of_a_failure_does_not_repeat_its_verdict(pytester, monkeypatch):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    pytester.makepyfile("import pytest\ndef test_it(): pytest.fail('no device covers alpha')")
    pytester.runpytest_subprocess("--junitxml=run/junit.xml").assert_outcomes(failed=1)
    [case] = cases(pytester.path / "run")
    assert [why.facts["reason"] for why in case.result.broken] == ["no device covers alpha"]

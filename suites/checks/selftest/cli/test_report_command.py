"""Several runs become one table and one page."""

import shutil

import pytest
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge_file, unjudged
from quorate.runs.results import by_name
from quorate.runs.store import write_verdict
from quorate.runs.test_file import About, Selection, write_selection

from suites.checks.selftest.verdicts import store_record

JUNIT = """<testsuites><testcase classname="suites.one" name="{0}" time="75.2"><properties>
<property name="cluster_s" value="60.1"/></properties></testcase></testsuites>"""


@pytest.fixture
def parts(tmp_path):
    """Two runs of one judged test each."""
    runs = [tmp_path / name for name in ("first", "second")]
    for run in runs:
        run.mkdir()
        folder = run / f"suites.one.py.test_{run.name}[web]"
        write_verdict(folder, judge_file(store_record(folder)))
        (run / "junit.xml").write_text(JUNIT.format(f"test_{run.name}[web]"))
    return runs


def test_the_tests_of_all_runs_are_one_table(quorate, parts):
    done = quorate("report", "--table", *parts)
    assert done.code == 0
    head, *rows = [line.split() for line in done.out.splitlines()[:3]]
    assert head[:4] == ["test", "verdict", "seconds", "harness"]
    assert [row[:4] for row in rows] == [
        ["suites.one.py.test_first[web]", "invalid", "75", "15"],
        ["suites.one.py.test_second[web]", "invalid", "75", "15"],
    ]
    assert rows[0][4] == "1.1"
    assert "\nsuites.one.py.test_first[web] in first\n  doubt: " in done.out


CASE = """<testcase classname="suites.one" name="test_it" time="1">{0}</testcase>"""
INVALID = """<properties><property name="verdict" value="invalid"/></properties>
<skipped message="INVALID: too slow"/>"""
FAILED = """<failure message="web is nowhere"/>"""


def pytest_results(run, *results):
    """Store a run of a test that nobody observed, with each of its results."""
    run.mkdir()
    cases = "".join(map(CASE.format, results))
    (run / "junit.xml").write_text(f"<testsuites>{cases}</testsuites>")
    return run


def shown(done):
    """Return the verdicts in the table, and the count below it."""
    lines = done.out.splitlines()
    counts = [
        line.partition("1 test: ")[2].partition(";")[0] for line in lines if "1 test: " in line
    ]
    rows = [line.removeprefix(TEST).strip() for line in lines if line.startswith(f"{TEST}  ")]
    return [*(row.partition("  ")[0] for row in rows), *counts]


TEST = "suites.one.py.test_it"


def test_a_pass_in_another_run_hides_no_failure(quorate, tmp_path):
    runs = [pytest_results(tmp_path / "one", FAILED), pytest_results(tmp_path / "two", "")]
    for order in (runs, runs[::-1]):
        done = quorate("report", "--table", *order)
        assert sorted(shown(done)) == ["0 passed, 1 failed, 0 invalid", "fail", "pass"]
        assert f"\n{TEST} in one\n  broken: web is nowhere\n" in done.out


@pytest.mark.parametrize(
    ("results", "verdicts"),
    [
        ([INVALID, ""], ["invalid, ran again", "pass", "1 passed, 0 failed, 0 invalid"]),
        ([INVALID, INVALID], ["invalid, ran again", "invalid", "0 passed, 0 failed, 1 invalid"]),
        ([FAILED, "<error/>"], ["fail", "0 passed, 1 failed, 0 invalid"]),
    ],
    ids=["passed later", "not run again", "failed twice"],
)
def test_each_attempt_of_a_run_is_shown_and_the_last_one_counts(
    quorate, tmp_path, results, verdicts
):
    done = quorate("report", "--table", pytest_results(tmp_path / "one", *results))
    assert shown(done) == verdicts
    assert ("doubt: too slow" in done.out) is (INVALID in results)


def test_an_observed_attempt_is_shown_with_its_own_verdict(quorate, tmp_path):
    run = pytest_results(tmp_path / "one", INVALID, "")
    for folder, verdict in ((TEST, Verdict.PASS), (f"{TEST}/invalid-1", Verdict.INVALID)):
        (run / folder).mkdir()
        stored = unjudged(f"as stored: {verdict}").model_copy(update={"verdict": verdict})
        write_verdict(run / folder, stored)
    assert "  doubt: as stored: invalid\n" in quorate("report", "--table", run).out


def test_runs_of_the_same_name_are_told_apart_and_one_run_counts_once(tmp_path):
    runs = [tmp_path / name for name in ("one/run", "two/run", "two/other")]
    for run in runs:
        run.mkdir(parents=True)
    (tmp_path / "latest").symlink_to(runs[2])
    names = [str(runs[0]), str(runs[1]), "other"]
    assert by_name([*runs, tmp_path / "latest"]) == dict(zip(names, runs, strict=True))


def test_a_damaged_file_of_a_run_is_named(quorate, parts):
    for damaged in ("{", "[]"):
        (parts[0] / "run.json").write_text(damaged)
        done = quorate("report", "--table", *parts, "--page", parts[0] / "page.html")
        done.refuses("run.json: damaged; delete it")


def test_a_folder_without_a_verdict_is_named(quorate, tmp_path):
    done = quorate("report", "--table", tmp_path)
    assert done.code == 2
    assert f"{tmp_path}: no verdict in it" in done.err


def test_a_page_that_cannot_be_written_is_refused_before_the_table(quorate, parts, tmp_path):
    done = quorate("report", "--table", *parts, "--page", tmp_path)
    assert (done.code, done.out) == (2, "")
    assert f"--page {tmp_path}: is a folder; name a file" in done.err


def test_a_test_without_its_folder_is_judged_as_damaged(quorate, parts):
    other = parts[0] / "suites.one.py.test_other"
    write_verdict(other, judge_file(store_record(other)))
    shutil.rmtree(parts[0] / "suites.one.py.test_first[web]")
    done = quorate("judge", parts[0])
    assert done.code == 1
    assert "suites.one.py.test_first[web]" in done.out


def test_a_shard_without_a_verdict_is_not_tested(quorate, tmp_path):
    good, empty, page = pytest_results(tmp_path / "one", ""), tmp_path / "two", tmp_path / "a.html"
    empty.mkdir()
    done = quorate("report", "--table", good, empty, "--page", page)
    assert (done.code, "not tested: two has no verdict" in done.out) == (0, True)
    assert "Incomplete: no result of two" in page.read_text()


def test_a_shard_that_left_no_folder_is_not_tested(quorate, tmp_path):
    page, shards = tmp_path / "a.html", [pytest_results(tmp_path / name, "") for name in "124"]
    for run in shards:
        write_selection(run, Selection(shard=f"{run.name}/4", left_out=[About(id="a.py::test_b")]))
    assert "not tested: shard 3/4 has no verdict" in quorate("report", *shards, "--page", page).out
    assert "Incomplete: no result of shard 3/4" in page.read_text()
    assert "1 test: in the missing shard 3/4" in page.read_text()


def test_without_a_run_it_takes_the_latest(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "reports").mkdir()
    pytest_results(tmp_path / "reports" / "latest", FAILED)
    assert shown(quorate("report", "--table"))[0] == "fail"

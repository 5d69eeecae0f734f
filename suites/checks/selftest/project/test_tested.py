"""The table of results says only what stored runs have shown."""

import subprocess
import sys

import pytest
from quorate.errors import InputError
from quorate.paths import CHECKOUT
from quorate.plan.load import load

from suites.checks.selftest.stored_runs import night_of_0_8_0
from suites.checks.tested import rows
from suites.checks.tested.designs import DESIGNS
from suites.checks.tested.page import PAGE, page_text, standing_of
from suites.checks.tested.rows import Row

CUT = "suites/failover/test_power_cut.py::test_cut"
ARBITRATOR = "suites/failover/test_power_cut.py::test_arbitrator"
FUNCTIONS = {CUT: [(), ()], ARBITRATOR: [("arbitrator",)]}


def test_a_function_counts_by_its_worst_result_and_only_for_its_design():
    stored = [Row("two-nodes", f"{CUT}[web]", "PASS"), Row("two-nodes", f"{CUT}[shop]", "FAIL")]
    text = page_text(FUNCTIONS, stored)
    assert "| [two-nodes](#two-nodes) | 0 | 0 | 0 | 0 | 1 | 0 | 1 |" in text
    assert "| [reference](#reference) | 0 | 0 | 0 | 0 | 0 | 2 | 0 |" in text
    assert "| failover: `arbitrator` | does not apply: needs an arbitrator |" in text


def test_a_function_has_not_run_while_only_some_of_its_variants_were_skipped():
    skips = [Row("reference", f"{CUT}[{vm}]", rows.SKIPPED, reason="no") for vm in ("web", "shop")]
    assert CUT in standing_of(DESIGNS["reference"], FUNCTIONS, skips[:1]).not_run
    assert standing_of(DESIGNS["reference"], FUNCTIONS, skips).not_applicable == {CUT: "no"}


def test_a_later_result_replaces_the_earlier_one_of_its_design(tmp_path):
    first, other = Row("qdevice", CUT, "FAIL"), Row("reference", CUT, "LIMIT")
    later = Row("qdevice", CUT, "PASS", "11.4", "26", "tcg", "0123abcd")
    rows.write([first, other, later], tmp_path / "results.csv")
    assert rows.read(tmp_path / "results.csv") == [later, other]


def test_a_pass_of_the_same_commit_hides_no_failure(tmp_path):
    failure = Row("qdevice", CUT, "FAIL", commit="0123abcd")
    rows.write([failure, failure._replace(verdict="PASS")], tmp_path / "results.csv")
    assert rows.read(tmp_path / "results.csv") == [failure]


def test_a_run_gives_rows_only_for_the_design_that_it_has_tested(tmp_path):
    run = night_of_0_8_0(tmp_path)
    (run / "plan.json").write_text(load().model_dump_json())
    added = [*rows.rows_of_run(run, DESIGNS["reference"], "0123abcd")]
    assert added
    assert {(row.design, row.commit) for row in added} == {("reference", "0123abcd")}
    for other in ("qdevice", "fixed-twin"):
        with pytest.raises(InputError, match=f"has not tested {other}"):
            [*rows.rows_of_run(run, DESIGNS[other], "0123abcd")]


@pytest.mark.programs
def test_the_page_is_current(tmp_path):
    command = [sys.executable, "-m", "suites.checks.tested", "--page", tmp_path / "page.md"]
    subprocess.run(command, cwd=CHECKOUT, check=True)
    is_current = (tmp_path / "page.md").read_text("utf-8") == PAGE.read_text("utf-8")
    assert is_current, "run `python -m suites.checks.tested`"


def test_a_failed_test_is_to_run_again_before_those_that_have_not_run():
    stored = [Row("reference", f"{CUT}[web]", "LIMIT"), Row("reference", f"{CUT}[shop]", "FAIL")]
    standing = standing_of(DESIGNS["reference"], FUNCTIONS, stored)
    assert standing.to_run == [f"{CUT}[shop]", ARBITRATOR]

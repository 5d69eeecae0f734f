"""Which accepted risks a run has, and how it reports verdicts other than pass and fail."""

import json
import shutil

import pytest
from quorate.errors import Exit
from quorate.paths import CHECKOUT, FIXTURES
from quorate.risks.file import NAME, read_risks
from quorate.runs.results import skipped, verdicts

from suites.checks.selftest.plugin.inner_run import STASH

pytest_plugins = ["pytester"]
ENTRY = "- {{rule: {}, reason: soon, by: Ann}}\n"
RISKS = """
from quorate.pytest_plugin.settings import risks_of

def test_it(plan, request):
    print("RISKS", *sorted(risk.rule for risk in risks_of(request.config)), ".")
"""


def test_only_the_shipped_plan_has_the_risks_of_the_reference(pytester):
    pytester.makeini("[pytest]")
    (pytester.path / NAME).write_text(ENTRY.format("of-project"))
    (pytester.mkdir("own") / NAME).write_text(ENTRY.format("of-plan"))
    (pytester.path / "own" / "plan.yml").write_text("version: 1\n")
    pytester.makepyfile(RISKS)
    own = pytester.runpytest("-s", "--plan", "own/plan.yml")
    own.stdout.fnmatch_lines(["*RISKS of-plan of-project ."])
    own.stdout.fnmatch_lines(["The accepted risk of-plan covers nothing: there is no such rule*"])
    rules = sorted(["of-project", *(risk.rule for risk in read_risks(FIXTURES / NAME))])
    pytester.runpytest("-s").stdout.fnmatch_lines([f"*RISKS {' '.join(rules)} ."])


def test_a_twin_has_the_risks_of_its_cluster_and_none_of_the_reference(pytester, quorate):
    def risks():
        assert quorate("twin", cluster, "--into", "twin").code == Exit.OK
        return pytester.runpytest("-s", "--plan", "twin", "test_one.py").stdout.str()

    cluster = shutil.copytree(CHECKOUT / "examples" / "cluster", pytester.path / "cluster")
    pytester.makepyfile(test_one=RISKS)
    (cluster / NAME).write_text(ENTRY.format("paused-vm-unnoticed"))
    (cluster / ".quorate-ignore").write_text("resync-slow: the link is slow")
    assert "RISKS paused-vm-unnoticed resync-slow ." in risks()
    (cluster / NAME).unlink()
    (cluster / ".quorate-ignore").unlink()
    assert "RISKS ." in risks()


def test_a_mistake_in_the_file_ends_the_run_before_it_builds(pytester):
    (pytester.path / NAME).write_text(ENTRY.format("I5"))
    pytester.makepyfile("def test_it(timeline): pass")
    result = pytester.runpytest_subprocess("--repeat", "1")
    assert result.ret == Exit.USAGE
    result.stderr.fnmatch_lines(["*I5 is a lost write, which nobody can accept*"])


@pytest.mark.parametrize(
    ("other", "options", "status"),
    [
        ("pytest.skip('nor this')", (), Exit.INVALID),
        ("pass", (), Exit.OK),
        ("pytest.skip('nor this')", ("--shard", "1/1"), Exit.OK),
    ],
    ids=["all skipped", "one passes", "a shard"],
)
def test_a_run_without_any_result_is_incomplete(pytester, other, options, status):
    pytester.makepyfile(f"""
        import pytest
        def test_a(timeline): pytest.skip("the cluster lacks it")
        def test_b(timeline): {other}
    """)
    assert pytester.runpytest(*options).ret == status


def test_a_project_that_skips_its_own_tests_is_left_alone(pytester):
    pytester.makepyfile("import pytest\ndef test_a(): pytest.skip('not here')")
    assert pytester.runpytest().ret == Exit.OK


def test_a_test_that_the_same_fault_has_served_gets_its_limit_and_none_counts_as_skipped(pytester):
    pytester.makepyfile(
        STASH
        + """
from quorate.judge.judgement import Judgement, Verdict
from quorate.pytest_plugin.per_node import NEIGHBOURS
from quorate.pytest_plugin.stash import folder_of
from quorate.runs.store import write_verdict

def test_it(timeline, guest, request):
    request.node.stash[NEIGHBOURS] = ["web", "shop"]
    write_verdict(folder_of(request.node), Judgement(verdict=Verdict.LIMIT))
    assert False, "LIMIT: a race"
"""
    )
    result = pytester.runpytest("-s")
    assert (result.ret, result.parseoutcomes()) == (Exit.OK, {"limit": 2})
    assert result.stdout.str().count("failed: AssertionError") == 1
    run = pytester.path / "reports" / "latest"
    assert "limit" in [one.verdict for one in verdicts(run).values()]
    assert skipped([run]) == {}
    allure = [json.loads(file.read_text()) for file in run.glob("allure/*-result.json")]
    assert [one["status"] for one in allure] == ["skipped"] * 2
    assert all(one["statusDetails"]["message"] == "LIMIT: a race" for one in allure)

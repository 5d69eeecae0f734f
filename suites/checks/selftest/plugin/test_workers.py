"""Workers of pytest-xdist: one run for all of them, and a lab for each."""

import json
from pathlib import Path

import pytest
from quorate.errors import Exit, InputError
from quorate.plan import load as module
from quorate.plan.load import check_labs

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
TESTS = """
import time

import pytest
from quorate.plan.plan import Acceleration
from quorate.progress import reporter
from quorate.pytest_plugin.settings import settings
from quorate.runs.run_folder import milestones

@pytest.mark.parametrize("number", [1, 2])
def test_it(timeline, pytestconfig, number, tmp_path_factory):
    milestones.facts["profile"] = Acceleration.TCG
    with reporter.step("building"):
        lab = settings(pytestconfig).state
    lab.folder.mkdir(parents=True)
    while len([*lab.root.iterdir()]) < 2:  # until the other worker is here
        time.sleep(0.01)
    {end}
"""


def run_beside(pytester, end):
    pytester.makepyfile(TESTS.format(end=end))
    return pytester.runpytest_subprocess("-n2", "--lab-dir=labs", timeout=60)


def test_workers_have_labs_of_their_own_and_one_run(pytester):
    result = run_beside(pytester, "assert number == 1")
    result.assert_outcomes(passed=1, failed=1)
    assert result.ret == Exit.FAILED
    result.stderr.fnmatch_lines_random(["gw0: building: *", "gw1: building: *"])
    assert {lab.name for lab in (pytester.path / "labs").iterdir()} >= {"default", "default-gw1"}
    (run,) = (one for one in (pytester.path / "reports").iterdir() if not one.is_symlink())
    assert {"junit.xml", "log.txt", "run.json"} <= {file.name for file in run.iterdir()}
    assert len([*run.glob("*/test.json")]) == 2
    assert json.loads((run / "run.json").read_text())["profile"] == "tcg"
    assert (run.parent / "latest").resolve() == run


def test_a_lab_that_cannot_be_built_ends_the_run_with_its_reason(pytester):
    result = run_beside(pytester, f"pytest.exit('no space for a lab', {int(Exit.LAB)})")
    assert result.ret == Exit.LAB
    result.stdout.fnmatch_lines(["*no space for a lab*"])


@pytest.mark.parametrize(
    ("processors", "memory_mib", "most"), [(2, 64000, 2), (16, 8000, 2), (1, 1000, 1)]
)
def test_a_machine_bears_so_many_labs(plan, monkeypatch, processors, memory_mib, most):
    class Memory:
        total = memory_mib * 2**20

    monkeypatch.setattr(module.psutil, "cpu_count", lambda: processors)
    monkeypatch.setattr(module.psutil, "virtual_memory", Memory)
    check_labs(plan, most)
    with pytest.raises(InputError, match=f"-n {most + 1}: .* write -n {most}$"):
        check_labs(plan, most + 1)


def test_a_project_without_a_cluster_has_no_run(pytester):
    pytester.makepyfile("def test_it(): pass")
    assert pytester.runpytest_subprocess("-n2", timeout=60).ret == Exit.OK
    assert not Path(pytester.path / "reports").exists()

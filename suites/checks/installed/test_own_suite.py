"""Quorate without a checkout: installed with pip, beside other packages, in a user's own folder."""

import json
import subprocess

import pytest
from quorate.errors import Exit, Invalid
from quorate.pytest_plugin.settings import settings

from suites.checks.installed.installation import WAYS, elsewhere, install, own_suite, pip

pytestmark = pytest.mark.slow  # the inner run locks the lab, so this run must not hold it

NEIGHBOURS = ("fixtures", "pytest-profiling")
"""Packages of PyPI. One has the name of our fixtures, the other one an option `--profile`."""
PROJECT = """
import fixtures
import pytest

@pytest.fixture
def node(): return "a node of a tree"

@pytest.fixture
def guest(): return fixtures.TempDir()

def test_it(node, guest):
    with guest:
        assert node == "a node of a tree"
"""


@pytest.fixture(scope="module", params=WAYS)
def python(request, tmp_path_factory):
    """Return the Python of an environment with Quorate and its neighbours."""
    python = install(tmp_path_factory.mktemp("installed"), request.param)
    pip(python, *NEIGHBOURS)
    return python


def test_another_project_notices_nothing(python, tmp_path):
    """Given Quorate beside packages and fixtures that have its names,
    when another project runs its test,
    then it passes once, has its profile, and gets no report.
    """
    (tmp_path / "test_project.py").write_text(PROJECT)
    command = [python, "-m", "pytest", "--profile"]
    assert " 1 passed" in subprocess.check_output(command, cwd=tmp_path, env=elsewhere(), text=True)
    assert (tmp_path / "prof").exists()
    assert not (tmp_path / "reports").exists()


def test_a_suite_outside_the_checkout_gets_a_verdict_and_a_report(python, tmp_path, pytestconfig):
    """Given Quorate installed by pip, and a folder with one test that cuts a host's power,
    when pytest runs there with this lab,
    then the folder has the test's verdict and the run's report.
    """
    options = settings(pytestconfig)
    suite = own_suite(tmp_path / "suite")
    plan = [f"--quorate-profile={name}" for name in options.profiles]
    plan += [f"--set={setting}" for setting in options.overrides]
    state = options.state
    lab = [f"--lab={state.name}", f"--lab-dir={state.root}", f"--accel={options.accel}"]
    command = [str(python), "-m", "pytest", "-k", "web", *lab, *plan]
    try:
        subprocess.run(command, cwd=suite, env=elsewhere(), check=True)
    except subprocess.CalledProcessError as error:
        if error.returncode != Exit.INVALID:
            raise
        # With a cause, this test does not run again. The inner run has repeated its own already.
        raise Invalid("the inner run was invalid: its output states why") from error

    run = suite / "reports" / "latest"
    assert "The cluster passed 1 of 1 test" in (run / "report.html").read_text(encoding="utf-8")
    (verdict,) = run.glob("*/verdict.json")
    assert json.loads(verdict.read_text())["verdict"] == "pass"

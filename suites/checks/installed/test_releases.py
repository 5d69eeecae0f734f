"""The suites and examples of each release, from git's history, with today's Quorate."""

import shutil
import subprocess

import pytest
from quorate.paths import CHECKOUT

from suites.checks.installed.installation import elsewhere, install
from suites.checks.releases.offered import NO_SUITES

pytestmark = pytest.mark.slow

COMMITS = {
    "0.1.0": "30e56b2",
    "0.2.0": "b33f5a6",
    "0.3.0": "2165132",
    "0.4.0": "6d78bfe",
    "0.5.0": "aada903",
    "0.6.0": "f37c6ff8",
    "0.7.0": "853a6a7a",
}
EXAMPLES = {
    "own-fault": "--objectives=examples/own-fault/objectives.yml",
    "own-service": "--profile=examples/own-service/etcd.yml",
    "project": "-q",
}


@pytest.fixture(scope="module")
def python(tmp_path_factory):
    """Return the Python of an environment with Quorate."""
    return install(tmp_path_factory.mktemp("installed"))


@pytest.mark.parametrize("release", COMMITS)
def test_suites_and_examples_find_their_names_and_fixtures(python, release, tmp_path):
    """Given the tests of a release with its pytest.ini, then pytest can set each of them up."""
    files = ("suites", "examples", "pytest.ini", "conftest.py")
    archive = subprocess.check_output(["git", "archive", COMMITS[release], *files], cwd=CHECKOUT)
    subprocess.run(["tar", "-x"], input=archive, cwd=tmp_path, check=True)
    for name in NO_SUITES:
        shutil.rmtree(tmp_path / "suites" / name, ignore_errors=True)
    calls = [("suites", "-q"), *((f"examples/{name}", word) for name, word in EXAMPLES.items())]
    for folder, option in (call for call in calls if (tmp_path / call[0]).exists()):
        command = [python, "-m", "pytest", "--setup-plan", folder, option]
        done = subprocess.run(
            command, cwd=tmp_path, env=elsewhere(), capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stdout[-3000:] + done.stderr

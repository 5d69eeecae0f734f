"""Quorate as `pip install .` leaves it: nothing is missing outside the checkout."""

import os
import subprocess
import tomllib
from pathlib import Path

import pytest
from quorate.paths import CHECKOUT

from suites.checks.installed.installation import elsewhere, install, own_suite, packages

pytestmark = pytest.mark.programs
PROJECT = tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["project"]
LOADED = """
from quorate.host.doctor import HOST_PACKAGES
from quorate.lab.images.image import RECIPES
from quorate.lab.machines import VAGRANTFILE
from quorate.plan.load import load
from quorate.fixtures.stack.templating import TEMPLATES

load()
for path in (HOST_PACKAGES, RECIPES / "node" / "packages", VAGRANTFILE, TEMPLATES):
    print(path.exists(), path)
"""


@pytest.fixture(scope="module")
def python(tmp_path_factory):
    """Python of an environment that Quorate is installed in."""
    return install(tmp_path_factory.mktemp("installed"))


def run(python, *words, cwd):
    command = [str(python), *words]
    return subprocess.run(
        command, cwd=cwd, env=elsewhere(), capture_output=True, text=True, check=False
    )


def test_each_file_of_the_product_is_installed(python):
    """The links to the fixtures and the suites are folders there."""

    def files(source):
        found = (
            Path(folder, name)
            for folder, _, names in os.walk(source, followlinks=True)
            for name in names
        )
        paths = {(file.relative_to(source), file.stat().st_mode & 0o111) for file in found}
        left_out = {"node_modules", "__pycache__", "checks"}
        return {(path, mode) for path, mode in paths if not left_out & {*path.parts}}

    assert files(packages(python) / "quorate") == files(CHECKOUT / "harness" / "quorate")


def test_the_programs_for_the_nodes_are_written_and_run_alone(python, tmp_path):
    run(python.with_name("quorate"), "programs", "new/sbin", cwd=tmp_path)
    for name in ("quorate-safe", "quorate-migrate", "quorate-disk"):
        assert f"usage: {name}" in run(tmp_path / "new/sbin" / name, "--help", cwd="/").stdout


def test_one_package_is_installed(python):
    names = {path.name for path in packages(python).iterdir()}
    ours = {"quorate", f"quorate_ha-{PROJECT['version']}.dist-info"}
    assert names - {"libraries.pth", "__pycache__"} == ours


def test_plan_templates_recipes_and_vagrantfile_are_the_installed_ones(python, tmp_path):
    done = run(python, "-c", LOADED, cwd=tmp_path)
    assert done.stderr == ""
    lines = done.stdout.splitlines()
    assert len(lines) == 4
    assert all(line.startswith(f"True {packages(python)}/") for line in lines)


def test_an_own_and_a_shipped_suite_know_fixtures_and_options(python, tmp_path):
    suite = own_suite(tmp_path / "suite")
    shipped = ("--pyargs", "quorate.suites.failover.test_power_cut")
    options = ("-p", "no:cacheprovider", "--setup-plan", "--lab=mine", "--profile=debian-12")
    setup = run(python, "-m", "pytest", *options, ".", *shipped, cwd=suite)
    assert "test_my_guest_survives_a_power_cut[web]" in setup.stdout, setup.stderr
    assert "test_guest_moves_when_its_node_loses_power[web]" in setup.stdout
    assert "SETUP    F inject" in setup.stdout
    assert [file.name for file in suite.iterdir() if file.name != "__pycache__"] == ["test_own.py"]


NEIGHBOUR = """
import pytest

@pytest.fixture
def node(): return "a node of a tree"

@pytest.fixture(params=["first", "second"])
def guest(request): return request.param

@pytest.fixture
def broken(): assert False

def test_own_fixtures(node, guest): assert node == "a node of a tree"
def test_error(broken): pass

class TestClass:
    def test_in_a_class(self): pass
"""
OPTION = 'def pytest_addoption(parser): parser.addoption("--profile", action="store_true")'


def test_a_project_that_uses_nothing_of_quorate_notices_nothing(python, tmp_path):
    """Its fixtures and options have our names, and a fixture fails by an assertion."""
    (tmp_path / "test_neighbour.py").write_text(NEIGHBOUR)
    (tmp_path / "neighbour.py").write_text(OPTION)
    plugins = ("-p", "no:cacheprovider", "-p", "neighbour")
    done = run(python, "-m", "pytest", *plugins, "--profile", "-W", "error", cwd=tmp_path)
    assert "3 passed, 1 error" in done.stdout, done.stdout + done.stderr
    assert done.returncode == 1
    left = {path.name for path in tmp_path.iterdir()} - {"__pycache__"}
    assert left == {"test_neighbour.py", "neighbour.py"}


def test_a_misspelt_import_has_pytests_own_status(python, tmp_path):
    (tmp_path / "test_wrong.py").write_text("import nosuchmodule\ndef test_it(cluster): pass")
    done = run(python, "-m", "pytest", "-p", "no:cacheprovider", cwd=tmp_path)
    assert done.returncode == pytest.ExitCode.INTERRUPTED


def test_the_installed_command_keeps_labs_in_the_working_folder(python, tmp_path):
    (tmp_path / ".lab" / "here").mkdir(parents=True)
    (tmp_path / ".lab" / "here" / "lock").touch()
    done = run(python.with_name("quorate"), "list", cwd=tmp_path)
    assert "here" in done.stdout, done.stderr


def test_pip_keeps_no_release_that_is_too_old():
    assert [one for one in PROJECT["dependencies"] if ">=" not in one] == ["libvirt-python"]

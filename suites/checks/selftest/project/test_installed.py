"""Quorate as `pip install .` leaves it: nothing is missing outside the checkout."""

import os
import shutil
import subprocess
import sys
import tomllib
from pathlib import Path

import pytest
from quorate.paths import CHECKOUT
from quorate.programs import node_files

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


@pytest.mark.parametrize("checkout", [False, True], ids=["installed", "checkout"])
def test_the_programs_are_also_where_earlier_releases_had_them(python, tmp_path, checkout):
    """A copy from there has all that the command writes."""
    suites = (CHECKOUT if checkout else packages(python) / "quorate") / "suites"
    old = [*suites.glob("migration/quorate*"), suites / "operations/quorate-safe"]
    subprocess.run(["cp", "-rL", *old, tmp_path], check=True)
    for name, source in node_files().items():
        assert (tmp_path / name).read_bytes() == source.read_bytes()


def test_one_package_is_installed(python):
    names = {path.name for path in packages(python).iterdir()}
    ours = {"quorate", "quorate.pth", f"quorate_ha-{PROJECT['version']}.dist-info"}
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


def test_a_suite_written_for_the_former_name_goes_on(python, tmp_path):
    suite = own_suite(tmp_path / "suite")
    test = suite / "test_own.py"
    test.write_text(test.read_text().replace("from quorate import", "from harness import"))
    (suite / "conftest.py").write_text('pytest_plugins = ["harness.pytest_plugin.plugin"]')
    listed = run(python, "-m", "pytest", "--accel=tcg", "--collect-only", cwd=suite)
    assert "test_my_guest_survives_a_power_cut[web]" in listed.stdout, listed.stderr
    assert "OldName: the package `harness` is now `quorate`" in listed.stdout


FORMER = """
from importlib import import_module
from importlib.util import find_spec

assert find_spec("fixtures") is {checkout} None, "other programs ask whether PyPI's is there"

from harness.faults.network import CarrierLoss
from harness.lab.state import HOME, State
from harness.record.events import HttpSample
from harness.record.events.client import Read
from fixtures.lab import verify
from fixtures.stack.component import Component
from suites.monitors import reacted
from suites.refused_promotion import expect_refused_promotion

import quorate.former.packages

assert (CarrierLoss, HttpSample) == (quorate.CarrierLoss, Read)
assert find_spec("harness.nothing") is None
for name in quorate.former.packages.moved():
    assert not hasattr(import_module(name), "nothing")  # imports each of its new modules
"""


@pytest.mark.parametrize("checkout", [False, True], ids=["installed", "checkout"])
def test_modules_that_were_merged_keep_their_names(python, tmp_path, checkout):
    python, folder = (sys.executable, CHECKOUT) if checkout else (python, tmp_path)
    done = run(python, "-c", FORMER.format(checkout="not" * checkout), cwd=folder)
    assert done.returncode == 0, done.stderr
    assert "network.CarrierLoss` is now `quorate.faults.links.CarrierLoss`" in done.stderr


def test_a_command_keeps_its_former_name(python, tmp_path):
    done = run(python, "-m", "harness.cli", "--version", cwd=tmp_path)
    assert PROJECT["version"] in done.stdout, done.stderr


def test_a_folder_of_another_project_may_be_called_harness(python, tmp_path):
    (tmp_path / "harness").mkdir()
    (tmp_path / "harness" / "errors.py").write_text("print('theirs')")
    assert run(python, "-c", "import harness.errors", cwd=tmp_path).stdout == "theirs\n"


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


def test_an_older_version_beside_it_is_named(python, tmp_path):
    """Version 0.1.0 has another name, so pip does not replace it."""
    older = packages(python) / "harness" / "pytest_plugin"
    older.mkdir(parents=True)
    for folder in (older, older.parent):
        (folder / "__init__.py").touch()
    (older / "plugin.py").touch()
    (tmp_path / "test_own.py").write_text("def test_own():\n    pass\n")
    options = ("-p", "harness.pytest_plugin.plugin", "--accel", "tcg")

    refused = run(python, "-m", "pytest", *options, cwd=tmp_path)

    shutil.rmtree(older.parent)
    assert "Quorate 0.1.0 is installed, too: `pip uninstall quorate`" in refused.stderr

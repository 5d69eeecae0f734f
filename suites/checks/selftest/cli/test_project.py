"""`quorate init` and `quorate test`, outside the checkout."""

import subprocess
import sys

import pytest
from quorate.cli.project_commands import pytest_arguments
from quorate.errors import Exit


@pytest.fixture(autouse=True)
def _elsewhere(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_a_new_project_collects_its_own_test_and_a_shipped_suite(tmp_path, quorate):
    assert quorate("init", "my-cluster").code == Exit.OK
    command = [sys.executable, "-m", "quorate.cli", "test", ".", "failover", "--collect-only", "-q"]
    listed = subprocess.check_output(command, cwd="my-cluster", text=True)
    assert "test_my_guest_survives_a_power_cut[web]" in listed
    assert "test_guest_moves_when_its_node_loses_power[web]" in listed
    assert (tmp_path / "my-cluster/examples/cluster/crm.txt").is_file()


def test_no_file_is_overwritten(tmp_path, quorate):
    (tmp_path / "plan.yml").write_text("mine")
    quorate("init").refuses("plan.yml: is there already")
    assert [file.read_text() for file in tmp_path.iterdir()] == ["mine"]


def test_only_the_words_before_the_options_are_suites():
    words = pytest_arguments(["suites/failover/test_power_cut.py::test_a", "-m", "storage"])
    assert words[-3:] == ["quorate.suites.failover.test_power_cut::test_a", "-m", "storage"]


@pytest.mark.parametrize("words", [[], ["failovr"]])
def test_without_a_test_the_suites_are_named(quorate, words):
    quorate("test", *words).refuses("failover, fencing")

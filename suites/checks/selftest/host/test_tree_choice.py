"""Which machines and which commands use the Debian tree. `make foreign` builds and enters one."""

import os
import re
import subprocess
import tomllib

import pytest
from quorate import machine
from quorate.cli import in_tree
from quorate.host import doctor
from quorate.host.checks import Verdict
from quorate.host.tree import common, entry, settings
from quorate.host.where import Where
from quorate.lab.state import State
from quorate.paths import CHECKOUT, PACKAGE
from quorate.site import tools

DEBIAN, UBUNTU = 'ID=debian\nVERSION_ID="13"', 'ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"'


@pytest.mark.parametrize(
    ("release", "files", "option", "place"),
    [
        (DEBIAN, "apt-get", "", "host"),
        (DEBIAN.replace("13", "12"), "apt-get", "auto", "host"),
        (DEBIAN.replace("13", "11"), "apt-get", "", "tree"),
        ("ID=debian", "apt-get", "", "tree"),
        (DEBIAN, "", "", "tree"),
        (UBUNTU, "apt-get", "", "tree"),
        (UBUNTU, "apt-get", "no", "host"),
        (UBUNTU, "vagrant default/checkpoint/manifest.json", "", "host"),
        (UBUNTU, "vagrant default/checkpoint/manifest.json debian.tree", "", "tree"),
        (UBUNTU, "default/checkpoint/manifest.json", "", "tree"),
        (UBUNTU, "vagrant", "", "tree"),
        ("", "", "", "tree"),
        (DEBIAN, "apt-get", "yes", "tree"),
        (DEBIAN, "apt-get tree", "", "tree"),
        (DEBIAN, "apt-get tree", "no", "host"),
        (DEBIAN, "apt-get tree quorate-tree", "yes", "inside"),
        (DEBIAN, "apt-get", "maybe", ""),
    ],
)
def test_only_debian_12_and_13_run_the_lab_themselves(tmp_path, release, files, option, place):
    script = (PACKAGE / "host/where.sh").read_text().replace("/etc/", f"{tmp_path}/")
    (tmp_path / "os-release").write_text(release)
    for name in files.split():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch(0o755)
    env = {"PATH": str(tmp_path), "QUORATE_TREE": option}
    command = ["/bin/sh", "-c", script, "where.sh", tmp_path, tmp_path]
    done = subprocess.run(command, env=env, capture_output=True, text=True, check=False)
    assert (done.stdout.strip(), bool(done.returncode)) == (place, not place)


@pytest.fixture
def project(tmp_path, monkeypatch):
    """A project of root."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(in_tree, "HOME", tmp_path)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    for name in ("QUORATE_LAB_DIR", "QUORATE_TREE", "QUORATE_INVENTORY"):
        monkeypatch.delenv(name, raising=False)
    return tmp_path


@pytest.mark.parametrize(
    ("command", "facts", "enters"),
    [
        ("test failover", "tree", True),
        ("test failover", "host", False),
        ("test failover", "host light", True),
        ("test failover", "inside light built", False),
        ("test failover --help", "tree", False),
        ("test smoke --inventory site.yml", "tree built", False),
        ("test smoke --inventory site.yml", "tree light", True),
        ("doctor", "tree", False),
        ("doctor", "tree built", True),
        ("ssh alpha", "tree built", True),
        ("report", "tree built", False),
        ("report", "tree light built", True),
        ("reprot", "tree light", False),
    ],
)
def test_an_installed_command_enters_the_tree_if_it_needs_it(
    project, monkeypatch, command, facts, enters
):
    monkeypatch.setattr(in_tree, "where", lambda _: Where(facts.split()[0]))
    if "built" in facts:
        (project / ".lab" / in_tree.VENV / ".installed").mkdir(parents=True)
    labs = in_tree.labs_with_tree(command.split(), is_light="light" in facts)
    assert labs == (project / ".lab" if enters else None)


def test_the_tree_is_in_the_folder_of_the_lab(project, monkeypatch):
    monkeypatch.setattr(in_tree, "where", lambda _: Where.TREE)
    monkeypatch.setenv("QUORATE_LAB_DIR", "third")
    assert in_tree.labs_with_tree(["up"], is_light=False) == project / "third"
    (project / "pytest.ini").write_text("[pytest]\naddopts = --quorate-lab-dir=second")
    assert in_tree.labs_with_tree(["up"], is_light=False) == project / "second"
    assert in_tree.labs_with_tree(["up", "--lab-dir", "first"], is_light=False) == project / "first"


def test_the_doctor_asks_for_no_package_where_the_tree_has_them(tmp_path, monkeypatch):
    monkeypatch.setattr(doctor, "where", lambda _: Where.TREE)
    found = doctor.programs(State(tmp_path))
    assert {one.verdict for one in found} == {Verdict.NOTE}
    assert f"{tmp_path}/debian.tree" in found[0].detail


@pytest.mark.parametrize(
    ("word", "seen"),
    [
        ("/etc/corosync", "HOST/etc/corosync"),
        ("/etc", "HOST/etc"),
        ("--page=/var/www/new.html", "--page=HOST/var/www/new.html"),
        ("/var/tmp/new.html", "/var/tmp/new.html"),
        ("/home/ada/cluster", "/home/ada/cluster"),
        ("/usr/bin/ssh -p 2", "/usr/bin/ssh -p 2"),
        ("etc/corosync", "etc/corosync"),
        ("/host/var/www", "/host/var/www"),
        ("key=/etc/corosync", "key=/etc/corosync"),
    ],
)
def test_a_path_in_a_command_leads_to_the_machines_file(tmp_path, monkeypatch, word, seen):
    """This machine stands for the tree, with which the other one shares /var/tmp."""
    for name in ("etc/corosync", "var/www"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "var/tmp").symlink_to("/var/tmp")
    monkeypatch.setattr(entry, "HOST", tmp_path)
    assert entry.with_tree_paths(word) == seen.replace("HOST", str(tmp_path))


@pytest.mark.parametrize(
    "line",
    [
        "quorate fault inject full-filesystem alpha /var --lab-dir HOST/etc",
        "-m quorate.cli ssh alpha ls /var",
        "pytest -k /var --junitxml HOST/var",
    ],
)
def test_a_path_of_a_node_or_in_a_tests_name_stays(tmp_path, monkeypatch, line):
    monkeypatch.setattr(entry, "HOST", tmp_path)
    words = entry.arguments(["python3", *line.replace("HOST", "").split()])
    assert " ".join(words) == line.replace("HOST", str(tmp_path))


def test_the_package_knows_the_tree_by_its_own_names():
    assert (machine.MARK, machine.ROOT) == (common.MARK, common.HOST)


def test_variables_for_the_machines_programs_stay_outside(monkeypatch):
    given = {"LD_PRELOAD": "x", "GEM_HOME": "x", "LC_ALL": "de_DE", "HTTP_PROXY": "p", "TZ": "CET"}
    monkeypatch.setattr(os, "environ", given)
    kept = {name: text for name, text in settings.environment().items() if text in given.values()}
    assert kept == {"HTTP_PROXY": "p", "http_proxy": "p", "TZ": "CET"}


def test_the_light_installation_is_a_part_of_the_whole_one():
    files = (CHECKOUT / name / "pyproject.toml" for name in (".", "light"))
    whole, light = (tomllib.loads(file.read_text())["project"] for file in files)
    assert light["version"] == f"{whole['version']}+light"
    assert light["requires-python"] == whole["requires-python"]
    assert {*light["dependencies"]} < {*whole["dependencies"]}
    of_make = re.search(r"(?m)^LIGHT := (.*)", (CHECKOUT / "Makefile").read_text())[1].split()
    names = {one.partition(">")[0].replace(".", "-") for one in light["dependencies"]}
    assert names == {*of_make} - {"editables", "hatchling"}


@pytest.mark.parametrize(
    ("installer", "program", "package"),
    [
        ("apt-get", "crm_simulate", "pacemaker-cli-utils"),
        ("dnf", "crm_verify", "pacemaker-cli"),
        ("zypper", "crm", "crmsh"),
    ],
)
def test_a_missing_program_names_its_answer_and_its_package(
    monkeypatch, installer, program, package
):
    monkeypatch.setattr("shutil.which", lambda name, **_: name if name == installer else None)
    with pytest.raises(
        tools.Failed, match=f"installed, so .+; type `{installer} install {package}`"
    ):
        tools.find(program)

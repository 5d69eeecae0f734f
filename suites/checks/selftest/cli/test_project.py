"""`test`, `gate` and `night` find project, plan and suites alike, outside the checkout."""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.paths import CHECKOUT, PACKAGE
from quorate.plan.schema import schema
from quorate.project.launch import lab_defaults, launch
from quorate.pytest_plugin.settings import settings
from quorate.runs.test_file import by_current_ids

pytest_plugins = ["pytester"]
OWN = "test_my_cluster.py::test_my_guest_survives_a_power_cut[web]"
CUT = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power[web]"


@pytest.fixture
def project(pytester, quorate, monkeypatch):
    assert quorate("init", "my cluster").code == Exit.OK
    monkeypatch.chdir("my cluster")
    with Path("plan.yml").open("a") as plan:
        plan.write("guests: {shop: null}\n")
    Path("storage").mkdir()
    return pytester.path / "my cluster"


@pytest.mark.parametrize(
    "words",
    [
        "test -m quick failover",
        "gate corosync.token_ms=2000 -- suites/failover",
        "gate corosync.token_ms=2000 -- -m quick",
        "night --tests failover",
        f"night {CUT}",
    ],
)
@pytest.mark.usefixtures("project")
def test_each_command_finds_a_suite_and_takes_the_projects_plan(collected, words):
    ids, _ = collected(*words.split())
    assert CUT in ids
    assert not [test for test in ids if "shop" in test or test == OWN]


@pytest.mark.parametrize("name", ["suites/failover/", CUT.partition("::")[0], CUT])
@pytest.mark.usefixtures("project")
def test_plain_pytest_finds_a_suite_as_the_command_does(pytester, collected, name):
    items, _ = pytester.inline_genitems(name)
    assert CUT in [item.nodeid for item in items]
    assert [item.nodeid for item in items] == collected("test", name.removeprefix("suites/"))[0]


def test_a_suite_of_the_project_comes_before_that_of_quorate(project, pytester):
    (project / "suites/storage").mkdir(parents=True)
    (project / "suites/storage/test_nas.py").write_text("def test_nas(): pass")
    os.chdir("storage")
    items, _ = pytester.inline_genitems("../suites/storage", f"../{CUT}")
    assert [item.nodeid for item in items] == ["suites/storage/test_nas.py::test_nas", CUT]


def test_another_project_gets_no_suite_of_quorate(pytester):
    pytester.makefile(".ini", pytest="[pytest]")
    assert "file or directory not found" in pytester.runpytest("suites/failover").stderr.str()


@pytest.mark.usefixtures("project")
def test_the_help_of_a_test_begins_with_the_options_of_quorate(collected):
    lines = collected("test", "failover", "--help")[1].out.splitlines()
    assert lines[3].split()[:2] == ["--plan=FILE", "plan"]
    assert [line for line in lines if line.startswith("  -k EXPRESSION")]


def test_a_nightly_run_below_the_project_has_its_tests_and_all_suites(project, collected):
    os.chdir("storage")
    ids, _ = collected("night")
    assert {OWN, CUT} < {*ids}
    assert not [test for test in ids if "[shop]" in test or "checks/" in test]
    assert (project / "reports").is_dir()


@pytest.mark.programs
@pytest.mark.parametrize("folder", [".lab/debian.venv", "tools/venv"])
def test_the_suites_are_found_if_quorate_is_installed_inside_the_project(project, folder):
    installed = project / folder
    shutil.copytree(PACKAGE, installed / "quorate", ignore=shutil.ignore_patterns("checks"))
    (installed / "pyvenv.cfg").touch()
    (installed / "test_of_a_library.py").write_text("def test_power(): pass")
    (project / "tools").mkdir(exist_ok=True)
    (project / "tools/test_ups.py").write_text("def test_power(): pass")
    listed = subprocess.check_output(
        [
            Path(sys.executable).with_name("quorate"),
            "test",
            ".",
            "failover",
            "--collect-only",
            "-q",
        ],
        env=os.environ | {"PYTHONPATH": str(installed)},
        text=True,
    )
    assert {OWN, CUT, "tools/test_ups.py::test_power"} < {*listed.splitlines()}
    assert "test_of_a_library" not in listed


@pytest.mark.usefixtures("project")
def test_a_file_adds_to_a_nightly_run_unless_it_follows_the_option(collected):
    assert {OWN, CUT} < {*collected("night", "test_my_cluster.py")[0]}
    assert collected("night", "--tests", "test_my_cluster.py")[0] == [OWN]


@pytest.mark.parametrize(("folder", "words"), [("storage", []), ("..", ["my cluster"])])
def test_the_project_is_found_from_another_folder(project, collected, folder, words):
    os.chdir(folder)
    assert collected("test", *words)[0] == [OWN]
    assert launch(words).reports == project / "reports"


def test_a_file_outside_the_project_does_not_hide_its_plan(project, collected):
    (project.parent / "profile.yml").write_text("corosync: {token_ms: 4000}")
    ids, done = collected("test", "storage", "--profile", "../profile.yml")
    assert "plan: plan.yml" in done.out
    assert ids[0].startswith("suites/storage/")


@pytest.mark.usefixtures("project")
def test_what_has_no_effect_is_named(collected, monkeypatch):
    Path("objectives.yml").touch()
    monkeypatch.setenv("QUORATE_PLAN", "other.yml")
    ids, done = collected("test", "-k", "power")
    assert ids == [OWN]
    for words in ("no effect: objectives.yml", "no effect: QUORATE_PLAN", "of Quorate's tests"):
        assert words in done.out


@pytest.mark.parametrize(
    ("marks", "error"),
    [
        ("quik", "-m: no test has the mark quik; did you mean quick?"),
        ("quick and not(Minuts)", "did you mean minutes?"),
        ("quicker or not needs(of='quik') or elsewhere", ""),
    ],
)
def test_a_misspelt_mark_is_named_and_changes_no_status(pytester, collected, marks, error):
    pytester.makeini("[pytest]\nfilterwarnings = ignore")
    pytester.makepyfile(test_own="import pytest\n@pytest.mark.quicker\ndef test_it(): pass")
    _, done = collected("test", "test_own.py", "-m", marks)
    assert done.code == (pytest.ExitCode.NO_TESTS_COLLECTED if error else Exit.OK)
    assert error in done.out


def test_the_lab_by_hand_has_the_projects_plan(project, quorate):
    os.chdir("storage")
    assert lab_defaults() == {"plan": str(project / "plan.yml")}
    (project / "plan.yml").write_text("version: 1\ncolour: red")
    quorate("doctor").refuses("colour")


def test_the_checkout_collects_no_self_test_unless_it_is_named(collected):
    os.chdir(CHECKOUT)
    ids, _ = collected("test")
    assert CUT in ids
    assert not [test for test in ids if "checks/" in test]


@pytest.mark.parametrize("old", [f"../lib/quorate/{CUT}", CUT.split("/")[-1], CUT[CUT.find(":") :]])
def test_an_accepted_run_with_installed_names_still_matches(old):
    assert by_current_ids({old: 1, OWN: 2}, [CUT]) == {CUT: 1, OWN: 2}
    assert by_current_ids({old: 1}, [CUT, old]) == {old: 1}


def test_an_editor_finds_the_schema_of_the_plan(project):
    name = (project / "plan.yml").read_text().split("\n")[0].partition("$schema=")[2]
    assert (project / name).read_text() == schema()


def test_no_file_is_overwritten(tmp_path, quorate):
    (tmp_path / "plan.yml").write_text("mine")
    quorate("init", tmp_path).refuses("plan.yml: is there already")
    assert [file.read_text() for file in tmp_path.iterdir()] == ["mine"]


@pytest.mark.parametrize("words", [[], ["failovr"]])
def test_without_a_test_the_suites_are_named(collected, words):
    _, done = collected("test", *words)
    assert (done.code, done.err.count("\n")) == (Exit.USAGE, 1)
    assert "failover, fencing" in done.err


@pytest.mark.parametrize("room", [0, 20, -1])
def test_init_can_be_repeated_after_a_full_disk(quorate, tmp_path, monkeypatch, room):
    quorate("init", str(tmp_path / "whole"))
    whole = {file.relative_to(tmp_path / "whole") for file in (tmp_path / "whole").rglob("*")}
    left = [*range(sum((tmp_path / "whole" / file).is_file() for file in whole))][:room]
    write = Path.write_bytes

    def fills(file, content):
        if not left:
            raise OSError(28, "No space left on device")
        left.pop()
        return write(file, content)

    with monkeypatch.context() as patch:
        patch.setattr(Path, "write_bytes", fills)
        done = quorate("init", str(project := tmp_path / "p"))
    assert done.code == Exit.LAB
    assert re.fullmatch(r"quorate: \S+: cannot be written \(No space left on device\)\n", done.err)
    assert quorate("init", str(project)).code == Exit.OK
    assert {file.relative_to(project) for file in project.rglob("*")} == whole


@pytest.mark.parametrize("is_project", [True, False])
def test_the_lab_is_in_the_project_also_with_the_quorate_of_a_checkout(
    project, pytester, monkeypatch, is_project
):
    monkeypatch.delenv("QUORATE_LAB_DIR", raising=False)
    monkeypatch.chdir(project / "examples" if is_project else pytester.mkdir("elsewhere"))
    lab = (project if is_project else CHECKOUT) / ".lab"
    config = pytester.parseconfigure("-p", "quorate.pytest_plugin.plugin")
    assert settings(config).state.root == lab
    asked = "from quorate.paths import HOME; print(HOME / '.lab')"
    assert pytester.run(sys.executable, "-c", asked).outlines == [str(lab)]


@pytest.mark.parametrize("name", ["feature%2Fx", "a,b", "Büro (alt)"])
def test_a_project_whose_path_no_lab_can_have_uses_the_lab_of_the_checkout(
    quorate, pytester, monkeypatch, name
):
    monkeypatch.delenv("QUORATE_LAB_DIR", raising=False)
    project = pytester.path / name
    assert quorate("init", project).code == 0
    monkeypatch.chdir(project)
    config = pytester.parseconfigure("-p", "quorate.pytest_plugin.plugin")
    assert settings(config).state.root == (project if "Büro" in name else CHECKOUT) / ".lab"

"""`quorate init` in the project of an earlier version leads to today's examples and schema."""

import shlex
import subprocess
from pathlib import Path

import pytest
from quorate.errors import Exit

PROJECT = Path("my cluster")
FORMER = ("examples/ci/allure", "plan.schema.json")
OWN = ("plan.yml", "pytest.ini", "test_my_cluster.py", "examples/changes/own.yml")


@pytest.fixture(autouse=True)
def _project(quorate, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    quorate("init", PROJECT)


def files(folder):
    found = (one for one in folder.rglob("*") if one.is_file())
    return {str(one.relative_to(folder)): (one.read_bytes(), one.stat().st_mode) for one in found}


def test_the_printed_commands_renew_a_project_and_lose_nothing(quorate):
    for name in OWN:
        (PROJECT / name).write_text("# mine\n")
    expected = files(PROJECT)
    for name in FORMER:
        (PROJECT / name).write_text("former\n")
        expected[f".before-upgrade-1/{name}"] = files(PROJECT)[name]
    (PROJECT / "examples/ci/night").unlink()
    done = quorate(*shlex.split(quorate("init", PROJECT).err.split("`")[1])[1:])
    assert (done.code, files(PROJECT)) == (Exit.OK, expected)
    compare = done.out.partition("type:\n")[2].splitlines()[0]
    assert subprocess.check_output(["sh", "-c", compare]).count(b"\n-former\n") == len(FORMER)
    assert "Replaced" not in quorate("init", "--upgrade", PROJECT).out
    assert files(PROJECT) == expected


def test_a_second_upgrade_keeps_the_files_of_the_first(quorate):
    for text in ("first", "second"):
        (PROJECT / FORMER[0]).write_text(text)
        quorate("init", "--upgrade", PROJECT)
    kept = sorted(PROJECT.glob(f".before-upgrade-*/{FORMER[0]}"))
    assert [file.read_text() for file in kept] == ["first", "second"]


@pytest.mark.parametrize("folder", [".", "nowhere", PROJECT / "examples"])
def test_only_a_project_is_upgraded(quorate, folder):
    quorate("init", "--upgrade", folder).refuses("is no project of Quorate")

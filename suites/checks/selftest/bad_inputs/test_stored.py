"""Files that a run or a lab left, damaged or gone."""

import json
import os
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.verdict import judge_file
from quorate.lab.state import State
from quorate.record.events import FORMAT
from quorate.runs.store import write_verdict

from suites.checks.selftest.verdicts import store_record


@pytest.fixture
def test(tmp_path):
    """The folder of a judged test in a run."""
    (tmp_path / "run").mkdir()
    folder = tmp_path / "run" / "test_cut"
    write_verdict(folder, judge_file(store_record(folder)))
    return folder


@pytest.mark.parametrize(
    ("content", "text"),
    [
        (b"", "Invalid JSON: EOF while parsing"),
        (b'{"verdict": "pa', "Invalid JSON: EOF while parsing"),
        (b"\xff", "Invalid JSON"),
        (b"[" * 100_000, "Invalid JSON: recursion limit exceeded"),
        (b"null", "Input should be an object"),
        (b"[]", "Input should be an object"),
        (b"{}", "verdict: Field required"),
        (b'{"verdict": 1}', "verdict: Input should be 'pass', 'fail', "),
        (b'{"verdict": NaN}', "verdict: Input should be"),
    ],
)
def test_a_damaged_verdict_is_one_line_of_the_judgement(quorate, test, content, text):
    (test / "verdict.json").write_bytes(content)
    done = quorate("judge", test.parent)
    [line] = [line for line in done.out.splitlines() if "DIFFERS" in line]
    assert f"the stored verdict is damaged: {text}" in line
    assert (done.code, done.err) == (Exit.FAILED, "")


@pytest.mark.parametrize(
    ("content", "text"),
    [
        (b"", "timeline.jsonl: empty"),
        (b"\n", "timeline.jsonl, line 1: damaged (Invalid JSON"),
        (b"{}\n", "timeline.jsonl, line 1: damaged (Unable to extract tag"),
        (b"[]\n", "timeline.jsonl, line 1: damaged (Input should be"),
        (b"null\n", "timeline.jsonl, line 1: damaged (Input should be"),
        (b"\xff\n", "timeline.jsonl, line 1: damaged (Invalid JSON"),
        (b"[" * 100_000 + b"\n", "timeline.jsonl, line 1: damaged (Invalid JSON"),
        (b'{"kind": "opened"', "timeline.jsonl, line 1: cut short"),
    ],
)
def test_a_damaged_record_is_one_line_of_the_judgement(quorate, test, content, text):
    (test / "timeline.jsonl").write_bytes(content)
    done = quorate("judge", test.parent)
    name, verdict, why, *_ = done.out.splitlines()
    assert (name, verdict) == ("test_cut", "  verdict: invalid")
    assert why.startswith(f"    doubt: {text}")
    assert (done.code, done.err) == (Exit.FAILED, "")


@pytest.mark.parametrize(
    ("name", "text", "status"),
    [
        ("gone", "gone: there is no such folder in /", Exit.USAGE),
        ("", "no test in it; name the folder of a run", Exit.USAGE),
        ("/etc/passwd", "/etc/passwd: is no folder; name the folder of a run", Exit.USAGE),
        ("a\nb", "a\\nb: there is no such folder", Exit.USAGE),
        ("x" * 300, "File name too long", Exit.LAB),
    ],
)
def test_what_is_no_run_is_named(quorate, tmp_path, monkeypatch, name, text, status):
    monkeypatch.chdir(tmp_path)
    quorate("judge", name).refuses(text, status)


def test_the_newest_run_is_named_if_a_folder_is_none(quorate, test, tmp_path):
    (test.parent / "run.json").touch()
    for name in ("rum", ""):
        quorate("judge", tmp_path / name).refuses(f"of a run in reports/, as {test.parent}")


def test_a_record_of_another_version_is_not_judged_but_shown(quorate, test):
    """As `quorate report` shows it."""
    record = test / "timeline.jsonl"
    record.write_text(record.read_text().replace(f'"format":{FORMAT}', '"format":2', 1))
    done = quorate("judge", test.parent)
    assert (done.code, done.err) == (Exit.OK, "")
    note = "as stored: the record was written by an older version (format 2)"
    assert done.out.splitlines()[-1] == f"  {note}"


@pytest.fixture
def state(tmp_path):
    """A lab that was up once."""
    state = State(tmp_path / "labs")
    state.prepare()
    (state.folder / "lock").touch()
    return state


@pytest.mark.parametrize(
    ("content", "text"),
    [
        ("", "plan.json: empty, write a mapping"),
        ('{"release": ', "plan.json: line 1: a value or a closing bracket is"),
        ("[]", "plan.json: found [], write a mapping"),
        ('{"release": "sid"}', "release: found 'sid', write bookworm or trixie"),
    ],
)
@pytest.mark.parametrize("words", [["status"], ["ssh", "alpha"]], ids=" ".join)
def test_a_damaged_plan_of_a_lab_is_named(quorate, state, words, content, text):
    state.plan.write_text(content)
    refused = quorate(words[0], "--lab-dir", state.root, *words[1:])
    refused.refuses(text)
    refused.refuses("; `quorate up` writes a new one")


@pytest.mark.parametrize(
    "content",
    [
        *("", "{", "[]", "null", "7", "{}", '{"pid": 1}', '{"pid": "a", "started": 1}'),
        *('{"pid": -1}', '{"pid": 1, "started": "now"}', '{"pid": 1e30, "started": 1}'),
    ],
)
def test_a_damaged_note_of_a_labs_processes_counts_as_a_lab_that_is_down(
    quorate, stopped, state, content
):
    (state.folder / "capsule.json").write_text(content)
    done = quorate("status", "--lab-dir", state.root)
    done.refuses("lab 'default' is down; type `quorate up`", Exit.DOWN)
    assert quorate("list", "--lab-dir", state.root).out.startswith("lab default: down\n")
    assert quorate("down", "--lab-dir", state.root).out == "lab default: was down\n"
    assert stopped == ["default"]


@pytest.mark.parametrize("moment", ["nope", "", "..", "../checkpoint", "/etc", "a\nb", "x" * 300])
def test_what_was_never_frozen_is_not_thawed(quorate, state, moment):
    state.checkpoint.mkdir()
    (state.checkpoint / "manifest.json").write_text(json.dumps({}))
    done = quorate("thaw", moment, "--lab-dir", state.root)
    done.refuses(f"nothing frozen as {moment!r}; there is: nothing")


@pytest.mark.parametrize("name", ["", "zulu", "al\npha", "-o"])
def test_a_node_that_is_not_in_the_plan_is_answered_with_those_that_are(quorate, state, name):
    done = quorate("ssh", "--lab-dir", state.root, "--", name)
    done.refuses(f"no node {name!r} in the plan; name one of alpha, bravo, arbiter")


@pytest.mark.parametrize(
    ("words", "status"),
    [(["status"], Exit.DOWN), (["ssh", "alpha"], Exit.LAB), (["ssh", "alpha", "-x"], Exit.LAB)],
)
def test_a_lab_that_is_down_is_said_with_the_way_out(quorate, tmp_path, words, status):
    done = quorate(words[0], "--lab-dir", tmp_path, *words[1:])
    done.refuses("lab 'default' is down; type `quorate up`", status)


def test_folders_that_are_no_labs_are_not_listed(quorate, tmp_path):
    for name in ("Lab", "images", "a b", "blue"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "lock").touch()
    assert quorate("list", "--lab-dir", tmp_path).out.splitlines()[0] == "lab blue: down"


def test_a_folder_that_may_not_be_read_is_one_line(quorate, state, monkeypatch):
    """Root may read any, so the kernel's answer is given here."""

    def refuse(path, **_):
        raise PermissionError(13, os.strerror(13), str(path))

    monkeypatch.setattr(Path, "mkdir", refuse)
    done = quorate("down", "--lab-dir", state.root)
    done.refuses(f"{state.folder}: Permission denied", Exit.LAB)

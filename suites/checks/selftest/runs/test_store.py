"""A stored run: its verdicts are read back, and its records are judged again."""

import json

import pytest
from quorate.judge.judgement import Verdict
from quorate.record.timeline import Timeline
from quorate.runs import test_file
from quorate.runs.store import NoVerdict, changes, judged_anew, judged_tests, read_verdict, stored

from suites.checks.selftest.sentences import texts
from suites.checks.selftest.verdicts import (
    HEALTHY,
    TEST,
    outage,
    service,
    store_record,
    store_run,
    verdict,
)


@pytest.fixture
def run(tmp_path):
    """A run of one judged test, beside a folder that is none."""
    return store_run(tmp_path)


def test_a_stored_run_is_judged_again_to_the_same_verdict(run):
    now = judged_anew(run / TEST)
    assert [o.length_s for o in now.reads["web"].outages] == [pytest.approx(1.1)]
    assert changes(run / TEST, now) == []
    assert stored(run) == {TEST: now}


def damaged(**changed):
    return json.dumps(HEALTHY | changed)


@pytest.mark.parametrize(
    ("content", "why"),
    [
        ("", "Invalid JSON"),
        ("pass", "Invalid JSON"),
        ("\xff", "Invalid JSON"),
        ("{}", "verdict: Field required"),
        ("[]", "Input should be an object"),
        ("null", "Input should be an object"),
        (damaged(verdict="fine"), "verdict: Input should be 'pass', 'fail', "),
        (damaged(mood="good"), "mood: Extra inputs are not permitted"),
        (damaged(broken="I1"), "broken: Input should be a valid array"),
        (damaged(acknowledged={"web.redis": "3"}), "acknowledged.web.redis: Input should be"),
        (damaged(acknowledged={"web.redis": True}), "acknowledged.web.redis: Input should be"),
        (damaged(reads={"web": service(outage(float("nan")))}), "reads.web.outages.0.length_s: "),
        (damaged(reads={"web": service({"over": True})}), "reads.web.outages.0.after_s: Field"),
    ],
)
def test_a_damaged_verdict_is_a_change_in_one_line(run, content, why):
    (run / TEST / "verdict.json").write_text(content, encoding="latin-1")
    [line] = changes(run / TEST, judged_anew(run / TEST))
    assert line.startswith(f"the stored verdict is damaged: {why}")
    assert len(line.splitlines()) == 1
    assert texts(stored(run)[TEST].doubts) == (line,)


def test_a_killed_test_is_invalid_and_one_without_a_trial_has_no_verdict(run):
    (run / TEST / "verdict.json").unlink()
    assert texts(stored(run)[TEST].doubts) == ("no verdict was stored",)
    Timeline(run / TEST / "timeline.jsonl").close()
    assert not stored(run)
    assert not judged_tests(run)


def test_a_folder_in_the_verdicts_place_is_a_damaged_one(run):
    (run / TEST / "verdict.json").unlink()
    (run / TEST / "verdict.json").mkdir()
    with pytest.raises(NoVerdict, match=r"^the stored verdict is damaged: Is a directory$"):
        read_verdict(run / TEST)


def test_a_verdict_is_read_back_as_it_was_stored(tmp_path):
    (tmp_path / "verdict.json").write_text(json.dumps(HEALTHY))
    assert read_verdict(tmp_path) == verdict()


def test_a_record_that_is_gone_makes_an_invalid_judgement_and_a_change(run):
    (run / TEST / "timeline.jsonl").unlink()
    now = judged_anew(run / TEST)
    assert now.verdict is Verdict.INVALID
    assert texts(now.doubts) == ("timeline.jsonl: cannot be read (No such file or directory)",)
    assert changes(run / TEST, now)


def test_a_damaged_record_is_invalid_with_its_line(run):
    broken = store_record(run / "test_broken")
    lines = broken.read_bytes().splitlines(keepends=True)
    broken.write_bytes(b"".join([*lines[:3], b"garbage\n", *lines[4:]]))
    now = judged_anew(run / "test_broken")
    [reason] = texts(now.doubts)
    assert reason.startswith("timeline.jsonl, line 4: damaged")
    assert changes(run / "test_broken", now) == ["no verdict was stored"]


def test_a_test_is_found_by_its_record_or_by_its_verdict(run):
    store_record(run / "test_unjudged")
    (run / TEST / "timeline.jsonl").unlink()
    assert judged_tests(run) == {name: run / name for name in (TEST, "test_unjudged")}


CLASS = "suites/test_a.py::TestCut::test_cut[web]"


def test_a_test_is_called_by_the_id_in_its_folder(run):
    test_file.write(run / TEST, test_file.About(id=CLASS, promise="Given a guest"))
    assert judged_tests(run) == {CLASS: run / TEST}
    assert list(stored(run)) == [CLASS]
    assert test_file.read(run / TEST).promise == "Given a guest"


def test_a_copied_folder_hides_no_other(run):
    for name in (TEST, "test_fails"):
        (run / name).mkdir(exist_ok=True)
        (run / name / "verdict.json").write_text(damaged(verdict="fail"))
        test_file.write(run / name, test_file.About(id=CLASS))
    assert judged_tests(run) == {CLASS: run / TEST, "test_fails": run / "test_fails"}


@pytest.mark.parametrize("content", ["", "{}", "[]"])
def test_a_damaged_name_is_that_of_the_folder(run, content):
    (run / TEST / "test.json").write_text(content)
    assert judged_tests(run) == {TEST: run / TEST}


def test_the_folder_of_a_test_is_no_run(run):
    store_record(run / TEST / "invalid-1")
    assert judged_tests(run / TEST) == {}


@pytest.mark.parametrize("name", ["", "gone", "file"])
def test_a_folder_that_is_no_run_holds_nothing(tmp_path, name):
    (tmp_path / "file").touch()
    assert not judged_tests(tmp_path / name)
    assert not stored(tmp_path / name)

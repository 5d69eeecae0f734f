"""A stored verdict gives way to that of its record. Version 0.8.0 has judged the doctored night."""

import json
import re
import shutil
from datetime import UTC, datetime

import pytest
from quorate.compare.outcome import outcome_of
from quorate.judge.verdict import judge, judge_file
from quorate.night.history import History
from quorate.night.summary import summary
from quorate.record.events import Kept, Recovered
from quorate.record.timeline import Record
from quorate.report.page import write_report
from quorate.runs import night
from quorate.runs.rows import answer
from quorate.runs.run_folder import INTERRUPTED, UNFINISHED
from quorate.runs.store import CORRECTED, TIMELINE, judged_anew, stored, write_verdict

from suites.checks.selftest.doctored import changed, honest, running, unanswered
from suites.checks.selftest.stored_runs import night_of_0_8_0

CORRECT = {
    "plain": ("pass", set()),
    "stays_out": ("fail", {"fenced-node-returns-early"}),
    "paused": ("fail", {"paused-vm-unnoticed"}),
    "paused_and_back": ("pass", set()),
    "mtu": ("fail", {"large-packets-lost"}),
    "own_gap": ("accepted", {"limit.reads"}),
    "device_cut_off": ("pass", set()),
    "wrong_password": ("fail", {"I8.failure"}),
}
"""All of them had passed, but for `paused_and_back`, whose gap had closed."""


def by_name(run):
    return {test.rpartition("::test_")[2]: judged for test, judged in stored(run).items()}


def outcomes(run):
    return {
        name: (one.verdict, {breach.rule for breach in one.breaches})
        for name, one in by_name(run).items()
    }


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    return night_of_0_8_0(tmp_path_factory.mktemp("reports"))


def test_a_run_with_known_gaps_shows_the_corrected_verdicts_and_keeps_its_own(old, quorate):
    before = {file: file.read_bytes() for file in old.glob("*/verdict.json")}
    assert outcomes(old) == CORRECT
    assert before == {file: file.read_bytes() for file in before}
    shown = quorate("report", old).out
    assert "3 passed, 4 failed, 0 invalid, 1 accepted" in shown
    assert "  Fix: Delay the start of Corosync at boot" in shown
    assert "has closed" not in shown


def test_one_line_for_each_run_shows_that_it_is_judged_anew(tmp_path, terminal):
    stored(night_of_0_8_0(tmp_path))
    assert terminal.getvalue().count("judging the run night-1 anew") == 1


def test_it_is_judged_anew_only_once(old, monkeypatch):
    stored(old)
    monkeypatch.setattr("quorate.runs.store.judge_file", None)
    assert outcomes(old) == CORRECT


def test_without_its_records_each_gap_gets_the_verdict_of_its_cause(tmp_path):
    run = night_of_0_8_0(tmp_path)
    for record in run.glob(f"*/{TIMELINE}"):
        record.unlink()
    assert outcomes(run) == CORRECT | {"wrong_password": ("pass", set())}


def test_a_history_counts_the_corrected_verdicts(old):
    subject = next(summary(History(old.parent, night.night_of(old).began), []))
    assert subject.startswith("Failed: 3 passed, 4 failed, 0 invalid, 0 not run, 1 accepted")


def test_the_next_night_calls_no_old_gap_newly_red(old, tmp_path):
    stored(old)
    first, second = (shutil.copytree(old, tmp_path / name) for name in ("night-1", "night-2"))
    began = datetime(2026, 1, 2, tzinfo=UTC)
    night.Night(began=began).write(second)
    history = History(first.parent, began)
    assert (len(history.reds), history.newly(history.last[history.reds[0]].verdict)) == (4, [])


@pytest.mark.parametrize(
    ("before", "after", "status"),
    [
        (["paused"] * 3, ["paused_and_back"] * 3, 0),
        (["plain"] * 3, ["stays_out", "plain", "stays_out"], 1),
        (["plain"] * 3, ["plain"] * 3, 0),
    ],
    ids=["the fix", "a node stays out in most runs", "the same"],
)
def test_a_comparison_follows_the_corrected_verdicts(old, before, after, status):
    judged = by_name(old)
    sides = ([judged[name] for name in side] for side in (before, after))
    assert answer(outcome_of("test_a", *sides).rows) == status


def store(run, record, judged=None):
    folder = run / "test_cut"
    folder.mkdir(parents=True)
    lines = (event.model_dump_json(by_alias=True) + "\n" for event in record.events)
    (folder / TIMELINE).write_text("".join(lines))
    if judged:
        write_verdict(folder, judged)
    return folder


def down():
    return changed(unanswered("web", 0, 150))


@pytest.mark.parametrize("record", [down, honest])
@pytest.mark.parametrize("command", ["judge", "report"])
def test_no_page_passes_a_record_that_fails(tmp_path, quorate, record, command):
    folder, page = store(tmp_path, record(), judge(honest())), tmp_path / "report.html"
    write_report({"run": tmp_path}, page)
    assert "The cluster passed" in page.read_text()
    done = quorate(command, tmp_path, *(("--page", page) if command == "report" else ()))
    fails = record is down
    assert done.code == (fails and command == "judge")
    assert ("The cluster passed" in page.read_text(), (folder / CORRECTED).exists()) == (
        not fails,
        fails,
    )
    assert [one.verdict for one in stored(tmp_path).values()] == ["fail" if fails else "pass"]


@pytest.mark.parametrize("damage", [b"", b'{"verdict": "pa', b"\0" * 9], ids=str)
def test_a_damaged_correction_is_made_anew_from_the_record(tmp_path, damage):
    folder = store(tmp_path, down(), judge(honest()))
    (folder / CORRECTED).write_bytes(damage)
    assert [judged.verdict for judged in stored(tmp_path).values()] == ["fail"]
    assert json.loads((folder / CORRECTED).read_text())["verdict"] == "fail"


def test_a_damaged_correction_without_its_record_is_named_and_no_pass(tmp_path, quorate):
    folder = store(tmp_path, down(), judge(honest()))
    (folder / CORRECTED).write_text("")
    (folder / TIMELINE).unlink()
    assert re.search(f"INVALID.*{CORRECTED}", quorate("report", tmp_path).out, re.DOTALL)


def cut_off(run, *more):
    events = (e for e in down().events if not isinstance(e, Kept | Recovered))
    facts = {INTERRUPTED: "SIGTERM", UNFINISHED: ["test_cut"]}
    folder = store(run, Record([*events, *more]))
    (run / "run.json").write_text(json.dumps(facts))
    return folder


def test_a_test_in_which_the_run_was_ended_stays_invalid(tmp_path, quorate):
    assert judge_file(cut_off(tmp_path) / TIMELINE).verdict == "fail"
    assert "verdict: invalid" in quorate("judge", tmp_path).out
    assert [one.verdict for one in stored(tmp_path).values()] == ["invalid"]


def test_it_fails_if_a_vm_ran_twice_before_that(tmp_path):
    twice = running("bravo", ["web", "shop"], -0.9, -0.1)
    assert judged_anew(cut_off(tmp_path, *twice)).verdict == "fail"

"""`quorate accept` on the records of a real power cut."""

from datetime import UTC, datetime, timedelta
from functools import cache
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.night.history import History
from quorate.night.summary import summary
from quorate.record.events import StoreRead
from quorate.risks.file import NAME, read_risks
from quorate.runs.night import Night
from quorate.runs.rows import accepted_risks, accepting, answer

from suites.checks.selftest.doctored import changed, edited, honest, unanswered
from suites.checks.selftest.gate.stand_in import STUCK, store

CUT = "suites/a.py::test_cut[web]"
TODAY = datetime.now(UTC)


@cache
def down(seconds):
    return changed(unanswered("web", 0, seconds))


@cache
def lost_write():
    return judge(
        edited(honest(), StoreRead, lambda one: {"found": one.found[1:]}, store="web.file")
    )


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("pytest.ini").write_text("[pytest]\naddopts = -p quorate.pytest_plugin.plugin\n")


def night(judged, days=0):
    """Store a night, and return its run and its mail."""
    (tonight := Night(began=TODAY + timedelta(days=days))).write(run := store({CUT: judged}))
    return run, [*summary(History(run.parent, tonight.began), [])]


def test_a_failure_becomes_a_risk_with_a_reason_and_a_bound(quorate):
    run, mail = night(judge(down(48)))
    assert mail[-1].endswith(f"`quorate accept {run} --reason 'WHY'`")
    quorate("accept", run).refuses("add --reason")
    assert not [*Path().glob("**/accepted*")]

    for _ in range(2):
        done = quorate("accept", run, "--reason", "it is: a #test VM", "--by", "the owner")
    risks = read_risks(Path(NAME))
    assert (done.code, done.out.count("a #test VM (the owner")) == (Exit.OK, len(risks))
    assert all("web" in risk.names for risk in risks)
    assert judge(down(49), risks).verdict is Verdict.ACCEPTED
    assert judge(down(10_000), risks).verdict is Verdict.FAIL
    assert judge(changed(unanswered("shop", 0, 48)), risks).verdict is Verdict.FAIL
    assert night(judge(down(48), risks), 1)[1][0].startswith("Accepted: 0 passed, 0 failed")
    assert night(judge(down(48)), 2)[1][0].startswith("Failed:")  # its entries were deleted


def test_a_failure_without_a_record_is_accepted_until_its_last_day(quorate):
    run, _ = night(STUCK)
    quorate("accept", run, "--reason", "known", "--until", "2020-01-01").refuses("is over")
    quorate("accept", run, "--reason", "known", "--until", f"{TODAY + timedelta(days=3):%F}")
    assert night(STUCK, 1)[1][0].startswith("Accepted: 0 passed, 1 failed")
    assert night(STUCK, 5)[1][0].startswith("Failed:")


def test_nobody_can_accept_a_lost_write(quorate):
    sound, (run, mail) = night(judge(honest()), -1)[0], night(lost_write())
    assert mail[-1] == "Nobody can accept a lost write: fix that first."
    quorate("accept", sound, run, "--reason", "rare").refuses("a lost write, which nobody can")
    assert not [*Path().glob("**/accepted*")]
    assert quorate("accept", sound).code == Exit.OK
    assert not Path(NAME).exists()


@pytest.mark.parametrize(("is_lost", "subject"), [(False, "Accepted:"), (True, "Failed:")])
def test_a_run_that_an_earlier_release_has_accepted_counts_but_for_a_lost_write(is_lost, subject):
    run, _ = night(judged := lost_write() if is_lost else STUCK)
    (run / "accepted.json").write_text('{"by": "root", "at": "2026-01-01T08:00:00Z"}')
    assert night(judged, 1)[1][0].startswith(subject)


@pytest.mark.parametrize(("is_lost", "status"), [(False, Exit.OK), (True, Exit.FAILED)])
def test_the_row_of_a_red_test_can_be_accepted_but_for_a_lost_write(is_lost, status):
    run, _ = night(lost_write() if is_lost else STUCK)
    [row] = History(run.parent, TODAY).rows
    assert answer(accepting([row], accepted_risks([row.name, "test:cut-web"]))) == status

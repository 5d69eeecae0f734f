"""Nights as values: from a cluster's files and stored runs, without `cli/`, pytest or a lab."""

import re
import shutil
import time
from pathlib import Path

import pytest
from quorate.build.estimate import Estimate
from quorate.build.sides import Sides
from quorate.errors import Exit
from quorate.gate import parts
from quorate.gate.choice import Candidate
from quorate.gate.labs import Labs
from quorate.lab.state import State
from quorate.night.answer import Blame, answer_night
from quorate.night.hours import Hours
from quorate.night.inputs import Request
from quorate.night.morning import end_night
from quorate.night.origin import Origin, begin_night
from quorate.night.plan import plan_night
from quorate.plan.load import load
from quorate.runs.night import accept
from quorate.runs.rows import accepted_risks
from quorate.runs.store import read_verdict

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import PASSED, SKIPPED, STUCK, store

pytestmark = pytest.mark.programs
CUT, MOVE = "suites/a.py::test_cut[shop]", "suites/a.py::test_move[shop]"
POWER = frozenset({"power"})
TESTS = [
    Candidate(MOVE, 60, guest="shop"),
    Candidate(CUT, 60, is_core=True, guest="shop", node="east", marks=POWER),
]
MONITOR = "shop.xml op monitor interval=30s"
LATE_START = ("crm.txt", MONITOR, f"{MONITOR} op start interval=0 timeout=120s start-delay=90s")
BELOW_DRBD = ("shop.xml", "/dev/drbd0", "/dev/data/shop")
MAINTENANCE = ("crm.txt", "enabled=true", "enabled=true maintenance-mode=true")
COMMENT = ("drbd.res", "", "# by the admin\n")
BOTH = {CUT: PASSED, MOVE: PASSED}


class Project:
    """The twin in the working folder, with some of `TESTS`."""

    is_here = may_order = True
    needs_lab = has_own_limits = False
    labs = Labs()

    def __init__(self, ids):
        plan = load(Path("twin"))
        self.sides, self.ids = Sides((), plan, plan, is_built=False), ids
        self.is_narrowed = len(ids) < len(TESTS)
        self.estimate = Estimate(plan, State(Path("labs"), "default"), "tcg", Path("reports"))

    def candidates(self, **_):
        return (test for test in TESTS if test.id in self.ids)

    def plan_rows(self, sides):
        return [*parts.rows_of_plans(sides)]

    def limit_rows(self, _):
        return []


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("quorate.night.morning.write_report", lambda *_: None)
    Path("pytest.ini").write_text("[pytest]\naddopts = --quorate-plan=twin\nquorate_files = files")
    Path("reports").mkdir()


def night(results, *edits, accepted=(), waits=(), on_the_good_cluster=None):
    """Return the plan, the answer and the mail of a night whose tests have these results."""
    shutil.rmtree("files", ignore_errors=True)
    company(Path("files"), {"shop": 8, "mail": 4}, *edits, node_gib=32)
    request = Request(
        Path.cwd(), hours=Hours(fit_s=time.time() + 3600), accepted=accepted_risks(accepted)
    )
    plan = plan_night(
        request, begin_night(request, Origin.of(request)), Project([*results, *waits])
    )
    plan.night.write(store(results))
    if on_the_good_cluster:
        cluster, there = on_the_good_cluster
        plan.night.but(proves=True, cluster=cluster).write(store(there))
    answer = answer_night(plan, {"suites": Exit.OK})
    return plan, answer, end_night(plan, answer, keep=30)


def test_a_good_night_a_harmful_edit_and_its_undoing():
    plan, first, _ = night(BOTH)
    assert ([test.id for test in plan.first()], plan.deciding) == ([CUT, MOVE], [CUT])
    assert (first.status, first.night.is_good, first.context.good) == (Exit.OK, True, None)

    there = first.night.cluster, {CUT: PASSED}
    plan, second, mail = night({CUT: STUCK, MOVE: PASSED}, LATE_START, on_the_good_cluster=there)
    assert plan.night.cluster != first.night.cluster
    assert plan.deciding == [CUT]
    assert (second.status, second.night.is_good) == (Exit.FAILED, False)
    assert second.context.blames == {CUT: Blame.CHANGES}
    assert "start-delay" in mail

    plan, third, mail = night(BOTH)
    assert plan.order[TESTS[1]] == "red in its last night"
    assert (third.status, third.context.good.began) == (Exit.OK, first.night.began)
    assert "): nothing\n" in mail


@pytest.mark.parametrize("by_name", [False, True])
@pytest.mark.parametrize(("edit", "kind"), [(BELOW_DRBD, "check:"), (MAINTENANCE, "forecast:")])
def test_a_mistake_fails_the_first_night_and_is_named_while_it_lasts(edit, kind, by_name):
    _, first, _ = night(BOTH, edit)
    names = {row.name for row in first.night.rows if row.is_open}
    assert first.status == Exit.FAILED
    assert any(name.startswith(kind) for name in names)
    if by_name:
        assert night(BOTH, edit, accepted=names)[2].count("\nStill wrong: [") == len(names)
    else:
        accept(first.history.runs[0])

    _, later, mail = night(BOTH, edit, COMMENT)
    assert later.status == Exit.OK
    assert f"{len(names)} old mistake" in mail.splitlines()[0]
    assert all(f"\nStill wrong: [{name}] " in mail for name in names)
    assert "Still wrong" not in night(BOTH, COMMENT)[2]


def test_a_narrowed_night_does_not_make_a_changed_cluster_good():
    _, good, _ = night(BOTH)
    assert night({MOVE: PASSED})[1].night.is_good  # the cut has passed on this cluster
    _, narrowed, mail = night({MOVE: PASSED}, LATE_START)
    assert (narrowed.status, narrowed.night.is_good) == (Exit.OK, False)
    assert "leaves out 1 test of earlier nights" in mail

    there = good.night.cluster, {CUT: PASSED}
    _, red, _ = night({CUT: STUCK, MOVE: PASSED}, LATE_START, on_the_good_cluster=there)
    assert red.context.blames == {CUT: Blame.CHANGES}
    assert not night({MOVE: PASSED}, LATE_START)[1].night.is_good


def test_a_change_that_no_test_meets_gets_no_pass():
    night(BOTH)
    _, changed, mail = night(BOTH, LATE_START)
    assert (changed.status, changed.night.is_good) == (Exit.INVALID, False)
    assert "\nUnknown: [topic:" in mail


def test_a_person_can_accept_a_smaller_selection():
    night(BOTH)
    accept(night({MOVE: PASSED}, LATE_START)[1].history.runs[0])
    assert night({MOVE: PASSED}, (*LATE_START[:2], LATE_START[2].replace("90", "5")))[
        1
    ].night.is_good


def test_an_accepted_red_may_wait_its_turn_and_is_named_meanwhile():
    _, first, _ = night({CUT: PASSED, MOVE: STUCK})
    assert night({CUT: PASSED}, waits=[MOVE])[1].status == Exit.FAILED
    accept(first.history.runs[0])
    _, later, mail = night({CUT: PASSED}, waits=[MOVE])
    assert later.status == Exit.OK
    assert "\nRed, accepted and waiting: test_move[shop]\n" in mail


def test_a_test_that_skips_itself_has_had_its_turn():
    assert "1 test function never run" in night({CUT: PASSED}, waits=[MOVE])[2]
    assert night({CUT: PASSED, MOVE: SKIPPED})[0].order[TESTS[0]] == "never run"
    plan, _, mail = night({CUT: PASSED}, waits=[MOVE])
    assert (plan.order[TESTS[0]], "never run" in mail) == ("in turn", False)


@pytest.mark.parametrize("content", ["", '{"began": "20'])
@pytest.mark.parametrize(
    "name", ["junit.xml", "night.json", "accepted.json", "run.json", "plan.json", "cluster"]
)
def test_a_damaged_file_of_an_earlier_night_is_named_and_tonight_runs(name, content):
    _, first, mail = night(BOTH)
    assert "Damaged" not in mail
    accept(run := first.history.runs[0])
    kept = run.parent / "clusters/0123456789ab/plan.json"
    kept.parent.mkdir()
    (file := kept if name == "cluster" else run / name).write_text(content)
    (run.parent / "night.json").write_text(content)
    _, second, mail = night(BOTH)
    assert second.status == Exit.OK
    assert mail.count("Damaged") == 1
    assert f"Damaged, and left out of the history: {file}." in mail
    assert night({CUT: STUCK, MOVE: PASSED})[1].status == Exit.FAILED


def test_a_night_reads_each_stored_verdict_once(monkeypatch):
    read = []
    monkeypatch.setattr(
        "quorate.runs.store.read_verdict", lambda test: read.append(test) or read_verdict(test)
    )
    for _ in range(3):
        night(BOTH)
    assert len(read) == len({*read}) == 6


def test_a_night_whose_nodes_do_not_answer_is_incomplete():
    assert night(BOTH)[1].status == Exit.OK
    keys = "quorate_nodes = east west\nquorate_ssh = false"
    Path("pytest.ini").write_text(f"[pytest]\naddopts = --quorate-plan=twin\n{keys}")
    _, answer, mail = night(BOTH)
    assert (answer.status, answer.night.is_good) == (Exit.INVALID, False)
    assert re.match(r"Incomplete: 2 passed.*; tested the last cluster: east", mail)

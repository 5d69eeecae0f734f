"""Nights as values: from a cluster's files and stored runs, without `cli/`, pytest or a lab."""

import shutil
from pathlib import Path

import pytest
from quorate.build.sides import Sides
from quorate.errors import Exit
from quorate.gate import parts
from quorate.gate.choice import Candidate
from quorate.gate.estimate import Estimate
from quorate.lab.state import State
from quorate.night.answer import Blame, answer_night
from quorate.night.inputs import Request
from quorate.night.morning import end_night
from quorate.night.origin import Origin, begin_night
from quorate.night.plan import plan_night
from quorate.plan.load import load

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import PASSED, STUCK, store

pytestmark = pytest.mark.programs
CUT, MOVE = "suites/a.py::test_cut[shop]", "suites/a.py::test_move[shop]"
POWER = frozenset({"power"})
TESTS = [
    Candidate(MOVE, 60, guest="shop"),
    Candidate(CUT, 60, is_core=True, guest="shop", node="east", marks=POWER),
]
MONITOR = "shop.xml op monitor interval=30s"
LATE_START = ("crm.txt", MONITOR, f"{MONITOR} op start interval=0 timeout=120s start-delay=90s")


class Project:
    """The twin in the working folder, with some of `TESTS`."""

    is_here = may_order = True
    needs_lab = has_own_limits = False

    def __init__(self, ids):
        plan = load(Path("twin"))
        self.sides, self.ids = Sides((), plan, plan, is_built=False), ids
        self.estimate = Estimate(plan, State(Path("labs"), "default"), "tcg", Path("reports"))

    def candidates(self, **_):
        return (test for test in TESTS if test.id in self.ids)

    def plan_rows(self, sides):
        return [*parts.of_plans(sides)]

    def limit_rows(self, _):
        return []


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("quorate.night.morning.write_report", lambda *_: None)
    Path("pytest.ini").write_text("[pytest]\naddopts = --quorate-plan=twin\nquorate_files = files")
    Path("reports").mkdir()


def night(results, *edits, accepted=(), on_the_good_cluster=None):
    """Return the plan, the answer and the mail of a night whose tests have these results."""
    shutil.rmtree("files", ignore_errors=True)
    company(Path("files"), {"shop": 8, "mail": 4}, *edits, node_gib=32)
    request = Request(Path.cwd(), accepted=accepted)
    plan = plan_night(request, begin_night(request, Origin.of(request)), Project([*results]))
    plan.night.write(store(results))
    if on_the_good_cluster:
        cluster, there = on_the_good_cluster
        plan.night.but(proves=True, cluster=cluster).write(store(there))
    answer = answer_night(plan, {"suites": Exit.OK})
    return plan, answer, end_night(plan, answer, keep=30)


def test_a_good_night_a_harmful_edit_and_its_undoing():
    plan, first, _ = night({CUT: PASSED, MOVE: PASSED})
    assert ([test.id for test in plan.first()], plan.deciding) == ([CUT, MOVE], [CUT])
    assert (first.status, first.night.is_good, first.context.good) == (Exit.OK, True, None)

    there = first.night.cluster, {CUT: PASSED}
    plan, second, mail = night({CUT: STUCK, MOVE: PASSED}, LATE_START, on_the_good_cluster=there)
    assert plan.night.cluster != first.night.cluster
    assert plan.deciding == [CUT]
    assert (second.status, second.night.is_good) == (Exit.FAILED, False)
    assert second.context.blames == {CUT: Blame.CHANGES}
    assert "start-delay" in mail

    plan, third, mail = night({CUT: PASSED, MOVE: PASSED})
    assert plan.order[TESTS[1]] == "red in its last night"
    assert (third.status, third.context.good.began) == (Exit.OK, first.night.began)
    assert "): nothing\n" in mail

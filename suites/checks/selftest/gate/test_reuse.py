"""A gate keeps its results, runs only the missing ones, and has an answer at each moment."""

import json
import shutil
import sys
from datetime import timedelta
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, settings, strategies
from quorate.errors import Exit
from quorate.gate.preparing import prepare
from quorate.gate.results import Side
from quorate.host.capacity import Resources
from quorate.judge.judgement import Judgement, Verdict
from quorate.record.finding import Doubt
from quorate.runs.result_file import result_files
from quorate.runs.result_store import keyed_results
from quorate.runs.results import skipped, verdicts

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import (
    INVALID,
    LOGGED,
    PASSED,
    Ended,
    judged,
    limit,
    outage,
    refused,
)

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
GATE = ("gate", "corosync.token_ms=2000")
LATE = judged(outage(90))
CUT = r"its_node_loses_power\[shop"
OWN = "import helper\n\ndef test_own(cluster, mine):\n    assert open('data.txt')\n"
CONFTEST = "import pytest\n\n@pytest.fixture\ndef mine():\n    return 1\n"


def ran(stand_in):
    """Return the side and the id of each test since the last call."""
    tests = [(side, test) for side, own, _ in stand_in.runs for test in own]
    stand_in.runs.clear()
    return tests


def stored():
    return json.loads(Path("reports/latest/comparison.json").read_text())


def append(name, text):
    with Path(name).open("a") as file:
        file.write(text)


@pytest.fixture
def own_test(stand_in):  # noqa: ARG001
    files = {"test_own.py": OWN, "conftest.py": CONFTEST, "helper.py": "", "data.txt": "1"}
    for name, text in files.items():
        Path(name).write_text(text)
    append("pytest.ini", "pythonpath = .\n")


@pytest.fixture
def gate(quorate, pytester, monkeypatch):
    """Calls the gate as a new process would: without the project's modules of the last call."""
    monkeypatch.setattr("os._exit", sys.exit)

    def call(*words):
        modules = pytester._Pytester__take_sys_modules_snapshot()
        try:
            return quorate(*(words if words[:1] == ("gate",) else (*GATE, *words)))
        finally:
            modules.restore()

    return call


@pytest.mark.usefixtures("_one_collection")
def test_the_same_gate_with_accept_needs_no_lab_and_shows_the_dates(gate, stand_in):
    stand_in.after = {CUT: [INVALID]}
    option = gate().out.splitlines()[-2].partition(": ")[2].split()
    ran(stand_in)
    done = gate(*option)
    assert (done.code, ran(stand_in)) == (Exit.OK, [])
    date = stored()["reused"][0]["date"]
    assert f"1 pass (reused from {date})" in done.out
    assert date in Path("reports/latest/comparison.html").read_text()


@pytest.mark.usefixtures("_one_collection")
def test_an_invalid_result_never_counts_and_anew_runs_all(gate, stand_in):
    stand_in.after = {CUT: [INVALID, PASSED]}
    assert gate().code == Exit.INVALID
    first = ran(stand_in)
    assert (gate().code, len(ran(stand_in))) == (Exit.OK, 1)
    assert (gate("--anew").code, ran(stand_in)) == (Exit.OK, first)


@pytest.mark.usefixtures("_one_collection")
def test_a_stored_failure_outlasts_a_later_pass(gate, stand_in):
    stand_in.after = {CUT: [LATE, PASSED]}
    assert gate().code == Exit.FAILED
    ran(stand_in)
    assert (gate().code, ran(stand_in)) == (Exit.FAILED, [])
    assert "That does not count here, because all tests ran anew" in gate("--anew").out
    assert gate().code == Exit.FAILED


def test_the_next_change_reuses_the_unchanged_side(gate, stand_in):
    stand_in.before = stand_in.after = {CUT: [LATE]}
    gate()
    assert "unchanged" in dict(ran(stand_in))
    assert gate("gate", "corosync.token_ms=2500").code == Exit.OK
    assert {*dict(ran(stand_in))} == {"changed"}


def newer_packages(stand_in, _):
    stand_in.packages = "the packages of tomorrow"


def newer_quorate(_, monkeypatch):
    monkeypatch.setattr("quorate.pytest_plugin.result_keys.quorate_digest", lambda: "next")


def a_week_later(*_):
    for run in Path("reports").glob("2*"):
        for folder, file in result_files(run):
            file.model_copy(update={"began": file.began - timedelta(days=7)}).write(folder)


def other_limit(_, monkeypatch):
    monkeypatch.setenv("QUORATE_OBJECTIVES", "objectives.yml")
    Path("objectives.yml").write_text("power_cut: {hit: {reads: {longest_s: 25}}}\n")


def other_plan(*_):
    append("plan.yml", "pacemaker: {resource_stickiness: 300}\n")


def with_a_hook(*_):
    append("conftest.py", "def pytest_runtest_setup(): pass\n")


@pytest.mark.usefixtures("own_test")
@pytest.mark.parametrize(
    "change", [newer_packages, newer_quorate, a_week_later, other_limit, other_plan, with_a_hook]
)
def test_no_result_is_reused_after(gate, stand_in, monkeypatch, change):
    gate()
    first = ran(stand_in)
    change(stand_in, monkeypatch)
    gate()
    assert (ran(stand_in), stored()["reused"]) == (first, [])


@pytest.mark.usefixtures("own_test")
def test_only_the_own_test_runs_again_after_an_edit_of_what_it_uses(gate, stand_in):
    gate()
    ran(stand_in)
    edits = {
        "test_own.py": "    pass",
        "helper.py": "A = 1",
        "data.txt": "2",
        "conftest.py": "    2",
    }
    for name, line in edits.items():
        append(name, line + "\n")
        gate()
        assert ran(stand_in) == [("changed", "test_own.py::test_own")], name


def test_an_edited_twin_is_tested_anew(gate, stand_in):
    def tested(interval_s):
        edit = (
            "crm.txt",
            "shop.xml op monitor interval=30s",
            f"shop.xml op monitor interval={interval_s}s",
        )
        gate("gate", company(Path("new"), vms, edit, node_gib=32), "--against", "old")
        return ran(stand_in)

    company(Path("old"), vms := {"shop": 4, "mail": 4}, node_gib=32)
    first = tested(20)
    assert (bool(first), tested(20), tested(21)) == (True, [], first)


def test_the_newest_version_of_a_package_is_looked_up_by_one_test(gate, stand_in):
    Path("upgrade.yml").write_text("title: t\nupgrade: [pacemaker]\n")
    gate("gate", "upgrade.yml")
    first = ran(stand_in)
    gate("gate", "upgrade.yml")
    assert ran(stand_in) == first[:1]
    stand_in.packages = "a newer Pacemaker"
    gate("gate", "upgrade.yml")
    assert ran(stand_in) == first


@pytest.fixture
def _one_collection(monkeypatch):
    """Let pytest collect, and the check run, only for the first of a test's gates."""
    prepared = []

    def prepare_once(request):
        prepared[:] = prepared or [prepare(request)]
        return prepared[0]

    monkeypatch.setattr("quorate.gate.gate.prepare", prepare_once)


RESULTS = strategies.sampled_from([PASSED, PASSED, LATE, LOGGED, limit(refused("shop"))])
RUNS = strategies.lists(RESULTS, min_size=1, max_size=3)
TABLES = strategies.fixed_dictionaries({CUT: RUNS, "three_seconds": RUNS})


@pytest.mark.usefixtures("_one_collection")
@settings(
    max_examples=8,
    derandomize=True,
    deadline=None,
    suppress_health_check=[*HealthCheck],
    database=None,
)
@given(
    TABLES,
    TABLES,
    strategies.integers(0, 99),
    strategies.sampled_from([KeyboardInterrupt, MemoryError]),
)
def test_a_gate_that_ends_after_any_result_goes_on_to_the_same_answer(
    gate, stand_in, before, after, cut, ending
):
    def start():
        shutil.rmtree("reports", ignore_errors=True)
        stand_in.before, stand_in.after, stand_in.ending = before, after, ending
        stand_in.counts.clear()

    start()
    status, rows, tests = gate().code, stored()["rows"], ran(stand_in)
    start()
    stand_in.results_left = 1 + cut % len(tests)
    gate()  # a MemoryError stands for a kill: nothing is written after it
    assert stored()["status"] in (Exit.INVALID, status)
    stand_in.results_left = float("inf")
    assert (gate().code, stored()["rows"]) == (status, rows)
    assert sorted(ran(stand_in)) == sorted(tests)


def test_an_interrupted_gate_has_a_page_and_names_the_way_on(gate, stand_in):
    stand_in.results_left = 2
    done = gate()
    assert (done.code, done.out.splitlines()[-1]) == (Exit.INTERRUPTED, "The gate has no answer.")
    assert "The gate was interrupted. Type the same command again" in done.out
    assert ("--accept" in done.out, len(stored()["outcomes"])) == (False, 2)


def test_a_dead_lab_leaves_no_answer_and_a_page(gate, stand_in, monkeypatch):
    monkeypatch.setattr("quorate.gate.running.Child", lambda *_: Ended(Exit.LAB))
    done = gate()
    assert (done.code, stored()["status"], stand_in.runs) == (Exit.LAB, Exit.INVALID, [])
    assert "The lab or this machine failed" in Path("reports/latest/comparison.html").read_text()


@pytest.mark.usefixtures("stand_in")
@pytest.mark.parametrize(
    ("test", "words"),
    [
        (
            "def test_a(cluster, client): pass",
            "there is no fixture 'client'; did you mean 'clients'",
        ),
        ("def test_a(cluster): sleep(1)", "the name 'sleep' is not defined; import or define it"),
        ("import quorate as q\ndef test_a(): q.PowerOf", "quorate has no name 'PowerOf'; did you"),
    ],
)
def test_a_mistake_in_a_test_is_found_before_anything_is_built(gate, test, words):
    Path("test_own.py").write_text(test)
    gate("--collect-only").refuses(f"test_own.py::test_a: {words}")


PLAIN = """
import pytest
@pytest.fixture
def broken(): return {}["key"]
def test_pass(): pass
def test_typo(): {}["other"]
def test_setup(broken): pass
@pytest.mark.skip(reason="not today")
def test_skip(nothing_of_that_name): pass
"""


def test_real_runs_of_pytest_store_what_the_gate_looks_for(gate, stand_in, monkeypatch, pytester):
    def real_pytest(_, words):
        processes.append(words)
        return Ended(pytester.inline_run(*words, "--assert=plain").ret)

    processes = []
    monkeypatch.setattr("quorate.gate.running.Child", real_pytest)
    monkeypatch.setattr(
        "quorate.pytest_plugin.result_files.packages_digest", lambda *_: stand_in.packages
    )
    Path("test_own.py").write_text(PLAIN)
    done = gate("--repeat=1", "--", "test_own.py")
    assert (done.code, len(processes)) == (Exit.INVALID, 2)
    assert "[test:typo] no valid run after the change: KeyError: 'other'" in done.out
    assert "[test:setup] no valid run after the change: KeyError: 'key'" in done.out
    for side, run in zip(Side, sorted(Path("reports").glob("2*")), strict=True):
        keys = {result.test: result.file.key for result in keyed_results(run)}
        assert (len(keys), keys) == (4, stand_in.gating.result_keys(side, [*keys], ""))
    (run / "junit.xml").unlink()  # as after a kill
    assert verdicts(run)["test_own.py::test_pass"].verdict is Verdict.PASS
    assert skipped([run]) == {"test_own.py::test_skip": "not today"}


def test_several_labs_test_both_sides_and_become_fewer_under_load(gate, stand_in, monkeypatch):
    monkeypatch.setattr("quorate.gate.labs.resources_of_this_machine", lambda: Resources(8, 65536))
    slow = Judgement(verdict=Verdict.INVALID, doubts=(Doubt(rule="load.slow", value=3.0),))
    stand_in.before, stand_in.after = {CUT: [LATE]}, {CUT: [LATE], "three_seconds": [slow, PASSED]}
    done = gate("--test-anyway")
    assert (done.code, "4 labs run side by side, because" in done.out) == (Exit.OK, True), done.out
    labs = {(side, word) for side, _, words in stand_in.runs for word in words if "-lab=" in word}
    assert labs == {
        ("changed", "--quorate-lab=default-changed"),
        ("unchanged", "--quorate-lab=default"),
    }
    assert "--numprocesses=4" in stand_in.runs[0][2]
    assert sorted(stand_in.sides) == ["changed", "changed", "unchanged"]

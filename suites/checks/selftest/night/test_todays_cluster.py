"""Several nights in a project. Its tests read the plan, so pytest is real and no lab starts."""

import re
from datetime import datetime
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.night import running
from quorate.night.history import History
from quorate.plan.load import load
from quorate.runs.night import all_runs, night_of

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import request_in

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = {"shop": 8, "mail": 4}
TESTS = """
import pathlib

def test_sticks(timeline, plan):
    assert plan.pacemaker.resource_stickiness

def test_weather(timeline):
    assert not pathlib.Path("storm").exists()

def test_other(timeline): ...
"""
STICKS_NOT = ("crm.txt", "stickiness=200", "stickiness=0")


@pytest.fixture
def night(pytester, quorate, monkeypatch, capsys):
    """Runs a night of the project's tests."""

    def run_here(_, words, **__):
        status = pytester.inline_run(*words, "--assert=plain").ret
        capsys.readouterr()
        return status

    monkeypatch.setattr(running, "run_module", run_here)
    monkeypatch.setenv("QUORATE_LAB_DIR", str(pytester.path / "labs"))
    Path("test_own.py").write_text(TESTS)
    Path("plan.yml").write_text("version: 1\n")
    project("plan.yml")
    return lambda *words: quorate("night", "--tests", "test_own.py", *words)


def project(plan, *lines):
    Path("pytest.ini").write_text(
        "\n".join(["[pytest]", f"addopts = --quorate-plan={plan}", *lines])
    )


def line(done, title):
    return next(one for one in done.out.splitlines() if one.startswith(title))


def accepted_reds():
    return History(Path("reports").resolve(), datetime.now().astimezone()).accepted_reds


def test_the_summary_names_an_edit_of_the_files_and_blames_it(night):
    project("twin", "quorate_files = cluster")
    company(Path("cluster"), VMS)
    assert night().code == Exit.OK
    company(Path("cluster"), VMS, STICKS_NOT)
    Path("storm").touch()
    done = night()
    assert done.code == Exit.FAILED
    assert "settings: rsc_defaults resource-stickiness" in line(done, "Changed since the last good")
    red = line(done, "Newly red")
    assert re.search(r"test_sticks \([^)]*; since these changes\)", red)
    assert re.search(r"test_weather \(.*; also on the last good cluster\)", red)
    assert "rsc_defaults resource-stickiness" in Path("reports/history.html").read_text()
    assert not night_of(Path("reports/latest")).proves
    assert load(Path("twin")).pacemaker.resource_stickiness == 0


def test_the_last_good_cluster_stays_while_a_test_is_red(night):
    night()
    first = line(night("--set=pacemaker.resource_stickiness=0", "--keep=1"), "Changed since")
    runs = len(all_runs(Path("reports")))
    done = night("--set=pacemaker.resource_stickiness=0", "--keep=9")
    assert line(done, "Changed since") == first
    assert first.endswith("settings: pacemaker.resource_stickiness: 200 -> 0")
    assert "since these changes" in line(done, "Still red")
    assert len(all_runs(Path("reports"))) == runs + 1
    assert line(night("--keep=1"), "Changed since").endswith(": nothing")
    assert len([*Path("reports/clusters").iterdir()]) == 1


def test_an_existing_cluster_gets_no_second_run_and_no_word_on_changes(night, monkeypatch):
    monkeypatch.setattr("quorate.gate.collecting.Collecting.is_here", False)
    night()
    done = night("--set=pacemaker.resource_stickiness=0")
    assert "last good" not in done.out
    assert (done.code, len(all_runs(Path("reports")))) == (Exit.FAILED, 2)


def test_an_accepted_night_is_the_last_good_one(night, quorate):
    assert "Changed since" not in night("--set=pacemaker.resource_stickiness=0").out
    quorate("accept", "reports/latest", "--reason", "known")
    assert line(night(), "Changed since").endswith("pacemaker.resource_stickiness: 0 -> 200")


def test_files_that_give_no_twin_get_no_pass_and_frozen_reads_none(night):
    project("twin", "quorate_files = cluster")
    company(Path("cluster"), VMS)
    night()
    Path("cluster/crm.txt").unlink()
    done = night()
    assert done.code == Exit.INVALID
    assert re.match(r"Incomplete: 3 passed.*; tested the last cluster: today's files", done.out)
    assert "no twin of " in line(done, "Problems")
    assert night("--frozen").code == Exit.OK


def test_a_first_night_without_an_answer_has_nothing_to_test(night):
    project("twin", "quorate_nodes = east", "quorate_ssh = sh -c 'echo no route >&2; exit 255'")
    night().refuses("there is no twin to test yet: east", Exit.LAB)


@pytest.mark.parametrize(
    ("plan", "more", "why"),
    [("plan.yml", "", "write --quorate-plan=twin"), ("twin", "quorate_files = a", "not both")],
)
def test_a_wrong_project_is_refused(night, plan, more, why):
    project(plan, "quorate_nodes = east", "quorate_ssh = false", more)
    night().refuses(why)


def test_tests_that_wait_their_turn_do_not_spoil_a_night_but_a_red_one_does(night, monkeypatch):
    monkeypatch.setattr("quorate.build.estimate.LOOK_S", 40)
    first, _, third = (night("--minutes=1") for _ in range(3))
    assert (first.code, third.code) == (Exit.OK, Exit.OK)
    assert first.out.startswith("Passed: 1 passed, 0 failed, 0 invalid, 0 not run, 2 waiting")
    assert line(first, "Waiting").endswith("2; 2 without a result yet, 2 test functions never run")
    assert line(third, "Waiting").endswith("turn: 2; the oldest result is less than a day old")
    Path("storm").touch()
    night("--set=pacemaker.resource_stickiness=0")
    Path("storm").unlink()
    done = night("--minutes=1")
    assert done.code == Exit.FAILED
    assert line(done, "Not run") == "Not run: test_weather; 1 red when last run"


def test_a_night_that_is_quicker_than_its_estimate_takes_further_tests(night, monkeypatch):
    monkeypatch.setattr("quorate.build.estimate.LOOK_S", 200)
    assert night("--minutes=6").out.startswith("Passed: 3 passed")
    assert len(all_runs(Path("reports"))) == 3


def test_a_list_of_tests_needs_the_twin(night):
    project("twin", "quorate_files = cluster")
    night("--collect-only").refuses("there is no twin yet")
    assert not Path("twin").exists()


def test_a_red_test_that_breaks_more_is_newly_red_and_blamed(night, quorate):
    Path("test_own.py").write_text(
        "def test_it(timeline, plan):\n"
        "    assert plan.pacemaker.resource_stickiness, 'it fails back'\n"
        "    raise AssertionError('it is slow')\n"
    )
    night()
    quorate("accept", "reports/latest", "--reason", "known")
    assert "also on the last good" in line(night("--set=corosync.token_ms=4000"), "Still red")
    assert accepted_reds() == ["test_own.py::test_it"]
    done = night("--set=pacemaker.resource_stickiness=0")
    assert re.search("it fails back.*; since these changes", line(done, "Newly red"))
    assert accepted_reds() == []


def test_a_new_red_runs_on_the_last_good_cluster_before_an_old_one(night, quorate):
    """The time may be enough for one of them only."""
    Path("test_own.py").write_text(
        "def test_a(timeline): raise AssertionError('old')\n"
        "def test_b(timeline, plan): assert plan.pacemaker.resource_stickiness\n"
        "def test_c(timeline): ...\n"
    )
    night()
    quorate("accept", "reports/latest", "--reason", "known")
    assert "not the last good night" in night("--set=corosync.token_ms=4000", "-k", "test_c").out
    quorate("accept", "reports/latest", "--reason", "known")
    night("--set=pacemaker.resource_stickiness=0")
    [there] = [run / "junit.xml" for run in all_runs(Path("reports")) if night_of(run).proves]
    assert re.findall(r' name="(test_.)"', there.read_text()) == ["test_b", "test_a"]


def test_minutes_are_spent_only_on_repeats_of_a_test_that_had_passed(night, monkeypatch):
    night("--minutes=60", "-k", "sticks")
    asked = []
    monkeypatch.setattr(
        running, "run_module", lambda _, words, **__: asked.append(request_in(words)) or 0
    )
    for more in (["--minutes=60"], ["--minutes=60", "--confirm=1"], []):
        night(*more)
    once = [sorted(test.split("::")[1] for test in run.once) for run in asked]
    assert once == [["test_other", "test_weather"], [], []]


def test_the_summary_names_a_red_test_before_those_that_its_fault_has_served(night):
    Path("test_own.py").write_text(
        "def test_a(timeline, request):\n"
        "    request.node.user_properties.append(('judged_in', 'test_b'))\n"
        "    raise AssertionError('the same')\n"
        "def test_b(timeline): raise AssertionError('late')\n"
    )
    assert re.match(
        r"Red: test_b \(.*late\), test_a \(the same fault as test_b", line(night(), "Red")
    )

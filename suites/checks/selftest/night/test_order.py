"""What a night runs first, and that each test gets its turn."""

import re
from pathlib import Path

import pytest
from quorate.gate.choice import Candidate
from quorate.gate.concerns import Concern, Concerns
from quorate.night.order import fitting, in_order

pytest_plugins = ["pytester"]
NOTHING = Concerns([], [], [])
NIGHTLY = frozenset({"nightly"})
TESTS = [
    *(Candidate(f"other{number}", 10) for number in range(6)),
    Candidate("ring[a]", 10, marks=NIGHTLY),
    Candidate("ring[b]", 10, marks=NIGHTLY),
    Candidate("memory", 10, topics=("memory",)),
    *(Candidate(f"cut[{vm}]", 10, is_core=True, guest=vm, node="east") for vm in "xy"),
    Candidate("suites/smoke/a", 1),
]


def ids(tests):
    return [test.id for test in tests]


def test_a_night_begins_with_smoke_reds_the_core_and_what_has_changed():
    concerns = Concerns([Concern("memory", ["a size"])], [], [])
    judged_s = {"other0": 2, "other1": 1, "ring[a]": 2}
    order = in_order(TESTS, concerns, judged_s=judged_s, reds=["other5"])
    first = ["suites/smoke/a", "other5", "cut[x]", "cut[y]", "memory", "ring[b]"]
    assert ids(order) == [*first, "other2", "other3", "other4", "other1", "other0", "ring[a]"]


def test_accepted_reds_leave_time_for_the_other_tests():
    reds = ["other0", "other1", "other2", "other3"]
    judged_s = dict.fromkeys(reds, 1)
    order = in_order(TESTS, NOTHING, judged_s=judged_s, reds=reds, accepted=reds[1:], seconds=50)
    first = ["suites/smoke/a", "other0", "cut[x]", "cut[y]", "other1", "other4"]
    assert ids(fitting([*order], 50)) == first


def test_one_fault_takes_its_time_once():
    order = [*in_order(TESTS, NOTHING, judged_s={}, reds=[])]
    assert ids(fitting(order, 11)) == ["suites/smoke/a", "cut[x]", "cut[y]"]
    assert ids(fitting(order, 10)) == ["suites/smoke/a"]


def test_each_test_has_its_turn_though_the_core_fills_the_night():
    core = [Candidate(f"core{number}", 10, is_core=True) for number in range(9)]
    judged_s = {}
    for night in range(1, len(core) + len(TESTS)):
        order = in_order([*core, *TESTS], NOTHING, judged_s=judged_s, reds=[], seconds=40)
        judged_s |= dict.fromkeys(ids(fitting([*order], 40)), night)
    assert judged_s.keys() == {*ids([*core, *TESTS])}


@pytest.mark.usefixtures("pytester")
def test_the_list_estimates_the_time_and_the_nights_of_the_reference(quorate, monkeypatch):
    monkeypatch.setenv("QUORATE_LAB_DIR", str(Path("labs").absolute()))
    monkeypatch.setattr("quorate.night.running.run_module", lambda *_, **__: 0)
    done = quorate("night", "--minutes=180", "--collect-only", "--set=clock_rate=0.5")
    assert re.search(r"^core: 2\d tests", done.out, re.MULTILINE)
    assert 170 <= int(re.search(r"tests, about (\d+) minutes", done.out)[1]) <= 180
    assert int(re.search(r"within about (\d+) nights", done.out)[1]) <= 5
    assert not Path("reports").exists()


def test_a_test_that_is_skipped_does_not_wait_for_a_turn():
    tests = [*TESTS, Candidate("qdevice", 1, can_run=False)]
    assert ids(in_order(tests, NOTHING, judged_s={}, reds=[]))[:2] == ["suites/smoke/a", "qdevice"]

"""What a night runs first, and that each test gets its turn."""

import re
from pathlib import Path

import pytest
from quorate.gate.choice import Candidate
from quorate.gate.concerns import Concern, Concerns
from quorate.night.order import Past, fitting, in_order

pytest_plugins = ["pytester"]
NOTHING = Concerns([], [], [])
NIGHTLY, POWER = frozenset({"nightly"}), frozenset({"power"})
DAY_S = 86400
TESTS = [
    *(Candidate(f"other{number}", 10) for number in range(4)),
    *(Candidate(f"disk[{vm}]", 10, guest=vm) for vm in "xyz"),
    Candidate("ring[a]", 10, marks=NIGHTLY),
    Candidate("ring[b]", 10, marks=NIGHTLY),
    Candidate("memory", 10, topics=("memory",)),
    Candidate("move", 10, is_core=True),
    *(Candidate(f"cut[{vm}]", 10, is_core=True, guest=vm, node="east", marks=POWER) for vm in "xy"),
    Candidate("suites/smoke/a", 1),
]
EACH_NIGHT = ["suites/smoke/a", "cut[x]", "cut[y]"]
MEMORY = Concerns([Concern("memory", ["a size"])], [], [])


def ids(tests):
    return [test.id for test in tests]


def all_ran(**days):
    """Return the ages of results: one day, or else the given days."""
    return {test.id: DAY_S * days.get(test.id, 1) for test in TESTS}


def test_after_the_power_cuts_each_function_runs_once_before_any_runs_twice():
    once = ["move", "ring[a]", "other0", "other1", "other2", "other3", "disk[x]", "memory"]
    again = ["disk[y]", "ring[b]", "disk[z]"]
    assert ids(in_order(TESTS, NOTHING, Past())) == [*EACH_NIGHT, *once, *again]


def test_reds_and_what_has_changed_come_before_what_has_never_run():
    order = in_order(TESTS, MEMORY, Past({"other3": DAY_S}, reds=["other3"], on_cluster=["move"]))
    assert ids(order)[:5] == ["suites/smoke/a", "other3", "cut[x]", "cut[y]", "memory"]


def test_the_core_is_repeated_only_when_each_function_has_run_this_week():
    order = in_order(TESTS, NOTHING, Past(all_ran(other2=8, other1=3)))
    assert ids(order)[3:7] == ["other2", "move", "ring[a]", "other1"]


def test_accepted_reds_leave_time_for_the_other_tests():
    reds = ["other0", "other1", "other2", "other3"]
    past = Past(all_ran(memory=2), reds, accepted=reds[1:])
    order = in_order(TESTS, NOTHING, past, seconds=65)
    first = ["suites/smoke/a", "other0", "cut[x]", "cut[y]", "move", "other1", "memory"]
    assert ids(order)[:7] == first


def test_one_fault_takes_its_time_once():
    order = [*in_order(TESTS, NOTHING, Past())]
    assert ids(fitting(order, 11)) == EACH_NIGHT
    assert ids(fitting(order, 10)) == ["suites/smoke/a"]


def test_no_night_repeats_a_function_while_another_has_never_run_and_each_test_has_its_turn():
    tests, age_s, nights = (
        [*(Candidate(f"core{n}", 10, is_core=True) for n in range(8)), *TESTS],
        {},
        [],
    )
    for _ in range(30):
        nights.append(ids(fitting([*in_order(tests, NOTHING, Past(age_s), seconds=51)], 51)))
        age_s = {test: age + DAY_S for test, age in (age_s | dict.fromkeys(nights[-1], 0)).items()}
    functions = [test.partition("[")[0] for night in nights[:4] for test in night[3:]]
    assert sorted(functions) == sorted({test.function for test in tests} - {"cut", EACH_NIGHT[0]})
    assert age_s.keys() == {*ids(tests)}


@pytest.mark.usefixtures("pytester")
def test_the_list_is_one_screen_and_its_minutes_give_a_weekly_turn(quorate, monkeypatch):
    def listed(minutes):
        done = quorate("night", f"--minutes={minutes}", "--collect-only", "--set=clock_rate=0.5")
        assert len(done.out.splitlines()) <= 24
        return done.out, int(re.search(r"It takes (\d+) night", done.out)[1])

    monkeypatch.setenv("QUORATE_LAB_DIR", str(Path("labs").absolute()))
    screen, nights = listed(180)
    assert 170 <= int(re.search(r"in about (\d+) minutes", screen)[1]) <= 180
    assert nights <= 5
    assert listed(int(re.search(r"allow --minutes (\d+)", screen)[1]) + 1)[1] <= 7
    assert not Path("reports").exists()


def test_a_test_that_is_skipped_does_not_wait_for_a_turn():
    tests = [*TESTS, Candidate("qdevice", 1, can_run=False)]
    assert ids(in_order(tests, NOTHING, Past()))[:2] == ["suites/smoke/a", "qdevice"]

"""Which VMs are real in the twin of a gate or a night, and at which clock rate they run."""

import re
from pathlib import Path

import pytest
from quorate.clock.speed import quick_rate
from quorate.plan.load import load
from quorate.plan.sizes import Sizes
from quorate.pytest_plugin.settings import plan_of

from suites.checks.selftest.gate.company import company, twin_of
from suites.checks.selftest.gate.stand_in import STUCK

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = dict.fromkeys(("shop", "mail", "dns", "wiki", "git", "chat"), 4)


def option(stand_in, name):
    given = dict(word.split("=", 1) for word in stand_in.runs[0][2] if "=" in word)
    return given.get(f"--quorate-{name}")


@pytest.fixture
def night(quorate, stand_in):
    """Runs a night, and returns its summary and the plan of its tests."""

    def run(*words):
        stand_in.runs.clear()
        done = quorate("night", "-m", "core", *words)
        return done, load(Path(option(stand_in, "plan") or "twin"))

    ini = Path("pytest.ini")
    ini.write_text(ini.read_text().replace("plan.yml", "twin") + "quorate_files = cluster\n")
    company(Path("cluster"), VMS, node_gib=32)
    return run


def test_each_vm_has_its_turn_and_a_turn_is_no_change(night):
    real = set()
    for _ in range(3):
        done, plan = night("--minutes=180")
        assert done.code == 0, done.out
        assert (len(plan.guests), next(iter(plan.guests))) == (3, "shop")
        assert {vm.prefers for vm in plan.vms} == {"east", "west"}
        assert Sizes(plan).need_mib(plan.nodes["east"]) == 24 * 1024
        assert f"wait their turn: {min({*VMS} - {*plan.guests})}" in done.out
        real |= {*plan.guests}
    assert real == {*VMS}
    assert "): nothing\n" in done.out


def test_a_changed_vm_and_one_with_a_red_test_are_real(night, stand_in):
    night("--minutes=180")
    stand_in.before = {r"its_node_loses_power\[wiki": [STUCK]}
    night("--minutes=180")
    company(Path("cluster"), VMS | {"git": 6}, node_gib=32)
    done, plan = night("--minutes=180")
    assert (done.code, [*plan.guests]) == (1, ["shop", "wiki", "git", "chat"])


def test_the_users_limits_are_tested_with_all_vms(night):
    night("--minutes=180")
    Path("twin/objectives.yml").write_text("kvm: {power_cut: {hit: {reads: {longest_s: 9}}}}")
    assert [*night("--minutes=180")[1].guests] == [*VMS]


def test_pytest_finds_each_test_of_the_night_on_its_twin(night, stand_in, pytester):
    _, plan = night("--minutes=180")
    tests = stand_in.runs[0][1]
    done = stand_in.first_again(pytester.inline_run, "--collect-only", "--assert=plain")
    session = done.getcall("pytest_collection_finish").session
    assert [item.nodeid for item in session.items] == tests
    assert [*plan_of(session.config).guests] == [*plan.guests]


def test_a_night_with_time_for_all_tests_has_all_vms(night):
    assert [*night()[1].guests] == [*VMS]


def test_a_small_twin_has_faster_clocks_but_both_sides_of_a_gate_have_one_rate(quorate, stand_in):
    old, new = (company(Path(f"{n}-vms"), dict([*VMS.items()][:n]), node_gib=32) for n in (3, 4))
    assert [round(quick_rate(load(twin_of(one))), 2) for one in (old, new)] == [0.2, 0.16]
    quorate("gate", new, "--against", old, "--guest", "shop,mail,dns,wiki", "--test-anyway")
    assert not load(
        Path(option(stand_in, "plan")), settings=[option(stand_in, "set")]
    ).twin.is_small


TWENTY = {f"vm{number}": 1 for number in range(20)}
STOPS = "op monitor interval=30s"


def booted(done):
    return re.findall(r"Booted in the twin: (.*?)\. ", done.out)


@pytest.mark.usefixtures("stand_in")
def test_of_twenty_vms_the_gate_makes_only_the_twins_that_it_boots(quorate):
    company(Path("old"), TWENTY, node_gib=64)
    company(Path("new"), TWENTY | {"vm18": 2}, node_gib=64)
    done = quorate("gate", "new", "--against", "old", "--co")
    assert (done.code, booted(done), "Unknown" in done.out) == (0, ["vm1, vm18"], False)
    assert len([*Path("reports/twins").iterdir()]) == 2
    done = quorate("gate", "guests.vm19.memory_mib=2048", "--against", "old", "--co")
    assert (done.code, booted(done)) == (0, ["vm0, vm19"])


@pytest.mark.parametrize(("timeouts", "vms"), [([90] * 6, 2), ([90, 91, 92, 93, 94, 95], 6)])
@pytest.mark.usefixtures("stand_in")
def test_a_booted_vm_stands_only_for_those_that_get_the_same_change(quorate, timeouts, vms):
    edits = (
        ("crm.txt", f"{vm}.xml {STOPS}", f"{vm}.xml op stop timeout={seconds}s {STOPS}")
        for vm, seconds in zip(VMS, timeouts, strict=True)
    )
    company(Path("old"), VMS, node_gib=32)
    company(Path("new"), VMS, *edits, node_gib=32)
    done = quorate("gate", "new", "--against", "old", "--co")
    assert (len(booted(done)[0].split(",")), "Unknown" in done.out) == (vms, False)


def test_vms_that_this_machine_cannot_hold_take_turns_too(night, stand_in, monkeypatch):
    for module in ("gate.vms", "site.twin.make"):
        monkeypatch.setattr(f"quorate.{module}.most_vms", lambda _: 4)
    tested = set()
    for _ in range(2):
        done, plan = night()
        assert (done.code, len(plan.guests)) == (0, 4), done.out
        tested |= {test for run in stand_in.runs for test in run[1] if "loses_power" in test}
    assert any("[git]" in test or "[chat]" in test for test in tested)
    assert [*load(Path("twin")).guests] == [*VMS][:4]
    company(Path("cluster"), VMS | {"chat": 6}, node_gib=32)
    done, plan = night("--minutes=180")
    assert (done.code, "chat" in plan.guests) == (0, True), done.out

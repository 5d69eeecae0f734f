"""One table of cases, through `gate`, `compare` and `night`."""

import json
import re
import shlex
import shutil
from pathlib import Path
from typing import NamedTuple

import pytest
from quorate.judge.judgement import Verdict
from quorate.runs.night import night_of

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import (
    INVALID,
    LOGGED,
    PASSED,
    SKIPPED,
    STUCK,
    Ended,
    judged,
    limit,
    lost,
    outage,
    refused,
    resync,
    store,
    thrashing,
)
from suites.checks.selftest.manual import assert_is_excerpt, sample

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = {"shop": 8, "mail": 4, "dns": 4}
HANDLERS = """common { disk { fencing resource-and-stonith; } handlers {
fence-peer "/usr/lib/drbd/crm-fence-peer.sh";
after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh"; } }
"""
MONITOR = "mail.xml op monitor interval=30s"
STOP = ("crm.txt", MONITOR, f"{MONITOR} op stop interval=0 timeout=300s")
MAINTENANCE = ("crm.txt", "enabled=true", "enabled=true maintenance-mode=true")
ADDRESS = ("crm.txt", "192.0.2.201", "192.0.2.99")
CUT = r"its_node_loses_power\[(shop|wiki)"
FEW = ["--minutes", "1"]
NIGHT = ["--tests", "failover", "--tests", "capacity", "--tests", "exhaustion/test_levels.py"]
NIGHT += ["--tests", "rejoin/test_return.py", "-m", "core or concerns"]


def token(ms):
    return "corosync.conf", "token: 3000", f"token: {ms}"


def files(name, *edits, vms=VMS):
    shutil.rmtree(name, ignore_errors=True)
    return company(Path(name), vms, ("drbd.res", "", HANDLERS), *edits, node_gib=32)


class Case(NamedTuple):
    status: int
    row: str = ""
    """How the name of an open row begins."""
    edits: tuple = (STOP,)
    before: tuple = (PASSED,)
    after: tuple = (PASSED,)
    tests: str = CUT
    vms: dict = VMS
    options: tuple = ()
    at_night: int | None = None
    """A night never passes with a failure that nobody has accepted."""


def both(status, row, before, after, **others):
    sides = (
        [one if hasattr(one, "verdict") else judged(one) for one in s] for s in (before, after)
    )
    return Case(status, row, (STOP,), *sides, **others)


CASES = {
    "a longer stop timeout": Case(0),
    "maintenance mode": Case(1, "forecast:power", (STOP, MAINTENANCE)),
    "a survivor without memory": Case(1, "check:memory-short", vms=VMS | {"dns": 21}),
    "the address of a BMC": Case(10, "part:fence-east:ip", (STOP, ADDRESS)),
    "a handler that the twin replaces": Case(
        10,
        "part:fence-peer",
        (
            ("drbd.res", "crm-fence-peer.sh", "crm-fence-peer.9.sh"),
            ("drbd.res", "after-resync-target", "unfence-peer"),
            ("drbd.res", "crm-unfence-peer.sh", "crm-unfence-peer.9.sh"),
        ),
    ),
    "a file that nobody reads": Case(10, "part:a.conf", (STOP, ("a.conf", "", "kernel.panic=0"))),
    "no stickiness": Case(1, "check:guest-fails-back", (("crm.txt", "ness=200", "ness=0"),)),
    "no time for the deciding tests": Case(10, "test:guest_moves_when_its", options=FEW),
    "a change that removes its test": Case(
        10,
        "test:guest_is_started_again",
        (("crm.txt", MONITOR, f"{MONITOR} on-fail=ignore"),),
        after=[SKIPPED],
        tests="qemu_is_killed",
    ),
    "skipped tests": Case(
        10, "test:", after=[SKIPPED], tests="loses_power|by_a_person", options=("--minutes", "60")
    ),
    "an invalid power cut": Case(10, "test:guest_moves_when_its", after=[INVALID]),
    "an old outage that grows": both(1, "limit.reads:hit", [outage(46)], [outage(130)]),
    "an old outage that stays": both(0, "", [outage(46)], [outage(50, "dns")]),
    "a stall that grows": both(10, "limit.reads", [thrashing(outage(46))], [thrashing(outage(99))]),
    "a stall that is new": both(1, "", [PASSED], [thrashing(outage(99))]),
    "a stall that loses writes": both(1, "I5:", [thrashing(outage(46))], [thrashing(lost(1))]),
    "lost writes that grow": both(1, "I5:", [lost(1)], [lost(500)]),
    "a refusal in each run": both(1, "", [PASSED], [refused("shop")]),
    "a refusal on both sides": both(0, "", [refused("shop")], [refused("dns")]),
    "a new limit in each run": both(1, "", [PASSED], [limit(refused("shop"))]),
    "a new limit in some runs": both(10, "", [PASSED], [limit(refused("shop")), PASSED, PASSED]),
    "a limit on both sides": both(0, "", [limit(refused("shop"))], [limit(refused("shop"))]),
    "an accepted risk": both(0, "", [PASSED], [limit(refused("shop"), Verdict.ACCEPTED)]),
    "a limit that grows": both(1, "", [limit(resync(96))], [limit(resync(300))]),
    "a new error in each run": both(1, "log:", [PASSED], [LOGGED]),
    "a close miss by chance": both(0, "", [resync(69)], [resync(71), resync(68)], at_night=1),
    "a close miss in each run": both(1, "", [resync(69)], [resync(71)]),
    "a new VM with an old weakness": both(
        0,
        "",
        [resync(96)],
        [judged(resync(96), resync(97, "wiki"), vms=[*VMS, "wiki"])],
        vms=VMS | {"wiki": 4},
        tests="its_node_loses_power|returns_after",
    ),
    "a token that widens the limits": Case(1, "limits", (token(20000),)),
}
each_case = pytest.mark.parametrize("case", CASES.values(), ids=CASES)


def open_names(rows):
    return [
        row["name"] for row in rows if row["standing"] != "not worse" and not row["accepted_by"]
    ]


def check(case, status, done, rows):
    assert done.code == status, done.out
    assert any(name.startswith(case.row) for name in open_names(rows)) == bool(status), done.out


@pytest.fixture
def night(quorate, stand_in):  # noqa: ARG001
    ini = Path("pytest.ini")
    ini.write_text(ini.read_text().replace("plan.yml", "twin") + "quorate_files = cluster\n")
    files("cluster")
    return lambda *words: quorate("night", *NIGHT, *words)


def line(done, title):
    return next(one for one in done.out.splitlines() if one.startswith(title))


@each_case
def test_the_gate_and_the_comparison_of_its_runs(quorate, stand_in, case):
    stand_in.before, stand_in.after = {case.tests: case.before}, {case.tests: case.after}
    new, real = files("new", *case.edits, vms=case.vms), ",".join(case.vms)
    done = quorate(
        "gate", new, "--against", files("old"), "--guest", real, "--test-anyway", *case.options
    )
    stored = json.loads(Path("reports/latest/comparison.json").read_text())
    check(case, case.status, done, stored["rows"])
    after = Path("reports/latest").resolve()
    if not stand_in.runs:  # there is nothing to compare
        return
    if (case.before, case.after) == ((PASSED,), (PASSED,)) or case.after == [SKIPPED]:
        before = store({"test_other": PASSED})
    else:
        before, after = (
            store({f"test_cut[shop-repeat{n}]": side[:n][-1] for n in (1, 2, 3)})
            for side in (case.before, case.after)
        )
        case = case._replace(row=case.row.partition(":")[0])
    done = quorate("compare", before, after, "--json")
    check(case, case.status, done, json.loads(done.out)["rows"])


@each_case
def test_the_night(quorate, stand_in, night, case):
    stand_in.before, stand_in.after = {case.tests: case.before}, {case.tests: case.after}
    night()
    quorate("accept", "reports/latest", "--reason", "known")
    stand_in.is_edited = files("cluster", *case.edits, vms=case.vms)
    done, status = night(*case.options), case.at_night or case.status
    has_no_good_night = any(one.is_of("I5") for one in getattr(case.before[0], "broken", ()))
    check(case, status, done, night_of(Path("reports/latest")).model_dump()["rows"])
    subject = {
        0: "(Passed|Accepted): .*; nothing new",
        1: r"Failed: .*; \d+ NEW",
        10: "Incomplete: ",
    }[status]
    assert re.match(subject, done.out)
    if has_no_good_night:
        assert "Nobody can accept a lost write" in done.out
    else:
        assert not line(done, "Changed since").endswith("nothing")


def test_the_gate_reads_its_own_run(quorate, stand_in, monkeypatch):
    def beside_another(*call, **options):
        status = stand_in(*call, **options)
        store(dict.fromkeys(stand_in.runs[-1][1], PASSED))
        return Ended(status)

    monkeypatch.setattr("quorate.gate.running.Child", beside_another)
    stand_in.after = {CUT: [STUCK]}
    assert quorate("gate", "corosync.token_ms=2000").code == 1


def test_limits_stay_until_a_person_accepts_new_ones(quorate, stand_in, night):
    def kept_limits():
        return stand_in.requests[-1].limits_of

    night()
    first = night_of(Path("reports/latest")).cluster
    for ms, status in ((7000, 0), (11000, 1)):  # each step alone is small
        files("cluster", token(ms))
        assert (done := night()).code == status, done.out
        assert first in kept_limits()
    assert quorate(*shlex.split(line(done, "To accept").split("`")[1])[1:]).code == 0
    assert (night().code, kept_limits()) == (0, "")


def test_a_red_that_was_fixed_and_returns_is_new(quorate, stand_in, night):
    stand_in.before = {CUT: [STUCK, STUCK, PASSED, STUCK]}
    assert night().code == 1
    quorate("accept", "reports/latest", "--reason", "known")
    assert "1 failed, 0 invalid, 0 not run; nothing new, the failures are accepted" in night().out
    night()
    assert re.match(r"Failed: .*; 1 NEW", (done := night()).out)
    assert "loses_power[shop]" in line(done, "Newly red")


def test_an_untested_cluster_does_not_become_the_good_one(stand_in, night):
    night()
    stand_in.is_edited, stand_in.after = files("cluster", STOP), {CUT: [INVALID, STUCK]}
    assert night().code == 10
    assert "since these changes" in line(night(), "Newly red")


def test_a_first_night_is_checked_too_and_a_frozen_one_forgets_nothing(night):
    files("cluster", MAINTENANCE, ("crm.txt", "plug=1", "plug=1 password=sesame42"))
    done = night()
    assert "maintenance mode" in line(done, "Worse")
    assert line(done, "The twin's files").endswith("less than a day ago")
    assert (done.code, night("--frozen").code) == (1, 1)
    rows = re.findall(r"\[(\w+:[\w-]+)]", line(done, "Worse"))
    assert night(*(f"--accept={row}" for row in rows)).code == 0
    assert "accepted by" in Path("reports/history.html").read_text()
    assert not [
        one
        for one in Path("reports").rglob("*.*")
        if one.is_file() and b"sesame" in one.read_bytes()
    ]


def test_the_mail_of_the_manual(night):
    night()
    files("cluster", MAINTENANCE)
    texts = sample("night-mail"), re.sub("(?<=maintenance mode, ).*", "…", night().out)
    assert_is_excerpt(*(re.sub(r"\d{4}-\S+ \d\d:\d\d|\d+ passed", "", text) for text in texts))


@pytest.mark.usefixtures("stand_in")
def test_the_gate_of_the_manual(quorate):
    old = company(Path("cluster"), {"erp": 32, "db": 24}, node_gib=64)
    new = company(Path("new"), {"erp": 32, "db": 24, "crm": 16}, node_gib=64)
    assert_is_excerpt(sample("gate-check"), quorate("gate", new, "--against", old).out)


def test_a_night_without_an_edit_has_no_rows(night):
    night()
    assert line(night(), "Changed since").endswith(": nothing")
    assert not night_of(Path("reports/latest")).rows


def test_a_night_says_that_the_files_of_the_last_good_one_are_gone(night):
    night()
    files("cluster", STOP)
    shutil.rmtree("reports/files")
    assert (done := night()).code == 10
    assert "is missing or damaged" in line(done, "Unknown")


def test_a_first_night_without_a_forecast_gets_no_pass(night, monkeypatch):
    monkeypatch.setattr("quorate.site.check.check.forecasts", lambda *_: [])
    assert (done := night()).code == 10
    assert "[check:incomplete]" in line(done, "Unknown")


def test_a_narrowed_night_does_not_stand_for_the_power_cuts(night):
    assert night("-k", "by_a_person").code == 0
    assert (done := night(*FEW)).code == 10
    assert "loses_power" in line(done, "Unknown")


@pytest.mark.parametrize(
    ("unit", "weights", "status"),
    [("pacemaker", [100, 100], 0), ("pacemaker", [100, "[not set]"], 10), ("drbd", [9, 9], 10)],
)
def test_a_cpu_weight_is_tested_if_the_twin_has_it(quorate, stand_in, unit, weights, status):
    def shown(*each):
        for node, weight in zip(("east", "west"), each, strict=True):
            yield f"systemctl_show_{node}.txt", "", f"Id={unit}.service\nCPUWeight={weight}\n"

    old = files("old", *shown("[not set]", "[not set]"))
    done = quorate("gate", files("new", *shown(*weights)), "--against", old)
    assert done.code == status, done.out
    assert (f"[part:{unit}:CPUWeight]" in done.out) == bool(status)
    assert ("processors" in str(stand_in.runs)) == (not status)


@pytest.mark.usefixtures("stand_in")
def test_the_weight_of_another_service_does_not_pass_beside_a_tested_change(quorate):
    old, new = (("systemctl_show.txt", "", f"Id=libvirtd.service\nCPUWeight={n}") for n in (99, 1))
    done = quorate("gate", files("new", STOP, new), "--against", files("old", old))
    assert (done.code, "[part:systemctl_show.txt]" in done.out) == (10, True)

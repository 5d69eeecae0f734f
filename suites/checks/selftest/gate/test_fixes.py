"""The gate for a folder of `quorate check --fixes`. The lab is left out."""

import json
import re
import shutil
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from types import SimpleNamespace

import pytest
from lxml import html
from quorate.errors import Exit
from quorate.gate.fix_tests import STEPS
from quorate.gate.gating import Gating
from quorate.site.fixes import folder
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import (
    INVALID,
    PASSED,
    STUCK,
    judged,
    limit,
    outage,
    request_in,
)

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = {"shop": 8, "mail": 4, "dns": 4}
REFUSED = "fencing_is_tried_again_until_the_device_accepts_it"
LATE = [judged(outage(90))]
RISK = "- rule: fence-device-shares-power\n  reason: switched sockets come in May\n  by: Ann\n"


@contextmanager
def lab_that_takes_its_time(stand_in):
    """Let the gate's clock advance by the estimate of each test that has run, and of each build."""

    def spent_s():
        tests_s = sum(
            request.seconds[test]
            for request, (_, tests, _) in zip(stand_in.requests, stand_in.runs, strict=True)
            for test in tests
        )
        return tests_s + 210 * len({*stand_in.sides})

    with pytest.MonkeyPatch.context() as patch:
        for module in ("gate", "running"):
            patch.setattr(f"quorate.gate.{module}.time", SimpleNamespace(monotonic=spent_s))
        yield


@pytest.fixture
def gate(quorate, request):
    """Writes the fixes of a cluster, and returns a call of their gate."""
    request.getfixturevalue("stand_in")
    company(Path("cluster"), VMS, *[("crm.txt", "fence_apc", "fence_ipmilan")] * 2, node_gib=32)
    quorate("check", "cluster", "--fixes", "new", "--choose", "all")
    return lambda *words: quorate("gate", "new", "--against", "cluster", *words)


def stored():
    return json.loads(Path("reports/latest/comparison.json").read_text())


def test_each_fix_has_its_proof_and_the_page_has_the_whole_story(gate, stand_in):
    Path("accepted-risks.yml").write_text(RISK)
    stand_in.before, stand_in.blames = {REFUSED: LATE}, {REFUSED: ["fencing-gives-up"]}
    done = gate()
    assert (done.code, "Unknown" in done.out) == (Exit.OK, False), done.out
    assert f"fencing-gives-up: {REFUSED}[shop]: turned green" in done.out
    on_old_twin = [tests for side, tests, _ in stand_in.runs if side == "unchanged"]
    assert stand_in.sides == sorted(stand_in.sides)
    assert on_old_twin[0] == [STEPS]
    assert done.out.index("The change passes the gate. Its page") < done.out.index("Fixes:")
    proofs = {one["rule"]: one for one in stored()["proofs"]}
    assert {fix.rule for fix in folder.read(Path("new")).fixes} <= {*proofs}
    assert "returns_at_once" in proofs["fenced-node-returns-early"]["test"]
    assert proofs["fenced-node-returns-early"]["result"] == "passes, also without the fix"
    page = " ".join(html.parse("reports/latest/comparison.html").getroot().text_content().split())
    assert "Findings: 1 fixed and proved by a test, " in page
    for words in ("Repeat a fencing until", "in May", "Ann", "Approved by"):
        assert words in page


@pytest.mark.parametrize(
    ("before", "after", "status", "words"),
    [
        ({REFUSED: LATE}, {REFUSED: LATE}, Exit.INVALID, "[fix:fencing-gives-up]"),
        ({"written_steps": [STUCK]}, {}, Exit.FAILED, "[steps] the written steps fail"),
        ({"written_steps": [INVALID]}, {}, Exit.INVALID, "[steps] the test of the written steps"),
    ],
)
def test_a_fix_that_does_not_help_or_a_step_that_fails_is_no_pass(
    gate, stand_in, before, after, status, words
):
    stand_in.before, stand_in.after = before, after
    done = gate()
    assert (done.code, words in done.out, "turned green" in done.out) == (status, True, False)


@pytest.mark.parametrize(
    ("before", "blamed", "result"),
    [
        (LATE, ["resync-slow", "fencing-gives-up"], "turned green"),
        (LATE, ["resync-slow"], "passes; without the fixes, it failed for resync-slow"),
        (LATE, ["fencing-gives-up-too"], "passes; without the fixes, it failed for fencing-gives"),
        (LATE, [], "passes; without the fixes, it failed for another cause"),
        ([limit(outage(90))], [], "passes; without the fixes, it only met a limit"),
    ],
)
def test_only_a_failure_for_its_own_rule_proves_a_fix(gate, stand_in, before, blamed, result):
    stand_in.before, stand_in.blames = {REFUSED: before}, {REFUSED: blamed}
    assert f"fencing-gives-up: {REFUSED}[shop]: {result}" in gate().out


@pytest.mark.parametrize(
    ("before", "after", "status", "result"),
    [
        (LATE, [PASSED, *LATE], Exit.INVALID, "still fails, in 1 of 2 runs"),
        (LATE, [PASSED], Exit.OK, "turned green"),
        ([PASSED, PASSED, *LATE], [PASSED], Exit.OK, "turned green"),
    ],
)
def test_the_fix_of_a_race_needs_three_runs(gate, stand_in, before, after, status, result):
    race = "returns_at_once"
    stand_in.before, stand_in.after = {race: before}, {race: after}
    stand_in.blames = {race: ["fenced-node-returns-early"]}
    done = gate()
    assert (done.code, f"{race}[shop]: {result}" in done.out) == (status, True), done.out
    runs = [side for side, tests, _ in stand_in.runs for test in tests if race in test]
    assert runs.count("changed") == (2 if status else 3)


def test_a_fix_whose_test_still_fails_is_not_counted_as_fixed(gate, stand_in):
    stand_in.before = stand_in.after = {REFUSED: LATE}
    gate()
    headline = html.parse("reports/latest/comparison.html").findtext(".//h1")
    assert "1 not fixed, since the test fails" in headline
    assert "proved by" not in headline


def test_after_an_interrupt_the_listing_says_which_side_is_left(gate, stand_in, monkeypatch):
    monkeypatch.setattr("os._exit", sys.exit)
    stand_in.results_left = 1
    assert "passes; it has not run without the fix yet" in gate().out
    assert " min, only without the change; the fix of " in gate("--co").out


def test_a_named_test_proves_the_fixes_that_it_can(gate, stand_in):
    stand_in.before, stand_in.blames = {REFUSED: LATE}, {REFUSED: ["fencing-gives-up"]}
    out = gate("--repeat=1", "--", "fencing", "-k", REFUSED).out
    assert f"fencing-gives-up: {REFUSED}[shop]: turned green" in out
    assert "only checked: its test is not among those that you have named" in out


def test_minutes_buy_whole_pairs_and_the_advice_buys_the_rest(gate, stand_in):
    listed = gate("--co", "--minutes=25").out
    assert 20 <= int(re.search(r"tests? in about (\d+) minutes", listed)[1]) <= 25
    assert "    no time; the fix of " in listed
    with lab_that_takes_its_time(stand_in):
        done = gate("--minutes=25")
        ran = {side: set() for side in ("changed", "unchanged")}
        for side, tests, _ in stand_in.runs:
            ran[side] |= {*tests}
        proofs = {test for test in ran["changed"] if "loses_power" not in test}
        assert (done.code, "--accept" in done.out) == (Exit.INVALID, False)
        assert {STEPS, *proofs} <= ran["unchanged"]
        needed = re.search(r"same command with --minutes (\d+)", done.out)[1]
        done = gate("--minutes", needed)
        assert done.code == Exit.OK, done.out


def test_an_edit_by_hand_beside_the_fixes_is_a_part_as_ever(gate):
    file = Path("new/crm.txt")
    file.write_text(file.read_text().replace("192.0.2.201", "192.0.2.209"))
    out = gate("--co").out
    assert out.count("[part:") == 1
    assert "[part:fence-east:ip]" in out


def test_pytest_finds_the_test_of_the_steps_and_their_folder_has_each_kind_of_edit(
    gate, stand_in, monkeypatch, pytester
):
    seen = []

    def with_steps(module, words, **options):
        if STEPS in request_in(words).chosen:
            fixes = request_in(words).fixes
            done = pytester.inline_run(*words, "--collect-only", "--assert=plain")
            [first, *_] = done.getcall("pytest_collection_finish").session.items
            seen.extend((first.nodeid, *folder.read(Path(fixes)).fixes))
            subprocess.run([f"{fixes}/fixes/quorate-edit", "-h"], check=True, capture_output=True)
        return stand_in.child(module, words, **options)

    monkeypatch.setattr("quorate.gate.running.Child", with_steps)
    gate()
    test, *fixes = seen
    edits = [edit for fix in fixes for edit in fix.edits]
    assert test == STEPS
    assert {"property", "drbd", "file"} <= {edit.kind for edit in edits}
    assert {node for edit in edits for node in edit.nodes} == {"east", "west"}


@pytest.mark.usefixtures("stand_in")
def test_each_row_of_the_table_names_fixes_and_a_test():
    ids = [test.id for test in Gating([], "corosync.token_ms=2000", None).candidates()]
    assert STEPS not in ids
    patterns = {rule.proved_by for rule in RULES.values()}
    assert [
        pattern for pattern in patterns if not any(re.search(pattern, one) for one in ids)
    ] == []


@pytest.mark.parametrize(
    ("more", "unknown"),
    [
        ("", 0),
        ("ExecStartPost=/bin/true\n", 1),
        ("ExecStartPre=/usr/bin/udevadm wait --timeout=900 /dev/kvm\n", 1),
    ],
)
def test_fixes_that_were_made_by_hand_are_known_parts_too(gate, more, unknown):
    shutil.rmtree("new/fixes")
    [drop_in, *_] = Path("new").rglob("*start-delay.conf")
    drop_in.write_text(drop_in.read_text() + more)
    out = gate("--co").out
    assert "fencing.return: twin.start_delay_s" in out
    assert "fencing-gives-up: the check no longer finds it" in out
    unknown_files = re.findall(r"\[part:\S*(?:\.conf|fence-peer|nodes:\S+)\]", out)
    assert (len(unknown_files), "grep" in out) == (unknown, False)

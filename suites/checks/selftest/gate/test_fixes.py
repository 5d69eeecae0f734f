"""The gate for a folder of `quorate check --fixes`. The lab is left out."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest
from lxml import html
from quorate.errors import Exit
from quorate.gate.fix_tests import STEPS
from quorate.gate.gating import Gating
from quorate.runs import pytest_process
from quorate.runs.statement import Statement
from quorate.site.fixes import folder
from quorate.site.rules.catalogue import RULES

from suites.checks.selftest.gate.company import company
from suites.checks.selftest.gate.stand_in import INVALID, STUCK, judged, outage, request_in

pytestmark = pytest.mark.programs
pytest_plugins = ["pytester"]
VMS = {"shop": 8, "mail": 4, "dns": 4}
REFUSED = "fencing_is_tried_again_until_the_device_accepts_it"
LATE = [judged(outage(90))]
RISK = "- rule: fence-device-shares-power\n  reason: switched sockets come in May\n  by: Ann\n"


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
    stand_in.before = {REFUSED: LATE}
    done = gate()
    assert (done.code, "Unknown" in done.out) == (Exit.OK, False), done.out
    assert f"fencing-gives-up: {REFUSED}[shop]: turned green" in done.out
    assert stand_in.sides == ["changed", "unchanged"]
    assert stand_in.runs[1][1][0] == STEPS
    proofs = {one["rule"]: one for one in stored()["proofs"]}
    assert {fix.rule for fix in folder.read(Path("new")).fixes} <= {*proofs}
    assert "returns_at_once" in proofs["fenced-node-returns-early"]["test"]
    assert proofs["fenced-node-returns-early"]["result"] == "passes, also without the fix"
    page = " ".join(html.parse("reports/latest/comparison.html").getroot().text_content().split())
    assert "1 proved by a test that turned green" in page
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
    ("blamed", "result"),
    [
        ("fencing-gives-up", "turned green"),
        ("resync-slow", "passes; without the fixes, it failed for resync-slow"),
        ("one-ring", "passes; without the fixes, it failed for another cause"),
    ],
)
def test_a_failure_for_the_lack_of_another_fix_proves_nothing(
    gate, stand_in, monkeypatch, blamed, result
):
    said = Statement(what="It was late.", fix=f"See `quorate rules {blamed}`.")
    monkeypatch.setattr("quorate.gate.proving.read_statement", lambda _: said)
    stand_in.before = {REFUSED: LATE}
    assert f"fencing-gives-up: {REFUSED}[shop]: {result}" in gate().out


@pytest.mark.parametrize("more", [(), ("--repeat=2",)])
def test_the_minutes_that_the_gate_names_have_time_for_the_old_twin_too(gate, more):
    def listed(*words):
        out = gate("--co", *more, *words).out
        return out, int(re.search(r"(\d+) tests?, about", out)[1])

    out, usual = listed()
    minutes, late = re.search(r"--minutes (\d+) has time for (\d+) more", out).groups()
    assert listed("--minutes", minutes)[1] == usual + int(late)
    allowed = re.search(r"or allow (\d+)", listed("--minutes=1")[0])[1]
    assert "no time for it" not in listed("--minutes", allowed)[0]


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
        if fixes := request_in(words).fixes:
            done = pytester.inline_run(*words, "--collect-only", "--assert=plain")
            [first, *_] = done.getcall("pytest_collection_finish").session.items
            seen.extend((first.nodeid, *folder.read(Path(fixes)).fixes))
            subprocess.run([f"{fixes}/fixes/quorate-edit", "-h"], check=True, capture_output=True)
        return stand_in(module, words, **options)

    monkeypatch.setattr(pytest_process, "run_module", with_steps)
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

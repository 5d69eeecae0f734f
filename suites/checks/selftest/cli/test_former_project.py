"""A project of release 0.9.0 goes on with its twin, its history and its accepted risks.

That release has written the project in three nights. In the first, both tests passed. In the
second, a move took too long, and was accepted. In the third, the power cut failed too. Its
`quorate accept` has written the risks, for the captured record `pacemaker-stays-down`.
"""

import lzma
import tarfile
from pathlib import Path

import pytest
from quorate.errors import Exit
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge_file
from quorate.risks.file import risks_at

from suites.checks.selftest.gate.stand_in import STUCK, judged, outage
from suites.checks.selftest.night.test_three_nights import CUT, MOVE, night

pytest_plugins = ["pytester"]
pytestmark = pytest.mark.programs
CAPTURED = Path(__file__).parents[1] / "captured"


@pytest.fixture(autouse=True)
def _project(pytester, quorate):
    with tarfile.open(CAPTURED / "project-of-0.9.0.tar.xz") as archive:
        archive.extractall(pytester.path)
    assert quorate("init", "--upgrade").code == Exit.OK


def test_plain_pytest_and_the_gate_test_its_twin(pytester, quorate):
    cut = "suites/failover/test_power_cut.py::test_guest_moves_when_its_node_loses_power[mail]"
    items, _ = pytester.inline_genitems("suites/failover/test_power_cut.py")
    assert cut in [item.nodeid for item in items]
    assert "Booted in the twin" in quorate("gate", "corosync.token_ms=2000", "--collect-only").out


def test_the_next_night_renews_its_twin_and_finds_nothing_changed(monkeypatch):
    monkeypatch.setattr("quorate.night.morning.write_report", lambda *_: None)
    plan, answer, mail = night({CUT: STUCK, MOVE: judged(outage(60))})
    assert not plan.night.untested
    assert answer.status == Exit.FAILED
    assert "): nothing\n" in mail
    assert "\nNewly red: none\n" in mail
    assert "\nStill red: test_cut[shop]" in mail


def test_its_accepted_risks_still_cover_their_failure():
    record = Path("timeline.jsonl")
    record.write_bytes(lzma.decompress((CAPTURED / "pacemaker-stays-down.jsonl.xz").read_bytes()))
    assert judge_file(record).verdict is Verdict.FAIL
    assert judge_file(record, risks_at(Path())).verdict is Verdict.ACCEPTED

"""An entry that `quorate accept` writes covers the failure that was seen, and no other."""

import json
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.errors import Exit, Unmet
from quorate.judge.accepted import bounded_value, detail_of
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import ClusterView, Failure, Opened
from quorate.record.rules import conduct, ending, promises
from quorate.record.timeline import Record
from quorate.risks.file import NAME, read_risks
from quorate.risks.risk import Risk

from suites.checks.selftest.doctored import at, edited, honest, logging, with_events
from suites.checks.selftest.gate import stand_in
from suites.checks.selftest.gate.stand_in import store

CUT = "suites/a.py::test_cut[web]"
WARNING = "WARNING: CPU: {} PID: {} at drivers/net/e1000.c:320 e1000_clean+0x{:x}/0x60"
KILLED = "Out of memory: Killed process 812 (qemu-system-x86)"


@pytest.fixture(autouse=True)
def _project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path("pytest.ini").write_text("[pytest]\naddopts = -p quorate.pytest_plugin.plugin\n")


def of_test(record, name="suites.a.py.test_cut[web]"):
    renamed = {"test": name}
    events = record.events
    return Record(e.model_copy(update=renamed) if isinstance(e, Opened) else e for e in events)


def failed_wait(sentence, *missing, waited_s=300, failures=()):
    reason = f"not in {waited_s} s: {sentence}; last seen: something at {waited_s}"
    unmet = Unmet(sentence, missing, waited_s)
    record = with_events(Failure(at_s=at(100), reason=reason, blame="cluster", unmet=unmet))
    if failures:
        record = edited(
            record,
            ClusterView,
            lambda event: {"view": replace(event.view, failures=failures)},
            since_s=30,
            until_s=100,
        )
    return of_test(record)


def logged(*texts):
    return of_test(logging(honest(), "bravo", 40, "kernel", *texts))


def accept(quorate, record):
    judged = judge(record)
    assert judged.verdict is Verdict.FAIL
    assert quorate("accept", store({CUT: judged}), "--reason", "known").code == Exit.OK
    return read_risks(Path(NAME))


def test_another_failed_wait_is_another_finding(quorate):
    risks = accept(quorate, failed_wait("nothing has failed"))
    assert judge(failed_wait("nothing has failed", waited_s=301), risks).verdict == "accepted"

    other = judge(failed_wait("alpha is online"), risks)
    assert other.verdict == "fail"
    assert other.breaches[0].risk == "the accepted risk is another finding: nothing has failed"
    other_fault = of_test(failed_wait("nothing has failed"), "suites.a.py.test_cut[shop]")
    assert judge(other_fault, risks).verdict == "fail"
    repeat = of_test(failed_wait("nothing has failed"), "suites.a.py.test_cut[web-repeat2]")
    assert judge(repeat, risks).verdict == "accepted"


def test_another_log_line_is_another_finding(quorate):
    risks = accept(quorate, logged(WARNING.format(0, 9, 0x4E)))
    assert judge(logged(WARNING.format(1, 1234, 0xA0)), risks).verdict == "accepted"
    assert judge(logged(KILLED), risks).verdict == "fail"
    assert judge(logged(WARNING.format(0, 9, 1).replace("net", "md")), risks).verdict == "fail"


def test_so_is_a_line_beyond_those_that_the_verdict_lists(quorate):
    lines = [WARNING.format(0, 9, 1).replace("net", name) for name in "abcdef"]
    risks = accept(quorate, logged(*lines))
    assert judge(logged(*lines), risks).verdict == "accepted"
    assert judge(logged(*lines[:-1], KILLED), risks).verdict == "fail"


def test_a_stored_entry_without_a_finding_says_what_it_covers():
    wide = Risk(rule="expected", subject="test_cut", reason="known", by="Ann")
    [breach] = judge(failed_wait("alpha is online"), [wide]).breaches
    assert breach.verdict == "accepted"
    assert breach.risk.endswith("so it covers each failed wait or assertion")


def wait_detail(*parts, **more):
    record = failed_wait(*parts, **more)
    [failure] = record.of(Failure)
    return detail_of(record, promises.expected(reason=failure.reason), "expected")


def test_a_wait_differs_by_its_missing_parts_and_by_what_had_failed():
    details = {
        wait_detail("settled", "node1 is online"),
        wait_detail("settled", "node2 is online"),
        wait_detail("nothing has failed", failures=("web_start_0 on alpha",)),
        wait_detail("nothing has failed", failures=("shop_start_0 on alpha",)),
    }
    assert len(details) == 4


def line(text):
    return conduct.line("kernel", machines=["alpha"], text=text)


@pytest.mark.parametrize(
    ("seen", "other"),
    [
        (
            ending.replica("web", node="alpha", states="Outdated"),
            ending.replica("web", node="alpha", states="Diskless"),
        ),
        (
            ending.in_state("web", state="unmanaged", nodes=[]),
            ending.in_state("web", state="failed", nodes=[]),
        ),
        (
            ending.link_down("alpha", host="2", link="0"),
            ending.link_down("alpha", host="2", link="1"),
        ),
        (ending.constraint("a, b"), ending.constraint("a, c")),
        (
            promises.in_phase("web", objective="cut.hit", phase="fencing"),
            promises.in_phase("web", objective="cut.hit", phase="start"),
        ),
        (line("I/O error, dev sda1, sector 5"), line("I/O error, dev sda2, sector 5")),
    ],
)
def test_another_state_is_another_finding(seen, other):
    assert detail_of(honest(), seen, seen.rule) != detail_of(honest(), other, other.rule)


def test_a_bound_limits_a_bystanders_outage_and_all_outages_together():
    assert bounded_value(conduct.no_reads("shop", (10, 70), node="bravo")) == 60
    many = promises.reads("web", None, 50, 45, objective="cut.hit", further=9, further_s=400.0)
    assert bounded_value(many) == 450


def test_a_night_with_500_failures_can_be_accepted(quorate):
    judged = judge(failed_wait("nothing has failed"))
    [breach] = judged.breaches
    results = {}
    for number in range(500):
        renamed = breach.model_copy(update={"subject": f"vm{number},test_cut"})
        results[f"{CUT}{number}"] = judged.model_copy(update={"breaches": (renamed,)})
    run = store(results)
    assert quorate("accept", run, "--reason", "the twin has its defaults").code == Exit.OK
    assert len(read_risks(Path(NAME))) == 500
    assert len(json.loads((run / "accepted.json").read_text())["as_risks"]) == 500


def test_calls_at_the_same_time_lose_no_entry():
    program = (
        "import sys; from pathlib import Path\n"
        "from quorate.risks.file import NAME, Risk, append_risks\n"
        "for number in range(5):\n"
        "    risk = Risk(rule='expected', subject=f'{sys.argv[1]}{number}', reason='r', by='Ann')\n"
        "    append_risks(Path(NAME), [risk])\n"
    )
    calls = [subprocess.Popen([sys.executable, "-c", program, name]) for name in "abc"]
    assert [call.wait() for call in calls] == [0, 0, 0]
    assert len(read_risks(Path(NAME))) == 15


@pytest.mark.parametrize(("bound", "status"), [(100, Exit.OK), (80, Exit.FAILED)])
def test_a_bound_holds_for_the_row_of_a_comparison(quorate, bound, status):
    before, after = (store({CUT: stand_in.judged(stand_in.outage(s))}) for s in (20, 90))
    entry = f"- {{rule: 'worse:cut-web', reason: known, by: Ann, bound: {bound}}}\n"
    Path(NAME).write_text(entry + entry.replace("worse:cut-web", "limit.read"))
    done = quorate("compare", before, after)
    assert done.code == status
    assert ("accepted only up to 80" in done.out) == (status == Exit.FAILED)
    assert "The accepted risk limit.read covers nothing" in done.out

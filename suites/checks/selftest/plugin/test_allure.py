"""What Allure shows of a real power cut: passed, failed and invalid."""

import json
import re
from types import SimpleNamespace

import pytest
from quorate.judge.verdict import judge
from quorate.report.allure import complete, join
from quorate.report.ending import figures
from quorate.report.overview import Overview
from quorate.runs.test_file import Selection, write_selection

from suites.checks.selftest.doctored import changed, honest, unanswered

pytest_plugins = ["pytester"]
CLOCK = SimpleNamespace(now_s=lambda: honest().events[-1].at_s)
"""The record's times count from the boot of the machine that made it, not of this one."""
TESTS = '''
import pytest
from quorate.errors import ClusterError, Invalid
from quorate.judge.verdict import judge
from quorate.pytest_plugin.stash import folder_of
from quorate.record.events import Failure
from quorate.report.failure import state
from quorate.runs.store import write_verdict
from suites.checks.selftest.doctored import at, changed, honest, unanswered, with_events

RECORDS = {
    "passed": honest,
    "failed": lambda: changed(unanswered("web", 0, 150)),
    "invalid": lambda: with_events(Failure(at_s=at(5), reason="no <b>lab</b>", blame="lab")),
}

@pytest.mark.parametrize("case", RECORDS)
def test_guest_moves(timeline, request, case):
    """Given a <guest>, it moves."""
    record, folder = RECORDS[case](), folder_of(request.node)
    timeline.close()
    lines = (event.model_dump_json(by_alias=True) + "\\n" for event in record.events)
    (folder / "timeline.jsonl").write_text("".join(lines))
    (folder / "bravo-journal.txt").write_text("a line of the log")
    write_verdict(folder, judged := judge(record))
    if case == "failed":
        state(judged, record, folder).write(folder)
        raise ClusterError("too slow")
    if case == "invalid":
        raise Invalid("no lab")
'''


def test_a_result_has_steps_figures_cause_and_evidence(pytester, monkeypatch):
    monkeypatch.setattr("quorate.pytest_plugin.reruns.RUNS", 1)
    monkeypatch.setattr("quorate.pytest_plugin.allure_results.lab_time", CLOCK)
    pytester.makepyfile(test_own=TESTS)
    pytester.runpytest_inprocess("-p", "quorate.pytest_plugin.plugin", "-p", "no:cacheprovider")
    folder = pytester.path / "reports/latest/allure"
    results = (json.loads(file.read_text()) for file in folder.glob("*-result.json"))
    found = {result["name"]: result for result in results}
    passed, failed, invalid = (found[f"Guest moves [{c}]"] for c in ("passed", "failed", "invalid"))

    assert [one["status"] for one in (passed, failed, invalid)] == ["passed", "failed", "broken"]
    first, *_, last = passed["descriptionHtml"].strip().splitlines()
    assert "Outage " in first
    assert "(limit " in first
    assert "no write lost" in first
    assert last == "<p>Given a &lt;guest&gt;, it moves.</p>"
    kinds = [step["name"].split()[0] for step in passed["steps"]]
    assert kinds.index("Inject:") < kinds.index("Wait") < kinds.index("Revert:")
    periods = [(step["start"], step["stop"]) for step in passed["steps"]]
    assert periods == sorted(periods)
    assert sum(stop - start for start, stop in periods) == pytest.approx(200_000, rel=0.7)
    attached = {one["name"]: (folder / one["source"]).read_text() for one in passed["attachments"]}
    assert attached["timeline"].startswith("<svg")
    assert attached["bravo-journal.txt"] == "a line of the log"

    assert failed["statusDetails"]["message"].startswith("web ")
    assert "missed" in failed["descriptionHtml"]
    assert "This test is invalid. Repeat" in invalid["descriptionHtml"]
    assert "<table" not in invalid["descriptionHtml"]
    assert invalid["statusDetails"]["message"] == "no <b>lab</b>"
    assert "broken" in [step["status"] for step in invalid["steps"]]
    assert "Quorate=0." in (folder / "environment.properties").read_text()
    assert heading(folder).startswith("Quorate: 3 tests: 1 passed, 1 failed, 1 invalid. The nodes")


def heading(folder):
    return json.loads((folder / "allurerc.json").read_text())["name"]


def test_the_first_page_counts_the_tests_of_all_parts_and_groups_them_by_suite(pytester):
    tests = "def test_a(timeline): ...\ndef test_b(): ...\ndef test_c(timeline): ...\n"
    pytester.makepyfile(**{"own/links/test_it": f"{tests}def test_d(timeline): ..."})
    for chosen in ("test_a or test_b", "test_b or test_c"):
        pytester.runpytest_inprocess("-p", "quorate.pytest_plugin.plugin", "-k", chosen)
    parts, joined = sorted(pytester.path.glob("reports/2*/allure")), pytester.path / "joined"
    for _ in range(2):
        join(iter(parts), joined)
    counts = [re.findall(r"(\d+) (?:other )?tests?", heading(one)) for one in (*parts, joined)]
    assert counts == [["2", "2"], ["2", "2"], ["3", "1"]]
    results = [json.loads(file.read_text()) for file in joined.glob("*-result.json")]
    assert [result["titlePath"] for result in results] == [["links"]] * 4


def test_a_shard_does_not_count_for_all_shards(tmp_path):
    write_selection(tmp_path, Selection(shard="1/4"))
    complete(tmp_path, {}, Overview({"shard-1": tmp_path}))
    assert heading(tmp_path) == "Quorate: report.html says how many tests ran."


def test_a_vm_that_never_came_back_is_still_down():
    first, *_ = figures(judge(changed(unanswered("web", 0, 10_000))))
    assert first.startswith("still down when the test ended, after ")

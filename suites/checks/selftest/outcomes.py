"""Real runs of pytest, whose tests store a real power cut with each kind of outcome."""

import json
import re
from collections import Counter

import pytest
from lxml import etree
from quorate.errors import ClusterError, Invalid
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import Failure
from quorate.record.timeline import line_of
from quorate.report.failure import state
from quorate.report.verdicts import tolerance
from quorate.risks.risk import Risk
from quorate.runs.store import write_verdict

from suites.checks.selftest.doctored import at, changed, honest, unanswered, with_events

TESTS = """
import pytest
from quorate.pytest_plugin.stash import folder_of
from suites.checks.selftest.outcomes import end_with

pytestmark = pytest.mark.power

@pytest.fixture
def ending(case):
    yield
    assert case != "twice"

@pytest.mark.parametrize("case", {cases})
def test_guest_moves(timeline, request, ending, case):
    "Given a VM on `alpha`, when that node loses its power, then the VM moves."
    timeline.close()
    end_with(case, folder_of(request.node))

class TestPlain:
    def test_it(self): ...

def test_unselected(timeline): ...
"""
RUNS = {
    "green": (["passed"], {"passed": 2}),
    "failures": (["web", "shop", "passed"], {"passed": 2, "failed": 2}),
    "others": (
        ["limit", "accepted", "invalid", "skipped", "twice", "again"],
        {"passed": 2, "failed": 1, "invalid": 1, "limit": 1, "accepted": 1, "skipped": 1},
    ),
    "cut-off": (["passed", "again", "cut", "later"], {"passed": 1, "invalid": 2, "not run": 1}),
}
"""The cases of each run, and its counts."""
PREFIXES = {"LIMIT": "limit", "ACCEPTED": "accepted", "NOT RUN": "not run"}


def end_with(case, folder):
    """Store the record and the verdict of a case, and end its test as the plugin would."""
    if case == "skipped":
        pytest.skip("the cluster has one disk")
    is_invalid = case == "invalid" or (case == "again" and not (folder / "invalid-1").exists())
    record = with_events(Failure(at_s=at(5), reason="no lab", blame="lab")) if is_invalid else None
    if case in ("web", "shop", "twice", "limit", "accepted"):
        record = changed(unanswered(case if case == "shop" else "web", 0, 55))
    record = record or honest()
    (folder / "timeline.jsonl").write_bytes(b"".join(map(line_of, record.events)))
    if case == "cut":
        raise KeyboardInterrupt
    write_verdict(folder, judged := _judged(record, case))
    if judged.verdict is Verdict.FAIL:
        state(judged, record, folder).write(folder)
        raise ClusterError("too slow")
    if is_invalid:
        raise Invalid("no lab")
    if reason := tolerance(judged):
        pytest.xfail(reason)


def _judged(record, case):
    judged = judge(record)
    if case == "accepted":
        terms = {"reason": "the shop is closed at night", "by": "the owner"}
        return judge(record, [Risk(rule=one.rule, **terms) for one in judged.breaches])
    if case == "limit":
        known = {"cause": "a-race", "why": "two daemons race", "fix": "Type `crm status`."}
        found = [
            one.model_copy(update={"verdict": Verdict.LIMIT, **known}) for one in judged.breaches
        ]
        return judged.model_copy(
            update={"verdict": Verdict.LIMIT, "broken": (), "breaches": (*found,)}
        )
    return judged


def run_of(pytester, name):
    """Run the tests of one of `RUNS`, and return the folder of that run."""
    pytester.makepyfile(test_own=TESTS.format(cases=RUNS[name][0]))
    words = "-p", "quorate.pytest_plugin.plugin", "-k", "not unselected"
    pytester.inline_run(*words, no_reraise_ctrlc=True)
    return (pytester.path / "reports/latest").resolve()


def counts_in(sentence):
    """Return the counts in a sentence of a page, after a check of their sum."""
    total, _, parts = sentence.partition(": ")
    found = {word: int(number) for number, word in re.findall(r"(\d+) ([a-z ]+)", parts)}
    assert sum(found.values()) == int(total.split()[0])
    return {word: number for word, number in found.items() if number}


def counts_of_junit(run):
    """Return the counts as a CI server finds them, after a check of the stated totals."""
    suite, found = etree.fromstring((run / "junit.xml").read_bytes()).find("testsuite"), Counter()
    for case in suite.iterfind("testcase"):
        assert case.get("name")
        [end] = case.xpath("failure | error | skipped") or [etree.Element("passed")]
        word = {"failure": "failed", "error": "invalid"}.get(end.tag, end.tag)
        found[PREFIXES.get(end.get("message", "").partition(":")[0], word)] += 1
    others = found.total() - found["passed"] - found["failed"] - found["invalid"]
    stated = [int(suite.get(total)) for total in ("tests", "failures", "errors", "skipped")]
    assert stated == [found.total(), found["failed"], found["invalid"], others]
    return dict(found)


def identity_in_allure(result):
    """Return by what Allure 3 joins the attempts of a test. It ignores `historyId`."""
    return result.get("testCaseId") or result["fullName"], str(result.get("parameters"))


def counts_of_allure(run, folder="allure"):
    """Return the counts as Allure finds them: the last result of each test counts."""
    results = [json.loads(file.read_text()) for file in run.glob(f"{folder}/*-result.json")]
    results.sort(key=lambda one: one.get("start", 0))
    found = Counter()
    for one in {identity_in_allure(one): one for one in results}.values():
        prefix = one.get("statusDetails", {}).get("message", "").partition(":")[0]
        found[PREFIXES.get(prefix, one["status"].replace("broken", "invalid"))] += 1
    return dict(found)

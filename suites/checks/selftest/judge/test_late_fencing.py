"""A VM that starts on a node after its fault has ended, and before that node is fenced.

In `moved-to-a-thawed-node`, alpha was frozen for 16 s, and fenced at 37 s. In between, it deleted
the promotion scores of the other nodes, and took wiki from charlie.
"""

import re

from quorate.judge.verdict import judge
from quorate.record.events import FaultInjecting, JournalLine, PowerChange

from suites.checks.selftest.doctored import edited, named

RECORD = "moved-to-a-thawed-node"


def failures(record):
    failing = (breach.finding for breach in judge(record).breaches if breach.verdict == "fail")
    return {(finding.rule, finding.subject, finding.facts.get("node")) for finding in failing}


def test_a_vm_that_is_lost_with_the_fenced_node_has_not_failed_back():
    judged = judge(named(RECORD))
    assert judged.verdict == "limit"
    assert {breach.cause for breach in judged.breaches} == {"attributes-lost-after-a-freeze"}


def test_the_move_to_that_node_fails_without_the_evidence_of_its_cause():
    def erase(line):
        return {"text": ""} if re.search("Removing all charlie attributes", line.text) else {}

    assert ("I11.stopped", "wiki", "charlie") in failures(edited(named(RECORD), JournalLine, erase))


def test_a_fencing_that_the_fault_does_not_allow_excuses_nothing():
    record = edited(named(RECORD), FaultInjecting, lambda _: {"may_be_fenced": ()})
    assert {("I11.stopped", "wiki", "alpha"), ("I12", "wiki", "charlie")} <= failures(record)


def test_a_vm_that_has_ended_before_the_fencing_is_not_excused():
    def delay(change):
        return {"at_s": change.at_s + 5}

    record = edited(named(RECORD), PowerChange, delay, since_s=30, until_s=40)
    assert ("I11.stopped", "wiki", "alpha") in failures(record)

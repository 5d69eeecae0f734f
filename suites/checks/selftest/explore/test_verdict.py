"""A schedule is judged by safety and return, and its verdict says what it left out."""

from quorate.explore.run import SAFETY_AND_RETURN
from quorate.judge.verdict import judge
from quorate.record.events import JournalLine, JudgedInvariants, PowerChange

from suites.checks.selftest.doctored import at, boot_of, with_events


def of_schedule(event):
    return judge(with_events(JudgedInvariants(at_s=at(0), numbers=SAFETY_AND_RETURN), event))


def test_what_is_not_judged_is_not_said_to_hold():
    where = {"at_s": at(30), "node": "bravo", "boot": boot_of("bravo")}
    alarm = JournalLine(**where, who="pacemaker-controld", priority=2, text="crit: no answer")
    assert judge(with_events(alarm)).invariants["I9"] == "broken"

    judged = of_schedule(alarm)

    assert judged.verdict == "pass"
    assert [judged.invariants[number] for number in ("I5", "I9")] == ["held", "not tested"]
    assert any("(I9)" in finding.subject for finding in judged.untested)


def test_safety_is_judged():
    judged = of_schedule(PowerChange(at_s=at(30), node="arbiter", change="stopped"))
    assert judged.invariants["I6"] == "broken"

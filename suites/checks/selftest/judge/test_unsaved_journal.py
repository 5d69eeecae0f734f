"""The only witness of a fencing loses its power before it has saved its journal.

In `second-cut-without-witness`, bravo promoted web at 17.5 s, and lost its power at once. Its
journal ends at 6.7 s, where the fence device of alpha began to wait for 10 s.
"""

from quorate.judge.verdict import judge
from quorate.record.events import JournalRead, PowerChange

from suites.checks.selftest.doctored import edited, named

RECORD = "second-cut-without-witness"


def broken_rules(record):
    judged = judge(record)
    assert judged.verdict == "fail"
    return {finding.rule for finding in judged.broken}


def test_a_takeover_whose_fencing_nobody_has_saved_neither_fails_nor_passes():
    assert judge(named(RECORD)).verdict == "invalid"


def test_it_fails_if_the_journal_goes_on_until_the_power_cut():
    def read_on(reading):
        return {"until_s": reading.until_s + 11} if reading.node == "bravo" else {}

    assert "I3.unconfirmed" in broken_rules(edited(named(RECORD), JournalRead, read_on))


def test_it_fails_if_the_node_had_time_to_save_its_journal():
    def delay(change):
        return {"at_s": change.at_s + 3}

    record = edited(named(RECORD), PowerChange, delay, since_s=17, until_s=18)
    assert "I3.unconfirmed" in broken_rules(record)

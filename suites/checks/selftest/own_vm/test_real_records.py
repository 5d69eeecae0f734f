"""Two real power cuts of a Debian with MariaDB: with its flush at each commit, and without."""

from quorate.judge.allowances import allowed_restart_s
from quorate.judge.objectives import measured
from quorate.judge.verdict import judge
from quorate.record.events import DomainChange

from suites.checks.selftest.doctored import CAPTURED, captured

SOUND = CAPTURED.with_name("own-vm-power-cut.jsonl.xz")
NO_FLUSH = CAPTURED.with_name("own-vm-no-flush.jsonl.xz")


def test_a_database_that_flushes_each_commit_passes():
    judged = judge(captured(SOUND))
    assert (judged.verdict, judged.acknowledged) == ("pass", {"db.mariadb": 52})


def test_only_the_boot_that_was_seen_is_added_to_the_limit():
    record = captured(SOUND)
    [reads] = (one for one in measured(record) if (one.rule, one.subject) == ("limit.reads", "db"))
    [resumed] = (e for e in record.of(DomainChange) if e.detail.startswith("Resumed"))
    boot_s = round(reads.until_s - resumed.at_s, 1)
    assert allowed_restart_s(reads) == boot_s < record.topology.guests["db"].slower_s


def test_a_database_without_that_flush_fails_for_its_lost_writes():
    judged = judge(captured(NO_FLUSH))
    assert judged.verdict == "fail"
    assert [(one.rule, one.value) for one in judged.broken] == [
        ("limit.lost_writes", 48),
        ("I5", None),
    ]

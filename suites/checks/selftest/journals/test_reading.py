"""Every line since the test began is read, by this machine's clock; a hole is named."""

import json

import pytest
from quorate.observe.clock import Clock
from quorate.observe.journals import LOST
from quorate.record.boots import Life
from quorate.record.events import (
    ClockReading,
    Failure,
    FirstBoot,
    JournalLine,
    Kept,
    ObservationEnds,
    PowerChange,
)

from suites.checks.selftest.journals.journal import (
    BEGIN,
    EPOCH_S,
    FIRST,
    MARK,
    READ,
    entry,
    gaps,
    lines,
    observe,
    printed,
    reads,
)
from suites.checks.selftest.records import fault


def test_lines_have_this_machines_time_and_who_wrote_them(journals, lab, timeline):
    entries = [
        entry(11, **MARK),
        entry(12.5, SYSLOG_IDENTIFIER="corosync", PRIORITY="5", MESSAGE="  [QUORUM] Members[2]: 1"),
        entry(13.25, SYSLOG_IDENTIFIER="kernel", PRIORITY="3", MESSAGE="BUG\n\nCall Trace\u2028:"),
    ]
    lab.shell.answer(READ, printed(FIRST, *entries), on="alpha")
    observe(journals)
    assert lines(timeline) == [
        (12.5, "corosync", 5, "  [QUORUM] Members[2]: 1"),
        (13.25, "kernel", 3, "BUG"),
        (13.25, "kernel", 3, "Call Trace"),
        (13.25, "kernel", 3, ":"),
    ]
    assert {line.boot for line in timeline.of(JournalLine)} == {FIRST}
    assert lines(timeline, "bravo") == []
    assert gaps(timeline) == []


def test_the_journal_of_a_node_that_boots_is_read_when_it_answers(journals, lab, timeline, clock):
    journals.start()
    lab.shell.silent.add("alpha")
    clock.after(40, lambda: lab.shell.silent.discard("alpha"))
    assert lab.hypervisor.done == []
    journals.collect()
    assert gaps(timeline) == []
    assert lab.hypervisor.done.count("Enter on alpha") > lab.hypervisor.done.count("Enter on bravo")


@pytest.mark.parametrize(
    ("lost_s", "started_s", "ending", "read"),
    [
        (21, 89, [Kept()], False),
        (30, 89, [Kept()], True),
        (21, 80, [Kept()], True),
        (21, 89, [Failure(reason="no failover", blame="cluster")], True),
    ],
    ids=["cut at once", "fenced later", "up by now", "the test failed"],
)
def test_no_boot_is_awaited_for_a_journal_without_the_fault(
    journals, timeline, clock, monkeypatch, lost_s, started_s, ending, read
):
    journals.start()
    monkeypatch.setattr("quorate.lab_time.now_s", lambda: clock.now_s - 910)
    stopped = PowerChange(at_s=lost_s, node="alpha", change="stopped")
    started = PowerChange(at_s=started_s, node="alpha", change="started")
    for event in (fault(20, "alpha"), stopped, started, *ending, ObservationEnds(at_s=90)):
        timeline.note(event)
    journals.collect()
    assert [node for node, _ in gaps(timeline)] == ([] if read else ["alpha"])


def test_an_unescaped_line_separator_does_not_cut_an_entry(journals, lab, timeline):
    """journalctl prints U+2028 as it is."""
    text = json.dumps("one\u2028two", ensure_ascii=False)
    raw = entry(12, MESSAGE="@").replace('"@"', text)
    lab.shell.answer(READ, printed(FIRST, entry(11, **MARK), raw), on="alpha")
    observe(journals)
    assert [text for _, _, _, text in lines(timeline)] == ["one", "two"]
    assert gaps(timeline) == []


def test_each_clock_is_noted_at_the_beginning_and_in_the_end(journals, timeline):
    observe(journals)
    clocks = [clock for clock in timeline.of(ClockReading) if clock.node == "bravo"]
    assert clocks == [Clock(EPOCH_S, 0.25, 100.0).reading(Life("bravo", FIRST), "journals")] * 2
    assert {clock.node for clock in timeline.of(ClockReading)} == {"alpha", "bravo", "arbiter"}


def test_a_mark_is_written_into_the_kernels_ring_of_each_node_and_to_its_disk(journals, lab):
    journals.start()
    marks = [(node, command) for node, command in lab.shell.asked if "kmsg" in command]
    assert sorted(node for node, _ in marks) == ["alpha", "arbiter", "bravo"]
    assert (
        "; echo 'quorate: trial 3f2a begins' > /dev/kmsg && journalctl --sync || exit\n"
        in marks[0][1]
    )


def test_a_journal_was_read_from_the_mark_to_the_moment_of_reading(journals, timeline):
    observe(journals)
    for node in ("alpha", "bravo", "arbiter"):
        assert reads(timeline, node) == [(FIRST, 11.0, 90.0)]


@pytest.mark.parametrize(
    "entries",
    [
        (),
        (entry(12, SYSLOG_IDENTIFIER="corosync", MESSAGE="goes on"),),
        (entry(11, **(MARK | {"MESSAGE": "trial 3f2b begins"})),),
    ],
    ids=["empty", "rotated", "of another trial"],
)
def test_a_journal_without_the_mark_has_a_hole(journals, lab, timeline, entries):
    lab.shell.answer(READ, printed(FIRST, *entries), on="alpha")
    observe(journals)
    assert gaps(timeline) == [("alpha", LOST)]
    assert reads(timeline) == []
    assert len(reads(timeline, "bravo")) == 1


def test_entries_that_cannot_be_parsed_are_a_hole(journals, lab, timeline):
    entries = (entry(11, **MARK), "{broken", "too", entry(12, MESSAGE="goes on"))
    lab.shell.answer(READ, printed(FIRST, *entries), on="alpha")
    observe(journals)
    [(node, reason)] = gaps(timeline)
    assert node == "alpha"
    assert reason.startswith("2 lines of the journal are damaged: '{broken' (")
    assert [text for _, _, _, text in lines(timeline)] == ["goes on"]
    assert reads(timeline) == []


def test_a_journalctl_that_fails_is_a_hole(journals, lab, timeline):
    lab.shell.answer(READ, printed(FIRST), code=1, stderr="Bad message", on="alpha")
    observe(journals)
    [(node, reason)] = gaps(timeline)
    assert (node, reason.rpartition(": ")[2]) == ("alpha", "Bad message")
    assert reads(timeline) == []


def test_a_mark_that_cannot_be_written_is_a_gap(journals, lab, timeline):
    lab.shell.answer(BEGIN, code=1, stderr="Permission denied", on="alpha")
    journals.start()
    assert [node for node, _ in gaps(timeline)] == ["alpha"]


def test_no_secret_gets_into_the_record(journals, lab, timeline):
    secret = b"\xff0123456789abcdef\xfe"
    (lab.state.keys / "fence.key").write_bytes(secret)
    entries = [
        entry(11, **MARK),
        entry(12, MESSAGE=f"key {secret.hex()}"),
        entry(13, MESSAGE=list(b"key " + secret)),
    ]
    lab.shell.answer(READ, printed(FIRST, *entries), on="alpha")
    observe(journals)
    assert [text for _, _, _, text in lines(timeline)] == ["key [fence.key]"] * 2


def test_the_errors_of_the_kernel_before_the_test_are_noted(journals, lab, timeline):
    logged = [
        "kern  :emerg : RDSEED32 is broken",
        "kern  :warn  : WARNING: CPU: 0 PID: 1 at x",
        "kern  :warn  : Call Trace:",
        "daemon:err   : systemd[1]: not the kernel",
    ]
    lab.shell.answer("^dmesg ", "\n".join(2 * logged), on="alpha")
    journals.start()
    [noted] = timeline.of(FirstBoot)
    assert noted.errors == ("RDSEED32 is broken", "WARNING: CPU: 0 PID: 1 at x")

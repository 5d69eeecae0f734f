"""Limits that real records show, and the same harm without its cause. No fault excuses what lasts.

In `all-apart`, no node had quorum for 56 s. alpha ran web and bravo shop, whose stops hung.
In `stop-waits-behind-another`, hv2 ran files and mail. The stop of mail never began.
"""

import re

import pytest
import quorate as q
from quorate.faults.shared_disk import LostSharedDisk
from quorate.faults.thin_pool import FullThinPool
from quorate.judge.breaches import breach_of
from quorate.judge.verdict import judge
from quorate.record.events import JournalLine, ReplicaChange
from quorate.record.rules import ending
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, edited, logging, named
from suites.checks.selftest.judge.test_known_causes import ALPHA, PLAN, under

HELD, OUTLASTS = "held-writes-block-the-stop", "stop-outlasts-the-lost-quorum"


@pytest.fixture(scope="module")
def apart():
    return judge(named("all-apart"))


def causes_of(judged, rule, record):
    """Return by VM the cause that `record` gives to the real findings of a rule."""
    findings = [breach.finding for breach in judged.breaches if breach.finding.rule == rule]
    return {f.subject.partition("_")[0]: breach_of(record, f).cause for f in findings}


def without_lines(pattern):
    def erase(line):
        return {"text": ""} if re.search(pattern, line.text) else {}

    return edited(named("all-apart"), JournalLine, erase)


def with_web_held(update, **when):
    return edited(named("all-apart"), ReplicaChange, update, guest="web", **when)


def never_held(change):
    return {"states": change.states | {"suspended": "no"}} if "suspended" in change.states else {}


def released_early():
    record = named("all-apart")
    held = next(e for e in record.of(ReplicaChange) if e.states.get("suspended") == "fencing")
    release = {"guest": "web", "node": "alpha", "at_s": held.at_s + 15, **never_held(held)}
    return Record([*record.events, held.model_copy(update=release)])


def test_nodes_that_are_all_apart_meet_two_limits(apart):
    assert apart.verdict == "limit"
    assert {breach.cause for breach in apart.breaches} == {HELD, OUTLASTS}


@pytest.mark.parametrize(
    "doctored",
    [
        lambda: with_web_held(never_held),
        lambda: with_web_held(lambda _: {"node": "bravo"}),
        released_early,
        lambda: without_lines("stop operation for web"),
    ],
    ids=["not held", "held on another node", "held only at first", "only another VM is stopped"],
)
def test_a_vm_may_stay_without_quorum_only_while_its_own_writes_are_held(apart, doctored):
    assert causes_of(apart, "I4.stayed", doctored()) == {"web": "", "shop": HELD}


def test_a_stop_may_wait_behind_one_that_hangs_only_while_both_vms_are_held():
    record = named("stop-waits-behind-another")
    judged = judge(record)
    assert judged.verdict == "limit"
    assert causes_of(judged, "I4.stayed", record)["mail"] == HELD

    def erased(pattern):
        return lambda line: {"text": ""} if re.search(pattern, line.text) else {}

    def delayed(line):
        return {"at_s": line.at_s + 30} if "stop operation" in line.text else {}

    for doctored in (
        edited(record, ReplicaChange, never_held, guest="mail"),
        edited(record, ReplicaChange, never_held, guest="files"),
        edited(record, JournalLine, erased("Stop +p_vm_mail")),
        edited(record, JournalLine, erased("stop operation (for )?p_vm_files")),
        edited(record, JournalLine, delayed),
    ):
        assert causes_of(judged, "I4.stayed", doctored)["mail"] == ""


def test_a_failed_monitor_is_a_limit_only_if_the_stop_of_that_vm_outlasted_the_loss(apart):
    def end_at_once(line):
        return {"at_s": line.at_s - 50} if "Result of stop operation for web" in line.text else {}

    quick = edited(named("all-apart"), JournalLine, end_at_once, until_s=90)
    for record in (quick, without_lines("stop operation for web")):
        assert causes_of(apart, "I8.failure", record) == {"web": "", "shop": OUTLASTS}
    elsewhere = ending.failure("web_monitor_10000 on bravo: Not running")
    assert breach_of(named("all-apart"), elsewhere).verdict == "fail"


FULL = q.FullFilesystem(ALPHA, "/var")
NO_SPACE = "pacemaker-based:  error: Could not write cib.xml: No space left on device"
UNSAVED = " error: Disabling CIB disk writes after failure: process 9 exited 73"


def declared(fault, line=""):
    """Return the record with `fault`, and with the lines that it expects."""
    expected = (error.model_copy(update={"at_s": at(0)}) for error in fault.expects(PLAN))
    return Record([*under(fault, line=line).events, *expected])


def outcome(record):
    judged = judge(record)
    return judged.verdict, [breach.cause for breach in judged.breaches]


@pytest.mark.parametrize(
    ("line", "node", "later", "expected"),
    [
        (NO_SPACE, "alpha", "", ("limit", ["cib-no-longer-saved"])),
        (NO_SPACE, "alpha", " notice: (Re)enabling disk writes", ("pass", [])),
        (NO_SPACE, "bravo", "", ("fail", [""])),
        ("", "alpha", "", ("fail", [""])),
    ],
    ids=["on the full disk", "saved again", "on another node", "for another reason"],
)
def test_a_cib_that_is_no_longer_saved_is_no_pass(line, node, later, expected):
    record = logging(declared(FULL, line), node, 70, "pacemaker-based", UNSAVED)
    record = logging(record, node, 71, "pacemaker-based", later, priority=6)
    assert outcome(record) == expected


@pytest.mark.parametrize(
    ("fault", "text", "is_expected"),
    [
        (FullThinPool, "device-mapper: thin: 253:2: switching pool to out-of-data-space", True),
        (FullThinPool, "device-mapper: thin: 253:2: switching pool to read-only mode", False),
        (FullThinPool, "device-mapper: thin: 253:2: switching pool to fail mode", False),
        (LostSharedDisk, "I/O error, dev vdc, sector 8", True),
        (LostSharedDisk, "EXT4-fs (vda1): Remounting filesystem read-only", False),
        (LostSharedDisk, "EXT4-fs error (device md1): ext4_find_entry", False),
    ],
)
def test_a_fault_of_a_disk_expects_no_harm_that_its_end_does_not_heal(fault, text, is_expected):
    on_node = [e for e in fault(ALPHA).expects(PLAN) if not e.machines or "alpha" in e.machines]
    assert any(re.search(error.pattern, f"kernel: {text}") for error in on_node) is is_expected

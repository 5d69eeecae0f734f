"""An error line is an alarm, known or new. Only an alarm fails the test."""

import json
from pathlib import Path

import pytest
from quorate.changes.change import load_change
from quorate.judge.invariants.log_errors import (
    AS_AT_FIRST,
    known_lines,
    new_lines,
    nothing_unexpected,
)
from quorate.judge.verdict import judge
from quorate.record.events import ExpectedError, FirstBoot
from quorate.record.expected_lines import Alarm
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, boot_of, captured, honest, with_events
from suites.checks.selftest.judge.log_lines import HUNG, SOMEWHERE
from suites.checks.selftest.node_events import line, node_sample
from suites.checks.selftest.records import fault, record, step
from suites.checks.selftest.sentences import texts

APT = "systemd", "apt-daily.service: Failed with result 'exit-code'."
RDSEED = "RDSEED32 is broken. Disabling the corresponding CPUID bit."
ALARMS = {
    "split_brain": "kernel: drbd web/0 drbd1: Split-Brain detected but unresolved, dropping",
    "out_of_sync": "kernel: block drbd1: Online verify found 3 4k block out of sync!",
    "io_error": "kernel: block drbd1: local WRITE IO error sector 2048+8 on dm-0",
    "active_twice": "pacemaker-schedulerd:  error: ocf resource web-ip might be active on 2 nodes",
    "foreign_start": "libvirt-guests.sh: Resuming guest web: done",
    "unsaved_cib": "pacemaker-based:  error: Disabling CIB disk writes after failure",
    "kernel_panic": "kernel: Kernel panic - not syncing: Fatal exception",
    "hung_task": f"kernel: {HUNG}",
    "out_of_memory": "kernel: Out of memory: Killed process 812 (qemu-system-x86)",
    "crashed_daemon": "systemd: corosync.service: Failed with result 'exit-code'.",
    "kernel_bug": "kernel: kernel BUG at fs/ext4/inode.c:2721!",
    "failed_fencing": "pacemaker-fenced:  error: Operation 'reboot' targeting bravo: Timed out",
    "failed_handler": "crm-fence-peer.sh: WARNING DATA INTEGRITY at RISK: could not place it",
    "failed_agent": "pacemaker-controld:  error: Result of stop operation for web on bravo: Error",
    "crit": "pacemaker-based:  crit: Could not write the CIB",
}
BROKEN_CLUSTERS = {
    # From the journals of the lab's nodes.
    **json.loads((Path(__file__).parents[1] / "captured/alarms.json").read_text()),
    "stop-timeout-short": {
        "who": "pacemaker-controld",
        "text": " error: Result of stop operation for web on alpha: Timed out after 4s",
    },
}


def logged(text, at_s=20, node="bravo", **more):
    return line(at_s, node, *text.split(": ", 1), **more)


def of_today(*events):
    first, *rest = record(*events).events
    return Record([first.model_copy(update={"fail_on_new_lines": False}), *rest])


def alarms(*events):
    return [found.facts.get("alarm") for found in nothing_unexpected(of_today(*events))]


@pytest.mark.parametrize("alarm", Alarm)
def test_an_alarm_fails_unless_it_is_expected_by_its_name(alarm):
    others = tuple(other for other in Alarm if other != alarm)
    sign = logged(ALARMS[alarm])
    assert alarms(sign, ExpectedError(at_s=1, pattern=".", alarms=others, why="so")) == [alarm]
    assert alarms(sign, ExpectedError(at_s=1, alarms=(alarm,), why="so")) == []


def test_an_expected_alarm_hides_no_new_line():
    expected = ExpectedError(at_s=1, alarms=(Alarm.CRIT,), why="so")
    assert len([*new_lines(of_today(expected, line(5, "bravo", *APT)))]) == 1


@pytest.mark.parametrize(("at_s", "found"), [(9, 1), (11, 0), (150, 0), (151, 1)])
def test_a_test_may_expect_an_alarm_during_its_faults_alone(at_s, found):
    expected = ExpectedError(at_s=1, alarms=(Alarm.HUNG_TASK,), why="so", during_faults=True)
    hung = logged(ALARMS["hung_task"], at_s)
    assert len(alarms(expected, fault(10, "alpha"), step(30, "lifted"), hung)) == found


def test_a_new_line_is_shown_beside_a_pass():
    judged = judge(with_events(line(at(20), "bravo", *APT, boot=boot_of("bravo"))))
    assert judged.verdict == "pass"
    assert texts(judged.new_lines) == (f"bravo: {': '.join(APT)}",)


def test_a_record_of_an_earlier_release_still_fails_on_it():
    new = line(at(20), "bravo", *APT, boot=boot_of("bravo"))
    assert judge(Record([*captured().events, new])).verdict == "fail"


def test_known_lines_are_counted_by_their_reason():
    judged = judge(honest())
    assert not judged.new_lines
    assert [count for why, count in judged.known_lines.items() if "lost the token" in why] == [2]


def test_an_alarm_about_data_is_not_hidden_behind_others():
    many = [logged(f"ping(ping): ERROR: {'x' * n}", n) for n in range(9)]
    assert alarms(many, logged(ALARMS["split_brain"]))[0] == "split_brain"


@pytest.mark.parametrize("name", BROKEN_CLUSTERS)
def test_the_line_of_a_broken_cluster_fails_a_real_failover(name):
    change = load_change(name)
    alarm = line(at(20), "bravo", **BROKEN_CLUSTERS[name], boot=boot_of("bravo"))
    judged = judge(with_events(alarm))
    [found] = judged.broken
    assert judged.verdict == "fail"
    assert change.of
    assert found.is_of(*change.shows.split())
    assert found.is_about(change.of.pattern)


@pytest.mark.parametrize(
    ("text", "at_s", "known"),
    [(RDSEED, 71, True), (SOMEWHERE, 71, True), (RDSEED, 140, False), (HUNG, 71, False)],
)
def test_a_kernel_may_repeat_at_a_boot_what_it_logged_at_the_first(text, at_s, known):
    boots = line(1, "alpha", "kernel", "hello"), line(70, "alpha", "kernel", "hello", boot="2")
    again = line(at_s, "alpha", "kernel", text, boot="2", priority=0)
    first = FirstBoot(at_s=0, node="alpha", errors=(text,))
    assert known_lines(of_today(boots, again, first)) == ({AS_AT_FIRST: 1} if known else {})
    assert known_lines(of_today(boots, again)) == {}


def test_an_emergency_about_the_cpu_is_no_alarm():
    assert alarms(line(5, "alpha", "kernel", RDSEED, priority=0)) == []


@pytest.mark.parametrize(
    "probe",
    ["vcpu0, guest rIP: 0xffff8107 Unhandled WRMSR(0xc2) = 0xffff", "ignored rdmsr: 0x4e data 0x0"],
)
def test_a_guest_may_probe_any_register(probe):
    tried = line(30, "bravo", "kernel", f"kvm: kvm [1529]: {probe}", priority=3)
    assert known_lines(of_today(node_sample(40, "bravo", runs="web", born_s=25), tried))

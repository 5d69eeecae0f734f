"""A guest that the emulator crashes makes a test invalid. Any other crash fails it."""

from pathlib import Path

import pytest
from quorate.judge.doubts.emulator import crashed_guests
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.record.events import ConsoleLine, DomainChange, Read
from quorate.record.timeline import Record
from quorate.report.failure import state

from suites.checks.selftest.doctored import at, boot_of, honest, running, unanswered

OOPS = (Path(__file__).parents[1] / "captured" / "console-double-fault.txt").read_text()


def console(text=OOPS, machine="bravo-shop"):
    return [ConsoleLine(at_s=at(70), machine=machine, text=line) for line in text.splitlines()]


def crash(*more, accel="tcg"):
    """A power cut, after which shop resets on bravo, and answers again 10 s later."""

    def rebooted(event):
        is_later = isinstance(event, Read) and event.guest == "shop" and event.at_s > at(40)
        return event.model_copy(update={"boot": "next"}) if is_later and event.boot else event

    opened, *events = map(rebooted, map(unanswered("shop", 40, 50), honest().events))
    where = {"node": "bravo", "boot": boot_of("bravo"), "guest": "shop"}
    reset = DomainChange(at_s=at(41), event="reboot", detail="", **where)
    return Record([opened.model_copy(update={"acceleration": accel}), *events, reset, *more])


def test_a_double_fault_at_the_entry_of_a_system_call_is_the_emulators():
    judged = judge(crash(*console()))
    assert judged.verdict is Verdict.INVALID
    assert {one.rule for one in judged.broken} == {"I9.line", "I11.rebooted", "limit.reads"}
    (doubt,) = (one for one in judged.doubts if one.is_of("emulator"))
    assert (doubt.subject, doubt.from_s, doubt.facts) == ("shop", at(41), {"node": "bravo"})


def test_a_double_fault_in_another_place_fails_with_its_panic_as_the_cause(tmp_path):
    record = crash(*console(OOPS.replace("entry_SYSCALL_64+0x0", "virtio_queue_rq+0x1c")))
    found = state(judge(record), record, tmp_path)
    assert judge(record).verdict is Verdict.FAIL
    assert found.cause == 'the kernel of shop panicked: "Fatal exception in interrupt".'


@pytest.mark.parametrize(
    ("lines", "accel"),
    [
        (console(), "kvm"),
        (console(machine="bravo"), "tcg"),
        (console(OOPS.replace("double fault", "general protection fault")), "tcg"),
    ],
    ids=["a real CPU", "a node", "another exception"],
)
def test_no_other_crash_is_the_emulators(lines, accel):
    assert not [*crashed_guests(crash(*lines, accel=accel))]


@pytest.mark.parametrize(
    "other",
    [
        console("Kernel panic - not syncing: OOM", "bravo-web"),
        running("bravo", ["shop", "shop"], 55, 60),
    ],
    ids=["the panic of another guest", "two copies"],
)
def test_a_crash_excuses_nothing_else(other):
    assert judge(crash(*console(), *other)).verdict is Verdict.FAIL

"""A guest that the emulator hangs makes a test invalid. One that the cluster hinders fails it."""

from math import inf
from pathlib import Path

import pytest
from quorate.judge.doubts.emulator import hung_guests
from quorate.judge.judgement import Verdict
from quorate.judge.verdict import judge
from quorate.observe.stuck_boot import boot_state
from quorate.record.events import ConsoleLine, DomainChange, Failure, Kept, Recovered
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import at, honest, running, unacknowledged, unanswered
from suites.checks.selftest.records import record

CAPTURED = Path(__file__).parents[1] / "captured"


def start():
    """The start of web on bravo."""
    starts = (one for one in honest().of(DomainChange) if one.detail == "Started Booted")
    return next(one for one in starts if one.guest == "web")


def seen(name, **other):
    """The state of web from real looks at a guest."""
    state = boot_state(start(), (CAPTURED / f"looks-at-{name}-guest.txt").read_text())
    return state.model_copy(update={"at_s": at(100), **other})


def verdict_with(*more, silent=("web",)):
    """The verdict on a power cut after which these guests never answer."""
    events = [one for one in honest().events if not isinstance(one, Kept | Recovered)]
    for change in (f(guest, 0, inf) for guest in silent for f in (unanswered, unacknowledged)):
        events = [*map(change, events)]
    waited = Failure(at_s=at(100), reason="web answers", blame="cluster", since_s=at(30))
    return judge(Record([*events, waited, *more]))


def test_a_kernel_that_spins_before_its_first_read_is_the_emulators():
    judged = verdict_with(seen("spinning"))
    assert judged.verdict is Verdict.INVALID
    assert [doubt.subject for doubt in judged.doubts if doubt.is_of("emulator")] == ["web"]


@pytest.mark.parametrize(
    "other",
    [
        {"has_read": True},
        {"running": False},
        {"halted": True},
        {"interruptible": True},
        {"cpu_s": 3.0},
        {"addresses": ("000fd0a1",) * 4},
        {"addresses": ("ffffffff81000000", "ffffffff81800000")},
    ],
    ids=["its disk", "paused", "waits", "polls", "starved", "firmware", "goes on"],
)
def test_any_other_guest_that_does_not_boot_fails(other):
    assert verdict_with(seen("spinning", **other)).verdict is Verdict.FAIL


def test_a_guest_that_was_not_seen_to_spin_fails():
    assert verdict_with().verdict is Verdict.FAIL
    assert verdict_with(seen("serving")).verdict is Verdict.FAIL
    assert boot_state(start(), "error: failed to get domain 'web'") is None


def test_a_guest_that_has_panicked_fails():
    panic = ConsoleLine(at_s=at(101), machine="bravo-web", text="Kernel panic - not syncing: OOM")
    assert verdict_with(seen("spinning"), panic).verdict is Verdict.FAIL


@pytest.mark.parametrize(
    ("machine", "text", "count"),
    [
        ("bravo-web", "[ 1.9] Kernel panic - not syncing: VFS: Unable to mount root fs", 0),
        ("bravo-web", "[ 0.0] Linux version 6.1", 1),
        ("bravo-shop", "[ 1.9] Kernel panic - not syncing: OOM", 1),
    ],
)
def test_only_its_own_panic_clears_the_emulator(machine, text, count):
    state, said = seen("spinning"), ConsoleLine(at_s=at(99), machine=machine, text=text)
    found = hung_guests(record(state, said))
    assert [(d.subject, d.from_s, d.until_s, d.value, d.facts) for d in found] == count * [
        ("web", state.started_s, at(100), state.cpu_s, {"node": "bravo"})
    ]


def test_a_hang_excuses_nothing_else():
    hang = seen("spinning")
    assert verdict_with(hang, silent=("web", "shop")).verdict is Verdict.FAIL
    assert verdict_with(hang, *running("bravo", ["web", "web"], 40, 50)).verdict is Verdict.FAIL
    assert verdict_with(seen("spinning", started_s=at(95))).verdict is Verdict.FAIL


def test_a_hang_excuses_no_alarm_on_the_guests_console():
    oops = ConsoleLine(at_s=at(101), machine="bravo-web", text="Oops: invalid opcode: 0000 [#1]")
    assert verdict_with(seen("spinning"), oops).verdict is Verdict.FAIL

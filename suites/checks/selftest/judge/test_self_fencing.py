"""The real record of alpha's loss of the shared disk, and variants that must not pass.

Its watchdog reset it after 8 s, SBD confirmed the fencing after 29 s, and it returned.
"""

import pytest
from quorate.judge.invariants.catalogue import violations
from quorate.judge.verdict import judge
from quorate.record import events as e
from quorate.record.journal_lines import confirmations
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import CAPTURED, captured


@pytest.fixture
def real():
    return captured(CAPTURED.with_name("shared-disk-lost.jsonl.xz"))


def found(real, *, without=(), more=()):
    dropped = {*map(id, without)}
    events = [*(event for event in real.events if id(event) not in dropped), *more]
    return {(one.rule, one.subject) for one in violations(Record(events))}


def later(events, by_s, **changed):
    return [event.model_copy(update={"at_s": event.at_s + by_s, **changed}) for event in events]


def test_it_passes_without_the_invariants_of_replicas(real):
    judged = judge(real)
    assert judged.verdict == "pass"
    assert [judged.invariants[one] for one in ("I1", "I3", "I5", "I6", "I7")] == ["held"] * 5
    assert judged.invariants["I2"] == "does not apply"


def test_a_reset_after_msgwait_makes_the_confirmation_untrue(real):
    reset = real.of(e.PowerChange)
    assert ("I3.untrue", "alpha") in found(real, without=reset, more=later(reset, 25))


def test_a_watchdog_that_fires_without_a_reset_fences_nothing(real):
    _fired, *reset = real.of(e.PowerChange)
    assert ("I3.untrue", "alpha") in found(real, without=reset)


@pytest.mark.parametrize(("reset_after_s", "verdict"), [(None, "fail"), (2, "invalid")])
def test_load_explains_a_late_reset_but_not_a_missing_one(reset_after_s, verdict):
    """The broken cluster sbd-without-watchdog, on a busy machine."""
    record = captured(CAPTURED.with_name("sbd-without-watchdog.jsonl.xz"))
    if reset_after_s:
        at_s = next(confirmations(record))[0].at_s + reset_after_s
        reset = [e.PowerChange(at_s=at_s, node="alpha", change=one) for one in ("reset", "started")]
        record = Record([*record.events, *reset])
    judged = judge(record)
    assert judged.verdict == verdict
    assert "I3.untrue" in [one.rule for one in judged.broken]


@pytest.mark.parametrize(("how", "fails"), [("reboot", False), ("unknown", True)])
def test_the_last_line_of_sbd_is_no_alarm_if_it_reaches_the_journal(real, how, fails):
    line = next(line for line in real.of(e.JournalLine) if "Short IO" in line.text)
    last = later([line], 5, priority=0, text=f"   emerg: do_exit: Rebooting system: {how}")
    notes = real.of(e.ExpectedError)
    assert bool(found(real, without=[n for n in notes if "sbd" in n.pattern], more=last)) is fails


def test_a_reset_does_not_excuse_a_takeover_without_fencing(real):
    lines = [line for line, _ in confirmations(real)]
    assert ("I3.unconfirmed", "web") in found(real, without=lines)


@pytest.mark.parametrize("node", ["alpha", "arbiter"])
def test_no_further_reset_is_allowed(real, node):
    again = later(real.of(e.PowerChange), 5, node=node)
    assert ("I6", node) in {(rule[:2], subject) for rule, subject in found(real, more=again)}


@pytest.mark.parametrize(("console", "fails"), [("alpha-web", False), ("bravo-shop", True)])
def test_io_errors_are_expected_only_on_the_victim(real, console, fails):
    line = e.ConsoleLine(at_s=real.faults[0].at_s + 1, machine=console, text="I/O error, dev vda")
    assert bool(found(real, more=[line])) is fails

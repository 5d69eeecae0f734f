"""How much of a late redundancy the cause `resync-slow` explains."""

import pytest
from quorate.judge.breaches import breach_of, needs_journals
from quorate.judge.explanation import is_explained
from quorate.judge.measures.defaults import keeps_floor, spared_s, stayed_slow, throttled_s
from quorate.record.events import (
    FaultStep,
    JournalLine,
    Recovered,
    ResyncSpedUp,
)
from quorate.record.rules import promises
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import edited
from suites.checks.selftest.judge.slow_nodes import REFERENCE, load
from suites.checks.selftest.judge.test_drbd_defaults import BOTH, plus, twin
from suites.checks.selftest.records import cut, recovered


def resync(from_s=40, until_s=80, risks=(), **settings):
    """The fault is lifted at 30 s. At its lowest rate, the resync of web takes 40 s."""
    real = twin(**settings)
    texts = {
        from_s: "block drbd1: Began resync as SyncSource (will sync 10000 KB [2500 bits set]).",
        until_s: "block drbd1: Resync done",
    }
    kernel = next(line for line in real.of(JournalLine) if line.who == "kernel")
    lines = (kernel.model_copy(update={"at_s": s, "text": text}) for s, text in texts.items())
    fault = cut(10, "alpha")
    lifted = FaultStep(at_s=30, fault=fault.fault, step="lifted")
    opened = real.opened.model_copy(update=REFERENCE | {"at_s": 0, "risks": risks})
    return Record([opened, fault, lifted, *lines, recovered(200)])


def redundant(after_s):
    return promises.redundant("web", None, after_s, 20, objective="cut")


def test_a_resync_keeps_its_lowest_rate_from_half_of_it_to_its_double():
    assert [kib for kib in (124, 125, 500, 501) if keeps_floor(kib, 250)] == [125, 500]


@pytest.mark.parametrize(
    ("from_s", "until_s", "expected_s"),
    [(40, 43.9, 0), (40, 44, 4), (40, 120, 80), (40, 120.1, 0), (20, 60, 30), (15, 29, 0)],
)
def test_a_resync_counts_after_the_fault_if_its_length_fits_its_rate(from_s, until_s, expected_s):
    assert throttled_s(resync(from_s, until_s), "web") == expected_s


def test_only_a_slow_rate_gets_any_seconds():
    record = resync(floor_kib=30720)
    assert (throttled_s(record, "web"), spared_s(record, "web")) == (0, 0)


@pytest.mark.parametrize(
    ("at_s", "volume", "left_kib", "expected_s"),
    [(40, "web", 9000, 26), (39, "web", 9000, 0), (40, "shop", 9000, 0), (40, "web", 250, 0)],
)
def test_only_a_higher_rate_of_this_resync_has_spared_time(at_s, volume, left_kib, expected_s):
    raised = ResyncSpedUp(at_s=at_s, volume=volume, seen_kib=250, left_kib=left_kib)
    record = plus(resync(40, 50), raised)
    assert (spared_s(record, "web"), throttled_s(record, "web")) == (expected_s, 10 + expected_s)


@pytest.mark.parametrize(
    ("left_kib", "after_s", "is_slow"),
    [(9000, 18, False), (9000, 18.5, True), (2500, 10, False), (2500, 10.5, True)],
)
def test_a_higher_rate_halves_the_rest_or_ends_it_in_ten_seconds(left_kib, after_s, is_slow):
    raised = ResyncSpedUp(at_s=50, volume="web", seen_kib=250, left_kib=left_kib)
    assert stayed_slow(plus(resync(40, 50 + after_s), raised), "web") == is_slow


def test_it_explains_no_more_than_the_resync():
    causes = {s: breach_of(resync(), redundant(s)).cause for s in (None, 20, 20.5, 60, 60.5)}
    assert [after_s for after_s, cause in causes.items() if cause] == [20.5, 60]


@pytest.mark.parametrize("risks", [BOTH, ()], ids=["accepted", "not accepted"])
def test_a_slow_machine_or_a_blind_journal_matters_only_if_it_is_accepted(risks):
    record = plus(resync(risks=risks), load(50, 1.5))
    assert [is_explained(record, redundant(s), ()) for s in (70, 70.5)] == [bool(risks), False]
    assert needs_journals(record, redundant(60)) is bool(risks)


def test_a_cluster_that_has_not_recovered_has_no_slow_resync():
    assert breach_of(edited(resync(), Recovered, None), redundant(50)).cause == ""

"""Where the known gaps of a twin begin and end."""

import pytest
from quorate.judge.explanation import explained
from quorate.judge.known_gaps import needs_journals
from quorate.judge.measures.defaults import keeps_floor, spared_s, stayed_slow, throttled_s
from quorate.judge.twin_gaps import resync_gap_s, twin_gap_of
from quorate.record.events import (
    FaultStep,
    JournalLine,
    Recovered,
    RedundancyObjective,
    ResyncSpedUp,
)
from quorate.record.rules import promises
from quorate.record.timeline import Record

from suites.checks.selftest.doctored import edited
from suites.checks.selftest.judge.slow_nodes import REFERENCE, load
from suites.checks.selftest.judge.test_twin_gaps import plus, twin
from suites.checks.selftest.records import cut, recovered


def resync(from_s=40, until_s=80, **settings):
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
    opened = real.opened.model_copy(update=REFERENCE | {"at_s": 0})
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


@pytest.mark.parametrize("settings", [{"is_twin": False}, {"floor_kib": 30720}], ids=str)
def test_only_a_twin_with_a_slow_rate_gets_any_seconds(settings):
    record = resync(**settings)
    assert (throttled_s(record, "web"), spared_s(record, "web")) == (0, 0)
    assert not needs_journals(record, redundant(50))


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


def test_the_gap_covers_no_more_than_the_resync():
    record = resync()
    gaps = {s: twin_gap_of(record, redundant(s)) for s in (None, 20, 20.5, 60, 60.5)}
    assert [after_s for after_s, gap in gaps.items() if gap] == [20.5, 60]
    assert (gaps[60].rule, gaps[60].strict) == ("limit.redundant", False)
    assert needs_journals(record, redundant(60))


def test_a_slow_machine_may_explain_the_rest():
    record = plus(resync(), load(50, 1.5))
    assert [explained(record, redundant(s), ()) for s in (70, 70.5)] == [True, False]


@pytest.mark.parametrize(
    ("name", "guest", "expected_s"), [("cut", "web", 0), ("cut", "shop", 40), ("move", "web", 40)]
)
def test_a_stated_limit_closes_only_its_own_gap(name, guest, expected_s):
    stated = RedundancyObjective(at_s=10, name=name, guest=guest, longest_s=20, stated=True)
    assert resync_gap_s(plus(resync(), stated), redundant(50)) == expected_s


def test_a_cluster_that_has_not_recovered_has_no_slow_resync():
    assert resync_gap_s(edited(resync(), Recovered, None), redundant(50)) == 0

"""What verdict, line, page and gate make of an own VM's replicas. The record is real."""

import pytest
from quorate.compare.outcome import outcome_of
from quorate.judge.invariants.copies import copies_equal
from quorate.judge.verdict import judge
from quorate.record.events import (
    CopiesCompared,
    JournalLine,
    JournalRead,
    RedundancyObjective,
    StoreRead,
    Write,
)
from quorate.record.events.state import OneSided
from quorate.record.finding import Doubt, Finding
from quorate.record.timeline import Record
from quorate.report.ending import brief
from quorate.report.failure import state
from quorate.runs.rows import Standing
from quorate.runs.store import read_verdict

from suites.checks.selftest.doctored import at, edited, honest, logging, outcome, unacknowledged
from suites.checks.selftest.judge.test_drbd_defaults import slow, sped_up, twin
from suites.checks.selftest.node_events import power
from suites.checks.selftest.own_vm.doctored_vm import SHIPPED, own, plus, requiring
from suites.checks.selftest.report.test_page import page_of, store, text
from suites.checks.selftest.runs.test_corrected import store as store_record

NOT_RESYNCED = "fail", {"I7.copies.not_resynced"}


def differing(record=None, **more):
    update = {"differ": {"web": 0, "shop": None}, "harmless": ("web",), **more}
    return edited(record or own(honest()), CopiesCompared, lambda _: update)


def reworded(record, old, new):
    return edited(record, JournalLine, lambda e: {"text": e.text.replace(old, new)})


def unwritten():
    """Return the record of a VM without `write`."""
    events = honest().events
    kept = (e for e in events if not (isinstance(e, Write | StoreRead) and "web" in e.store))
    return own(Record(kept), stores=("shop.redis", "shop.file"))


def test_a_page_that_one_replica_has_missed_fails_with_a_fix(tmp_path):
    record = differing(one_sided={"web": OneSided(pages=2, first=8192, unchanged_on="alpha")})
    judged = judge(record)
    assert (judged.verdict, judged.invariants["I7"], judged.differing) == ("fail", "broken", [])
    found = state(judged, record, tmp_path)
    assert "8 KiB of its disk have changed in only one replica; at byte 8192, alpha" in found.what
    assert "below DRBD" in found.fix


def test_a_difference_that_may_be_a_missed_write_is_no_pass():
    assert outcome(differing()) == ("pass", set())
    judged = judge(differing(harmless=()))
    assert (judged.verdict, [one.rule for one in judged.doubts]) == ("invalid", ["unseen.copies"])


@pytest.mark.parametrize("record", [lambda: own(honest()), unwritten], ids=["writes", "boots"])
@pytest.mark.parametrize(("old", "new"), [("Began resync", ""), ("sync 16384 KB", "sync 0 KB")])
def test_what_it_wrote_without_a_peer_must_be_resynced(record, old, new):
    assert outcome(differing(record())) == ("pass", set())
    assert outcome(differing(reworded(record(), old, new))) == NOT_RESYNCED


def test_a_missing_resync_names_the_node_whose_journal_lacks_it_and_the_time_alone():
    [found] = copies_equal(differing(reworded(own(honest()), "Began resync", "")))
    assert (found.subject, found.facts) == ("web", {"node": "bravo"})
    assert found.witnesses == (("journals bravo",),)
    assert at(0) < found.from_s < at(30) < found.until_s < at(70)


def test_a_vm_that_confirmed_no_write_without_a_peer_needs_no_resync():
    record = differing(reworded(own(honest()), "Began resync", ""))
    assert not [*copies_equal(Record(map(unacknowledged("web", 0, 64), record.events)))]


@pytest.mark.parametrize(("cut_s", "count"), [(-5, 1), (66, 0)])
def test_a_later_power_cut_may_have_taken_the_line_of_the_resync(cut_s, count):
    record = differing(reworded(own(honest()), "Began resync", ""))
    cut = power(at(cut_s), "bravo"), power(at(cut_s + 1), "bravo", "started")
    assert len([*copies_equal(plus(record, *cut))]) == count


def test_equal_replicas_need_no_resync():
    assert outcome(reworded(own(honest()), "Began resync", "")) == ("pass", set())


def test_a_resync_that_an_unread_journal_may_have_blames_no_cluster():
    record = differing(reworded(own(honest()), "Began resync", ""))
    assert judge(record.without(JournalRead)).verdict == "invalid"


@pytest.mark.parametrize(
    ("peer", "expected"), [("arbiter", ("pass", set())), ("alpha", NOT_RESYNCED)]
)
def test_a_tiebreaker_needs_no_resync(peer, expected):
    lost = f"drbd web {peer}: conn( Connected -> TearDown ) "
    assert outcome(logging(differing(), "bravo", 66, "kernel", lost, priority=6)) == expected


def test_its_resync_that_was_sped_up_is_told_as_long_as_it_would_have_taken():
    def resync_s(record):
        untested = judge(own(record.without(RedundancyObjective))).untested
        return next(one.value for one in untested if one.value)

    assert resync_s(sped_up(twin())) > resync_s(slow(twin(), began_s=50)) + 30


def test_the_lines_of_a_pass_name_the_difference_the_restart_and_the_resync(tmp_path):
    record = requiring(differing(), SHIPPED.power_cut.hit, 120)
    record = Record(e for e in record.events if getattr(e, "longest_s", 0) not in (45, 50))
    first, second = brief("test_cut", judge(record), tmp_path)
    assert first.endswith(" s of restart_s), no write lost, replicas differ")
    assert len(first) - len("cut") <= 120
    assert second.startswith("  not tested: why the replicas of web differ (I7)")
    assert second.endswith("the resync of web, which was redundant again after 36 s")


def test_a_resync_with_a_limit_is_tested():
    limit = RedundancyObjective(at_s=at(0), name="cut", guest="web", longest_s=60, stated=True)
    untested = judge(plus(own(honest()), limit)).untested
    assert not any(one.is_of("untested.resync") for one in untested)


def test_the_first_line_has_the_writes_of_the_vm_that_was_hit(tmp_path):
    first, untested = brief("test_cut", judge(unwritten()), tmp_path)
    assert first.endswith(" s (limit 45 s), writes not tested")
    assert untested.startswith("  not tested: writes to web; ")


@pytest.mark.parametrize(("length", "count"), [(110, 1), (111, 2)])
def test_a_long_reason_gets_a_line_of_its_own(tmp_path, length, count):
    judged = judge(Record([honest().opened])).model_copy(
        update={"doubts": (Doubt(rule="lab", facts={"text": "x" * length}),)}
    )
    lines = [*brief("test_cut", judged, tmp_path)]
    assert len(lines) == count
    assert len(lines[0]) - len("cut") <= 120
    assert lines[-1].endswith("x" * length)


def test_a_stored_pass_of_an_earlier_release_with_differing_replicas_is_judged_anew(tmp_path):
    passed = judge(differing()).model_copy(update={"format": 9})
    assert read_verdict(store_record(tmp_path, differing(harmless=()), passed)).verdict == "invalid"


def test_the_first_screen_is_not_green_if_they_differ(tmp_path):
    store(tmp_path, untested=judge(differing()).untested)
    page = page_of(tmp_path)
    assert page.xpath("//header/@class") == ["gap"]
    assert ", but replicas differ" in text(page)
    assert "The replicas of web differ after 1 test" in text(page)
    assert "redundant again after up to 36" in text(page)


@pytest.fixture(scope="module")
def runs():
    equal = judge(own(honest()))
    former = Finding(rule="untested.unobserved", subject="why the replicas of web differ (I7)")
    return {
        "=": equal,
        "d": judge(differing()),
        "8": equal.model_copy(update={"untested": (former,)}),
        "?": equal.model_copy(update={"invariants": {"I7": "not tested"}}),
    }


@pytest.mark.parametrize(
    ("before", "after", "standings"),
    [
        ("===", "ddd", [Standing.WORSE]),
        ("===", "d=d", [Standing.WORSE]),
        ("===", "d===", [Standing.UNKNOWN]),
        ("===", "d=", [Standing.UNKNOWN]),
        ("???", "ddd", [Standing.UNKNOWN]),
        ("=d=", "ddd", []),
        ("888", "ddd", []),
        ("ddd", "===", []),
    ],
)
def test_a_gate_counts_a_new_difference(runs, before, after, standings):
    rows = outcome_of("test_cut", *([runs[key] for key in side] for side in (before, after))).rows
    assert [row.standing for row in rows if row.name == "replicas:cut"] == standings


def test_one_run_with_a_difference_settles_nothing(runs):
    assert not outcome_of("test_cut", [], [runs["d"]], once=True).comparable
    assert outcome_of("test_cut", [runs["="]], [runs["d"]]).rows[0].may_be_chance

"""Every way in which a store can break its promise is named, with the numbers of the writes."""

import pytest
from quorate.judge.doubts.evidence import writes_at_stake
from quorate.judge.measures.write_loss import (
    Losses,
    acknowledged_after,
    guest_of,
    losses,
    stores_read,
    unrecorded_writes,
    writes_to,
)
from quorate.record.events import DomainChange, PowerChange, StoreRead, Write
from quorate.record.events.client import entry
from quorate.record.timeline import Record
from quorate.report.sentences import losses as sentence_of

from suites.checks.selftest.client_events import holding, sample, write
from suites.checks.selftest.node_events import node_sample
from suites.checks.selftest.records import RUN, cut, opened, record
from suites.checks.selftest.sentences import sentences

STORE = "web.redis"
ONE, TWO, THREE, FOUR = (entry(RUN, STORE, number) for number in (1, 2, 3, 4))
WRITES = [write(1, 1), write(2, 2, good=False), write(3, 3)]
FEW = "writes a second were acknowledged before the fault, 0.5 needed"


def shown(what):
    return sentence_of(what.model_dump())


def weak(*events, rules):
    """Return why a lost write might not have been detected in web.redis, by some of the rules."""
    doubts = writes_at_stake(record(*events))
    found = (one for one in doubts if one.subject == STORE and one.is_of(*rules))
    return next((text.removeprefix(f"{STORE}: ") for text in sentences(found)), None)


def lost_of(sent, found):
    return losses(record(sent, StoreRead(at_s=20, store=STORE, found=tuple(found))), STORE)


@pytest.mark.parametrize("found", [[ONE, THREE], [ONE, TWO, THREE]], ids=["away", "there"])
def test_a_write_that_was_not_acknowledged_may_be_there_or_not(found):
    assert lost_of(WRITES, found) == Losses()
    assert shown(lost_of(WRITES, found)) == "no write lost"


@pytest.mark.parametrize(
    ("found", "text"),
    [
        ([ONE], "lost 1 (3)"),
        ([], "lost 2 (1, 3)"),
        ([ONE, ONE, THREE], "duplicated 1 (1)"),
        ([THREE, ONE], "reordered 1 (1)"),
        ([ONE, THREE[:-1]], f"lost 1 (3); torn 1 ({THREE[:-1]})"),
        ([ONE, THREE, FOUR[:-1]], f"torn 1 ({FOUR[:-1]})"),
    ],
)
def test_what_the_store_did_not_preserve_is_named(found, text):
    assert shown(lost_of(WRITES, found)) == text


@pytest.mark.parametrize(
    "stranger",
    [
        entry("trial2", STORE, 3),
        entry(RUN, "shop.redis", 3),
        entry(RUN, "web.file", 3),
        THREE.replace(" 3 ", " 1 "),
        THREE.upper(),
        "",
    ],
    ids=["trial", "guest", "store", "checksum", "changed", "empty"],
)
def test_what_another_trial_or_store_wrote_cannot_pass_for_a_write(stranger):
    assert lost_of(WRITES, [ONE, stranger]) == Losses(lost=(3,), torn=(stranger,))


def cut_at(at_s, node="alpha"):
    """Return the writes and a power cut. web has moved from bravo to alpha, and back afterwards."""
    return [
        node_sample(0.2, "bravo", runs="web shop"),
        node_sample(0.6, "bravo", runs="shop"),
        node_sample(0.8, "alpha", runs="web"),
        *WRITES,
        PowerChange(at_s=at_s, node=node, change="stopped"),
        node_sample(10, "bravo", runs="web shop"),
    ]


def zeroed(text, kept=18):
    return text[:kept].ljust(len(text), "\0")


@pytest.mark.parametrize(
    "found",
    [
        [ONE, zeroed(TWO), THREE],
        [ONE, zeroed(TWO, kept=0), THREE],
        [ONE, zeroed(f"{TWO}\n") + THREE],
        [ONE, THREE, zeroed(f"{TWO}\n")],
    ],
    ids=["its end", "all", "with the next line", "the last line"],
)
def test_only_a_later_power_cut_of_its_host_may_leave_zeros_of_an_unacknowledged_write(found):
    assert lost_of(cut_at(2.5), found) == Losses()
    assert lost_of(cut_at(1.5), found).torn
    assert lost_of(cut_at(2.5, "bravo"), found).torn
    assert lost_of(cut_at(2.5, "arbiter"), found).torn
    assert lost_of(WRITES, found).torn


@pytest.mark.parametrize(
    ("found", "lost", "torn"),
    [
        ([ONE, zeroed(THREE, kept=-1)], (3,), 1),
        ([ONE, zeroed(THREE, kept=0)], (3,), 0),
        ([ONE, TWO, zeroed(TWO, kept=-1), THREE], (), 1),
        ([ONE, *[zeroed(TWO, kept=-1)] * 2, THREE], (), 1),
        ([ONE, zeroed(f"{TWO}\n\n"), THREE], (), 1),
        ([ONE, zeroed(TWO) + THREE], (3,), 1),
    ],
    ids=["acknowledged", "all of it", "is there", "twice", "too long", "no line's end"],
)
def test_other_zeros_are_a_loss(found, lost, torn):
    seen = lost_of(cut_at(3.5), found)
    assert (seen.lost, len(seen.torn)) == (lost, torn)


def stopped_at(at_s, guest="web"):
    stop = {"event": "lifecycle", "detail": "Stopped Shutdown"}
    return [*WRITES, DomainChange(at_s=at_s, node="alpha", boot="1", guest=guest, **stop)]


@pytest.mark.parametrize("kept", [4, len(TWO)])
def test_only_the_end_of_its_vm_may_leave_the_beginning_of_an_unacknowledged_write(kept):
    found = [ONE, TWO[:kept] + THREE]
    assert lost_of(stopped_at(2.5), found) == Losses()
    for sent in (WRITES, stopped_at(1.5), stopped_at(3.5), stopped_at(2.5, "shop")):
        assert lost_of(sent, found).lost == (3,)


@pytest.mark.parametrize(
    ("found", "lost"),
    [([ONE[:4] + THREE], (1,)), ([ONE, "x" + THREE], (3,)), ([ONE, TWO[:4]], (3,))],
)
def test_the_end_of_a_vm_excuses_no_loss(found, lost):
    assert lost_of(stopped_at(2.5), found).lost == lost


def test_a_write_that_was_given_up_may_arrive_late():
    assert lost_of(WRITES, [ONE, THREE, TWO]) == Losses()


def test_a_genuine_write_that_is_not_on_record_is_the_records_lack_and_no_loss():
    whole = record(*WRITES, StoreRead(at_s=20, store=STORE, found=(ONE, THREE, FOUR)))
    assert losses(whole, STORE) == Losses()
    assert unrecorded_writes(whole, STORE) == [4]
    assert unrecorded_writes(whole, "web.file") == []


def test_writes_to_other_stores_are_not_expected():
    others = [write(4, 4, store="web.file"), write(4, 5, store="shop.redis")]
    assert lost_of([*WRITES, *others], [ONE, THREE]) == Losses()


@pytest.mark.parametrize(
    ("held", "stale"),
    [
        ((1, 2, 3), ()),
        ((1, 3, 4), ()),
        ((None, None, None), ()),
        ((1, 1, 2), (2, 3)),
        ((1, 2, 1), (3,)),
    ],
    ids=["each", "one that was not acknowledged", "not reported", "older", "older later"],
)
def test_a_store_that_held_less_than_it_had_acknowledged_is_stale(held, stale):
    sent = [write(n, n, held=of) for n, of in enumerate(held, start=1)]
    assert lost_of(sent, [ONE, TWO, THREE]) == Losses(stale=stale)


def test_a_store_that_holds_less_since_it_lost_some_is_not_stale_too():
    sent = [write(1, 1, held=1), write(2, 2, held=2), write(3, 3, held=2)]
    assert lost_of(sent, [ONE, THREE]) == Losses(lost=(2,))


def test_what_was_not_acknowledged_does_not_make_a_store_stale():
    sent = [write(1, 1, held=1), write(2, 2, good=False), write(3, 3, held=2)]
    assert lost_of(sent, [ONE, TWO, THREE]) == Losses()


def test_of_many_losses_the_first_ten_are_shown():
    many = [write(number, number) for number in range(1, 13)]
    assert shown(lost_of(many, [])) == "lost 12 (1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 2 more)"
    assert shown(lost_of(many[:10], [])) == "lost 10 (1, 2, 3, 4, 5, 6, 7, 8, 9, 10)"


def test_the_last_reading_of_a_store_counts():
    found = record(WRITES, holding(at_s=20), holding(1, 3, at_s=21))
    assert losses(found, STORE) == Losses()


def test_a_store_that_was_not_read_has_no_losses_and_is_not_among_those_read():
    found = record(WRITES, holding(store="web.file"), holding(store="shop.redis"))
    assert losses(found, STORE) == Losses()
    assert stores_read(found) == ["shop.redis", "web.file"]


def test_a_write_is_known_by_its_store():
    noted = [write(1, 1), sample(1), write(1, 1, store="web.file"), write(2, 2, good=False)]
    assert writes_to(record(noted), STORE) == [noted[0], noted[3]]


def test_a_store_is_known_by_its_guest():
    assert guest_of("web-2.redis") == "web-2"
    assert guest_of("web.redis.old") == "web"


def acknowledged(*moments):
    return [
        Write(at_s=5.0, store=STORE, number=number, ended_s=at_s or 7.0, acknowledged_s=at_s)
        for number, at_s in enumerate(moments, start=1)
    ]


@pytest.mark.parametrize(
    ("sent", "reason"),
    [
        (acknowledged(6.0, 10.0), None),
        (acknowledged(6.5, 7.0, 7.5, 8.0), None),
        (
            acknowledged(6.5, 7.0, 7.5, 7.9),
            "the last write before the fault was 2.1 s old, the limit is 2 s",
        ),
        (acknowledged(7.5, 8.0, 8.5, 9.0, 9.5), None),
        (acknowledged(9.0, 9.0), None),
        (acknowledged(5.9, 8.5), f"0.2 {FEW}"),
        (acknowledged(9.0, 10.1), f"0.2 {FEW}"),
        (acknowledged(9.0, None), f"0.2 {FEW}"),
        ([], f"0.0 {FEW}"),
    ],
    ids=[
        *("enough", "just new enough", "too old", "more", "at one moment", "too early"),
        "after the fault",
        *("not acknowledged", "none"),
    ],
)
def test_writes_before_a_fault_must_be_dense_enough(sent, reason):
    of_another = [write(number, 1, store="web.file") for number in (7, 8, 9)]
    few = ("unseen.few_writes", "unseen.old_write")
    assert weak(sent, of_another, cut(10, "alpha"), rules=few) == reason


@pytest.mark.parametrize(
    ("later", "reason"),
    [
        ([46.0], None),
        ([45.9], "the last write before the fault was 4.1 s old, the limit is 4 s"),
        ([20.0, None], None),
    ],
    ids=["just new enough", "too old", "the store is out"],
)
def test_a_store_that_works_gets_a_write_before_each_later_fault(later, reason):
    faults = [cut(10, "alpha"), cut(50, "bravo")]
    assert weak(acknowledged(9.0, 9.5, *later), faults, rules=["unseen.old_write"]) == reason


@pytest.mark.parametrize(
    ("took_s", "reason"),
    [
        ([1.5, 1.5], None),
        ([0.1, 0.1, 3.0], None),
        ([2.0, 2.0, 0.1], "a write took 2.0 s before the fault, the limit is 1.5 s"),
    ],
    ids=["just", "one slow", "most slow"],
)
def test_a_store_must_usually_be_quick_before_the_fault(took_s, reason):
    sent = [write(6, number, took_s=of) for number, of in enumerate(took_s, start=1)]
    later = [write(11 + number, 10 + number, took_s=9) for number in range(9)]
    failed = [write(7, 30 + number, good=False) for number in range(9)]
    other = write(8, 1, store="web.file", took_s=2)
    events = [*sent, *later, *failed, other, cut(10, "alpha")]
    assert weak(events, rules=["unseen.slow_writes"]) == reason


def test_without_a_fault_writes_may_be_few_and_slow():
    assert weak(write(1, 1, took_s=9), rules=["unseen"]) is None


@pytest.mark.parametrize(
    ("sent", "after"),
    [
        ([write(9.95, 1)], True),
        ([write(9.9, 1, took_s=0.1)], False),
        ([write(11, 1, good=False)], False),
        ([write(11, 1, store="web.file")], False),
        ([write(11, 1, good=False), write(12, 2)], True),
        ([], False),
    ],
    ids=["acknowledged after", "at that moment", "failed", "other store", "second", "none"],
)
def test_a_store_serves_when_it_acknowledges_a_write(sent, after):
    assert acknowledged_after(record(sent), STORE, 10.0) is after


EARLIER = entry("trial0", STORE, 1)


@pytest.mark.parametrize(
    ("held", "found", "expected"),
    [
        ((2, 3), [EARLIER, ONE, TWO], Losses()),
        ((2, 3), [EARLIER, ONE], Losses(lost=(2,))),
        ((2, 2), [EARLIER, ONE, TWO], Losses(stale=(2,))),
        ((2, 3), [EARLIER[:-1], ONE, TWO], Losses(torn=(EARLIER[:-1],))),
        ((1, 2), [EARLIER, ONE, TWO], Losses(torn=(EARLIER,))),
        ((None, None), [EARLIER, ONE, TWO], Losses(torn=(EARLIER,))),
        ((2, 3), [ONE, EARLIER, TWO], Losses(torn=(EARLIER,))),
    ],
)
def test_without_a_checkpoint_a_store_begins_with_entries_of_earlier_tests(held, found, expected):
    assert lost_of([write(n, n, held=of) for n, of in enumerate(held, start=1)], found) == expected


def test_a_record_that_states_it_needs_no_count_of_entries():
    first = opened().model_copy(update={"restored": False})
    read = StoreRead(at_s=20, store=STORE, found=(EARLIER, ONE))
    assert losses(Record([first, write(1, 1), read]), STORE) == Losses()

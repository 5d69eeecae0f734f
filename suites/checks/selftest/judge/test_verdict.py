"""The same record gives the same verdict; each ground of a verdict can be brought about alone."""

import pytest
from quorate.judge.judgement import Judgement, Verdict
from quorate.judge.measures.write_loss import Losses
from quorate.judge.verdict import judge
from quorate.record.events import CopiesCompared, FaultStep, Opened, Read
from quorate.record.finding import Doubt, Finding
from quorate.record.timeline import Record
from quorate.report.sentences import limit

from suites.checks.selftest.client_events import ping, sample, write
from suites.checks.selftest.doctored import edited
from suites.checks.selftest.failover import ANSWER_S, END_S, FAULT_S, allowed, good
from suites.checks.selftest.judge.failovers import (
    STORE,
    failure,
    of_fault,
    of_store,
    recovered,
    unread,
)
from suites.checks.selftest.node_events import line
from suites.checks.selftest.records import STORES, opened
from suites.checks.selftest.sentences import texts

# A good failover.


def test_a_cluster_that_broke_no_promise_before_honest_observers_passes():
    judgement = judge(good(allowed(15)))
    assert (judgement.verdict, texts(judgement.reasons)) == (Verdict.PASS, ())
    assert (texts(judgement.broken), texts(judgement.doubts), texts(judgement.causes)) == (
        (),
        (),
        (),
    )
    assert [limit(one, met=one.met) for one in judgement.limits] == [
        "power_cut.hit web reads: longest outage 12.1 s (limit 15 s), other outages 0 (limit 0)"
    ]


def test_outages_are_told_of_each_guest_and_store():
    judgement = judge(good())
    for services in (judgement.reads, judgement.connections, judgement.echoes):
        assert [outage.length_s for outage in services["web"].outages] == [12.062]
        assert list(services["shop"].outages) == []
    assert tuple(judgement.writes) == STORES
    for store, service in judgement.writes.items():
        expected = [12.5] if store.startswith("web") else []
        assert [outage.length_s for outage in service.outages] == expected


def test_times_count_from_the_first_fault():
    assert judge(good()).fault_s == FAULT_S


def test_a_cluster_that_nobody_pings_has_no_outages_of_pings():
    record = edited(good(), Opened, lambda _: {"unoffered": ("icmp_probe",)})
    assert (judge(record).echoes, judge(record).connections) == ({}, {})


def test_a_test_that_fails_half_way_is_not_doubted_for_its_unread_stores():
    failed = failure("web did not move", "cluster")
    judgement = judge(good(failed, drop=lambda event: of_store(event) or recovered(event)))
    assert (judgement.verdict, texts(judgement.doubts)) == (Verdict.FAIL, ())


def silent(at_s, *, connected):
    """A question to shop that was not answered, though its connection may have been taken."""
    taken = {"connected_s": at_s + 0.01 if connected else None}
    return sample(at_s, guest="shop", good=False).model_copy(update=taken)


@pytest.mark.parametrize(
    ("bad", "reads", "connections", "echoes"),
    [
        (silent(40.03125, connected=True), 1, 0, 0),
        (silent(40.03125, connected=False), 1, 1, 0),
        (ping(40.03125, guest="shop", good=False), 0, 0, 1),
    ],
    ids=["no answer", "no connection", "no echo"],
)
def test_each_service_of_a_guest_is_measured_by_its_own_questions(bad, reads, connections, echoes):
    judgement = judge(good(bad))
    services = (judgement.reads, judgement.connections, judgement.echoes)
    assert [len(of["shop"].outages) for of in services] == [reads, connections, echoes]
    assert [len(of["web"].outages) for of in services] == [1, 1, 1]


def test_phases_are_told_of_reads_and_of_writes():
    judgement = judge(good())
    moments = ["membership", "fenced", "started", "promoted", "answer"]
    for service in (judgement.reads["web"], judgement.writes["web.file"]):
        assert [phase.phase.split()[-1] for phase in service.phases] == moments
    assert judgement.reads["shop"].phases == judgement.writes["shop.file"].phases == ()
    assert judgement.connections["web"].phases == judgement.echoes["web"].phases == ()


def test_only_confirmed_writes_to_stores_of_the_plan_are_counted():
    judgement = judge(good(write(1, 1, store="mail.redis")))
    refused = (ANSWER_S - FAULT_S) * 2
    sent = END_S * 2 + 1
    assert judgement.acknowledged == {
        "web.redis": sent - refused,
        "web.file": sent - refused,
        "shop.redis": sent,
        "shop.file": sent,
    }


def test_losses_are_told_of_each_store_that_was_read():
    judgement = judge(good(unread(), drop=of_store))
    assert set(judgement.losses) == set(STORES) - {STORE}
    assert {*map(str, judgement.losses.values())} == {str(Losses())}


def test_a_judgement_is_read_back_whole():
    judged = judge(good(allowed(10), failure("no answer", "lab")))
    assert Judgement.model_validate_json(judged.model_dump_json()) == judged
    assert judged.verdict is Verdict.INVALID


# What is invalid.


def test_a_test_that_did_no_harm_is_invalid():
    """All else is honest, and in good order: the fault's traces belong to the record."""
    judgement = judge(good(drop=of_fault))
    assert judgement.verdict is Verdict.INVALID
    assert "no fault was injected" in texts(judgement.doubts)


@pytest.mark.parametrize(
    ("drop", "reason"),
    [
        (of_store, "not observed: the final content of web.redis"),
        (
            lambda event: isinstance(event, CopiesCompared),
            "not observed: both copies of the disk of shop",
        ),
        (
            lambda event: isinstance(event, Read) and event.guest == "shop",
            "http_probe saw nothing of shop from 0.0 to 60.0 s",
        ),
        (lambda event: isinstance(event, FaultStep) and event.step == "bites", "power cut of"),
    ],
    ids=["store", "copies", "questions", "bite"],
)
def test_what_nobody_saw_is_no_pass(drop, reason):
    judgement = judge(good(drop=drop))
    assert judgement.verdict is Verdict.INVALID
    assert texts(judgement.broken) == ()
    assert any(text.startswith(reason) for text in texts(judgement.doubts)), texts(judgement.doubts)


def test_a_failure_of_the_lab_is_no_promise_that_the_cluster_broke():
    judgement = judge(good(failure("the probe died", "lab")))
    assert (judgement.verdict, texts(judgement.broken)) == (Verdict.INVALID, ())
    assert texts(judgement.reasons) == ("the probe died",)


def test_a_record_that_only_begins_is_invalid():
    assert judge(Record([opened()])).verdict is Verdict.INVALID


# Causes.

REFUSED = line(
    30,
    "bravo",
    "pacemaker-fenced",
    "Operation 'reboot' targeting alpha by arbiter for pacemaker-controld.1@bravo: Timeout",
)


def test_causes_are_sought_for_a_verdict_that_is_not_a_pass():
    told = ("the fencing of alpha failed once: Timeout (by bravo's account)",)
    assert texts(judge(good(REFUSED)).causes) == ()
    assert texts(judge(good(REFUSED, failure("no", "cluster"))).causes) == told
    assert texts(judge(good(REFUSED, failure("no", "lab"))).causes) == told


def test_what_decided_the_verdict_is_told_first():
    broken, doubts = (Finding(rule="I12", subject="web"),), (Doubt(rule="fault.none"),)
    for verdict, first in ((Verdict.FAIL, broken), (Verdict.INVALID, doubts)):
        found = Judgement(verdict=verdict, broken=broken, doubts=doubts).reasons
        assert (found[:1], len(found)) == (first, 2)

"""Which missed limit proves nothing, because of a slow machine or a fault that was not there."""

import pytest
from quorate.judge.explanation import is_explained
from quorate.judge.objectives import missed
from quorate.record.finding import Doubt

from suites.checks.selftest.client_events import ping, sample, write
from suites.checks.selftest.failover import allowed
from suites.checks.selftest.judge.slow_nodes import load, of
from suites.checks.selftest.records import cut


def slow_in(from_s, until_s):
    return [load(at_s, 1.5 if from_s <= at_s <= until_s else 1.0) for at_s in range(60)]


def asked(client, from_s, until_s, **whom):
    return [client(n / 2, good=not from_s < n / 2 < until_s, **whom) for n in range(120)]


def written(store, from_s, until_s):
    return [write(n, n, store=store, good=not from_s < n < until_s) for n in range(1, 60)]


def of_writes(longest_s):
    return allowed(longest_s).model_copy(update={"service": "writes"})


def excuses(record, *doubts):
    return {(one.rule, one.subject): is_explained(record, one, doubts) for one in missed(record)}


@pytest.mark.parametrize(
    ("doubts", "excused"),
    [
        ([], False),
        ([Doubt(rule="fault.none")], True),
        ([Doubt(rule="fault.unproved")], False),
        ([Doubt(rule="lab", from_s=15)], True),
    ],
    ids=["no doubt", "no fault", "a fault without proof", "the lab fails"],
)
def test_a_long_outage_proves_nothing_if_the_lab_has_not_done_its_part(doubts, excused):
    record = of(asked(sample, 10, 50), allowed(5))
    assert excuses(record, *doubts) == {("limit.reads", "web"): excused}


@pytest.mark.parametrize(("took_s", "excused"), [(1.9, True), (2.4, False)])
def test_a_write_that_is_only_as_slow_as_the_machine_proves_no_outage(took_s, excused):
    slow = [write(3 * n, n, took_s=took_s if n == 5 else 0.1) for n in range(1, 10)]
    record = of(slow, slow_in(0, 60), of_writes(1))
    assert excuses(record) == {("limit.writes", "web.redis"): excused}


@pytest.mark.parametrize(("slow_s", "excused"), [((28, 44), True), ((0, 20), False)])
def test_an_outage_of_ping_alone_is_judged_by_the_speed_at_its_time(slow_s, excused):
    clients = asked(sample, 5, 7) + asked(ping, 30, 42)
    record = of(clients, slow_in(*slow_s), allowed(10))
    assert excuses(record) == {("limit.echoes", "web"): excused}


@pytest.mark.parametrize(
    ("slow_s", "excused"), [((0, 25), "web.redis"), ((35, 60), "web.file")], ids=["first", "second"]
)
def test_each_store_is_judged_by_the_speed_in_its_own_outage(slow_s, excused):
    clients = written("web.redis", 5, 19) + written("web.file", 40, 52)
    record = of(cut(4, "alpha"), clients, slow_in(*slow_s), of_writes(10))
    assert excuses(record) == {
        ("limit.writes", store): store == excused for store in ("web.redis", "web.file")
    }

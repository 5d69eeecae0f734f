"""What the stores hold in the end is read from them."""

import threading

import pytest
from quorate import lab_time
from quorate.errors import LabError
from quorate.observe.write_workload import ATTEMPTS, LAST_CHANCE_S
from quorate.record.events import Blind, StoreRead, StoreUnread, Write
from quorate.services.connection import RefusedError

from suites.checks.selftest.client_events import write


def collected(workload, timeline):
    workload.collect()
    return [event for kind in (StoreRead, StoreUnread, Blind) for event in timeline.of(kind)]


def test_what_the_stores_hold_is_noted_in_their_order(workload, timeline, redis, file):
    redis.entries, file.problems = ["2 b", "1 a"], [RefusedError("x")] * (ATTEMPTS - 1)
    first, second = collected(workload, timeline)
    assert isinstance(first, StoreRead)
    assert isinstance(second, StoreRead)
    assert {first.store: first.found, second.store: second.found} == {
        "web.redis": ("2 b", "1 a"),
        "web.file": (),
    }
    assert file.reads == ATTEMPTS


def test_a_store_that_hands_out_nothing_is_unread_and_a_machine_that_cannot_ask_is_blind(
    workload, timeline, redis, file
):
    redis.problem, file.problem = RefusedError("ConnectionError"), LabError("cannot ask")
    unread, blind = collected(workload, timeline)
    assert isinstance(unread, StoreUnread)
    assert isinstance(blind, Blind)
    assert (unread.store, unread.problem) == ("web.redis", "ConnectionError")
    assert (blind.observer, blind.part, blind.reason) == (
        "write_workload",
        "web.file",
        "cannot ask",
    )
    assert redis.reads == ATTEMPTS
    assert file.reads == 1


@pytest.mark.parametrize(("failed", "reads"), [(1, ATTEMPTS), (2, 1)])
@pytest.mark.usefixtures("clock")
def test_a_store_that_took_no_writes_in_the_end_gets_one_slow_attempt(
    workload, redis, monkeypatch, failed, reads
):
    def hang():
        redis.reads += 1
        lab_time.sleep(LAST_CHANCE_S + 1)
        raise RefusedError("TimeoutError")

    monkeypatch.setattr(redis, "read_all", hang)
    workload._latest[redis.name] = tuple(write(n, n, good=n > failed) for n in (1, 2))
    workload.collect()
    assert redis.reads == reads


def test_stores_are_read_side_by_side(workload, redis, file, monkeypatch):
    both = threading.Barrier(2, timeout=5)
    for store in (redis, file):
        monkeypatch.setattr(store, "read_all", lambda: [str(both.wait())])
    workload.collect()


def test_a_workload_that_was_never_started_can_be_stopped(workload, timeline):
    workload.stop()
    assert timeline.of(Write) == []

"""When a cluster counts as recovered."""

from contextlib import suppress
from dataclasses import replace
from functools import partial

import pytest
from quorate.errors import Invalid
from quorate.judge.measures.outage import Sample, outages_of
from quorate.plan.load import load
from quorate.record.events import Closed, Read, Recovered
from quorate.waiting import Impossible, Timeout

from suites.checks.selftest.client_events import write
from suites.checks.selftest.failover import END_S
from suites.checks.selftest.records import STORES
from suites.checks.selftest.views import seen, started


def acknowledges(stage, *stores):
    """Each store takes a write that is sent now, the second one a second after the first."""
    for number, store in enumerate(stores):
        sent = write(stage.clock.now_s + number, 900, store=store)
        stage.clock.after(number, partial(stage.timeline.note, sent))


def test_recovered_is_when_each_store_takes_a_write_after_each_guest_answered(begun, stage):
    stage.clock.jump(10)  # all writes that were played are older
    acknowledges(stage, *STORES)
    begun.recover()
    assert stage.done[-3:] == ["cluster status", "web answered", "shop answered"]
    [recovered] = stage.timeline.of(Recovered)
    last_s = END_S + 10 + len(STORES) - 1
    assert last_s <= recovered.at_s <= last_s + 0.5


def test_a_cluster_that_is_between_two_transitions_has_not_recovered(begun, stage):
    """What Pacemaker does next may be a failback."""
    stage.lab.shell.answer("^crm_resource --wait", code=62, stderr="Timer expired")
    with pytest.raises(Timeout, match="Pacemaker has nothing left to do; Timer expired"):
        begun.recover()
    assert not stage.timeline.knows(Recovered)


def test_without_a_write_to_each_store_the_cluster_has_not_recovered(begun, stage):
    stage.clock.jump(10)
    settled_s, (last, *others) = stage.clock.now_s, STORES
    acknowledges(stage, *others)
    stage.timeline.note(write(settled_s - 0.1, 900, store=last, took_s=1))  # sent too early
    stage.timeline.note(write(settled_s + 1, 901, store=last, good=False))
    with pytest.raises(Timeout, match=r"^not in 120 s: each VM has accepted a test write"):
        begun.recover()
    assert stage.clock.now_s == settled_s + stage.lab.timings.patience_s
    assert not stage.timeline.knows(Recovered)


@pytest.mark.parametrize("name", ["web", "shop"])
def test_while_a_guest_does_not_answer_the_cluster_has_not_recovered(begun, stage, name):
    stage.fails(f"{name} answered", Timeout(f"not in 240 s: {name} answers over HTTP"))
    with pytest.raises(Timeout, match=f"{name} answers"):
        begun.recover()
    assert not stage.timeline.knows(Recovered)


@pytest.mark.parametrize(("wait", "outages"), [("wait_until_served", 1), ("wait_until_steady", 2)])
def test_only_a_steady_guest_has_a_new_outage_at_the_next_fault(begun, stage, wait, outages):
    """After a migration, redis took two writes within 0.3 s, and then the power was cut."""
    stage.lab.plan = load(settings=["timings.tcg.write_period_ms=960"])
    stage.clock.jump(10)
    now_s = stage.clock.now_s
    sent_s = [now_s + after_s for after_s in (0.0, 0.3, 1.3, 2.3, 3.3)]
    for at_s in sent_s:
        for store in STORES:
            taken = write(at_s, 900, store=store)
            stage.clock.after(at_s - now_s, partial(stage.timeline.note, taken))
    getattr(begun, wait)()
    cut_s = stage.clock.now_s + 0.4
    answered = [Sample(at_s, at_s + 0.1) for at_s in sent_s if at_s < cut_s]
    failed = [Sample(at_s, None) for n in range(1, 30) for at_s in (now_s - n, cut_s + n)]
    assert len(outages_of([*answered, *failed])) == outages


def stopping(stage, name):
    """Return the stage's status, in which Pacemaker has begun to stop a resource."""
    return seen(stage.status, resources=(replace(started(name, "alpha"), role="Stopping"),))


def test_a_guest_that_is_being_stopped_is_read_when_it_serves_again(begun, stage):
    """It answers until its shutdown reaches its services, and then its stores cannot be read."""
    healthy, stage.status = stage.status, stopping(stage, "web")
    stage.clock.after(5, partial(setattr, stage, "status", healthy))
    with pytest.raises(Timeout, match="each VM has accepted a test write"):
        begun.passed()
    assert stage.done.count("web answered") == 2
    assert not stage.timeline.knows(Closed)


def test_the_stop_of_another_resource_is_not_awaited(begun, stage):
    stage.status = stopping(stage, "ping")
    begun.passed()
    assert stage.done.count("web answered") == 1


@pytest.mark.parametrize(("error", "is_awaited"), [(Impossible, True), (Timeout, False)])
def test_a_wait_that_ends_early_lets_a_guest_finish_its_boot(begun, stage, error, is_awaited):
    stage.timeline.note(Read(guest="web", connected_s=None, answered_s=None))
    acknowledges(stage, *STORES)
    stage.done.clear()
    with suppress(Invalid):
        begun.failed(error("not in 11 s: alpha is online"))
    assert ("web answered" in stage.done, "shop answered" in stage.done) == (is_awaited, False)

"""A wait ends soon after the limit is broken, and not before."""

from dataclasses import replace

import pytest
from quorate.cluster.overdue import GRACE_S, overdue
from quorate.record.events import KnownGap, OutageObjective, Read, Settled, Write
from quorate.record.status import Fencing, Pacemaker
from quorate.record.timeline import Timeline

from suites.checks.selftest.records import opened
from suites.checks.selftest.views import healthy, seen

LIMIT_S = 85


@pytest.fixture
def ask(plan, clock, monkeypatch):
    """Ask so long after the last answer of web."""
    timeline = Timeline()
    timeline.note(opened())
    timeline.note(Settled())
    limit = {"longest_s": LIMIT_S, "further": 0, "further_s": 0}
    timeline.note(OutageObjective(name="power_cut.hit", guest="web", service="reads", **limit))
    timeline.note(Read(guest="web", connected_s=clock.now_s, answered_s=clock.now_s + 1))

    def ask(status, after_s, *events, slowness=1):
        monkeypatch.setattr("quorate.cluster.overdue.allowance", lambda _: slowness)
        for event in events:
            timeline.note(event)
        clock.jump(after_s + 1)
        return overdue(timeline, plan.topology, lambda: status)

    return ask


@pytest.fixture
def unfenced(plan):
    status = healthy(plan)
    members = status.view.members | {"alpha": replace(status.view.members["alpha"], unclean=True)}
    return seen(status, members=members, fencings=(Fencing("alpha", "reboot", "failed", ""),))


def test_a_failed_fencing_ends_the_wait_after_the_limit(ask, unfenced):
    assert ask(unfenced, LIMIT_S) is None
    assert ask(unfenced, GRACE_S) == (
        "web is down for longer than its limit of 85 s, and the fencing of alpha has failed"
    )


def test_a_failed_action_ends_it_unless_the_guest_has_been_started_since(ask, plan):
    failed = seen(healthy(plan), failures=("web_start_0 on bravo",))
    assert ask(failed, 150) is None
    assert "an action has failed: web_start_0" in ask(seen(failed, resources=()), 0)


def test_a_survivor_without_quorum_ends_it(ask, plan):
    assert "reports a quorum" in ask(replace(healthy(plan), view=Pacemaker()), 300)


def test_without_a_cause_it_ends_after_twice_the_limit(ask, plan):
    assert ask(healthy(plan), 2 * LIMIT_S) is None
    assert ask(healthy(plan), GRACE_S) == "web is down for longer than its limit of 85 s"


@pytest.mark.parametrize(("asked_s", "ends"), [(70, True), (50, False)], ids=["held", "not asked"])
def test_writes_that_are_held_end_it(ask, plan, clock, asked_s, ends):
    now_s, limit = clock.now_s, {"longest_s": 20, "further": 0, "further_s": 0}
    why = ask(
        healthy(plan),
        80,
        OutageObjective(name="power_cut.bystander", guest="shop", service="writes", **limit),
        Write(store="shop.redis", number=1, ended_s=now_s, acknowledged_s=now_s),
        Write(at_s=now_s + asked_s, store="shop.redis", number=2, ended_s=0, acknowledged_s=None),
    )
    assert why == ("shop takes no writes for longer than its limit of 20 s" if ends else None)


def test_it_goes_on_while_a_slow_machine_can_explain_the_outage(ask, unfenced):
    assert ask(unfenced, 120, slowness=1.8) is None


def test_it_goes_on_in_a_test_with_a_known_gap(ask, unfenced):
    assert (
        ask(unfenced, 300, KnownGap(rule="limit.reads", why="a late device", remedy="none")) is None
    )

"""When a wait may end early: what is awaited cannot come, and nothing is under way."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cluster.condition import Awaited, Condition, every
from quorate.cluster.conditions import runs_on, settled
from quorate.cluster.outlook import Outlook
from quorate.cluster.status import ClusterStatus
from quorate.plan.load import load
from quorate.record.status import Barred, Pacemaker
from quorate.record.timeline import Timeline

from suites.checks.selftest.fake_lab import run_with
from suites.checks.selftest.node_events import view
from suites.checks.selftest.views import (
    IN_ORDER,
    changed,
    healthy,
    replica,
    seen,
    shot,
    silent,
    started,
)

ON_BRAVO = Awaited("web", ("bravo",))
ANYWHERE = Awaited("web", ("alpha", "bravo"))
BARRED = Barred("drbd-web", "bravo", "its fail count is 3, the limit 3")
WHY = "drbd-web may not run on bravo, its fail count is 3, the limit 3"
PATIENCE_S = 360
NOTICE_S = 180
"""Of the emulated cluster: 40 s between two monitors, 120 s for one that hangs, 20 s to act."""
Doctor = Callable[[ClusterStatus], ClusterStatus]
Ask = Callable[..., str | None]


def awaiting(*awaits, fences=()):
    return Condition("it is there", lambda _: False, awaits=awaits, fences=fences)


@pytest.fixture
def lab(lab):
    """A lab that runs, with an idle DC."""
    run_with(lab)
    lab.shell.answer("crmadmin")
    return lab


@pytest.fixture
def status(plan):
    """Web runs on alpha, and failures keep it from bravo."""
    return seen(healthy(plan), barred=(BARRED,))


@pytest.fixture
def ask(lab, clock, plan):
    """Ask whether a wait is in vain. The failures were not there 10 s ago."""
    timeline = Timeline()
    timeline.note(view(clock.now_s - 10, healthy(plan).view))

    def ask(status, *awaits, within_s=PATIENCE_S):
        timeline.note(view(clock.now_s, status.view))
        outlook = Outlook(lab, timeline, awaiting(*awaits), end_s=clock.now_s + within_s)
        return outlook.impossible(status)

    return ask


def test_a_guest_does_not_come_to_a_node_that_its_failures_keep_it_from(ask, status):
    assert ask(status, ON_BRAVO) == WHY


@pytest.mark.parametrize(
    ("stonith", "awaited", "on_bravo", "why"),
    [
        ("false", ANYWHERE, (), "STONITH is off, so no fence device covers bravo"),
        ("false", ON_BRAVO, ("web",), "STONITH is off, so web runs twice"),
        ("false", ON_BRAVO, (), None),
        ("true", ANYWHERE, ("web",), None),
    ],
)
def test_without_stonith_a_wait_ends_after_the_takeover(
    lab, clock, stonith, awaited, on_bravo, why
):
    lab.plan = load(settings=[f"pacemaker.stonith_enabled={stonith}"])
    run_with(lab)
    status = seen(changed(healthy(lab.plan), "bravo", guests=on_bravo), dc=None)
    outlook = Outlook(lab, Timeline(), awaiting(awaited, fences=("bravo",)), end_s=clock.now_s + 99)
    assert outlook.impossible(status) is None
    clock.now_s += 11
    assert outlook.impossible(status) == why


def test_a_guest_may_run_where_nothing_keeps_it_away(ask, status):
    nowhere = seen(status, resources=(started("web"),))
    assert ask(nowhere, ANYWHERE) is None
    both = seen(nowhere, barred=(BARRED, replace(BARRED, node="alpha")))
    assert ask(both, ANYWHERE) == f"{WHY.replace('bravo', 'alpha')}, {WHY}"


def test_only_what_is_awaited_and_has_not_come_counts(ask, status):
    assert ask(status) is None
    assert ask(status, Awaited("web", ("alpha",))) is None
    assert ask(status, Awaited("shop", ("alpha",))) is None


@pytest.mark.parametrize(
    "doctor",
    [
        lambda s: seen(s, dc=None),
        lambda s: seen(s, fencings=(shot("alpha", "pending"),)),
        lambda s: seen(s, resources=(replace(started("shop", "bravo"), role="Stopping"),)),
        lambda s: seen(s, members=s.view.members | {"bravo": replace(IN_ORDER, pending=True)}),
        lambda s: seen(s, members=s.view.members | {"bravo": replace(IN_ORDER, unclean=True)}),
        lambda s: seen(s, members={"alpha": IN_ORDER, "arbiter": IN_ORDER}),
        lambda s: silent(s, "bravo"),
        lambda s: replica(s, "bravo", "web", connection="SyncTarget"),
    ],
    ids=["election", "fencing", "action", "joining", "unclean", "unknown", "booting", "resync"],
)
def test_while_something_is_under_way_all_is_possible(ask, status, doctor):
    assert ask(doctor(status), ON_BRAVO) is None


def test_a_node_without_power_is_not_on_its_way(ask, status, lab):
    lab.hypervisor.power_off("arbiter")
    assert ask(silent(status, "arbiter"), ON_BRAVO) == WHY


@pytest.mark.parametrize(("booting", "why"), [(None, "no node has power"), ("bravo", None)])
def test_no_guest_comes_if_all_nodes_stay_off(lab, clock, plan, booting, why):
    for name in {*plan.nodes} - {booting}:
        lab.hypervisor.power_off(name)
    status = replace(silent(healthy(plan), *plan.nodes), view=Pacemaker())
    outlook = Outlook(lab, Timeline(), awaiting(ANYWHERE), end_s=clock.now_s + PATIENCE_S)
    assert outlook.impossible(status) is None  # a fence device may be about to switch one on
    clock.now_s += 16
    assert outlook.impossible(status) == why


@pytest.mark.parametrize(
    ("ended", "unclean", "why"),
    [
        (True, False, "Pacemaker on bravo has stopped after a fatal error"),
        (True, True, None),
        (False, False, None),
    ],
    ids=["for good", "to be fenced", "still booting"],
)
def test_a_node_whose_pacemaker_has_ended_does_not_join(lab, clock, plan, ended, unclean, why):
    lab.shell.answer("ExecMainStatus", code=0 if ended else 1)
    out = {"bravo": replace(IN_ORDER, online=False, unclean=unclean)}
    status = seen(healthy(plan), members=healthy(plan).view.members | out)
    outlook = Outlook(lab, Timeline(), settled(plan), end_s=clock.now_s + PATIENCE_S)
    assert outlook.impossible(status) is None
    clock.now_s += 16
    assert outlook.impossible(status) == why


def test_a_failure_that_pacemaker_forgets_in_time_bars_nothing(ask, status, lab, plan):
    assert ask(status, ON_BRAVO, within_s=plan.pacemaker.failure_timeout_s) is None
    run_with(lab, ('"failure-timeout" value="600s"', '"failure-timeout" value="0"'))
    assert ask(status, ON_BRAVO, within_s=plan.pacemaker.failure_timeout_s) == WHY


def test_a_failure_of_unknown_age_bars_nothing(lab, clock, status):
    timeline = Timeline()
    timeline.note(view(clock.now_s, status.view))
    assert (
        Outlook(lab, timeline, awaiting(ON_BRAVO), end_s=clock.now_s + 1).impossible(status) is None
    )


def test_a_guest_that_is_blocked_waits_for_a_person(ask, plan):
    blocked = replace(started("web", "alpha"), blocked=True, failed=True)
    assert ask(seen(healthy(plan), resources=(blocked,)), ON_BRAVO) == "web is blocked"


def test_a_node_in_standby_runs_no_guest(ask, plan):
    members = dict.fromkeys(plan.nodes, IN_ORDER) | {"bravo": replace(IN_ORDER, standby=True)}
    assert ask(seen(healthy(plan), members=members), ON_BRAVO) == "bravo is in standby"


def test_a_cluster_that_stays_idle_has_given_up(lab, clock, plan):
    status = healthy(plan)
    outlook = Outlook(lab, Timeline(), awaiting(ON_BRAVO), end_s=clock.now_s + 2 * PATIENCE_S)
    assert outlook.impossible(status) is None
    clock.jump(NOTICE_S - 1)
    assert outlook.impossible(status) is None
    assert outlook.impossible(changed(status, "alpha", boot="new")) is None
    clock.jump(NOTICE_S - 1)
    assert outlook.impossible(changed(status, "alpha", boot="new")) is None
    clock.jump(1)
    why = outlook.impossible(changed(status, "alpha", boot="new"))
    assert why == f"Pacemaker has had nothing to do for {NOTICE_S} s"


def test_a_cluster_has_not_given_up_while_it_may_dampen_a_lost_ping_target(lab, clock, plan):
    run_with(lab, ('"dampen" value="80s"', '"dampen" value="200s"'))
    outlook = Outlook(lab, Timeline(), awaiting(ON_BRAVO), end_s=clock.now_s + PATIENCE_S)
    assert outlook.impossible(healthy(plan)) is None
    clock.jump(285)
    assert outlook.impossible(healthy(plan)) is None
    clock.jump(1)
    assert outlook.impossible(healthy(plan)) == "Pacemaker has had nothing to do for 286 s"


def test_each_resource_forgets_its_failures_after_its_own_time(ask, status, lab):
    own = '<nvpair id="own" name="failure-timeout" value="1min"/><nvpair id="drbd-web-meta-notify"'
    run_with(lab, ('<nvpair id="drbd-web-meta-notify"', own))
    assert ask(status, ON_BRAVO) is None
    assert ask(seen(status, barred=(replace(BARRED, resource="web"),)), ON_BRAVO)


@pytest.mark.parametrize("doubt", ["the DC works", "the files are not read"])
def test_a_cluster_has_not_given_up_without_evidence(lab, clock, plan, doubt):
    if doubt == "the DC works":
        lab.shell.answer("crmadmin", code=1)
    else:
        lab.found = None
    outlook = Outlook(lab, Timeline(), awaiting(ON_BRAVO), end_s=clock.now_s + 2 * PATIENCE_S)
    assert outlook.impossible(healthy(plan)) is None
    clock.jump(PATIENCE_S)
    assert outlook.impossible(healthy(plan)) is None


def test_the_wait_of_a_twin_ends_after_the_slowest_monitor_of_its_cib(lab, clock):
    lab.plan = load(Path(__file__).parents[1] / "site/twin-0.3.0/plan.yml")
    run_with(lab, ('interval="30s"', 'interval="200s"'))
    guest, status = next(iter(lab.plan.guests.values())), healthy(lab.plan)
    elsewhere = Awaited(guest.name, tuple({*guest.nodes} - {*status.running(guest.name)}))
    outlook = Outlook(lab, Timeline(), awaiting(elsewhere), end_s=clock.now_s + PATIENCE_S)
    assert outlook.impossible(status) is None
    clock.jump(339)  # with its timeout of 120 s
    assert outlook.impossible(status) is None
    clock.jump(1)
    assert outlook.impossible(status) == "Pacemaker has had nothing to do for 340 s"


def test_a_cluster_that_will_forget_a_failure_has_not_given_up(lab, clock, plan):
    status = seen(healthy(plan), failures=("web_monitor_10000 on bravo: error",))
    timeline = Timeline()
    timeline.note(view(clock.now_s, healthy(plan).view))
    timeline.note(view(clock.now_s, status.view))
    outlook = Outlook(lab, timeline, awaiting(ON_BRAVO), end_s=clock.now_s + 720)
    assert outlook.impossible(status) is None
    clock.jump(NOTICE_S)
    assert outlook.impossible(status) is None


def test_conditions_say_what_they_await(plan):
    web, shop = plan.guests.values()
    alpha, bravo = plan.data_nodes
    both = runs_on(web, bravo) & runs_on(shop, alpha)
    assert both.awaits == (ON_BRAVO, Awaited("shop", ("alpha",)))
    assert every("all is well", [both]).awaits == both.awaits
    assert settled(plan).awaits == (ANYWHERE, Awaited("shop", ("alpha", "bravo")))

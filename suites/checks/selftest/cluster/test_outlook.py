"""When a wait may end early: what is awaited cannot come, and nothing is under way."""

import subprocess
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cluster.condition import Awaited, Condition, every
from quorate.cluster.conditions import runs_on, settled
from quorate.cluster.outlook import Outlook
from quorate.cluster.standstill import STAYS_DOWN
from quorate.cluster.status import ClusterStatus
from quorate.plan.load import load
from quorate.record.events import FaultInjecting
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
NOTICE_S = 100
"""20 s between two monitors of a replica, 60 s for one that hangs, 20 s to act."""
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


def after_a_rest(lab, clock, condition, status, *events):
    timeline = Timeline()
    for event in (view(clock.now_s, healthy(lab.plan).view), *events):
        timeline.note(event)
    outlook = Outlook(lab, timeline, condition, end_s=clock.now_s + PATIENCE_S)
    found = []
    for _ in range(2):
        timeline.note(view(clock.now_s, status.view))
        found.append(outlook.impossible(status))
        clock.now_s += 11
    return found


def with_bravo(plan, **member):
    status = healthy(plan)
    return seen(status, members=status.view.members | {"bravo": replace(IN_ORDER, **member)})


@pytest.mark.parametrize(
    ("member", "ends"),
    [({"online": False}, True), ({"pending": True}, True), ({"unclean": True}, False)],
    ids=["offline", "only Corosync runs", "to be fenced"],
)
@pytest.mark.parametrize("awaited", ["the node", "a guest on it"])
def test_a_pacemaker_that_stays_down_ends_the_wait(lab, clock, plan, member, ends, awaited):
    lab.shell.answer("ExecMainStatus", "fatal")
    condition = settled(plan) if awaited == "the node" else awaiting(ON_BRAVO)
    why = "Pacemaker on bravo has stopped after a fatal error" if ends else None
    assert after_a_rest(lab, clock, condition, with_bravo(plan, **member)) == [None, why]


def test_a_pacemaker_that_stays_down_ends_no_wait_that_can_do_without_it(lab, clock, plan):
    lab.shell.answer("ExecMainStatus", "fatal")
    status = seen(with_bravo(plan, online=False), resources=(started("web"),))
    assert after_a_rest(lab, clock, awaiting(ANYWHERE), status) == [None, None]


@pytest.mark.parametrize(
    ("pacemaker", "code", "corosync", "jobs", "says"),
    [
        ("inactive", 100, "active", "7 corosync-qdevice.service start waiting", "fatal"),
        ("inactive", 0, "active", "", ""),
        ("failed", 1, "failed", "", ""),
        ("inactive", 0, "inactive", "9 pacemaker.service start waiting", None),
        ("inactive", 0, "activating", "", None),
        ("activating", 1, "active", "", None),
        ("active", 0, "active", "", None),
    ],
)
def test_systemd_tells_whether_it_stays_down(pacemaker, code, corosync, jobs, says):
    answers = {"is-active p": pacemaker, "is-active c": corosync, "show": code, "list-jobs": jobs}
    cases = " ".join(f"'{asked}'*) echo {answer};;" for asked, answer in answers.items())
    script = f'systemctl() {{ case "$*" in {cases} esac; }}\n{STAYS_DOWN}'
    done = subprocess.run(["bash", "-c", script], capture_output=True, text=True, check=False)
    assert (None if done.returncode else done.stdout.strip()) == says


@pytest.mark.parametrize("hope", ["", "the DC works", "a recheck", "the node boots", "no attempt"])
def test_a_fencing_that_was_given_up_ends_the_wait(lab, clock, plan, monkeypatch, hope):
    monkeypatch.setattr("quorate.cluster.outlook.may_fence", lambda *_: True)
    recheck = "60s" if hope == "a recheck" else "15min"
    pair = f'<nvpair id="r" name="cluster-recheck-interval" value="{recheck}"/>'
    options = f'<crm_config><cluster_property_set id="o">{pair}</cluster_property_set></crm_config>'
    lab.shell.answer("cibadmin", f"<cib><configuration>{options}</configuration></cib>")
    lab.shell.answer("crmadmin", code=int(hope == "the DC works"))
    if hope != "the node boots":
        lab.hypervisor.power_off("bravo")
    failed = () if hope == "no attempt" else (shot("bravo", "failed"),)
    status = seen(silent(with_bravo(plan, online=False, unclean=True), "bravo"), fencings=failed)
    fault = FaultInjecting(fault="power cut", victims=("bravo",), may_be_fenced=("bravo",))
    found = after_a_rest(lab, clock, awaiting(fences=("bravo",)), status, fault)
    assert found == [None, None if hope else "Pacemaker has given up the fencing of bravo"]


def test_a_cluster_with_a_blocked_resource_does_not_settle(lab, clock, plan):
    status = healthy(plan)
    blocked = replace(started("drbd-web", "bravo"), blocked=True, failed=True)
    status = seen(status, resources=(*status.view.resources, blocked))
    assert after_a_rest(lab, clock, settled(plan), status)[0] == "drbd-web is blocked"
    assert after_a_rest(lab, clock, awaiting(ANYWHERE), status) == [None, None]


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
    run_with(lab, ('"dampen" value="25s"', '"dampen" value="200s"'))
    outlook = Outlook(lab, Timeline(), awaiting(ON_BRAVO), end_s=clock.now_s + PATIENCE_S)
    assert outlook.impossible(healthy(plan)) is None
    clock.jump(240)
    assert outlook.impossible(healthy(plan)) is None
    clock.jump(1)
    assert outlook.impossible(healthy(plan)) == "Pacemaker has had nothing to do for 241 s"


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

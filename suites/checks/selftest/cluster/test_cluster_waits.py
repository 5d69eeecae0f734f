"""Waiting for the cluster: until it is so, in vain, no longer than it can come; and absence."""

from datetime import timedelta
from pathlib import Path

import pytest
from quorate.cluster.cluster import POLL, Broken, Cluster
from quorate.cluster.conditions import Condition, nobody_fenced_but, runs_on
from quorate.record.events import ConditionMet, Opened
from quorate.record.timeline import Timeline
from quorate.waiting import Impossible, Timeout

from suites.checks.selftest.answers import NOBODY, WEB, answer, fenced, reported
from suites.checks.selftest.fake_lab import run_with
from suites.checks.selftest.records import fault, opened

CAPTURED = Path(__file__).parents[1] / "captured"
NEVER = Condition("pigs fly", lambda _: False)


@pytest.fixture
def timeline():
    return Timeline()


@pytest.fixture
def cluster(lab, timeline):
    """A quorate cluster whose nodes run no guest, but for web on alpha."""
    answer(lab)
    return Cluster(lab, timeline)


def test_the_snapshot_that_met_the_condition_is_returned(cluster, timeline):
    seen = cluster.wait_until(nobody_fenced_but(), within=timedelta())
    assert seen.running("web") == ("alpha",)
    assert [met.sentence for met in timeline.of(ConditionMet)] == ["nobody is fenced"]


def test_the_scheduler_tells_whether_pacemaker_has_nothing_left_to_do(cluster, lab):
    lab.shell.answer("^crm_resource --wait --timeout=60s$")
    cluster.wait_for_pacemaker(within=timedelta(minutes=1))
    assert lab.shell.asked[-1][0] == cluster.arbitrator.name
    lab.shell.answer("^crm_resource --wait", code=62, stderr="Pending actions:\n")
    with pytest.raises(Timeout, match=r"Pacemaker has nothing left to do; Pending actions:$"):
        cluster.wait_for_pacemaker(within=timedelta(minutes=1))


@pytest.mark.usefixtures("clock")
def test_a_wait_that_fails_tells_the_last_snapshot(cluster):
    with pytest.raises(Timeout, match=r"^not in 30 s: pigs fly; last seen: DC alpha"):
        cluster.wait_until(NEVER, within=6 * POLL)
    assert not cluster.timeline.knows(ConditionMet)


@pytest.mark.parametrize(
    ("targets", "named"),
    [
        (["bravo"], "bravo was fenced"),
        (["alpha", "bravo"], "bravo was fenced"),
        (["bravo", "arbiter"], "arbiter and bravo were fenced"),
    ],
    ids=["a stranger", "a stranger besides", "two strangers"],
)
def test_a_wait_ends_when_a_node_was_fenced_that_no_fault_intended(
    cluster, lab, timeline, clock, targets, named
):
    timeline.note(opened())
    timeline.note(fault(5, "alpha"))
    clock.after(2 * POLL.total_seconds(), lambda: fenced(lab, *targets))
    begin = clock.now_s
    with pytest.raises(
        Impossible, match=f"^not in 10 s: pigs fly; .* given up: {named}, no fault intended it; "
    ):
        cluster.wait_until(NEVER, within=6 * POLL)
    assert clock.now_s == begin + 2 * POLL.total_seconds()


@pytest.mark.usefixtures("clock")
def test_a_wait_goes_on_when_the_nodes_fenced_are_those_of_any_fault(cluster, lab, timeline):
    timeline.note(opened())
    timeline.note(fault(5, "alpha"))
    timeline.note(fault(9, "bravo"))
    fenced(lab, "alpha", "bravo")
    with pytest.raises(Timeout):
        cluster.wait_until(NEVER, within=6 * POLL)


@pytest.mark.usefixtures("clock")
@pytest.mark.parametrize("status", ["failed", "pending"])
def test_a_wait_goes_on_when_fencing_did_not_succeed(cluster, lab, timeline, status):
    timeline.note(opened())
    fenced(lab, "bravo", status=status)
    with pytest.raises(Timeout):
        cluster.wait_until(NEVER, within=6 * POLL)


@pytest.mark.usefixtures("clock")
def test_a_fault_without_fencing_means_nobody(cluster, lab, timeline):
    timeline.note(opened())
    timeline.note(fault(5, "alpha").model_copy(update={"may_be_fenced": ()}))
    fenced(lab, "alpha")
    with pytest.raises(Impossible, match="alpha was fenced, no fault intended it"):
        cluster.wait_until(NEVER, within=timedelta(minutes=5))


@pytest.mark.usefixtures("clock")
def test_what_has_come_true_already_is_not_impossible(cluster, lab, timeline):
    timeline.note(opened())
    fenced(lab, "bravo")
    seen = cluster.wait_until(Condition("it is so", lambda _: True), within=timedelta())
    assert [f.target for f in seen.view.fencings] == ["bravo"]


@pytest.mark.usefixtures("clock")
def test_while_the_cluster_is_built_a_node_may_be_fenced(cluster, lab, timeline):
    assert not timeline.knows(Opened)
    fenced(lab, "bravo")
    with pytest.raises(Timeout):
        cluster.wait_until(NEVER, within=6 * POLL)


def test_what_holds_is_looked_at_until_the_end(cluster, clock):
    looks: set[float] = set()

    def quiet(_):
        looks.add(clock.now_s)
        return True

    cluster.holds(Condition("it is quiet", quiet), throughout=5 * POLL)
    assert len(looks) == 6
    assert max(looks) - min(looks) == 5 * POLL.total_seconds()


def test_a_hold_ends_when_what_it_waits_for_has_been_seen(cluster, clock):
    seen_s = clock.now_s + 2 * POLL.total_seconds()
    quiet = Condition("it is quiet", lambda _: True)
    cluster.holds(quiet, throughout=timedelta(minutes=5), until=lambda: clock.now_s >= seen_s)
    assert clock.now_s == seen_s


def test_what_was_seen_does_not_excuse_a_broken_condition(cluster):
    with pytest.raises(Broken):
        cluster.holds(NEVER, until=lambda: True)


def test_what_stops_holding_is_told_at_once(cluster, clock):
    end = clock.now_s + 2 * POLL.total_seconds()
    quiet = Condition("it is quiet", lambda _: clock.now_s < end)
    with pytest.raises(Broken, match=r"^did not hold: it is quiet; seen: DC alpha"):
        cluster.holds(quiet, throughout=timedelta(minutes=5))
    assert clock.now_s == end


def test_a_wait_ends_soon_after_pacemaker_has_given_up(cluster, lab, clock, plan):
    before, after = (
        (CAPTURED / name).read_text()
        for name in ("view-settled-arbiter.xml", "view-failed-promotion.xml")
    )
    run_with(lab)
    lab.shell.answer("^crm_mon", before)
    clock.after(26, lambda: lab.shell.answer("^crm_mon", after))
    why = r"drbd-web may not run on bravo, its fail count is 3, the limit 3"
    with pytest.raises(Impossible, match=rf"^not in 30 s: web runs on bravo; .*: {why}; last seen"):
        cluster.wait_until(runs_on(plan.guests["web"], plan.nodes["bravo"]))


@pytest.mark.usefixtures("clock")
def test_the_part_that_does_not_hold_is_named(cluster, lab, plan):
    web, (alpha, bravo) = plan.guests["web"], plan.data_nodes
    reported(lab, "web", "alpha")
    with pytest.raises(
        Broken, match=r"^did not hold: web runs on bravo; missing: bravo has a proc"
    ):
        cluster.holds(runs_on(web, bravo))
    lab.shell.answer("boot_id", NOBODY, on="alpha")
    with pytest.raises(
        Timeout, match=r"^not in 5 s: web .*; missing: alpha has a process of web; "
    ):
        cluster.wait_until(runs_on(web, alpha), within=POLL)


def test_what_pacemaker_has_forgotten_for_a_moment_still_holds(cluster, lab, clock, plan):
    begin_s = clock.now_s
    clock.after(4 * POLL.total_seconds(), lambda: reported(lab, "web", "alpha"))
    cluster.holds(runs_on(plan.guests["web"], plan.nodes["alpha"]), throughout=2 * POLL)
    assert clock.now_s - begin_s == 4 * POLL.total_seconds()


@pytest.mark.usefixtures("clock")
def test_what_pacemaker_does_not_learn_again_does_not_hold(cluster, plan):
    with pytest.raises(Timeout, match="missing: Pacemaker reports web on alpha; "):
        cluster.holds(runs_on(plan.guests["web"], plan.nodes["alpha"]))


def test_a_wait_logs_what_changes(cluster, lab, clock, caplog):
    clock.after(2 * POLL.total_seconds(), lambda: lab.shell.answer("boot_id", WEB, on="bravo"))
    with caplog.at_level("INFO", "quorate"):
        cluster.holds(nobody_fenced_but(), throughout=4 * POLL)
    assert caplog.messages == ["cluster: web runs on bravo"]

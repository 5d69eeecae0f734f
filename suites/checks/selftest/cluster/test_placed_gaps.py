"""A known gap is strict only where the placement lets it appear."""

import re

import pytest
from quorate.cluster.cluster import Cluster
from quorate.cluster.held_writes import expect_failed_stop
from quorate.judge.known_gaps import gap_of
from quorate.judge.verdict import judge
from quorate.record.events import KnownGap
from quorate.record.rules import ending
from quorate.record.timeline import Timeline
from quorate.report.failure import state
from quorate.suites.failover.test_daemons import expect_failed_device, expect_monitor_timeout
from quorate.suites.fencing.failed_fencing import expect_failed_start

from suites.checks.selftest.doctored import at, logging, with_events
from suites.checks.selftest.fake_lab import run_with
from suites.checks.selftest.views import changed, healthy, seen, started


def cluster_in(lab, status):
    run_with(lab)
    cluster = Cluster(lab, Timeline())
    cluster.status = lambda: status
    return cluster


def is_strict(cluster):
    return any(gap.strict for gap in cluster.timeline.of(KnownGap))


@pytest.mark.parametrize(
    ("device", "runs_on", "cut_off", "strict"),
    [
        ("fence-arbiter", "alpha", "arbiter", False),
        ("fence-arbiter", "alpha", "bravo", False),
        ("fence-arbiter", "alpha", "bravo arbiter", True),
        ("fence-arbiter", "bravo", "bravo arbiter", False),
        ("fence-bravo", "alpha", "bravo arbiter", True),
    ],
)
def test_a_fence_device_must_move_to_a_node_that_is_cut_off(
    lab, plan, device, runs_on, cut_off, strict
):
    cluster = cluster_in(lab, seen(healthy(plan), resources=(started(device, runs_on),)))
    nodes = [plan.nodes[name] for name in cut_off.split()]
    expect_failed_start(cluster, plan.nodes["alpha"], cut_off=nodes)
    assert is_strict(cluster) is strict


@pytest.mark.parametrize(("node", "strict"), [("alpha", True), ("bravo", False)])
def test_a_stop_fails_only_on_a_node_with_a_vm(lab, plan, node, strict):
    status = changed(changed(healthy(plan), "alpha", guests=("web", "shop")), "bravo", guests=())
    cluster = cluster_in(lab, status)
    expect_failed_stop(cluster, plan.nodes[node])
    assert is_strict(cluster) is strict


def test_a_closed_gap_has_no_cause_and_no_fix_for_the_cluster(tmp_path):
    record = with_events(KnownGap(at_s=at(-1), rule="I8", why="it stays", remedy="clean up"))
    judged = judge(record)

    statement = state(judged, record, tmp_path)

    assert (judged.verdict, judged.causes) == ("fail", ())
    assert [*statement.lines] == ["a known gap has closed, remove it from the test: it stays."]


TIMED_OUT = "drbd-web_monitor_10000 on alpha: Resource agent did not complete within 20s"


@pytest.mark.parametrize(
    ("failures", "is_gap"),
    [
        ([TIMED_OUT], True),
        ([TIMED_OUT, TIMED_OUT.replace("web", "shop")], True),
        ([TIMED_OUT.replace("alpha", "bravo")], False),
        ([TIMED_OUT.replace("drbd-", "")], False),
        ([TIMED_OUT, "web_start_0 on alpha: Error"], False),
        (["web_start_0 on alpha: Error", TIMED_OUT], False),
    ],
)
def test_a_hanging_attribute_daemon_excuses_only_drbds_monitors(lab, plan, failures, is_gap):
    status = seen(healthy(plan), failures=tuple(failures))
    cluster = cluster_in(lab, status)
    expect_monitor_timeout(cluster, plan.nodes["alpha"])
    [gap] = cluster.timeline.of(KnownGap)
    reason = f"not in 120 s: nothing has failed; last seen: {status}"
    assert bool(re.fullmatch(gap.subject, reason)) is is_gap


NO_FENCER = "fence-bravo_monitor_0 on alpha: Lost connection to fencer"
FENCER_LOST = " warning: Connection to fencer lost (any pending operations for fence devices will"


@pytest.mark.parametrize(
    ("left", "line", "is_gap"),
    [
        (ending.failure(NO_FENCER), FENCER_LOST, True),
        (ending.failure(NO_FENCER), " notice: nothing of the fencer", False),
        (ending.failure(NO_FENCER.replace("alpha", "arbiter")), FENCER_LOST, False),
        (ending.failure("fence-bravo_start_0 on alpha: Timed Out"), FENCER_LOST, False),
        (ending.failure(NO_FENCER.replace("fence-bravo", "web")), FENCER_LOST, False),
        *(
            (
                ending.fail_count(f"fail-count-fence-bravo#{count}", node="alpha"),
                FENCER_LOST,
                is_gap,
            )
            for count, is_gap in (
                ("monitor_60000 on alpha: 1", True),
                ("monitor_60000 on alpha: 12", False),
                ("start_0 on alpha: INFINITY", False),
            )
        ),
    ],
)
def test_a_lost_fencer_excuses_only_one_failed_monitor_of_its_devices(
    lab, plan, left, line, is_gap
):
    cluster = cluster_in(lab, healthy(plan))
    expect_failed_device(cluster, plan.nodes["alpha"], strict=False)
    record = logging(
        with_events(*cluster.timeline.of(KnownGap)), "alpha", 1, "pacemaker-execd", line
    )
    assert bool(gap_of(record, left)) is is_gap


@pytest.mark.parametrize(
    ("stopped", "count", "is_gap"),
    [
        ("fence-bravo", "fence-bravo#start_0[alpha]: (unset) -> INFINITY", True),
        ("fence-bravo", "fence-bravo#start_0[alpha] in instance_attributes: 1 -> INFINITY", True),
        ("fence-bravo", "fence-bravo#monitor_60000[alpha]: (unset) -> 1", False),
        ("fence-alpha", "fence-bravo#start_0[alpha]: (unset) -> INFINITY", False),
        ("web", "web#start_0[alpha]: (unset) -> INFINITY", False),
    ],
)
def test_only_a_fence_device_whose_start_has_failed_may_stay_stopped(
    lab, plan, stopped, count, is_gap
):
    cluster = cluster_in(lab, healthy(plan))
    expect_failed_start(cluster, plan.nodes["alpha"], cut_off=())
    record = with_events(*cluster.timeline.of(KnownGap))
    record = logging(record, "alpha", 1, "pacemaker-attrd", f" notice: Setting fail-count-{count}")
    assert bool(gap_of(record, ending.roles(stopped, was={"Started": 1}, is_={}))) is is_gap

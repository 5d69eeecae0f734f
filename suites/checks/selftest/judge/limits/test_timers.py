"""Limits, tests and broken clusters fit the timers of production."""

from functools import cache

import pytest
from quorate.changes.change import load_change
from quorate.judge import limits
from quorate.judge.derived_limits import limits_of, too_low
from quorate.judge.waits import waits
from quorate.plan.load import load
from quorate.plan.plan import Acceleration
from quorate.plan.timers import Timers

from suites.failover.test_slow_replication import delay_ms

shipped = cache(limits.load)


def test_each_shipped_limit_is_above_its_timers(plan):
    assert too_low(limits_of(None), plan.topology.timers) == []


def test_a_test_waits_for_longer_than_its_limit(plan):
    for name in (one for one in limits.CLASSES if not one.endswith("migration")):
        hit = getattr(shipped(), name).hit.limits
        assert hit.writes.longest_s < plan.timings.kvm.patience_s
        assert (hit.redundant_again_s or 0) < plan.timings.kvm.rejoin_patience_s


def test_a_bystander_cannot_be_sure_to_write_within_ten_seconds(plan, file):
    file.write_text("kvm: {isolation: {bystander: {writes: {longest_s: 10}}}}")
    assert too_low(limits.in_force(file), plan.topology.timers) == [
        "isolation.bystander.writes.longest_s is 10 s, but the plan's timers alone can take 12.2 s"
    ]


@pytest.mark.parametrize(
    ("setting", "key"),
    [
        ("corosync.token_ms=5000", "power_cut.hit.phases.membership_s"),
        ("corosync.token_coefficient_ms=2000", "power_cut.bystander.writes"),
        ("drbd.ping_int_s=10", "replication_loss.hit.writes"),
        ("operations.guest_monitor_s=60", "guest_crash.hit.reads"),
        ("timings.kvm.ping_dampen_s=90", "lan_loss.hit.reads"),
        ("timings.kvm.boot_delay_s=200", "power_cut.hit.redundant_again_s"),
    ],
)
def test_a_longer_timer_gets_a_higher_limit(setting, key):
    longer = load(settings=[setting]).topology.timers
    assert any(line.startswith(key) for line in too_low(limits_of(None), longer))
    assert too_low(limits_of(longer), longer) == []


@pytest.mark.parametrize("accel", Acceleration)
def test_slow_replication_keeps_a_write_in_flight_and_the_replicas_connected(plan, accel):
    timings = plan.timings_with(accel)
    assert timings.write_period_ms < delay_ms(timings) < 100 * timings.drbd_ping_timeout_ds


def test_broken_clusters_that_are_only_slow_miss_a_limit_before_the_wait_ends(plan):
    hit, timings = shipped().power_cut.hit.limits, plan.timings.kvm
    stp_s, resync_s = 60, 20 * 1024 / 250 + timings.boot_delay_s
    assert hit.phases.answer_s < stp_s < timings.patience_s - hit.reads.longest_s
    assert hit.redundant_again_s < resync_s < timings.rejoin_patience_s
    slow = load(changes={"": load_change("ko-count-7").plan})
    [line] = too_low(limits_of(None), slow.topology.timers)
    assert line.startswith("stalled_disk.hit.writes")


def test_a_broken_cluster_waits_for_a_share_of_the_plans_time(plan):
    changed = load_change("fencing-off").overlay(plan)["timings"]
    assert changed == {"kvm": {"patience_s": 36}}


def test_a_shorter_token_takes_nothing_from_the_wait_for_a_quorum_device():
    short = load(profiles=["qdevice"], settings=["corosync.token_ms=1000"]).topology.timers
    assert limits_of(short)["power_cut"]["hit"]["reads"]["longest_s"] == 24 + 9.8


def test_a_fencing_that_is_tried_again_waits_for_its_delay_twice():
    timers = Timers(token_s=3, consensus_s=3.6, fence_delay_s=10)
    seconds = {key: sum(own) for key, own in waits(timers)}
    once, again = (seconds[f"{one}.hit.reads.longest_s"] for one in ("power_cut", "fence_retry"))
    assert again - once == pytest.approx(10 + timers.slow_fencing_s)


def test_the_second_loss_of_a_flapping_node_holds_the_writes_of_both_guests():
    seconds = dict(waits(Timers(token_s=3, consensus_s=3.6)))
    hit, other = (seconds[f"flapping_node.{one}.writes.further_s"] for one in ("hit", "bystander"))
    assert hit == other == seconds["power_cut.bystander.writes.longest_s"]


def test_emulation_changes_only_what_the_observers_cost(plan):
    kvm, tcg = (dict(plan.timings_with(accel)) for accel in Acceleration)
    differing = {key for key in kvm if kvm[key] != tcg[key]}
    assert differing == {"echo_period_ms", "write_period_ms", "calculation_ms"}

"""Limits that a healthy cluster can miss, because its own timers take longer."""

from collections.abc import Iterator

from quorate.judge.limits import GuestObjective, HitLimits, Objectives
from quorate.plan.timers import Timers

Floor = tuple[str, float | None, float]
"""The key of a limit, its seconds, and the seconds that the timers alone can take."""


def too_low(objectives: Objectives, timers: Timers) -> list[str]:
    """Return each limit that is not above its timers, with both times."""
    return [
        f"{key} is {limit_s:g} s, but the plan's timers alone can take {least_s:.1f} s"
        for key, limit_s, least_s in floors(objectives, timers)
        if limit_s is not None and limit_s <= least_s
    ]


def floors(of: Objectives, timers: Timers) -> Iterator[Floor]:
    """Yield each limit that depends on timers."""
    failover_s = max(timers.membership_s + timers.fence_delay_s, timers.held_writes_s)
    node_losses = of.power_cut, of.isolation, of.full_disk, of.flapping_node, of.starved_node
    for lost in (*node_losses, of.lost_daemon):
        yield from _down(lost.hit, failover_s)
        yield from _phases(lost.hit, timers)
        yield _held(lost.bystander, timers.held_writes_s)
    yield from _down(of.fence_retry.hit, failover_s + timers.slow_fencing_s)
    yield _held(of.fence_retry.bystander, timers.held_writes_s + timers.slow_fencing_s)
    yield from _down(of.lost_disk.hit, timers.self_reset_s + failover_s)
    yield from _down(of.guest_crash.hit, timers.guest_monitor_s)
    yield from _down(of.lan_loss.hit, timers.lan_loss_s)
    yield _held(of.stalled_disk.hit, timers.stalled_peer_s)
    for link in (of.replication_loss, of.unsteady_link, of.lossy_link):
        yield _held(link.hit, timers.disconnect_s)
    for quick in (of.unaffected, of.short_freeze.hit, of.planned_move.hit, of.live_migration.hit):
        yield _held(quick, timers.timings.write_period_ms / 1000)


def _down(objective: GuestObjective, least_s: float) -> Iterator[Floor]:
    yield f"{objective.name}.reads.longest_s", objective.limits.reads.longest_s, least_s
    yield _held(objective, least_s)


def _held(objective: GuestObjective, least_s: float) -> Floor:
    return f"{objective.name}.writes.longest_s", objective.limits.writes.longest_s, least_s


def _phases(objective: GuestObjective, timers: Timers) -> Iterator[Floor]:
    name, limits = objective.name, objective.limits
    assert isinstance(limits, HitLimits)
    yield f"{name}.redundant_again_s", limits.redundant_again_s, timers.timings.boot_delay_s
    if phases := limits.phases:
        yield f"{name}.phases.membership_s", phases.membership_s, timers.membership_s

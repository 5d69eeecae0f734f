"""The waits within each limit. Its value for a cluster, and its least value, follow from them."""

from collections.abc import Iterator

from quorate.plan.timers import Timers

FENCED = (
    *("power_cut", "isolation", "full_disk", "flapping_node", "starved_node", "lost_daemon"),
    *("fence_retry", "lost_disk", "converted_power_cut"),
)
"""The classes of fault in which a node is fenced."""
MOVED = (*FENCED, "planned_move", "lan_loss")
RESTARTED = (*MOVED, "guest_crash", "full_thin_pool")
Waits = Iterator[tuple[str, tuple[float, ...]]]


def waits(timers: Timers) -> Waits:
    """Yield the key of each limit that depends on timers, and its waits in seconds."""
    membership = timers.token_s + timers.consensus_s, timers.vote_s
    fencing = *membership, timers.fence_delay_s, timers.after_fencing_s
    starts_s = timers.further_starts_s
    before = {
        "fence_retry": (timers.fence_delay_s, timers.slow_fencing_s),
        "lost_disk": (timers.self_reset_s,),
    }
    for fault in FENCED:
        yield from _waits_of_hit_guest(fault, *before.get(fault, ()), *fencing, starts_s)
        yield f"{fault}.bystander.writes.longest_s", (*before.get(fault, ()), *fencing)
        yield f"{fault}.hit.phases.membership_s", membership
        yield f"{fault}.hit.phases.fenced_s", (timers.fence_delay_s,)
        yield f"{fault}.hit.phases.promoted_s", (timers.late_disconnect_s, starts_s)
        yield f"{fault}.hit.phases.started_s", (starts_s,)
        yield f"{fault}.hit.phases.answer_s", (starts_s,)
        yield f"{fault}.hit.redundant_again_s", (timers.boot_s,)
    for part in ("hit", "bystander"):  # the second loss holds the writes again
        yield f"flapping_node.{part}.writes.further_s", fencing
    yield from _waits_of_hit_guest("planned_move", starts_s)
    yield from _waits_of_hit_guest("full_thin_pool", starts_s)
    yield from _waits_of_hit_guest("guest_crash", timers.guest_monitor_s)
    yield from _waits_of_hit_guest("lan_loss", timers.lan_loss_s, starts_s)
    yield "stalled_disk.hit.writes.longest_s", (timers.stalled_peer_s,)
    for link in ("replication_loss", "unsteady_link", "lossy_link"):
        yield f"{link}.hit.writes.longest_s", (timers.disconnect_s,)


def _waits_of_hit_guest(fault: str, *seconds: float) -> Waits:
    """Yield the keys of the hit guest's outages under `fault`, each with these waits."""
    for access in ("reads", "writes"):
        yield f"{fault}.hit.{access}.longest_s", seconds

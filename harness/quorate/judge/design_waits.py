"""What a fencing delay and a quorum device add to the shipped limits, which hold without them."""

from collections.abc import Iterator
from typing import Any

from quorate.plan.timers import Timers

FENCED = (
    *("power_cut", "isolation", "full_disk", "flapping_node", "starved_node", "lost_daemon"),
    "fence_retry",
)
"""The classes of fault in which a node is fenced."""


def add_waits(classes: dict[str, Any], timers: Timers, *, most_s: float) -> None:
    """Add the waits to the limits of one acceleration, in the form of objectives.yml."""
    for key, wait_s in _waits(timers):
        fault, part, section, name = key.split(".")
        limits = classes[fault][part].get(section, {})
        if name in limits:
            limits[name] = min(most_s, round(limits[name] + wait_s, 1))


def _waits(timers: Timers) -> Iterator[tuple[str, float]]:
    for fault in (*FENCED, "converted_power_cut"):
        attempts = 2 if fault == "fence_retry" else 1
        yield f"{fault}.hit.phases.membership_s", timers.vote_s
        yield f"{fault}.hit.phases.fenced_s", timers.fence_delay_s
        for outage in ("hit.reads", "hit.writes", "bystander.writes"):
            yield f"{fault}.{outage}.longest_s", timers.vote_s + attempts * timers.fence_delay_s
    without_disk_s = timers.self_reset_s + timers.vote_s + timers.fence_delay_s
    for access in ("reads", "writes"):
        yield f"lost_disk.hit.{access}.longest_s", without_disk_s
    for part in ("hit", "bystander"):  # the second loss holds the writes again
        yield f"flapping_node.{part}.writes.further_s", timers.vote_s + timers.fence_delay_s

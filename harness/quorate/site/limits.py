"""Limits for a site: those of the reference plan, plus what the site's timers take longer."""

from collections import defaultdict
from math import ceil
from typing import Any

from quorate.judge import limits
from quorate.judge.design_waits import FENCED
from quorate.judge.least_limits import floors
from quorate.plan.load import load
from quorate.plan.plan import Acceleration, Plan
from quorate.plan.timers import CONSENSUS, SBD_PATIENCE_S, Timers
from quorate.site import fence_device, fencing, layers, sbd
from quorate.site.settings import nested, timed_like
from quorate.site.site import Site

MOVED = (*FENCED, "planned_move", "lan_loss")
STEP_S = 2
"""For each further VM, file system or volume group that starts. A VM's start took 0.8 to 1.2 s."""


def limits_of(site: Site) -> dict[str, Any]:
    """Return the limits that depend on timers, in the form of objectives.yml, for `kvm`."""
    shipped, found = limits.load(Acceleration.KVM), dict[str, float]()
    own, usual = _timers(timed_like(site)), _timers(load())
    for (key, limit_s, own_s), (_, _, usual_s) in zip(
        floors(shipped, own), floors(shipped, usual), strict=True
    ):
        if limit_s is not None:
            found[key] = limit_s + max(0, own_s - usual_s)
    for key, more_s in _waits(site, max(0, own.disconnect_s - own.membership_s)).items():
        fault, part, section, name = key.split(".")
        stated = getattr(getattr(getattr(shipped, fault), part).limits, section)
        if limit_s := found.get(key) or getattr(stated, name, None):
            found[key] = limit_s + more_s
    return {
        "kvm": nested({key: min(limits.LONGEST_S, ceil(round(s, 3))) for key, s in found.items()})
    }


def _timers(plan: Plan) -> Timers:
    return Timers(plan, plan.timings[Acceleration.KVM])


def _waits(site: Site, for_drbd_s: float) -> dict[str, float]:
    """Return by the key of a limit the seconds of those waits that the reference plan lacks."""
    forming_s, waits = _forming_s(site), defaultdict[str, float](float)
    delay_s, starts_s = _fence_delay_s(site), STEP_S * _further_starts(site)
    for fault in FENCED:
        for part in ("hit.reads", "hit.writes", "bystander.writes"):
            waits[f"{fault}.{part}.longest_s"] += forming_s + delay_s
        phases = {"membership": forming_s, "fenced": delay_s, "promoted": for_drbd_s + starts_s}
        for phase, seconds in (phases | {"started": starts_s, "answer": starts_s}).items():
            waits[f"{fault}.hit.phases.{phase}_s"] += seconds
    for part in ("hit.reads", "hit.writes", "bystander.writes"):  # the second attempt
        waits[f"fence_retry.{part}.longest_s"] += delay_s
    reset_s = SBD_PATIENCE_S + sbd.watchdog_s(site)
    for access in ("reads", "writes"):
        waits[f"lost_disk.hit.{access}.longest_s"] += reset_s + forming_s + delay_s + starts_s
        for fault in MOVED:
            waits[f"{fault}.hit.{access}.longest_s"] += starts_s
    for part in ("hit", "bystander"):  # the second loss holds the writes again
        waits[f"flapping_node.{part}.writes.further_s"] += forming_s + delay_s + for_drbd_s
    return waits


def _forming_s(site: Site) -> float:
    """Return what a stated consensus and the vote of a quorum device add to a new membership."""
    corosync = site.corosync
    consensus_ms = max(0, corosync.totem["consensus"].number(0) - CONSENSUS * corosync.token_ms)
    vote_ms = corosync.device["sync_timeout"].number(30_000) if corosync.device else 0
    return (consensus_ms + vote_ms) / 1000


def _fence_delay_s(site: Site) -> float:
    """Return the longest wait before a node is fenced, if each level is tried."""
    delays = [
        sum(
            fence_device.longest_delay_s(one, node) + sbd.msgwait_s(site, one)
            for one in how.devices
        )
        for node, how in fencing.of_each(site).items()
    ]
    by_priority_s = site.options["priority-fencing-delay"].seconds()
    return max(*delays, sbd.waited_s(site)) + by_priority_s if delays else 0


def _further_starts(site: Site) -> int:
    storage = {one for guest in site.guests for one in layers.below(site, guest)}
    return len(site.guests[1:]) + sum(one.type != "drbd" for one in storage)

"""The limits of an existing cluster: those of its timers, with time for real devices and VMs."""

from pathlib import Path
from typing import Any

from quorate.judge.design_waits import FENCED
from quorate.judge.limits import DEFAULT, LONGEST_S, FileLimits
from quorate.plan.load import merge
from quorate.plan.strict_yaml import content
from quorate.site.limits import MOVED, limits_of
from quorate.site.site import Site

SWITCHING_S = 20
"""For a fence device to switch a server off: the default of the agents' power_timeout."""


def limits_for(site: Site, restart_s: int, own: Path = DEFAULT) -> dict[str, Any]:
    """Return a complete file of objectives. What the user's `own` file states comes last.

    Phases and the time until a node is back depend on the hardware, so they have no limit.
    """
    found = merge(content(DEFAULT, FileLimits), limits_of(site))
    for fault in MOVED:
        of, switching_s = found["kvm"][fault], SWITCHING_S if fault in FENCED else 0
        hit = {key: of["hit"][key] for key in ("reads", "writes", "lost_writes")}
        of["hit"] = _longer(hit, restart_s + switching_s, "reads", "writes")
        if "bystander" in of:
            held = _longer(
                merge(found["kvm"]["unaffected"], of["bystander"]), switching_s, "writes"
            )
            of["bystander"] = held | {"reads": {**held["writes"]}}  # a real server logs each read
    held = found["kvm"]["replication_loss"]["hit"]
    held["reads"] = {**held["writes"]}
    return found if own == DEFAULT else merge(found, content(own, FileLimits))


def _longer(limits: dict[str, Any], more_s: int, *accesses: str) -> dict[str, Any]:
    longest = {one: min(LONGEST_S, limits[one]["longest_s"] + more_s) for one in accesses}
    return merge(limits, {one: {"longest_s": seconds} for one, seconds in longest.items()})

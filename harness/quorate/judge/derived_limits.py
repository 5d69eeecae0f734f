"""The limits of a cluster: the shipped ones, plus what its timers take longer than the reference.

They are in the form of objectives.yml.
"""

from functools import cache
from typing import Any

from quorate.judge.waits import FENCED, MOVED, waits
from quorate.paths import FIXTURES
from quorate.plan.load import load, merge, nested
from quorate.plan.strict_yaml import StrictModel, content
from quorate.plan.timers import Timers

DEFAULT = FIXTURES / "objectives.yml"
LONGEST_S = 1000
"""A larger limit for an outage was meant in milliseconds. No cluster could miss it."""
SWITCHING_S = 20
"""For a fence device to switch a server off: the default of the agents' power_timeout."""
Classes = dict[str, Any]
_shipped, _reference = cache(lambda: content(DEFAULT, StrictModel)), cache(load)


def limits_of(timers: Timers | None, restart_s: int | None = None) -> Classes:
    """Return all limits. `restart_s` is for real servers: the time that their services take."""
    classes = merge(_shipped(), timed_limits(timers) if timers else {})
    return classes if restart_s is None else _on_real_servers(classes, restart_s)


def timed_limits(timers: Timers) -> Classes:
    """Return the limits that depend on `timers`. A shorter timer makes no limit tighter."""
    usual, limits = dict(waits(_reference().topology.timers)), {}
    for key, seconds in waits(timers):
        if limit_s := limit_at(_shipped(), key):
            more_s = sum(
                max(0, wait_s - usual_s)
                for wait_s, usual_s in zip(seconds, usual[key], strict=True)
            )
            limits[key] = min(LONGEST_S, round(limit_s + more_s, 1))
    return nested(limits)


def too_low(classes: Classes, timers: Timers) -> list[str]:
    """Return each limit that a healthy cluster can miss, because its timers take longer."""
    lines = []
    for key, seconds in waits(timers):
        if ".bystander." in key and not timers.holds_writes:
            continue
        limit_s, wait_s = limit_at(classes, key), sum(seconds)
        if limit_s and limit_s <= wait_s:
            why = f"the plan's timers alone can take {wait_s:.1f} s"
            lines.append(f"{key} is {limit_s:g} s, but {why}")
    return lines


def limit_at(classes: Classes, key: str) -> Any:
    """Return the limit with a dotted `key`, as "power_cut.hit.lost_writes", or an empty mapping."""
    part: Any = classes
    for name in key.split("."):
        part = part.get(name) or {}
    return part


def _on_real_servers(classes: Classes, restart_s: int) -> Classes:
    """Return the limits in `classes` for real servers, whose services take `restart_s`.

    Phases and a node's return depend on the hardware, so they have no limit.

    A real server logs each read, so its reads wait while its writes are held.
    """
    for fault in MOVED:
        parts, switching_s = classes[fault], SWITCHING_S if fault in FENCED else 0
        hit = parts["hit"] = {key: parts["hit"][key] for key in ("reads", "writes", "lost_writes")}
        for access in ("reads", "writes"):
            _lengthen(hit[access], restart_s + switching_s)
        if bystander := parts.get("bystander"):
            _lengthen(bystander["writes"], switching_s)
            bystander["reads"] = {**bystander["writes"]}
    primary = classes["replication_loss"]["hit"]
    primary["reads"] = {**primary["writes"]}
    return classes


def _lengthen(outages: dict[str, float], more_s: float) -> None:
    """Add `more_s` to `longest_s` in the limits `outages`, up to `LONGEST_S`."""
    outages["longest_s"] = min(LONGEST_S, outages["longest_s"] + more_s)

"""What a site will do when a node loses power, goes into standby, or the quorum is lost."""

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Literal

from quorate.site import fencing, simulation
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.simulation import State
from quorate.site.site import Site

Event = Literal["power", "standby", "quorum"]


@dataclass(frozen=True)
class Fate:
    """What becomes of a resource that runs before the event, or after it."""

    resource: str
    what: Literal["stays", "restarts", "starts", "migrates", "promoted", "down"]
    nodes: tuple[str, ...] = ()
    why: str = ""


@dataclass
class Forecast:
    """What follows from an event on some nodes."""

    event: Event
    nodes: tuple[str, ...]
    quorate: bool = True
    fencing: Literal[
        "", "device", "watchdog", "off", "impossible", "no quorum", "maintenance", "unknown"
    ] = ""
    devices: tuple[str, ...] = ()
    fenced_from: str = ""
    """The node that runs the first device. Pacemaker asks that one first."""
    shares_power: bool = False
    fates: list[Fate] = field(default_factory=list)
    held: list[str] = field(default_factory=list)
    """Replicas on other nodes whose writes wait for the fencing."""
    memory_mib: dict[str, tuple[int, int]] = field(default_factory=dict)
    """By node that gets a guest: what its guests need, and what it has (0 if no file says)."""

    @property
    def unfenced(self) -> bool:
        """Whether Pacemaker waits for a fencing that does not come."""
        return self.fencing in ("impossible", "no quorum")


def forecasts(site: Site, now: State) -> list[Forecast]:
    """Return the forecast for each event.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    members = [node for node in site.nodes if node in now.online]
    usable = [node for node in members if node in now.usable]
    all_but_one = [tuple(n for n in usable if n != last) for last in usable if usable[2:]]
    found = [_power_cut(site, now, node) for node in members]
    found += [Forecast("standby", nodes) for nodes in (*zip(usable), *all_but_one)]
    found.append(Forecast("quorum", (), quorate=False))
    with ThreadPoolExecutor(min(4, os.cpu_count() or 1)) as threads:
        return [*threads.map(lambda one: _simulated(site, now, one), found)]


def _power_cut(site: Site, now: State, node: str) -> Forecast:
    found = Forecast("power", (node,), quorate=_stays_quorate(site, now, node))
    if not fencing.is_on(site):
        found.fencing = "off"
    elif site.options["maintenance-mode"].on:
        found.fencing = "maintenance"
    elif not found.quorate and not site.options["no-quorum-policy"].is_("ignore"):
        found.fencing = "no quorum"
    elif devices := fencing.working(site, node):
        found.fencing, found.devices = "device", tuple(one.id for one in devices)
        others = [one for one in now.running.get(devices[0].id, ()) if one != node]
        found.fenced_from = others[0] if len(others) == 1 else ""
        found.shares_power = fencing.shares_power(site, node)
    elif fencing.by_watchdog(site):
        found.fencing = "watchdog"
    else:
        found.fencing = "impossible" if site.cib.whole else "unknown"
    found.held = [
        replica.id
        for replica, drbd in site.managed
        if drbd["fencing"].value == "resource-and-stonith" and node in drbd.hosts
        if {*now.running.get(replica.id, ())} - {node}
    ]
    return found


def _stays_quorate(site: Site, now: State, lost: str) -> bool:
    left = len({*site.nodes} & {*now.online}) - 1
    if site.corosync.votes and left == len(site.nodes) - 1:
        known = site.cib.nodes.get(lost)
        return site.corosync.is_quorate_without({lost, known.id if known else lost})
    if len(site.nodes) == 2 and left:  # Corosync 1 has no `two_node`
        return "openais" not in site.options["cluster-infrastructure"].text
    return 2 * (left + site.corosync.device_votes) > site.votes


def _simulated(site: Site, now: State, found: Forecast) -> Forecast:
    lost, standby = (found.nodes, ()) if found.event == "power" else ((), found.nodes)
    after = simulation.after(site, now, lost=lost, standby=standby, quorum=found.quorate)
    seen = now.running if found.unfenced else now.running | after.running
    running = (one for one in site.resources if one.id in seen and not one.is_fence_device)
    found.fates = [_fate(site, found, one, now, after) for one in running]
    guests = [fate for fate in found.fates if site.cib.resources[fate.resource].is_guest]
    for node in sorted({node for fate in guests if fate.what != "stays" for node in fate.nodes}):
        own = (site.cib.resources[fate.resource] for fate in guests if node in fate.nodes)
        if all(needs := [*map(site.memory_mib, own)]):
            found.memory_mib[node] = sum(needs), site.room_mib(node)
    return found


def _fate(site: Site, found: Forecast, one: Resource, now: State, after: State) -> Fate:
    before, actions = now.running.get(one.id, []), after.actions.get(one.id, ())
    nodes = tuple(after.running.get(one.id, ()))
    if found.fencing == "impossible":
        nodes, actions = tuple(node for node in before if node not in found.nodes), ()
    if not nodes:
        return Fate(one.id, "down", why=next(_obstacles(site, found, one, after)))
    if {*nodes} <= {*before}:
        return Fate(one.id, "restarts" if "restart" in actions else "stays", nodes)
    if one.is_promotable:
        return Fate(one.id, "promoted", nodes)
    return Fate(one.id, "migrates" if "migrate" in actions else "starts", nodes)


def _obstacles(site: Site, found: Forecast, one: Resource, after: State) -> Iterator[str]:
    """Yield why a resource runs nowhere, the most general reason first."""
    leaders = [*site.constraints.colocations.leaders(one.id)]
    ends = [End(one.id, one.is_promotable), *leaders]
    bans = {
        node: next(
            filter(None, (site.constraints.ban(e.id, node, promoted=e.promoted) for e in ends)), ""
        )
        for node in after.usable
    }
    free = [node for node, ban in bans.items() if not ban]
    down = [end.id for end in leaders if end.id not in after.running]
    reasons = {
        "no quorum": not found.quorate and not site.options["no-quorum-policy"].is_("ignore"),
        "the lost node is not fenced": found.unfenced,
        "not managed": site.options["maintenance-mode"].on or one.meta["is-managed"].off,
        "no other node is online and out of standby": not after.usable,
        ", ".join(f"{ban} rules out {node}" for node, ban in bans.items()): not free,
        "no node has the capacity": not any(_fits(site, one, node, after) for node in free),
        f"needs {''.join(down[:1])}": bool(down),
        "no other copy has a score for its promotion": one.is_promotable,
    }
    yield from (why for why, holds in reasons.items() if holds)
    yield "Pacemaker finds no node; `crm_simulate --show-scores` has its scores"


def _fits(site: Site, one: Resource, node: str, after: State) -> bool:
    if site.options["placement-strategy"].is_("", "default") or node not in site.cib.nodes:
        return True
    there = [one, *(other for other in site.resources if node in after.running.get(other.id, ()))]
    has = site.cib.nodes[node].utilization
    return all(
        sum(each.utilization[name].number for each in there) <= has[name].number
        for name in one.utilization
    )

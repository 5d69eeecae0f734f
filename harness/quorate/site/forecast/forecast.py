"""What a site will do when a node loses power, goes into standby, or the quorum is lost."""

import os
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace
from typing import Literal

from quorate.site.corosync import votes
from quorate.site.drbd import replication
from quorate.site.drift.catalogue import drifts
from quorate.site.fencing import levels as fencing, status as fence_status
from quorate.site.forecast import failback, simulation, why_stopped
from quorate.site.forecast.simulation import State
from quorate.site.forecast.why_stopped import Why
from quorate.site.once import once
from quorate.site.pacemaker import locations
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd, Options
from quorate.site.site import Site
from quorate.site.takeover import migration, reachability
from quorate.survival.node_memory import Headroom, headroom

Event = Literal["power", "standby", "quorum"]


@dataclass(frozen=True)
class Fate:
    """What becomes of a resource that runs before the event, or after it."""

    resource: str
    what: Literal["stays", "restarts", "starts", "migrates", "promoted", "down"]
    nodes: tuple[str, ...] = ()
    why: str = ""
    """Why it is down, or why it starts anew instead of migrating."""
    causes: tuple[str, ...] = ()
    ban: str = ""
    """These two are as in `reasons.Why`."""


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
    paused: list[str] = field(default_factory=list, kw_only=True)
    """Replicas on other nodes whose writes wait only until DRBD misses its peer."""
    maximum_mib: dict[str, int] = field(default_factory=dict, kw_only=True)
    """By node, what its guests would need without their balloons."""
    memory_mib: dict[str, tuple[int, int]] = field(default_factory=dict)
    """By node that gets a guest: what its guests need, and what it has (0 if no file says)."""
    headroom: dict[str, Headroom] = field(default_factory=dict, kw_only=True)
    """What each of these nodes has left, if its memory is known."""
    why_unfenced: str = ""
    """Why no device works, if the fencing is impossible."""
    caveats: list[str] = field(default_factory=list)
    """What goes wrong although the resources start."""
    at_boot: list[str] = field(default_factory=list)
    """What the next boot of the lost node brings."""
    fails_back: list[str] = field(default_factory=list)
    """The resources that move back to the lost node when it has joined again."""

    @property
    def unfenced(self) -> bool:
        """Whether Pacemaker waits for a fencing that does not come."""
        return self.fencing in ("impossible", "no quorum")


def is_possible(site: Site) -> bool:
    """Return whether the files say enough for a forecast."""
    return bool(site.cibs and site.nodes and (site.cib.whole or site.constraints.colocations.all))


@once
def power_cuts(site: Site) -> list[Forecast]:
    """Return the forecast for the loss of each node. The rules read it, too.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    return _power_cuts(site, simulation.present(site))


def _power_cuts(site: Site, now: State) -> list[Forecast]:
    cuts = [_power_cut(site, now, node) for node in site.nodes if node in now.online]
    return _all_simulated(site, now, cuts)


def forecasts(site: Site, now: State) -> list[Forecast]:
    """Return the forecast for each event.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    usable = [node for node in site.nodes if node in now.usable]
    all_but_one = [tuple(n for n in usable if n != last) for last in usable if usable[2:]]
    found = [Forecast("standby", nodes) for nodes in (*zip(usable), *all_but_one)]
    found.append(Forecast("quorum", (), quorate=False))
    cuts = power_cuts(site) if now is simulation.present(site) else _power_cuts(site, now)
    events = [*cuts, *_all_simulated(site, now, found)]
    return [_with_sequel(site, now, one) for one in events]


def _with_sequel(site: Site, now: State, found: Forecast) -> Forecast:
    """Add what the scheduler cannot see, and what follows later. No rule needs these."""
    moves = _moves(found)
    lost = found.nodes[0] if found.event == "power" else ""
    caveats = (one.caveat for one in drifts(site) if one.caveat and one.shows(lost, moves))
    at_boot = (one.at_boot for one in drifts(site) if one.at_boot and one.node == lost)
    return replace(
        found,
        caveats=[*dict.fromkeys([*found.caveats, *caveats])],
        at_boot=[*dict.fromkeys(at_boot)],
        fails_back=failback.after_loss(site, now, lost, moves) if lost else [],
    )


def _moves(found: Forecast) -> dict[str, tuple[str, ...]]:
    return {f.resource: f.nodes for f in found.fates if f.what in ("starts", "promoted")}


def is_sure(site: Site, cut: Forecast) -> bool:
    """Return whether nothing speaks against the recovery that a forecast shows."""
    doubts = (one for one in drifts(site) if one.fails == "maybe")
    return cut.fencing != "unknown" and not any(d.shows(cut.nodes[0], _moves(cut)) for d in doubts)


def _all_simulated(site: Site, now: State, events: list[Forecast]) -> list[Forecast]:
    with ThreadPoolExecutor(min(4, os.cpu_count() or 1)) as threads:
        return [*threads.map(lambda one: _simulated(site, now, one), events)]


def _power_cut(site: Site, now: State, node: str) -> Forecast:
    quorate = votes.stays_quorate(site, now.online, now.active, node)
    found = Forecast("power", (node,), quorate=quorate)
    if not fencing.is_on(site):
        found.fencing = "off"
    elif site.options["maintenance-mode"].on:
        found.fencing = "maintenance"
    elif not found.quorate and not site.options["no-quorum-policy"].is_("ignore"):
        found.fencing = "no quorum"
    else:
        _fence(site, now, found, node)
    for replica, drbd in site.managed:
        links = _links_to_lost_node(site, drbd, now.running.get(replica.id, []), node)
        if any(link.word("fencing") == "resource-and-stonith" for link in links):
            found.held.append(replica.id)
        elif not all(link.is_asynchronous for link in links):
            found.paused.append(replica.id)
    return found


def _links_to_lost_node(site: Site, drbd: Drbd, primaries: list[str], lost: str) -> list[Options]:
    """Return the connections to the `lost` node, as each surviving primary has loaded them."""
    lost_host = replication.hosts_by_node(site, drbd).get(lost)
    return [
        replication.in_effect(site, link, primary)
        for link in replication.links(site, drbd)
        if lost_host in link.hosts
        for primary in primaries
        if primary != lost
    ]


def _fence(site: Site, now: State, found: Forecast, node: str) -> None:
    own = fencing.of(site, node, now.online)
    if devices := [one for one in own.devices if not _is_doubtful(site, now, one, node)]:
        found.fencing, found.devices = "device", tuple(one.id for one in devices)
        others = [one for one in now.running.get(devices[0].id, ()) if one != node]
        found.fenced_from = others[0] if len(others) == 1 else ""
        found.shares_power = own.shares_power
        found.caveats += [
            f"With {action}, {device.id} reports success and does not switch {node} off"
            for device, action in fencing.idle_devices(site, own)
        ]
    elif own.watchdog:
        found.fencing = "watchdog"
    elif own.works or not site.cib.whole:
        found.fencing = "unknown"
    else:
        found.fencing = "impossible"
        found.why_unfenced = own.why_not


def _is_doubtful(site: Site, now: State, device: Resource, node: str) -> bool:
    able = {*locations.allowed(site, device.id)}.intersection(now.online) - {node}
    has_failed = fence_status.is_in_doubt(site, device.id, node, able)
    return has_failed or fencing.is_doubtful(site, device, node)


@once
def _unreached(site: Site) -> dict[tuple[str, str], str]:
    """Return why no client would reach a resource on a node. The scheduler puts it there anyway."""
    found = {(one.resource, one.node): one.caveat for one in drifts(site) if one.fails == "yes"}
    sure = (one for one in reversed(reachability.barriers(site)) if one.is_sure)
    return found | {
        (b.resource.id, b.node): f"Nobody reaches {b.resource.id}: {b.why}" for b in sure
    }


@once
def _memory_mib(site: Site) -> dict[str, int]:
    return {guest.id: site.memory_mib(guest) for guest in site.guests}


@once
def _maximum_mib(site: Site) -> dict[str, int]:
    return {guest.id: site.maximum_mib(guest) for guest in site.guests}


def _simulated(site: Site, now: State, found: Forecast) -> Forecast:
    lost, standby = (found.nodes, ()) if found.event == "power" else ((), found.nodes)
    after = simulation.after(site, now, lost=lost, standby=standby, quorum=found.quorate)
    seen = now.running if found.unfenced else now.running | after.running
    # A clone that nobody has promoted is down when its last copy ends.
    left = now.active if found.fencing == "impossible" else after.active
    seen = seen | {name: [] for name in now.active if not {*left.get(name, ())} - {*lost}}
    running = (one for one in site.resources if one.id in seen and not one.is_fence_device)
    found.fates = [_fate(site, found, one, now, after) for one in running]
    guests = [fate for fate in found.fates if site.cib.resources[fate.resource].is_guest]
    for node in sorted({node for fate in guests if fate.what != "stays" for node in fate.nodes}):
        if all(
            needs := [_memory_mib(site)[fate.resource] for fate in guests if node in fate.nodes]
        ):
            found.memory_mib[node] = sum(needs), site.room_mib(node)
            if site.room_mib(node):
                found.headroom[node] = headroom(needs, site.ram_mib(node), site.room_mib(node))
            there = (fate.resource for fate in guests if node in fate.nodes)
            found.maximum_mib[node] = sum(_maximum_mib(site)[guest] for guest in there)
    return found


def _lost_nodes(forecast: Forecast, now: State) -> set[str]:
    """Return the nodes that lose power in the event, with the guest nodes that they run."""
    if forecast.event != "power":
        return set()
    guests = (guest for guest, host in now.guest_hosts.items() if host in forecast.nodes)
    return {*forecast.nodes, *guests}


def _fate(site: Site, found: Forecast, one: Resource, now: State, after: State) -> Fate:
    before, actions = now.running.get(one.id, []), after.actions.get(one.id, ())
    nodes = tuple(after.running.get(one.id, ()))
    lost = _lost_nodes(found, now)
    if found.fencing == "impossible":
        nodes, actions = tuple(node for node in before if node not in lost), ()
    if not nodes:
        return Fate(one.id, "down", (), *_why_down(site, found, one, after))
    if {*nodes} <= {*before}:
        restarts = "restart" in actions or not lost.isdisjoint(nodes)
        return Fate(one.id, "restarts" if restarts else "stays", nodes)
    if all((one.id, node) in _unreached(site) for node in nodes):
        return Fate(one.id, "down", (), _unreached(site)[one.id, nodes[0]], ("unreached",))
    if one.is_promotable:
        return Fate(one.id, "promoted", nodes)
    refusal = migration.refusal(site, one, nodes[0]) if "migrate" in actions else ""
    return Fate(
        one.id, "migrates" if "migrate" in actions and not refusal else "starts", nodes, refusal
    )


def _why_down(site: Site, found: Forecast, one: Resource, after: State) -> Why:
    if not found.quorate and not site.options["no-quorum-policy"].is_("ignore"):
        return Why("no quorum", ("quorum",))
    if found.unfenced:
        return Why("the lost node is not fenced", ("fencing",))
    return why_stopped.why_down(site, one, after)

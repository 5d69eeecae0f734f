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
    """These two are as in `why_stopped.Why`."""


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
    """Return the forecast for a power cut of each online node.

    The rules read it, too.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    return _simulate_power_cuts(site, simulation.present(site))


def _simulate_power_cuts(site: Site, now: State) -> list[Forecast]:
    """Return the forecast for a power cut of each node that is online in the state `now`."""
    cuts = [_prepare_power_cut(site, now, node) for node in site.nodes if node in now.online]
    return _simulate_all(site, now, cuts)


def forecasts(site: Site, now: State) -> list[Forecast]:
    """Return the forecast for each power cut, each standby, and the loss of the quorum.

    Raises:
        tools.Failed: crm_simulate gives no result.
    """
    usable = [node for node in site.nodes if node in now.usable]
    others = [Forecast("standby", (node,)) for node in usable]
    if len(usable) > 2:
        all_but_one = (tuple(node for node in usable if node != last) for last in usable)
        others += [Forecast("standby", nodes) for nodes in all_but_one]
    others.append(Forecast("quorum", (), quorate=False))
    cuts = power_cuts(site) if now is simulation.present(site) else _simulate_power_cuts(site, now)
    events = [*cuts, *_simulate_all(site, now, others)]
    return [_with_sequel(site, now, forecast) for forecast in events]


def _with_sequel(site: Site, now: State, forecast: Forecast) -> Forecast:
    """Return `forecast` with the caveats of drifts, the trouble at the next boot and the failback.

    No rule needs these, so `power_cuts` leaves them out.
    """
    moves = _new_nodes(forecast)
    lost = forecast.nodes[0] if forecast.event == "power" else ""
    caveats = (drift.caveat for drift in drifts(site) if drift.caveat and drift.shows(lost, moves))
    at_boot = (drift.at_boot for drift in drifts(site) if drift.at_boot and drift.node == lost)
    return replace(
        forecast,
        caveats=[*dict.fromkeys([*forecast.caveats, *caveats])],
        at_boot=[*dict.fromkeys(at_boot)],
        fails_back=failback.after_loss(site, now, lost, moves) if lost else [],
    )


def _new_nodes(forecast: Forecast) -> dict[str, tuple[str, ...]]:
    """Return where each resource is started or promoted in `forecast`."""
    return {
        fate.resource: fate.nodes for fate in forecast.fates if fate.what in ("starts", "promoted")
    }


def is_sure(site: Site, cut: Forecast) -> bool:
    """Return whether the forecast `cut` has a known fencing, and no drift may spoil it."""
    doubts = (drift for drift in drifts(site) if drift.fails == "maybe")
    return cut.fencing != "unknown" and not any(
        doubt.shows(cut.nodes[0], _new_nodes(cut)) for doubt in doubts
    )


def _simulate_all(site: Site, now: State, events: list[Forecast]) -> list[Forecast]:
    """Ask the scheduler about all `events` in parallel, and return their finished forecasts."""
    with ThreadPoolExecutor(min(4, os.cpu_count() or 1)) as threads:
        return [*threads.map(lambda event: _simulate_event(site, now, event), events)]


def _prepare_power_cut(site: Site, now: State, node: str) -> Forecast:
    """Return what follows from the loss of `node` before the scheduler is asked.

    That is the quorum, the fencing, and the writes that wait.
    """
    quorate = votes.stays_quorate(site, now.online, now.active, node)
    forecast = Forecast("power", (node,), quorate=quorate)
    if not fencing.is_on(site):
        forecast.fencing = "off"
    elif site.options["maintenance-mode"].on:
        forecast.fencing = "maintenance"
    elif not forecast.quorate and not site.options["no-quorum-policy"].is_("ignore"):
        forecast.fencing = "no quorum"
    else:
        _note_fencing(site, now, forecast, node)
    for replica, drbd in site.managed:
        links = _links_to_lost_node(site, drbd, now.running.get(replica.id, []), node)
        if any(link.word("fencing") == "resource-and-stonith" for link in links):
            forecast.held.append(replica.id)
        elif not all(link.is_asynchronous for link in links):
            forecast.paused.append(replica.id)
    return forecast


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


def _note_fencing(site: Site, now: State, forecast: Forecast, node: str) -> None:
    """Write into `forecast` how the lost `node` is fenced, or why it is not."""
    node_fencing = fencing.of(site, node, now.online)
    devices = [
        device for device in node_fencing.devices if not _is_doubtful(site, now, device, node)
    ]
    if devices:
        forecast.fencing, forecast.devices = "device", tuple(device.id for device in devices)
        runners = [other for other in now.running.get(devices[0].id, ()) if other != node]
        forecast.fenced_from = runners[0] if len(runners) == 1 else ""
        forecast.shares_power = node_fencing.shares_power
        forecast.caveats += [
            f"With {action}, {device.id} reports success and does not switch {node} off"
            for device, action in fencing.idle_devices(site, node_fencing)
        ]
    elif node_fencing.watchdog:
        forecast.fencing = "watchdog"
    elif node_fencing.works or not site.cib.whole:
        forecast.fencing = "unknown"
    else:
        forecast.fencing = "impossible"
        forecast.why_unfenced = node_fencing.why_not


def _is_doubtful(site: Site, now: State, device: Resource, node: str) -> bool:
    """Return whether `device` has failed for `node`, or probably would."""
    able = {*locations.allowed(site, device.id)}.intersection(now.online) - {node}
    has_failed = fence_status.is_in_doubt(site, device.id, node, able)
    return has_failed or fencing.is_doubtful(site, device, node)


@once
def _why_unreachable(site: Site) -> dict[tuple[str, str], str]:
    """Return why no client would reach a resource on a node, by resource id and node.

    The scheduler puts it there anyway.
    """
    failing = (drift for drift in drifts(site) if drift.fails == "yes")
    reasons = {(drift.resource, drift.node): drift.caveat for drift in failing}
    for barrier in reversed(reachability.barriers(site)):  # the first one of each counts
        if barrier.is_sure:
            name = barrier.resource.id
            reasons[name, barrier.node] = f"Nobody reaches {name}: {barrier.why}"
    return reasons


@once
def _memory_mib(site: Site) -> dict[str, int]:
    """Return the memory that each guest takes, by its id."""
    return {guest.id: site.memory_mib(guest) for guest in site.guests}


@once
def _maximum_mib(site: Site) -> dict[str, int]:
    """Return the memory that each guest takes without its balloon, by its id."""
    return {guest.id: site.maximum_mib(guest) for guest in site.guests}


def _simulate_event(site: Site, now: State, forecast: Forecast) -> Forecast:
    """Ask the scheduler about the event of `forecast`, and write in the fates and the memory."""
    lost = forecast.nodes if forecast.event == "power" else ()
    standby = () if forecast.event == "power" else forecast.nodes
    after = simulation.state_after_event(
        site, now, lost=lost, standby=standby, quorum=forecast.quorate
    )
    concerned = {*now.running}
    if not forecast.unfenced:
        concerned.update(after.running)
    # A clone that nobody has promoted is down when its last copy ends.
    left = now.active if forecast.fencing == "impossible" else after.active
    concerned.update(name for name in now.active if {*left.get(name, ())} <= {*lost})
    forecast.fates = [
        _fate_of_resource(site, forecast, resource, now, after)
        for resource in site.resources
        if resource.id in concerned and not resource.is_fence_device
    ]
    _note_memory(site, forecast)
    return forecast


def _note_memory(site: Site, forecast: Forecast) -> None:
    """Write into `forecast` the memory of each node that gets a guest, if all sizes are known."""
    fates = [fate for fate in forecast.fates if site.cib.resources[fate.resource].is_guest]
    for node in sorted({node for fate in fates if fate.what != "stays" for node in fate.nodes}):
        guests = [fate.resource for fate in fates if node in fate.nodes]
        sizes_mib = [_memory_mib(site)[guest] for guest in guests]
        if not all(sizes_mib):
            continue
        room_mib = site.room_mib(node)
        forecast.memory_mib[node] = sum(sizes_mib), room_mib
        forecast.maximum_mib[node] = sum(_maximum_mib(site)[guest] for guest in guests)
        if room_mib:
            forecast.headroom[node] = headroom(sizes_mib, site.ram_mib(node), room_mib)


def _lost_nodes(forecast: Forecast, now: State) -> set[str]:
    """Return the nodes that lose power in the event, with the guest nodes that they run."""
    if forecast.event != "power":
        return set()
    guests = (guest for guest, host in now.guest_hosts.items() if host in forecast.nodes)
    return {*forecast.nodes, *guests}


def _fate_of_resource(
    site: Site, forecast: Forecast, resource: Resource, now: State, after: State
) -> Fate:
    """Return what becomes of `resource` between the states `now` and `after`."""
    before, actions = now.running.get(resource.id, []), after.actions.get(resource.id, ())
    nodes = tuple(after.running.get(resource.id, ()))
    lost = _lost_nodes(forecast, now)
    if forecast.fencing == "impossible":
        nodes, actions = tuple(node for node in before if node not in lost), ()
    if not nodes:
        return Fate(resource.id, "down", (), *_why_down(site, forecast, resource, after))
    if {*nodes} <= {*before}:
        restarts = "restart" in actions or not lost.isdisjoint(nodes)
        return Fate(resource.id, "restarts" if restarts else "stays", nodes)
    if all((resource.id, node) in _why_unreachable(site) for node in nodes):
        return Fate(
            resource.id, "down", (), _why_unreachable(site)[resource.id, nodes[0]], ("unreached",)
        )
    if resource.is_promotable:
        return Fate(resource.id, "promoted", nodes)
    refusal = migration.refusal(site, resource, nodes[0]) if "migrate" in actions else ""
    migrates = "migrate" in actions and not refusal
    return Fate(resource.id, "migrates" if migrates else "starts", nodes, refusal)


def _why_down(site: Site, forecast: Forecast, resource: Resource, after: State) -> Why:
    """Return why `resource` is down: the quorum and the fencing come before its own reasons."""
    if not forecast.quorate and not site.options["no-quorum-policy"].is_("ignore"):
        return Why("no quorum", ("quorum",))
    if forecast.unfenced:
        return Why("the lost node is not fenced", ("fencing",))
    return why_stopped.why_down(site, resource, after)

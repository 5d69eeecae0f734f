"""A site and its forecast in words, for the terminal and the page."""

from collections.abc import Iterator

from quorate.site import fencing
from quorate.site.check import Checked, named
from quorate.site.forecast import Forecast
from quorate.site.scheduler_input import has_state
from quorate.site.site import Site

MOST = 12
"""Names in a line. The JSON form has all."""
FATES = {
    "down": "Down",
    "promoted": "Promoted on",
    "starts": "Starts on",
    "migrates": "Migrates live to",
    "restarts": "Restarts on",
    "stays": "Stays on",
}
FENCING = {
    "watchdog": "Its watchdog counts as its fencing",
    "off": "Nobody fences it: fencing is off",
    "impossible": "Nobody can fence it: no usable fence device",
    "no quorum": "Nobody fences it: the others have no quorum",
    "maintenance": "Nobody fences it: the cluster is in maintenance mode",
    "unknown": "The files do not show its fencing; the rest supposes that it succeeds",
}


def overview(checked: Checked) -> dict[str, str]:
    """Return the cluster in a few lines, by their titles."""
    site, now = checked.site, checked.now
    others = [one for one in site.resources if not (one.is_guest or one.is_fence_device)]
    mounts = site.cib.of_type("Filesystem")
    replicas = [one.params["drbd_resource"].text for one in site.replicas]
    lines = {
        "Nodes": [_node(checked, node) for node in site.nodes],
        "Votes": [*_votes(site)],
        "Fencing": [*_devices(site)],
        "Storage": [f"DRBD {n}" for n in dict.fromkeys(replicas + [d.name for d in site.drbds])]
        + [f"{one.params['fstype'].text} on {one.params['device'].text}" for one in mounts],
        "Guests": [one.id for one in site.guests] or sorted({one.name for one in site.definitions}),
        "Others": [f"{o.id} ({o.type})" for o in others if o.type not in ("drbd", "Filesystem")],
        "Needs": [f"{user.id} on {disk.id}" for user, disk in site.storage],
    }
    if now:
        runs = "Runs" if has_state(site) else "Would run"
        for node in site.nodes:
            lines[f"{runs} on {node}"] = [one for one, at in now.running.items() if node in at]
        lines[f"{runs} nowhere"] = [one.id for one in site.resources if one.id not in now.running]
    return {title: named(names, MOST) for title, names in lines.items() if names}


def _node(checked: Checked, name: str) -> str:
    known = checked.site.cib.nodes.get(name)
    if checked.now and name not in checked.now.online:
        return f"{name} (offline)"
    return f"{name} (standby)" if known and known.attributes["standby"].on else name


def _votes(site: Site) -> Iterator[str]:
    corosync = site.corosync
    if site.corosyncs:
        yield f"{site.votes}{' with two_node' * corosync.two_node}"
        yield from [f"{corosync.device_votes} of a quorum device"] * bool(corosync.device)
        yield f"{corosync.rings} ring{'s' * (corosync.rings > 1)}"
    if site.cib.whole:
        yield f"without quorum: {site.options['no-quorum-policy'].text or 'stop'}"


def _devices(site: Site) -> Iterator[str]:
    for one in fencing.devices(site):
        nodes = " and ".join(fencing.targets(site, one)) or "no node"
        yield f"{one.type} for {nodes}{' (stopped)' * one.is_stopped}"
    if not fencing.is_on(site):
        yield "off"
    elif fencing.by_watchdog(site):
        yield "watchdog"
    elif not fencing.devices(site):
        yield "no device" if site.cib.whole else "not shown"


def event(forecast: Forecast) -> str:
    """Return what the forecast is for."""
    nodes, verb = " and ".join(forecast.nodes), "go" if forecast.nodes[1:] else "goes"
    return {
        "power": f"If {nodes} loses power now",
        "standby": f"If {nodes} {verb} into standby",
        "quorum": "If the quorum is lost",
    }[forecast.event]


def outcome(forecast: Forecast) -> Iterator[str]:
    """Yield what will happen."""
    yield from _fencing(forecast)
    groups: dict[str, list[str]] = {}
    for fate in sorted(forecast.fates, key=lambda fate: [*FATES].index(fate.what)):
        where = " and ".join(fate.nodes) or f"({fate.why})"
        groups.setdefault(f"{FATES[fate.what]} {where}", []).append(fate.resource)
    yield from (f"{title}: {named(names, MOST)}" for title, names in groups.items())
    if not groups:
        yield "Nothing runs, before or after"
    for node, (needed, room) in forecast.memory_mib.items():
        enough = f" of {room} MiB: {'enough' if needed <= room else 'too little'}"
        yield f"Guests on {node} need {needed} MiB{enough if room else '; its memory is not known'}"


def _fencing(forecast: Forecast) -> Iterator[str]:
    if forecast.devices:
        yield f"{forecast.fenced_from or 'Another node'} fences it with {named(forecast.devices)}"
    elif forecast.fencing:
        yield FENCING[forecast.fencing]
    if forecast.shares_power:
        yield "If that controller has lost its power too, the fencing fails, and nothing moves"
    if forecast.held:
        yield f"Writes wait until it is fenced: {named(forecast.held, MOST)}"

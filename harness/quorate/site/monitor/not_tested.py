"""What an OK of `quorate monitor` leaves out: no call that only reads can see it."""

from collections.abc import Iterator
from functools import partial

from quorate.site.fencing import levels as fencing, status as fence_status
from quorate.site.pacemaker import locations
from quorate.site.site import Site
from quorate.site.takeover import server_starts, servers, unmet_requirements
from quorate.text import named


def limits(site: Site) -> Iterator[str]:
    """Yield a phrase for each part of a failover on `site` that the monitor has not tested."""
    yield from _untested_fencing(site)
    yield from _untested_starts(site)
    if site.cib.of_type(*servers.ADDRESSES) and [*site.running] != site.nodes:
        yield "the ports, routes and firewalls of the nodes: that needs a call for all of them"
    yield "whether a start or a promotion succeeds in time, with today's data"
    yield "the way of the clients outside the nodes (switches, routers, ARP), and inside a VM"


def _untested_fencing(site: Site) -> Iterator[str]:
    """Yield a phrase for each part of a node's fencing that the monitor has not tested."""
    asked = {(device, target) for device, target, _ in fence_status.answers(site)}
    for node, of_node in fencing.of_each(site).items():
        devices = [device.id for device in of_node.devices]
        if unasked := [device for device in devices if (device, node) not in asked]:
            yield f"whether another node reaches {named(unasked)}, to fence {node}"
        if of_node.works:
            means = " and ".join(devices) or "its watchdog"
            yield f"whether {means} really switches {node} off; {_last_fencing(site, node)}"


def _last_fencing(site: Site, node: str) -> str:
    """Return a phrase on when `node` was last fenced, and whether that worked."""
    last = fence_status.last_attempts(site).get(node)
    if not last:
        return "Pacemaker has no fencing of it on record"
    return f"its last fencing {'worked' if last.has_worked else 'failed'} at {last.when}"


def _untested_starts(site: Site) -> Iterator[str]:
    """Yield phrases that name the servers whose configuration was not tested on a node."""
    starts_by_reason: dict[str, list[str]] = {}
    for server in filter(servers.may_serve, site.resources):
        may_appear = partial(unmet_requirements.may_appear, site, server)
        for node in site.nodes:
            if not locations.may_be_chosen(site, server, node):
                continue
            reason = "that node was not read"
            if node in site.running:
                reason = server_starts.why_untested(site, server, node, may_appear)
            if reason:
                starts_by_reason.setdefault(reason, []).append(f"{server.id} on {node}")
    for reason, starts in starts_by_reason.items():
        yield f"the configuration of {named(starts)}: {reason}"

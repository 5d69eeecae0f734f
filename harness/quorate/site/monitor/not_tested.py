"""What an OK of `quorate monitor` leaves out: no call that only reads can see it."""

from collections.abc import Iterator
from functools import partial

from quorate.site.fencing import levels as fencing, status as fence_status
from quorate.site.pacemaker import locations
from quorate.site.site import Site
from quorate.site.takeover import server_starts, servers, unmet_requirements
from quorate.text import named


def limits(site: Site) -> Iterator[str]:
    """Yield them for each step of a failover."""
    yield from _of_fencing(site)
    yield from _of_starts(site)
    if site.cib.of_type(*servers.ADDRESSES) and [*site.running] != site.nodes:
        yield "the ports, routes and firewalls of the nodes: that needs a call for all of them"
    yield "whether a start or a promotion succeeds in time, with today's data"
    yield "the way of the clients outside the nodes (switches, routers, ARP), and inside a VM"


def _of_fencing(site: Site) -> Iterator[str]:
    asked = {(device, target) for device, target, _ in fence_status.answers(site)}
    for node, own in fencing.of_each(site).items():
        if unasked := [one.id for one in own.devices if (one.id, node) not in asked]:
            yield f"whether another node reaches {named(unasked)}, to fence {node}"
        last = fence_status.last_attempts(site).get(node)
        when = "Pacemaker has no fencing of it on record"
        if last:
            when = f"its last fencing {'worked' if last.has_worked else 'failed'} at {last.when}"
        how = " and ".join(one.id for one in own.devices) or "its watchdog"
        if own.works:
            yield f"whether {how} really switches {node} off; {when}"


def _of_starts(site: Site) -> Iterator[str]:
    found: dict[str, list[str]] = {}
    for one in filter(servers.may_serve, site.resources):
        comes = partial(unmet_requirements.may_appear, site, one)
        for node in (node for node in site.nodes if locations.may_be_chosen(site, one, node)):
            why = "that node was not read"
            if node in site.running:
                why = server_starts.why_untested(site, one, node, comes)
            found.setdefault(why, []).append(f"{one.id} on {node}")
    yield from (f"the configuration of {named(own)}: {why}" for why, own in found.items() if why)

"""Missing constraints, where no parameter proves that one resource needs the other."""

import re

from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site

LISTENERS = re.compile(
    rf"{storage_dependencies.SERVERS.pattern}|pgsql|haproxy|redis|postfix|named|bind9|squid|tomcat|\w*ftpd|slapd"
)
"""Agents and units of servers that clients reach by an address."""


def _names(user: Resource, other: Resource, relation: str) -> dict[str, str]:
    own = user.follower_of(other)
    return {"USER": own, "STORAGE": other.top, "ID": f"{own}-{relation}-{other.top}"}


@rule("warning")
def order_probably_missing(site: Site) -> Hits:
    """A resource runs with some storage, and does not wait for it.

    If its data is there, it starts too early at a failover. At a move the storage cannot stop, and
    the node is fenced.

    In a group, put the storage first. Else type `pcs constraint order STORAGE then USER`, or in
    crmsh `order ID Mandatory: STORAGE USER`.
    """
    for user, disk in storage_dependencies.likely_storage(site) if site.cib.whole else ():
        if End(disk.id) not in site.constraints.orders.leaders(user.id):
            yield user.place, f"{user.id} runs with {disk.id}", _names(user, disk, "after")


@rule("warning")
def colocation_probably_missing(site: Site) -> Hits:
    """A resource waits for some storage, and may run on another node.

    If its data is there, it fails as soon as Pacemaker parts them.

    Type `pcs constraint colocation add USER with STORAGE`, or in crmsh `colocation ID inf: USER
    STORAGE`. If they run apart now, USER moves.
    """
    for user, disk in storage_dependencies.likely_storage(site) if site.cib.whole else ():
        if not disk.is_clone and End(disk.id) not in site.constraints.companions.leaders(user.id):
            yield user.place, f"{user.id} starts after {disk.id}", _names(user, disk, "with")


@rule("warning")
def daemon_order_missing(site: Site) -> Hits:
    """The cluster runs the daemon of a VM or a container, which does not wait for it.

    The daemon can stop under it, with an optional order also during a live migration. Then its stop
    fails, and the node is fenced.

    Type `pcs constraint order DAEMON then USER`, or in crmsh `order ID Mandatory: DAEMON USER`.
    """
    constraints = site.constraints
    for user, daemons in storage_dependencies.hypervisors(site) if site.cib.whole else ():
        migrates = user.meta["allow-migrate"].on
        leaders = (constraints.firm_orders if migrates else constraints.orders).leaders(user.id)
        if not any(End(daemon.id) in leaders for daemon in daemons):
            names = _names(user, daemons[0], "after") | {"DAEMON": daemons[0].top}
            yield user.place, f"{user.id} needs {daemons[0].id}", names


@rule("warning")
def address_apart_from_service(site: Site) -> Hits:
    """Nothing keeps an IP address and a server on one node.

    Pacemaker spreads them over the nodes, at the latest after a failover. Both then count as well,
    and no client that uses the address reaches the server.

    Type `pcs constraint colocation add ADDRESS with SERVER`, or in crmsh `colocation ID inf:
    ADDRESS SERVER`. For a promotable server, type `pcs constraint colocation add ADDRESS with
    Promoted CLONE`, or in crmsh `colocation ID inf: ADDRESS CLONE:Promoted`. If they run apart now,
    ADDRESS moves.
    """
    addresses = [
        one for one in site.cib.of_type("IPaddr", "IPaddr2", "IPv6addr") if not one.is_clone
    ]
    single = (one for one in site.resources if one.is_promotable or not one.is_clone)
    servers = [one for one in single if LISTENERS.match(one.type)]
    for address in addresses if site.cib.whole and site.nodes[1:] else ():
        ip = (address.params["ip"] or address.params["ipv6addr"]).text
        tied = _tied(site, address)
        is_used = any(one.id in tied for one in (*servers, *site.guests))
        for server in (one for one in servers if one.id not in tied):
            has_own = any(one.id in _tied(site, server) for one in addresses)
            is_named = any(
                ip in re.split(r"[^\w.]+", value.text) for value in server.params.values()
            )
            nodes = {node for one in (address, server) for node in locations.allowed(site, one.id)}
            if (is_named or not (is_used or has_own)) and len(nodes) > 1:
                plain, clone = (None, server.top) if server.is_promotable else (server.top, None)
                names = {"ADDRESS": address.id, "ID": f"{address.id}-with-{server.top}"}
                text = f"{address.id} and {server.id}"
                yield address.place, text, names | {"SERVER": plain, "CLONE": clone}


def _tied(site: Site, resource: Resource) -> set[str]:
    """Return a resource, and all that it runs with."""
    return {resource.id, *(end.id for end in site.constraints.companions.leaders(resource.id))}

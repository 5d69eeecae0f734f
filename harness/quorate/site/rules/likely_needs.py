"""Missing constraints, where no parameter proves that one resource needs the other."""

import re
from collections.abc import Iterator
from functools import partial

from quorate.site.edits.constraints import colocation, start_order
from quorate.site.pacemaker import locations, storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.constraints import End
from quorate.site.rules import proofs
from quorate.site.rules.dependencies import RUN_TOGETHER, START_AFTER, constraint_names
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.rule import rule
from quorate.site.site import Site

LISTENERS = re.compile(
    rf"{storage_dependencies.SERVERS.pattern}|pgsql|haproxy|redis|postfix|named|bind9|squid|tomcat|\w*ftpd|slapd"
)
"""Agents and units of servers that clients reach by an address."""


@rule("warning", fix=START_AFTER, proved_by=proofs.POWER_CUT)
def order_probably_missing(site: Site) -> Hits:
    """A resource runs with some storage, and does not wait for it.

    If its data is there, it starts too early at a failover. At a move the storage cannot stop, and
    the node is fenced.

    In a group, put the storage first. Else add an order. With pcs, type `pcs constraint order
    STORAGE then USER`. With crmsh, type `crm configure order ID Mandatory: STORAGE USER`.
    """
    if not site.cib.whole:
        return
    for user, disk in storage_dependencies.likely_storage(site):
        if End(disk.id) not in site.constraints.orders.leaders(user.id):
            yield Hit(
                user.place,
                f"{user.id} runs with {disk.id}",
                Subject(user.id, part=disk.id),
                names={**constraint_names(user, disk, "after"), "STORAGE": disk.top},
                edits=partial(start_order, site, user, disk),
            )


@rule("warning", fix=RUN_TOGETHER, proved_by=proofs.POWER_CUT)
def colocation_probably_missing(site: Site) -> Hits:
    """A resource waits for some storage, and may run on another node.

    If its data is there, it fails as soon as Pacemaker places them on different nodes.

    Add a colocation. If they run apart now, USER moves. With pcs, type `pcs constraint colocation
    add USER with STORAGE`. With crmsh, type `crm configure colocation ID inf: USER STORAGE`.
    """
    if not site.cib.whole:
        return
    for user, disk in storage_dependencies.likely_storage(site):
        if not disk.is_clone and End(disk.id) not in site.constraints.companions.leaders(user.id):
            yield Hit(
                user.place,
                f"{user.id} starts after {disk.id}",
                Subject(user.id, part=disk.id),
                names=constraint_names(user, disk, "with"),
                edits=partial(colocation, site, user.follower_of(disk), disk),
            )


@rule("warning", fix=START_AFTER)
def daemon_order_missing(site: Site) -> Hits:
    """The cluster runs the daemon of a VM or a container, which does not wait for it.

    The daemon can stop under it, with an optional order also during a live migration. Then its stop
    fails, and the node is fenced.

    Add an order. With pcs, type `pcs constraint order DAEMON then USER`. With crmsh, type `crm
    configure order ID Mandatory: DAEMON USER`.
    """
    if not site.cib.whole:
        return
    for user, daemons in storage_dependencies.hypervisors(site):
        migrates = user.meta["allow-migrate"].on
        orders = site.constraints.firm_orders if migrates else site.constraints.orders
        if not any(End(daemon.id) in orders.leaders(user.id) for daemon in daemons):
            daemon = daemons[0]
            yield Hit(
                user.place,
                f"{user.id} needs {daemon.id}",
                Subject(user.id, part=daemon.id),
                names={**constraint_names(user, daemon, "after"), "DAEMON": daemon.top},
                edits=partial(start_order, site, user, daemon),
            )


@rule("warning", fix=RUN_TOGETHER)
def address_apart_from_service(site: Site) -> Hits:
    """Nothing keeps an IP address and a server on one node.

    Pacemaker spreads them over the nodes, at the latest after a failover. Pacemaker shows both as
    started, but no client that uses the address reaches the server.

    Add a colocation. If they run apart now, ADDRESS moves. With pcs, type `pcs constraint
    colocation add ADDRESS with SERVER`. With crmsh, type `crm configure colocation ID inf: ADDRESS
    SERVER`. With pcs, type `pcs constraint colocation add ADDRESS with Promoted CLONE` for a
    promotable server. With crmsh, type `crm configure colocation ID inf: ADDRESS CLONE:Promoted`
    for a promotable server.
    """
    if not site.cib.whole or len(site.nodes) < 2:
        return
    for address, server in _untied_pairs(site):
        hosts = {*locations.allowed(site, address.id), *locations.allowed(site, server.id)}
        if len(hosts) > 1:
            yield Hit(
                address.place,
                f"{address.id} and {server.id}",
                Subject(address.id, part=server.id),
                names={
                    "ADDRESS": address.id,
                    "ID": f"{address.id}-with-{server.top}",
                    "SERVER": None if server.is_promotable else server.top,
                    "CLONE": server.top if server.is_promotable else None,
                },
                edits=partial(colocation, site, address.id, server),
            )


def _untied_pairs(site: Site) -> Iterator[tuple[Resource, Resource]]:
    """Yield each IP address with a server that seems to belong to it, and is not tied to it."""
    all_addresses = site.cib.of_type("IPaddr", "IPaddr2", "IPv6addr")
    single_addresses = [address for address in all_addresses if not address.is_clone]
    listeners = (resource for resource in site.resources if LISTENERS.match(resource.type))
    servers = [server for server in listeners if server.is_promotable or not server.is_clone]
    for address in single_addresses:
        ip = (address.params["ip"] or address.params["ipv6addr"]).text
        companions = with_companions(site, address)
        is_used = any(user.id in companions for user in (*servers, *site.guests))
        for server in servers:
            if server.id in companions:
                continue
            has_address = any(
                other.id in with_companions(site, server) for other in single_addresses
            )
            names_ip = any(
                ip in re.split(r"[^\w.]+", value.text) for value in server.params.values()
            )
            if names_ip or not (is_used or has_address):
                yield address, server


def with_companions(site: Site, resource: Resource) -> set[str]:
    """Return the ids of `resource` and of all that it runs with."""
    return {resource.id, *(end.id for end in site.constraints.companions.leaders(resource.id))}

"""Whether clients would reach a service on another node: its link, route, firewall and sockets.

Nobody knows where the clients are. So a node must let in those that the active node lets in.
"""

import re
from collections.abc import Iterator
from contextlib import suppress
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network
from itertools import islice
from typing import NamedTuple

from quorate.site.once import once
from quorate.site.pacemaker import locations
from quorate.site.read import firewall
from quorate.site.read.cib import Resource
from quorate.site.read.firewall import Packet
from quorate.site.read.listeners import ANY, Listener, parse_address_and_port
from quorate.site.read.running import Running
from quorate.site.read.source import Place
from quorate.site.site import Site
from quorate.site.takeover import server_starts, servers

OUTSIDE = {4: "198.51.100.1", 6: "2001:db8:ffff::1"}
"""Stands for a client behind the router. Nothing is sent to it."""
MOST_CLIENTS = 20


class Barrier(NamedTuple):
    """Why clients would not reach a resource on a node."""

    resource: Resource
    node: str
    why: str
    place: Place
    is_sure: bool = True


class Offer(NamedTuple):
    """A port at which clients reach an address of the cluster now."""

    server: Resource
    """Or the address, if no resource is known to be the server."""
    listener: Listener


@once
def barriers(site: Site) -> list[Barrier]:
    """Return why clients would not reach each running address on the other nodes that were read."""
    all_barriers = list[Barrier]()
    for resource in site.cib.of_type(*servers.ADDRESSES):
        address = (resource.params["ip"] or resource.params["ipv6addr"]).text
        holders = [
            node for node, running in site.running.items() if address in running.sockets.devices
        ]
        for node in site.running if holders else ():
            if node not in holders and locations.may_be_chosen(site, resource, node):
                all_barriers += _Move(site, resource, address, holders[0], node).barriers()
    return all_barriers


def _servers_tied_to(site: Site, address: Resource) -> list[Resource]:
    """Return the possible servers that run with `address`, or start before or right after it."""
    companions, orders = site.constraints.companions, site.constraints.orders
    tied = {end.id for links in (companions, orders) for end in links.leaders(address.id)}
    tied |= {link.follower.id for link in orders.all if link.leader.id == address.id}
    return [server for server in site.resources if servers.may_serve(server) and server.id in tied]


class _Move(NamedTuple):
    """The move of an `address` of the cluster, from the `active` node to another `node`."""

    site: Site
    resource: Resource
    address: str
    active: str
    node: str

    @property
    def source(self) -> Running:
        """The collected state of the node that has the IP address now."""
        return self.site.running[self.active]

    @property
    def target(self) -> Running:
        """The collected state of the node that would get the IP address."""
        return self.site.running[self.node]

    @property
    def device(self) -> str:
        """The interface that gets the address on the target."""
        named = self.resource.params["nic"].text.partition(":")[0]
        routed = self.target.route_to(self.address).partition(" dev ")[2].partition(" ")[0]
        return named or routed or self.source.sockets.devices[self.address]

    def barriers(self) -> Iterator[Barrier]:
        """Yield what would keep clients from the address after the move."""
        link = self.target.interfaces.get(self.device)
        if link and not link.has_carrier:
            why = f"{self.device} has no carrier on {self.node}"
            yield Barrier(self.resource, self.node, why, link.place)
        yield from islice(self._missing_routes(), 1)
        for server, listener in dict.fromkeys(self._offers()):
            unreached = self.resource if server.is_clone else server
            if why := self._why_nothing_listens(server, listener):
                yield Barrier(unreached, self.node, why, self.target.place("sockets"))
            yield from islice(self._firewall_barriers(unreached, listener), 1)

    def _offers(self) -> Iterator[Offer]:
        """Yield the ports at which clients reach the address now, each with its server."""
        tied = _servers_tied_to(self.site, self.resource)
        possible_servers = filter(servers.may_serve, self.site.resources)
        candidates = tied or [server for server in possible_servers if server.is_clone]
        for listener in self.source.sockets.listeners:
            # A server's own requests have a socket of UDP with any high port.
            is_request = listener.protocol != "tcp" and listener.port >= 1024
            if is_request or not listener.serves(self.address):
                continue
            owners = (server for server in candidates if self._is_owner(server, listener))
            if owner := next(owners, None):
                yield Offer(owner, listener)
            elif listener.address == self.address or (not tied and self._is_outside(listener)):
                yield Offer(self.resource, listener)

    def _is_owner(self, server: Resource, listener: Listener) -> bool:
        """Return whether `listener` is a socket of `server` on the address's present node."""
        return servers.owns_socket(self.site, server, self.active, listener)

    def _is_outside(self, listener: Listener) -> bool:
        """Return whether `listener` belongs to a known server that no resource starts."""
        is_known = any(re.fullmatch(kind.programs, listener.program) for kind in servers.SERVERS)
        resources = filter(servers.may_serve, self.site.resources)
        return is_known and not any(self._is_owner(server, listener) for server in resources)

    def _why_nothing_listens(self, server: Resource, listener: Listener) -> str:
        """Return why nothing would take the place of `listener` on the target, or ""."""
        where = f"{self.address} port {listener.port}"
        if server is self.resource or self.node in servers.runs_on(self.site, server):
            on_port = (
                socket for socket in self.target.sockets.listeners if socket.port == listener.port
            )
            is_deaf = listener.address in ANY and not any(
                socket.serves(self.address) for socket in on_port
            )
            if is_deaf and self.target.sockets.devices:
                return f"{listener.program} does not listen at {where} on {self.node}"
        elif self._is_configured_for(server, self.active, listener.port):
            is_read = server_starts.own_listens(self.site, server, self.node)
            if is_read and not self._is_configured_for(server, self.node, listener.port):
                return f"its configuration on {self.node} does not listen at {where}"
        return ""

    def _is_configured_for(self, server: Resource, node: str, port: int) -> bool:
        """Return whether `server` is told on `node` to listen at the address and `port`."""
        stated = (
            parse_address_and_port(words[0])
            for _, words in server_starts.own_listens(self.site, server, node)
        )
        return any(
            stated_port == port and Listener(host, port).serves(self.address)
            for host, stated_port in stated
        )

    def _clients(self) -> dict[str, str]:
        """Return an address of each network from which clients may come, with its name."""
        version = ip_address(self.address).version
        named = [
            self.source.sockets.networks[self.address],
            *firewall.sources(self.source.firewall),
        ]
        named += self.source.route_to(self.address).split()[:1]
        taken = {
            address for running in self.site.running.values() for address in running.sockets.devices
        }
        clients = dict[str, str]()
        for network in islice(_client_networks(named, version), MOST_CLIENTS):
            for host in islice(
                (candidate for candidate in map(str, network.hosts()) if candidate not in taken), 1
            ):
                clients.setdefault(host, f"from {network}")
        if self.source.route_to(OUTSIDE[4]):
            clients[OUTSIDE[version]] = "from other networks"
        return clients

    def _missing_routes(self) -> Iterator[Barrier]:
        """Yield the clients to which the source has a route, and the target has none."""
        if "all-routes" not in self.target.outputs or self.site.cib.of_type("Route"):
            return
        local_network = ip_network(self.source.sockets.networks[self.address], strict=False)
        for client, name in self._clients().items():
            is_routed = ip_address(client) in local_network or self.target.route_to(client)
            if self.source.route_to(client) and not is_routed:
                why = f"{self.node} has no route to clients {name}"
                yield Barrier(self.resource, self.node, why, self.target.place("all-routes"))

    def _firewall_barriers(self, unreached: Resource, listener: Listener) -> Iterator[Barrier]:
        """Yield the rules on the target that stop clients who reach `listener` now."""
        here, there = self.source.firewall, self.target.firewall
        if here == there and self.device == self.source.sockets.devices[self.address]:
            return
        place, what = (
            self.target.place("firewall"),
            f"{listener.protocol.upper()} port {listener.port}",
        )
        for client, name in self._clients().items():
            packet = Packet(client, self.address, listener.protocol, listener.port, self.device)
            before = packet._replace(device=self.source.sockets.devices[self.address])
            if firewall.stopped_by(here, before):
                continue
            if rule := next(
                (
                    unread_rule
                    for unread_rule in firewall.unread(there, packet)
                    if unread_rule not in here
                ),
                "",
            ):
                why = f"the rule `{rule}` on {self.node}, for {what}"
                yield Barrier(unreached, self.node, why, place, is_sure=False)
            elif rule := firewall.stopped_by(there, packet):
                yield Barrier(
                    unreached, self.node, f"on {self.node}, {rule} stops {what} {name}", place
                )


def _client_networks(names: list[str], version: int) -> Iterator[IPv4Network | IPv6Network]:
    """Yield the `names` that are networks of the IP `version`, but not the loopback or all."""
    for name in names:
        with suppress(ValueError):
            network = ip_network(name, strict=False)
            if network.version == version and network.prefixlen and not network.is_loopback:
                yield network

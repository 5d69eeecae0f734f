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
from quorate.site.read.listeners import ANY, Listener, at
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
    """Return those of each address that runs, for the other nodes that were read."""
    found = list[Barrier]()
    for resource in site.cib.of_type(*servers.ADDRESSES):
        address = (resource.params["ip"] or resource.params["ipv6addr"]).text
        holders = [node for node, own in site.running.items() if address in own.sockets.devices]
        for node in site.running if holders else ():
            if node not in holders and locations.may_be_chosen(site, resource, node):
                found += _Move(site, resource, address, holders[0], node).barriers()
    return found


def _tied(site: Site, address: Resource) -> list[Resource]:
    links = site.constraints.companions, site.constraints.orders
    near = {end.id for each in links for end in each.leaders(address.id)}
    near |= {link.follower.id for link in links[1].all if link.leader.id == address.id}
    return [one for one in site.resources if servers.may_serve(one) and one.id in near]


class _Move(NamedTuple):
    site: Site
    resource: Resource
    address: str
    active: str
    node: str

    @property
    def now(self) -> Running:
        return self.site.running[self.active]

    @property
    def then(self) -> Running:
        return self.site.running[self.node]

    @property
    def device(self) -> str:
        """That which gets the address."""
        named = self.resource.params["nic"].text.partition(":")[0]
        routed = self.then.route_to(self.address).partition(" dev ")[2].partition(" ")[0]
        return named or routed or self.now.sockets.devices[self.address]

    def barriers(self) -> Iterator[Barrier]:
        link = self.then.interfaces.get(self.device)
        if link and not link.has_carrier:
            why = f"{self.device} has no carrier on {self.node}"
            yield Barrier(self.resource, self.node, why, link.place)
        yield from islice(self._unrouted(), 1)
        for server, listener in dict.fromkeys(self._offers()):
            lost = self.resource if server.is_clone else server
            if why := self._why_deaf(server, listener):
                yield Barrier(lost, self.node, why, self.then.place("sockets"))
            yield from islice(self._walls(lost, listener), 1)

    def _offers(self) -> Iterator[Offer]:
        tied = _tied(self.site, self.resource)
        clones = [one for one in self.site.resources if one.is_clone and servers.may_serve(one)]
        for one in self.now.sockets.listeners:
            # A server's own requests have a socket of UDP with any high port.
            if one.serves(self.address) and (one.protocol == "tcp" or one.port < 1024):
                owners = (
                    r for r in tied or clones if servers.is_of(self.site, r, self.active, one)
                )
                is_known = any(re.fullmatch(s.programs, one.program) for s in servers.SERVERS)
                if owner := next(owners, None):
                    yield Offer(owner, one)
                elif one.address == self.address or (is_known and not tied and not self._has(one)):
                    yield Offer(self.resource, one)

    def _has(self, listener: Listener) -> bool:
        """Return whether a socket is that of any resource."""
        others = filter(servers.may_serve, self.site.resources)
        return any(servers.is_of(self.site, one, self.active, listener) for one in others)

    def _why_deaf(self, server: Resource, listener: Listener) -> str:
        where = f"{self.address} port {listener.port}"
        if server is self.resource or self.node in servers.runs_on(self.site, server):
            same = (one for one in self.then.sockets.listeners if one.port == listener.port)
            is_deaf = listener.address in ANY and not any(one.serves(self.address) for one in same)
            if is_deaf and self.then.sockets.devices:
                return f"{listener.program} does not listen at {where} on {self.node}"
        elif self._is_told(server, self.active, listener.port):
            is_read = server_starts.own_listens(self.site, server, self.node)
            if is_read and not self._is_told(server, self.node, listener.port):
                return f"its configuration on {self.node} does not listen at {where}"
        return ""

    def _is_told(self, server: Resource, node: str, port: int) -> bool:
        stated = (at(words[0]) for _, words in server_starts.own_listens(self.site, server, node))
        return any(own == port and Listener(a, port).serves(self.address) for a, own in stated)

    def _clients(self) -> dict[str, str]:
        """Return an address of each network from which clients may come, with its name."""
        version = ip_address(self.address).version
        named = [self.now.sockets.networks[self.address], *firewall.sources(self.now.firewall)]
        named += self.now.route_to(self.address).split()[:1]
        taken = {one for own in self.site.running.values() for one in own.sockets.devices}
        found = dict[str, str]()
        for network in islice(_networks(named, version), MOST_CLIENTS):
            for host in islice((h for h in map(str, network.hosts()) if h not in taken), 1):
                found.setdefault(host, f"from {network}")
        if self.now.route_to(OUTSIDE[4]):
            found[OUTSIDE[version]] = "from other networks"
        return found

    def _unrouted(self) -> Iterator[Barrier]:
        if "all-routes" not in self.then.outputs or self.site.cib.of_type("Route"):
            return
        own = ip_network(self.now.sockets.networks[self.address], strict=False)
        for client, name in self._clients().items():
            is_routed = ip_address(client) in own or self.then.route_to(client)
            if self.now.route_to(client) and not is_routed:
                why = f"{self.node} has no route to clients {name}"
                yield Barrier(self.resource, self.node, why, self.then.place("all-routes"))

    def _walls(self, lost: Resource, listener: Listener) -> Iterator[Barrier]:
        here, there = self.now.firewall, self.then.firewall
        if here == there and self.device == self.now.sockets.devices[self.address]:
            return
        place, what = (
            self.then.place("firewall"),
            f"{listener.protocol.upper()} port {listener.port}",
        )
        for client, name in self._clients().items():
            packet = Packet(client, self.address, listener.protocol, listener.port, self.device)
            before = packet._replace(device=self.now.sockets.devices[self.address])
            if firewall.stopped_by(here, before):
                continue
            if rule := next((r for r in firewall.unread(there, packet) if r not in here), ""):
                why = f"the rule `{rule}` on {self.node}, for {what}"
                yield Barrier(lost, self.node, why, place, is_sure=False)
            elif rule := firewall.stopped_by(there, packet):
                yield Barrier(lost, self.node, f"on {self.node}, {rule} stops {what} {name}", place)


def _networks(names: list[str], version: int) -> Iterator[IPv4Network | IPv6Network]:
    for name in names:
        with suppress(ValueError):
            network = ip_network(name, strict=False)
            if network.version == version and network.prefixlen and not network.is_loopback:
                yield network

"""The probe that a first inventory gets for each service: the port at which its server listens."""

import re
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import ip_address

from quorate.existing.target import top_of
from quorate.existing.ties import ordered_after, tied_to
from quorate.services import mysql_probe
from quorate.site.read.cib import Resource
from quorate.site.read.listeners import Listener, Sockets
from quorate.site.site import Site
from quorate.site.takeover.servers import ADDRESSES, NO_SERVICE, SERVERS, kind_of

DATABASES = {"mysql": "mysql", "postgres": "postgresql", "redis": "redis"}
"""The scheme of a probe, by `Server.test`."""


def first_probes(
    site: Site, interfaces: Mapping[str, str], sockets: Sequence[Sockets]
) -> Iterator[tuple[str, str]]:
    """Yield the name and probe URL of each VM, and of each group or resource with an address.

    The URL is "" if no address is known. `interfaces` has the output of `virsh domifaddr` for each
    VM.
    """
    named = set()
    for resource in site.resources:
        if resource.is_clone or resource.is_stopped:
            continue
        if resource.is_guest:
            address = re.search(r"ipv4\s+(?!127\.)([\d.]+)", interfaces.get(resource.id, ""))
            yield resource.id, f"ping://{address[1]}" if address else ""
        elif resource.type in ADDRESSES and top_of(resource) not in named:
            named.add(top_of(resource))
            yield top_of(resource), _probe_url(site, resource, sockets)


def _probe_url(site: Site, resource: Resource, sockets: Sequence[Sockets]) -> str:
    """Return the URL that probes the server at the address `resource`; "" without a valid IP."""
    try:
        address = ip_address((resource.params["ip"] or resource.params["ipv6addr"]).text)
    except ValueError:
        return ""
    listeners: list[Listener] = []
    for node in sockets:
        if str(address) not in node.devices:
            continue
        for listener in node.listeners:
            serves_address = listener.protocol == "tcp" and listener.serves(str(address))
            if serves_address and not NO_SERVICE.match(listener.program):
                listeners.append(listener)
    host = f"[{address}]" if address.version == 6 else str(address)
    parts = [*tied_to(site, resource.id), *ordered_after(site, resource.id)]
    if not (port := _port_to_probe(site, parts, listeners, str(address))):
        return f"ping://{host}"
    scheme = _probe_scheme(
        port, parts, {listener.program for listener in listeners if listener.port == port}
    )
    return f"http://{host}/" if (scheme, port) == ("tcp", 80) else f"{scheme}://{host}:{port}"


def _probe_scheme(port: int, parts: list[Resource], programs: set[str]) -> str:
    """Return the URL scheme that probes `port`: that of a database, or else `tcp`.

    It is also `tcp` where that asks the same at this port.
    """
    if port == mysql_probe.PORT:
        return "mysql"
    for kind in SERVERS:
        if kind.test not in DATABASES or kind.port == port:
            continue
        usual = _usual_ports([part for part in parts if kind_of(part) == kind])
        if port in usual or any(re.fullmatch(kind.programs, name) for name in programs):
            return DATABASES[kind.test]
    return "tcp"


def _port_to_probe(
    site: Site, tied: list[Resource], listeners: list[Listener], address: str
) -> int:
    """Return the port of a server that runs with the address, or else of a clone; or 0."""
    usual = [*_usual_ports(tied)]
    clones = [
        resource for resource in site.resources if resource.is_clone and not resource.is_stopped
    ]
    choices = (
        [port for port in usual if any(listener.port == port for listener in listeners)],
        _listening_ports(tied, listeners, address),
        usual,
        _listening_ports(clones, listeners, address),
        sorted(listener.port for listener in listeners if listener.address == address),
    )
    return next((ports[0] for ports in choices if ports), 0)


def _usual_ports(servers: list[Resource]) -> Iterator[int]:
    """Yield the port of each known kind of server: the configured one, or else its default."""
    for server in servers:
        if (kind := kind_of(server)) and kind.port:
            yield (server.params["port"] or server.params["pgport"]).number or kind.port


def _listening_ports(servers: list[Resource], listeners: list[Listener], address: str) -> list[int]:
    """Return the ports at which `servers` listen, those bound to `address` itself first.

    What OCF agents start cannot be told apart: it all runs in Pacemaker's unit.
    """
    units = {
        "pacemaker" if server.standard == "ocf" else server.type.removesuffix(".service")
        for server in servers
        if not server.type.startswith(("IPaddr", "IPv6addr"))
    }
    of_servers = [listener for listener in listeners if listener.unit in units]
    of_servers.sort(key=lambda listener: (listener.address != address, listener.port))
    return [listener.port for listener in of_servers]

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
    """Yield each VM, and each group or resource with an address. `interfaces` are virsh's."""
    named = set()
    for resource in (each for each in site.resources if not (each.is_clone or each.is_stopped)):
        if resource.is_guest:
            found = re.search(r"ipv4\s+(?!127\.)([\d.]+)", interfaces.get(resource.id, ""))
            yield resource.id, f"ping://{found[1]}" if found else ""
        elif resource.type in ADDRESSES and top_of(resource) not in named:
            named.add(top_of(resource))
            yield top_of(resource), _probe_at(site, resource, sockets)


def _probe_at(site: Site, resource: Resource, sockets: Sequence[Sockets]) -> str:
    try:
        address = ip_address((resource.params["ip"] or resource.params["ipv6addr"]).text)
    except ValueError:
        return ""
    own = (one for node in sockets if str(address) in node.devices for one in node.listeners)
    served = (one for one in own if one.protocol == "tcp" and one.serves(str(address)))
    heard = [one for one in served if not NO_SERVICE.match(one.program)]
    host = f"[{address}]" if address.version == 6 else str(address)
    parts = [*tied_to(site, resource.id), *ordered_after(site, resource.id)]
    if not (port := _port(site, parts, heard, str(address))):
        return f"ping://{host}"
    scheme = _scheme(port, parts, {one.program for one in heard if one.port == port})
    return f"http://{host}/" if (scheme, port) == ("tcp", 80) else f"{scheme}://{host}:{port}"


def _scheme(port: int, parts: list[Resource], programs: set[str]) -> str:
    """Return the scheme of a database, unless `tcp` at that port asks it the same."""
    if port == mysql_probe.PORT:
        return "mysql"
    for kind in (one for one in SERVERS if one.test in DATABASES and one.port != port):
        usual = _usual_ports([one for one in parts if kind_of(one) == kind])
        if port in usual or any(re.fullmatch(kind.programs, name) for name in programs):
            return DATABASES[kind.test]
    return "tcp"


def _port(site: Site, tied: list[Resource], heard: list[Listener], address: str) -> int:
    """Return the port of a server that runs with the address, or else of a clone; or 0."""
    usual = [*_usual_ports(tied)]
    clones = [each for each in site.resources if each.is_clone and not each.is_stopped]
    choices = (
        [port for port in usual if any(one.port == port for one in heard)],
        _ports_of(tied, heard, address),
        usual,
        _ports_of(clones, heard, address),
        sorted(one.port for one in heard if one.address == address),
    )
    return next((ports[0] for ports in choices if ports), 0)


def _usual_ports(servers: list[Resource]) -> Iterator[int]:
    for server in servers:
        if (kind := kind_of(server)) and kind.port:
            yield (server.params["port"] or server.params["pgport"]).number or kind.port


def _ports_of(servers: list[Resource], heard: list[Listener], address: str) -> list[int]:
    """Return those at that very address first. What OCF agents start cannot be told apart."""
    units = {
        "pacemaker" if each.standard == "ocf" else each.type.removesuffix(".service")
        for each in servers
        if not each.type.startswith(("IPaddr", "IPv6addr"))
    }
    own = (one for one in heard if one.unit in units)
    return [one.port for one in sorted(own, key=lambda one: (one.address != address, one.port))]

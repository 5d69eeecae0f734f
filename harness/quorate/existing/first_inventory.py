"""The first inventory of a cluster, from what one node knows. It allows no fault."""

import json
import re
import shlex
from collections.abc import Iterator, Mapping
from ipaddress import ip_address
from pathlib import Path

from quorate.errors import InputError
from quorate.existing.discovery import read_node
from quorate.existing.target import top_of
from quorate.plan.elements import Node, Role
from quorate.site.networks import listed
from quorate.site.read.cib import Resource
from quorate.site.read.corosync import addresses
from quorate.site.site import Site, short
from quorate.site.topology import domain_of
from quorate.target.inventory import FAULTS, HOST, USER, Inventory
from quorate.target.user_ssh import UserSsh

PORTS = {
    "apache|httpd|nginx": 80,
    "mysql|mariadb": 3306,
    "pgsql|postgresql": 5432,
    "redis": 6379,
    "nfs-?server|exportfs": 2049,
    "smb": 445,
    "iSCSITarget": 3260,
    "postfix": 25,
    "named|bind9": 53,
}
"""By the name of an agent or a unit."""
VM_ADDRESSES = "for how in agent arp lease; do timeout 10 virsh -q domifaddr {} --source $how; done"


def ask(login: str, ssh_config: Path | None = None) -> str:
    """Log in to `[USER@]HOST`, and return the text of the inventory.

    Raises:
        InputError: that is no login.
        LabError: the node cannot be read.
    """
    user, _, host = login.rpartition("@")
    if not re.fullmatch(HOST, host) or (user and not re.fullmatch(USER, user)):
        raise InputError("name a node as HOST or USER@HOST")
    given = Inventory(None, {host: host}, user, ssh_config, is_former=False)
    shell, node = UserSsh(given, Path()), Node(role=Role.DATA).named(host)
    try:
        name, site = read_node(shell, node)
        queries = {
            vm.id: VM_ADDRESSES.format(shlex.quote(domain_of(site, vm))) for vm in site.guests
        }
        interfaces = {vm: shell.run(node, query).stdout for vm, query in queries.items()}
    finally:
        shell.close()
    keys = {"user": user, "ssh_config": str(ssh_config.absolute()) if ssh_config else ""}
    lines = [f"{key}: {_scalar(value)}" for key, value in keys.items() if value]
    return "".join(f"{line}\n" for line in (*lines, *describe(site, name, host, interfaces)))


def describe(site: Site, name: str, host: str, interfaces: Mapping[str, str]) -> Iterator[str]:
    """Yield the lines for a site whose node `name` is at `host`. `interfaces` are virsh's."""
    yield "nodes:"
    for node in site.nodes:
        yield f"  {_scalar(node)}: {_scalar(_host_of(site, node, name, host))}"
    probes = dict(_probes(site, interfaces))
    yield "services:" if any(probes.values()) else "# services:"
    for service, probe in probes.items():
        line = f'{_scalar(service)}: {{probe: "{probe or "ping://ADDRESS"}"}}'
        yield f"  {line}" if probe else f"  # {line}  # its address is not known"
    yield f"# The faults are real. Before the cluster goes live, allow: [{', '.join(FAULTS)}]"
    yield "allow: []"


def _host_of(site: Site, node: str, name: str, host: str) -> str:
    """Reach a node as the first one was reached: in its domain, or on its link of Corosync."""
    if short(node) == short(name):
        return host
    if short(host) == short(name):
        return short(node) + host[len(short(host)) :]
    rings = (entry.name for entry in addresses(listed(site, name)) if entry.value == host)
    return next((listed(site, node)[ring].value for ring in rings), "") or node


def _probes(site: Site, interfaces: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield each VM, and each group or resource with an address."""
    named = set()
    for resource in (each for each in site.resources if not (each.is_clone or each.is_stopped)):
        if resource.is_guest:
            found = re.search(r"ipv4\s+(?!127\.)([\d.]+)", interfaces.get(resource.id, ""))
            yield resource.id, f"ping://{found[1]}" if found else ""
        elif resource.type in ("IPaddr", "IPaddr2", "IPv6addr") and top_of(resource) not in named:
            named.add(top_of(resource))
            yield top_of(resource), _probe_at(site, resource)


def _probe_at(site: Site, resource: Resource) -> str:
    """Ask the port of a known server that runs with the address, or else ping it."""
    try:
        address = ip_address((resource.params["ip"] or resource.params["ipv6addr"]).text)
    except ValueError:
        return ""
    host = f"[{address}]" if address.version == 6 else str(address)
    for server in _tied_to(site, resource):
        for names, usual in PORTS.items():
            if re.match(names, server.type):
                port = (server.params["port"] or server.params["pgport"]).number or usual
                return f"http://{host}/" if port == 80 else f"tcp://{host}:{port}"
    return f"ping://{host}"


def _tied_to(site: Site, resource: Resource) -> Iterator[Resource]:
    leaders = site.constraints.firm_colocations.leaders
    yield from site.cib.members(top_of(resource))
    yield from (site.cib.resources[end.id] for end in leaders(resource.id))
    yield from (each for each in site.resources if resource.id in (e.id for e in leaders(each.id)))


def _scalar(text: str) -> str:
    """Quote what YAML would read as something else."""
    is_plain = re.fullmatch(r"(?!(?i:true|false|null)$)[A-Za-z/][\w./-]*|\d+(\.\d+){3}", text)
    return text if is_plain else json.dumps(text)

"""The first inventory of a cluster, from what one node knows. It allows no fault."""

import json
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from quorate.errors import InputError
from quorate.existing.discovery import read_node
from quorate.existing.first_probes import first_probes
from quorate.plan.elements import Node, Role
from quorate.site.corosync.networks import listed
from quorate.site.read import listeners
from quorate.site.read.corosync import addresses
from quorate.site.read.listeners import Sockets, parse_sockets
from quorate.site.site import Site, short
from quorate.site.topology.topology import domain_of
from quorate.target.inventory import FAULTS, HOST, USER, Inventory
from quorate.target.shell import Unreachable
from quorate.target.user_ssh import UserSsh

ONLY_PING = "  # a ping does not test the service; write tcp://ADDRESS:PORT"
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
    given = Inventory(None, {host: host}, user, ssh_config)
    shell, node = UserSsh(given), Node(role=Role.DATA).named(host)
    try:
        name, site = read_node(shell, node)
    finally:
        shell.close()
    hosts = {each: _host_of(site, each, name, host) for each in site.nodes}
    interfaces, sockets = _read_interfaces_and_sockets(replace(given, addresses=hosts), site)
    keys = {"user": user, "ssh_config": str(ssh_config.absolute()) if ssh_config else ""}
    lines = [f"{key}: {_scalar(value)}" for key, value in keys.items() if value]
    lines += describe(site, name, host, interfaces, sockets)
    return "".join(f"{line}\n" for line in lines)


def _read_interfaces_and_sockets(
    inventory: Inventory, site: Site
) -> tuple[dict[str, str], list[Sockets]]:
    """Return virsh's interfaces of each VM, and the sockets of each node that takes the login."""
    shell, interfaces = UserSsh(inventory), {vm.id: "" for vm in site.guests}

    def of_node(node: Node) -> Sockets:
        with suppress(Unreachable):  # the first test says why
            for vm in site.guests:
                query = VM_ADDRESSES.format(shlex.quote(domain_of(site, vm)))
                answer = shell.run(node, query).stdout
                interfaces[vm.id] = answer if "ipv4" in answer else interfaces[vm.id]
            return parse_sockets(shell.run(node, listeners.QUERY).stdout)
        return Sockets({}, [])

    try:
        nodes = (Node(role=Role.DATA).named(name) for name in inventory.addresses)
        return interfaces, [*shell.each(nodes, of_node).values()]
    finally:
        shell.close()


def describe(
    site: Site, name: str, host: str, interfaces: Mapping[str, str], sockets: Sequence[Sockets] = ()
) -> Iterator[str]:
    """Yield the lines for a site whose node `name` is at `host`. `interfaces` are virsh's."""
    yield "nodes:"
    for node in site.nodes:
        yield f"  {_scalar(node)}: {_scalar(_host_of(site, node, name, host))}"
    probes = dict(first_probes(site, interfaces, sockets))
    yield "services:" if any(probes.values()) else "# services:"
    for service, probe in probes.items():
        line = f'{_scalar(service)}: {{probe: "{probe or "ping://ADDRESS"}"}}'
        if not probe:
            yield f"  # {line}  # its address is not known"
        else:
            yield f"  {line}{ONLY_PING if probe.startswith('ping:') else ''}"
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


def _scalar(text: str) -> str:
    """Quote what YAML would read as something else."""
    is_plain = re.fullmatch(r"(?!(?i:true|false|null)$)[A-Za-z/][\w./-]*|\d+(\.\d+){3}", text)
    return text if is_plain else json.dumps(text)

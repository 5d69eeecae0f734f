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
    hosts = {member: _ssh_address(site, member, name, host) for member in site.nodes}
    interfaces, sockets = _read_interfaces_and_sockets(replace(given, addresses=hosts), site)
    login_settings = {"user": user, "ssh_config": str(ssh_config.absolute()) if ssh_config else ""}
    lines = [f"{key}: {_yaml_scalar(value)}" for key, value in login_settings.items() if value]
    lines += describe(site, name, host, interfaces, sockets)
    return "".join(f"{line}\n" for line in lines)


def _read_interfaces_and_sockets(
    inventory: Inventory, site: Site
) -> tuple[dict[str, str], list[Sockets]]:
    """Return virsh's interfaces of each VM, and the sockets of each node that takes the login."""
    shell, interfaces = UserSsh(inventory), {vm.id: "" for vm in site.guests}

    def read_from_node(node: Node) -> Sockets:
        """Return the sockets of `node`, and note the interfaces of the VMs that it runs."""
        with suppress(Unreachable):  # the first test says why
            for vm in site.guests:
                query = VM_ADDRESSES.format(shlex.quote(domain_of(site, vm)))
                answer = shell.run(node, query).stdout
                if "ipv4" in answer:
                    interfaces[vm.id] = answer
            return parse_sockets(shell.run(node, listeners.QUERY).stdout)
        return Sockets({}, [])

    try:
        nodes = (Node(role=Role.DATA).named(name) for name in inventory.addresses)
        return interfaces, [*shell.each(nodes, read_from_node).values()]
    finally:
        shell.close()


def describe(
    site: Site, name: str, host: str, interfaces: Mapping[str, str], sockets: Sequence[Sockets] = ()
) -> Iterator[str]:
    """Yield the inventory's lines for `site`, whose node `name` was reached at `host`.

    `interfaces` has the output of `virsh domifaddr` for each VM.
    """
    yield "nodes:"
    for node in site.nodes:
        yield f"  {_yaml_scalar(node)}: {_yaml_scalar(_ssh_address(site, node, name, host))}"
    probes = dict(first_probes(site, interfaces, sockets))
    yield "services:" if any(probes.values()) else "# services:"
    for service, probe in probes.items():
        line = f'{_yaml_scalar(service)}: {{probe: "{probe or "ping://ADDRESS"}"}}'
        if not probe:
            yield f"  # {line}  # its address is not known"
        elif probe.startswith("ping:"):
            yield f"  {line}{ONLY_PING}"
        else:
            yield f"  {line}"
    yield f"# The faults are real. Before the cluster goes live, allow: [{', '.join(FAULTS)}]"
    yield "allow: []"


def _ssh_address(site: Site, node: str, name: str, host: str) -> str:
    """Guess the SSH address of `node`, given that node `name` was reached at `host`.

    It is in the same domain, or on the same link of Corosync.
    """
    if short(node) == short(name):
        return host
    if short(host) == short(name):
        return short(node) + host[len(short(host)) :]
    rings = (entry.name for entry in addresses(listed(site, name)) if entry.value == host)
    return next((listed(site, node)[ring].value for ring in rings), "") or node


def _yaml_scalar(text: str) -> str:
    """Return `text` for YAML, quoted if YAML would read it as something else."""
    is_plain = re.fullmatch(r"(?!(?i:true|false|null)$)[A-Za-z/][\w./-]*|\d+(\.\d+){3}", text)
    return text if is_plain else json.dumps(text)

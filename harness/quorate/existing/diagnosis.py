"""Causes that no log has. They are found on the nodes while the failure lasts. It only reads."""

import re
import shlex
import socket
from collections.abc import Collection, Iterator
from contextlib import suppress

from quorate.cluster.health import Problem
from quorate.cluster.snapshot import MEMBERSHIP, parse_membership
from quorate.existing import question
from quorate.existing.presence import best_view
from quorate.existing.rejoin import strays
from quorate.existing.target import ExistingCluster, top_of
from quorate.existing.ties import ordered_after, serving_node, tied_to
from quorate.record.events import Diagnosed
from quorate.record.status import Pacemaker
from quorate.services import probes
from quorate.site.read import listeners
from quorate.site.read.firewall import Packet, dropped_by
from quorate.site.secrets import masked_log
from quorate.site.topology.topology import key_of
from quorate.target.inventory import Probed
from quorate.target.shell import Unreachable

Cause = tuple[str, str]
"""What is wrong, and its fix."""
RULES = "nft list ruleset"
KNOCK = """timeout 3 bash -c '[ $1 = 0 ] && exec ping -nc1 $0; : <>/dev/tcp/$0/$1' {} {} >&2 &&
    echo answers
grep -qs 1 /proc/sys/net/bridge/bridge-nf-call-iptables && echo filters"""
COROSYNC_LOG = "journalctl -b -u corosync -o cat -n 200"
COMPLAINT = re.compile(
    r"(?im)^(?!.*(?:priority|scheduler|memory|RLIMIT)).*\[[A-Z ]+\].*"
    r"(?:error|reject|unable|cannot|can't|could not|mismatch|not match|invalid|different).*"
)
"""A line of Corosync, but none about its limits: it runs without them."""
PORT = 5405
CHECK_PROBE = "Check the `probe` of each such service in the inventory."


def diagnose(target: ExistingCluster, victims: Collection[str]) -> Iterator[Diagnosed]:
    """Yield why each stray node stays outside the cluster, and why each service is silent.

    The `victims` of the fault do not count as nodes that could run a service.
    """
    present = target.look()
    view = best_view(present)
    for node in strays(target, present):
        with suppress(Unreachable):  # then the logs must tell
            cause, fix = why_alone(target, node)
            yield Diagnosed(subject=node, node=node, cause=cause, fix=fix)
    for name, problem in probes.problems(target.inventory.services).items():
        guest = target.topology.guests[key_of(name)]
        if (node := serving_node(target.site, view, guest.resource)) in present:
            with suppress(Unreachable):
                apart = _address_apart_from_server(target, view, guest.resource, node)
                cause, fix = apart or why_silent(target, name, node, problem)
                yield Diagnosed(subject=guest.name, node=node, cause=cause, fix=fix)
        elif view.dc and (survivors := [node for node in present if node not in victims]):
            parts = (resource.id for resource in tied_to(target.site, guest.resource))
            reasons = (question.why_not(target, view.dc, part, survivors) for part in parts)
            if cause := next(filter(None, reasons), ""):
                yield Diagnosed(subject=guest.name, node="", cause=cause)


def silent_services(target: ExistingCluster) -> list[Problem]:
    """Return each service that does not answer before any fault, and then the causes."""
    problems = [Problem(text, CHECK_PROBE) for text in probes.silent(target.inventory.services)]
    if problems:
        causes = diagnose(target, victims=())
        problems += (Problem(found.cause, found.fix or CHECK_PROBE) for found in causes)
    return problems


def _address_apart_from_server(
    target: ExistingCluster, view: Pacemaker, name: str, node: str
) -> Cause | None:
    """Return the cause if the address `name` runs on `node`, and its server elsewhere."""
    places = {resource.name: resource.nodes for resource in view.resources}
    address, servers = top_of(target.site.cib.resources[name]), ordered_after(target.site, name)
    for server in servers:
        if (nodes := places.get(server.id)) and node not in nodes:
            text = f"{server.id} runs on {nodes[0]}, and its address {address} on {node}"
            words = "pcs", "constraint", "colocation", "add", top_of(server), "with", address
            return f"{text}: an order ties them, but no colocation", f"Type `{shlex.join(words)}`."
    return None


def why_alone(target: ExistingCluster, node: str) -> Cause:
    """Return why Corosync on a node that answers over SSH sees no other one."""
    old_addresses = target.health[node].addresses
    devices = listeners.parse_sockets(_run_on_node(target, node, listeners.QUERY)).devices
    for link in parse_membership(_run_on_node(target, node, MEMBERSHIP)).links:
        if link.address not in ("", old := old_addresses.get(link.number, "")):
            text = f"Corosync on {node} has the address {link.address}, and not {old} as before"
            if line := _run_on_node(
                target, node, f"grep -Fwm1 {shlex.quote(link.address)} /etc/hosts"
            ):
                text += f', because its /etc/hosts has the line "{" ".join(line.split())}"'
            return text, f"Write {old} as its ring{link.number}_addr in corosync.conf."
    if lost := " and ".join(
        address for address in old_addresses.values() if address not in devices
    ):
        text = f"{node} does not have the address {lost} after its boot"
        return text, f"Add that address to the network configuration of {node}."
    if cause := next(_links_blocked_by_firewall(target, node, devices), None):
        return cause
    fix = f"Compare corosync.conf, authkey and the network of {node} with those of the others."
    if lines := COMPLAINT.findall(_run_on_node(target, node, COROSYNC_LOG)):
        return f'Corosync on {node} reported "{masked_log(lines[-1].strip())}"', fix
    return f"Corosync on {node} gets no answer from the other nodes, and logs no error", fix


def why_silent(target: ExistingCluster, name: str, node: str, problem: str) -> Cause:
    """Return why the service `name`, which runs on `node`, fails its probe with `problem`."""
    service = target.inventory.services[name]
    packet = _first_packet(service)
    endpoint = f"{packet.destination} port {packet.port}" if packet.port else packet.destination
    if packet.port and _accepts_connection(packet):
        text = f"{name} on {node} takes connections at {endpoint}, but its probe fails ({problem})"
        return text, f"Compare the configuration and the data of {name} between the nodes."
    sockets = listeners.parse_sockets(_run_on_node(target, node, listeners.QUERY))
    local_result = _probe_from_node(target, node, packet)
    device = sockets.devices.get(packet.destination, "")
    on_port = [
        listener
        for listener in sockets.listeners
        if (listener.protocol, listener.port) == ("tcp", packet.port)
    ]
    if (
        device
        and packet.port
        and not any(listener.serves(packet.destination) for listener in on_port)
    ):
        text = f"nothing listens at {endpoint} on {node}"
        if others := " and ".join(sorted({listener.address for listener in on_port})):
            text += f": {on_port[0].program or 'the server'} listens only at {others}"
        return text, f"Let the server on {node} listen at {packet.destination}, too."
    text = f"{name} gives no answer at {endpoint}, not even to {node} itself"
    fix = f"See the log of {name} itself."
    if "answers" in local_result:
        text = f"{name} answers at {endpoint} on {node} itself, but not from outside"
        fix = f"Check the firewall, the routes and the switch port of {node}."
    if rule := _dropping_rule(target, node, packet._replace(device=device), local_result):
        traffic = f"TCP port {packet.port}" if packet.port else "pings"
        return f"{text}: {rule} stops the probe", f"Allow {traffic} in the firewall of {node}."
    return text, fix


def firewall_hiding_a_service(target: ExistingCluster, view: Pacemaker) -> str | None:
    """Return a sentence if a node's firewall stops the probe of a running service, else None.

    Such a service answers on its own node, and no wait makes it answer from outside.
    """
    for name in probes.problems(target.inventory.services):
        node = serving_node(target.site, view, target.topology.guests[key_of(name)].resource)
        packet = _first_packet(target.inventory.services[name])
        if node and not (packet.port and _accepts_connection(packet)):
            with suppress(Unreachable):
                devices = listeners.parse_sockets(
                    _run_on_node(target, node, listeners.QUERY)
                ).devices
                packet = packet._replace(device=devices.get(packet.destination, ""))
                local_result = _probe_from_node(target, node, packet)
                if "answers" in local_result and _dropping_rule(target, node, packet, local_result):
                    return f"the firewall of {node} stops the probe of {name}"
    return None


def _probe_from_node(target: ExistingCluster, node: str, packet: Packet) -> str:
    """Try the packet's destination from `node` itself, and return the words that describe it.

    The output has "answers" if the destination does, and "filters" if the node's bridges pass
    packets to its firewall.
    """
    return _run_on_node(target, node, KNOCK.format(shlex.quote(packet.destination), packet.port))


def _dropping_rule(target: ExistingCluster, node: str, packet: Packet, local_result: str) -> str:
    """Return the firewall rule on `node` that drops `packet`, or "".

    A packet without a device is for a VM. A bridge passes it to the firewall only if told to.
    """
    if not (packet.device or "filters" in local_result):
        return ""
    return dropped_by(
        _run_on_node(target, node, RULES), packet, "input" if packet.device else "forward"
    )


def _links_blocked_by_firewall(
    target: ExistingCluster, node: str, devices: dict[str, str]
) -> Iterator[Cause]:
    """Yield a cause for each link of Corosync whose packets the firewall of `node` drops."""
    rules = _run_on_node(target, node, RULES)
    interfaces = target.site.corosync.totem.all("interface")
    stated_ports = [interface["mcastport"].value for interface in interfaces]
    peer = next(health for name, health in target.health.items() if name != node)
    for link, address in target.health[node].addresses.items():
        port = PORT + link
        if link < len(stated_ports) and stated_ports[link].isdecimal():
            port = int(stated_ports[link])
        packet = Packet(peer.addresses.get(link, ""), address, "udp", port, devices[address])
        if rule := dropped_by(rules, packet):
            fix = f"Allow UDP port {port} in the firewall that {node} loads at its boot."
            yield f"on {node}, {rule} stops the packets of Corosync", fix


def _first_packet(service: Probed) -> Packet:
    """Return the first packet of the service's probe; a ping if no port is known."""
    port, source, destination = service.url.port or 0, "", service.host
    with suppress(OSError):
        name = service.url.scheme.replace("dns", "domain").replace("mariadb", "mysql")
        port = port or socket.getservbyname(name, "tcp")
    with suppress(OSError):
        family, *_, address = socket.getaddrinfo(service.host, port or 1)[0]
        with socket.socket(family, socket.SOCK_DGRAM) as unused:  # it only looks up the route
            unused.connect(address)
            source, destination = unused.getsockname()[0], str(address[0])
    return Packet(source, destination, "tcp" if port else "icmp", port)


def _accepts_connection(packet: Packet) -> bool:
    """Return whether this machine can open a TCP connection to the packet's destination."""
    with suppress(OSError), socket.create_connection((packet.destination, packet.port), timeout=2):
        return True
    return False


def _run_on_node(target: ExistingCluster, node: str, command: str) -> str:
    """Run `command` on `node`, and return its output, whatever its exit status."""
    return target.shell.run(target.topology.nodes[node], command).stdout

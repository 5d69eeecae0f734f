"""Resources that would start on another node, but not as they run now."""

from collections.abc import Iterator
from dataclasses import replace
from itertools import product

from quorate.site.collect.probes import KEY
from quorate.site.drift.drift import Drift
from quorate.site.names import quotable
from quorate.site.pacemaker import locations
from quorate.site.read.network.facts import OF_GUESTS
from quorate.site.read.running import Running
from quorate.site.read.xml import Guest
from quorate.site.site import Site
from quorate.site.takeover import server_starts, start_requirements


def not_as_defined(site: Site) -> Iterator[Drift]:
    """Yield the VMs that run with other disks, networks or memory than their definition has."""
    for resource, (node, live) in start_requirements.running_guests(site).items():
        definition = start_requirements.definition_on(site, resource, node)
        if not definition:
            continue
        now, then = _equipment(live), _equipment(definition)
        lost = [part for part in now if part not in then]
        added = [part for part in then if part not in now]
        if change := _describe_change(lost, added):
            yield Drift(
                definition.place,
                node,
                f"{resource.id} on {node} starts next {change}",
                {"GUEST": definition.name, "FILE": resource.params["config"].text},
                caveat=f"{resource.id} starts {change}",
                resource=resource.id,
                owner=resource.id,
                state="+".join((*lost, *added)),
            )


def _describe_change(lost: list[str], added: list[str]) -> str:
    """Return how the next start differs, as "without 2048 MiB, and with 1024 MiB"; or ""."""
    changes = []
    if lost:
        changes.append(f"without {' and '.join(lost)}")
    if added:
        changes.append(f"with {' and '.join(added)}")
    return ", and ".join(changes)


def lose_disks(site: Site) -> bool:
    """Return whether a VM runs with a disk that its definition lacks."""
    return any(
        live.disks.keys() - definition.disks.keys() - {""}
        for resource, (node, live) in start_requirements.running_guests(site).items()
        if (definition := start_requirements.definition_on(site, resource, node))
    )


def _equipment(guest: Guest) -> list[str]:
    """Return the disks, networks and memory of `guest` in words, as "the disk /dev/drbd0"."""
    disks = (f"the disk {quotable(disk)}" for disk in guest.disks if disk)
    networks = (f"the network {quotable(network)}" for network in guest.networks if network)
    return [*disks, *networks, f"{guest.maximum_mib} MiB"]  # a balloon moves while it runs


def loose_bridges(site: Site) -> Iterator[Drift]:
    """Yield the bridges of VMs that are down, or lack the port that another node has."""
    for guest, node in product(site.cib.of_type("VirtualDomain"), site.running):
        running, wants = site.running[node], start_requirements.of(site, guest, node)
        for bridge in (want.name for want in wants if want.noun == "bridge"):
            trouble = _trouble_of_bridge(site, running, bridge)
            if trouble and locations.may_be_chosen(site, guest, node):
                text = f"the bridge {quotable(bridge)} {trouble} on {node}"
                yield Drift(
                    running.interfaces[bridge].place,
                    node,
                    text,
                    {"BRIDGE": bridge},
                    caveat=f"Nobody reaches {guest.id}: {text}",
                    resource=guest.id,
                    on_arrival=True,
                    fails="yes",
                    part=quotable(bridge),
                    state=trouble,
                )


def _trouble_of_bridge(site: Site, running: Running, bridge: str) -> str:
    """Return why nothing leaves a node through `bridge`, as "is down"; or ""."""
    if bridge not in running.interfaces:
        return ""
    ports = _outer_ports(running, bridge)
    if not ports:  # Open vSwitch shows none, and its bridges may be down
        has_port_elsewhere = any(_outer_ports(other, bridge) for other in site.running.values())
        return "has no port" if has_port_elsewhere else ""
    if not running.interfaces[bridge].is_up:
        return "is down"
    return "" if any(running.interfaces[port].has_carrier for port in ports) else "has no carrier"


def _outer_ports(running: Running, bridge: str) -> list[str]:
    """Return the ports of `bridge` without those of VMs."""
    ports = (name for name, interface in running.interfaces.items() if interface.master == bridge)
    return [name for name in ports if not OF_GUESTS.match(name)]


def other_contents(site: Site) -> Iterator[Drift]:
    """Yield the copies of Corosync's key, a server's configuration or an agent that differ."""
    for drift in _odd_copies(site, KEY, [*site.running]):
        yield replace(drift, at_boot=f"Corosync may not hear the others: {drift.text}")
    for resource in site.resources:
        nodes = [node for node in site.running if locations.may_be_chosen(site, resource, node)]
        paths = [start_requirements.agent_of(resource)]
        if not all(server_starts.is_proved(site, resource, node) for node in nodes):
            paths.append(start_requirements.configuration_of(resource))
        for path in paths:
            if not path or start_requirements.is_on_storage(site, path):
                continue
            for drift in _odd_copies(site, path, nodes):
                caveat = f"{resource.id} may fail: {drift.text}"
                yield replace(drift, caveat=caveat, resource=resource.id, fails="maybe")


def _odd_copies(site: Site, path: str, nodes: list[str]) -> Iterator[Drift]:
    """Yield a drift for each of `nodes` whose file `path` differs from the most common copy.

    A difference only in the names of hosts does not count.
    """
    having = [node for node in nodes if path in site.running[node].digests]
    digests = {node: site.running[node].digests[path] for node in having}
    contents = [digest.text for digest in digests.values()]
    usual_node = max(having, key=lambda node: contents.count(digests[node].text), default="")
    for node, digest in digests.items():
        if not _share_a_digest(digest.text, digests[usual_node].text):
            text = f"{quotable(path)} differs between {node} and {usual_node}"
            names = {"FILE": path, "OTHER": usual_node}
            yield Drift(digest.place, node, text, names, part=quotable(path))


def _share_a_digest(first: str, second: str) -> bool:
    """Return whether two files agree in one of their digests, which commas separate."""
    pairs = zip(first.split(","), second.split(","), strict=False)
    return any(left == right for left, right in pairs)

"""Resources that would start on another node, but not as they run now."""

from collections.abc import Iterator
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
        if definition := start_requirements.definition_on(site, resource, node):
            now, then = _equipment(live), _equipment(definition)
            lost, new = [x for x in now if x not in then], [x for x in then if x not in now]
            parts = [f"without {' and '.join(lost)}"] * bool(lost)
            parts += [f"with {' and '.join(new)}"] * bool(new)
            if change := ", and ".join(parts):
                yield Drift(
                    definition.place,
                    node,
                    f"{resource.id} on {node} starts next {change}",
                    {"GUEST": definition.name, "FILE": resource.params["config"].text},
                    caveat=f"{resource.id} starts {change}",
                    resource=resource.id,
                    owner=resource.id,
                    state="+".join((*lost, *new)),
                )


def lose_disks(site: Site) -> bool:
    """Return whether a VM runs with a disk that its definition lacks."""
    return any(
        live.disks.keys() - definition.disks.keys() - {""}
        for resource, (node, live) in start_requirements.running_guests(site).items()
        if (definition := start_requirements.definition_on(site, resource, node))
    )


def _equipment(guest: Guest) -> list[str]:
    disks = (f"the disk {quotable(disk)}" for disk in guest.disks if disk)
    networks = (f"the network {quotable(network)}" for network in guest.networks if network)
    return [*disks, *networks, f"{guest.maximum_mib} MiB"]  # a balloon moves while it runs


def loose_bridges(site: Site) -> Iterator[Drift]:
    """Yield the bridges of VMs that are down, or lack the port that another node has."""
    for guest, (node, own) in product(site.cib.of_type("VirtualDomain"), site.running.items()):
        for bridge in (
            want.name for want in start_requirements.of(site, guest, node) if want.noun == "bridge"
        ):
            if (state := _trouble(site, own, bridge)) and locations.may_be_chosen(
                site, guest, node
            ):
                text, place = (
                    f"the bridge {quotable(bridge)} {state} on {node}",
                    own.interfaces[bridge].place,
                )
                caveat, names = f"Nobody reaches {guest.id}: {text}", {"BRIDGE": bridge}
                yield Drift(
                    place,
                    node,
                    text,
                    names,
                    "",
                    caveat,
                    guest.id,
                    on_arrival=True,
                    fails="yes",
                    part=quotable(bridge),
                    state=state,
                )


def _trouble(site: Site, own: Running, bridge: str) -> str:
    if bridge not in own.interfaces:
        return ""
    ports = _ports(own, bridge)
    if not ports:  # Open vSwitch shows none, and its bridges may be down
        return "has no port" if any(_ports(one, bridge) for one in site.running.values()) else ""
    if not own.interfaces[bridge].is_up:
        return "is down"
    return "" if any(own.interfaces[port].has_carrier for port in ports) else "has no carrier"


def _ports(own: Running, bridge: str) -> list[str]:
    ports = (name for name, one in own.interfaces.items() if one.master == bridge)
    return [name for name in ports if not OF_GUESTS.match(name)]


def other_contents(site: Site) -> Iterator[Drift]:
    """Yield the copies of Corosync's key, a server's configuration or an agent that differ."""
    for node, text, names in _copies(site, KEY, [*site.running]):
        at_boot = f"Corosync may not hear the others: {text}"
        yield Drift(site.running[node].digests[KEY].place, node, text, names, at_boot, part=KEY)
    for resource in site.resources:
        nodes = [node for node in site.running if locations.may_be_chosen(site, resource, node)]
        are_valid = all(server_starts.is_proved(site, resource, node) for node in nodes)
        paths = (
            start_requirements.agent_of(resource),
            "" if are_valid else start_requirements.configuration_of(resource),
        )
        for path in (
            one for one in paths if one and not start_requirements.is_on_storage(site, one)
        ):
            for node, text, names in _copies(site, path, nodes):
                place, caveat = (
                    site.running[node].digests[path].place,
                    f"{resource.id} may fail: {text}",
                )
                yield Drift(
                    place,
                    node,
                    text,
                    names,
                    caveat=caveat,
                    resource=resource.id,
                    fails="maybe",
                    part=quotable(path),
                )


def _copies(site: Site, path: str, nodes: list[str]) -> Iterator[tuple[str, str, dict[str, str]]]:
    """Yield each node whose copy is not that of most nodes, but for the names of the hosts."""
    digests = {n: own[path].text for n in nodes if path in (own := site.running[n].digests)}
    usual = max(digests, key=lambda node: [*digests.values()].count(digests[node]), default="")
    for node in (node for node in digests if not _agree(digests[node], digests[usual])):
        yield (
            node,
            f"{quotable(path)} differs between {node} and {usual}",
            {"FILE": path, "OTHER": usual},
        )


def _agree(ours: str, theirs: str) -> bool:
    return any(map(str.__eq__, ours.split(","), theirs.split(","), strict=False))

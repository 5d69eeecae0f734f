"""Resources that rely on one member wherever they run: as their server, or by a ping."""

import re
from collections.abc import Collection, Iterator, Mapping

from quorate.site.corosync.networks import member_at
from quorate.site.once import once
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import Resource
from quorate.site.site import Site

SERVERS = {
    "Filesystem": ("device", r"(?://(?=[^/]+/)|(?=[^/]+:/))(\[[^]]+\]|[^/:]+)"),
    "iscsi": ("portal", r"(\[[^]]+\]|[^:]+)"),
}
"""By agent: the parameter that names a server, and the pattern for its host."""


@once
def served_by_members(site: Site) -> list[tuple[Resource, str]]:
    """Return each resource whose file server or iSCSI target is a member, with that member."""
    dependents = []
    for user in site.cib.of_type(*SERVERS):
        name, pattern = SERVERS[user.type]
        host = re.match(pattern, user.params[name].text)
        if host and (member := member_at(site, host[1])):
            dependents.append((user, member))
    return dependents


@once
def pings(site: Site) -> dict[str, Resource]:
    """Return the resources that ping, by the attribute that each sets."""
    return {
        name: watcher
        for name, watcher in node_attributes.watchers(site).items()
        if "ping" in watcher.type
    }


def targets(ping: Resource) -> list[str]:
    """Return the hosts that a resource pings."""
    return re.findall(r"[\w:][\w.:-]*", ping.params["host_list"].text)


def readers(site: Site, attribute: str) -> list[Resource]:
    """Return the resources with a location whose rule reads the node attribute `attribute`."""
    resources = []
    for name, constraints in locations.constraints(site).items():
        rules = (rule for constraint in constraints for rule in constraint.iter("rule"))
        if any(attribute in node_attributes.read_by(site.cib.resolved(rule)) for rule in rules):
            resources.append(site.cib.resources[name])
    return resources


def falling_pings(
    site: Site, lost: Collection[str], running: Mapping[str, Collection[str]]
) -> Iterator[tuple[str, int, str]]:
    """Yield each ping attribute that falls with the `lost` nodes, by how much, and its targets."""
    if not lost:
        return
    for attribute, ping in pings(site).items():
        stuck = _stuck_addresses(site, attribute, lost, running)
        silent = [host for host in targets(ping) if member_at(site, host) in lost or host in stuck]
        if silent:
            points = len(silent) * (ping.params["multiplier"].number or 1)
            yield attribute, points, " and ".join(silent)


def _stuck_addresses(
    site: Site, attribute: str, lost: Collection[str], running: Mapping[str, Collection[str]]
) -> set[str]:
    """Return the addresses that go down with the nodes, and whose start waits for the ping."""
    stuck = set()
    for address in site.cib.of_type("IPaddr", "IPaddr2"):
        if (nodes := running.get(address.id)) and all(node in lost for node in nodes):
            leaders = site.constraints.firm_colocations.leaders(address.id)
            tied = {address.id, *(end.id for end in leaders)}
            if any(reader.id in tied for reader in readers(site, attribute)):
                stuck.add(address.params["ip"].text)
    return stuck

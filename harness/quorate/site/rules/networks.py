"""Mistakes in how a cluster watches the networks of its clients."""

from ipaddress import IPv4Network, IPv6Network, ip_network

from quorate.site.corosync.networks import hosts
from quorate.site.names import quotable
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.read.cib import INFINITY, Resource, score
from quorate.site.read.corosync import addresses
from quorate.site.rules.rule import Hits, rule
from quorate.site.site import Site

Network = IPv4Network | IPv6Network


@rule("error", stops="nothing")
def ping_stops_everything(site: Site) -> Hits:
    """A ping rule has the score -INFINITY.

    When the targets do not answer any node, as while a router restarts, the resource stops
    everywhere.

    Prefer the better node instead: `rule pingd: defined pingd`, with a multiplier above the
    stickiness.
    """
    pings = {
        "pingd",
        *(name for name, one in node_attributes.watchers(site).items() if "ping" in one.type),
    }
    for location in site.cib.find("constraints/rsc_location"):
        for one in map(site.cib.resolved, location.iterfind("rule")):
            if score(one.get("score")) <= -INFINITY and node_attributes.read_by(one) & pings:
                yield site.cib.at(one), location.get("id", "")


@rule("warning")
def ping_not_dampened(site: Site) -> Hits:
    """`dampen` is shorter than the time between two pings.

    When all nodes lose the target, one reports it first, and resources move for nothing.

    Make it longer than the interval of the monitor: `crm_resource -r ID -p dampen -v SECONDS`.
    """
    for one in site.cib.of_type("ping"):
        dampen = one.params["dampen"]
        for every_s in (op["interval"].seconds() for op in one.monitors):
            if dampen.seconds(5) < every_s:
                text = f"{one.id}: {dampen.seconds(5):g} s, pings every {every_s:g} s"
                yield dampen.place, text, {"ID": one.id, "SECONDS": f"{2 * every_s:.0f}"}


@rule("warning")
def ping_unused(site: Site) -> Hits:
    """No rule reads the result of a ping or ethmonitor resource, or only one node runs it.

    Resources do not move to the node that reaches the network.

    Clone it, in crmsh with `clone CLONE PING`. Once `crm_mon -1A` shows its attribute on each node,
    add `location ID RESOURCE rule NAME: defined NAME` for each resource that needs the network.
    """
    read = {name for one in site.cib.find("/rule") for name in node_attributes.read_by(one)}
    for name, one in node_attributes.watchers(site).items() if site.cib.whole else ():
        if not one.params["failure_score"] and (name not in read or not one.is_clone):
            names = {"PING": one.id, "CLONE": None if one.is_clone else f"{one.id}-clone"}
            yield one.place, f"{one.id} sets {quotable(name)}", names | {"NAME": name}


@rule("warning")
def network_not_watched(site: Site) -> Hits:
    """An IP address is on a network without a ring, and nothing watches that network.

    With that cable out, nothing moves: the address is still set, so its monitor succeeds.

    Add `ping` or `ethmonitor`. In crmsh: `primitive link ethmonitor params interface=NIC op monitor
    interval=10s timeout=60s` and `clone links link`. Once `crm_mon -1A` shows its attribute as 1 on
    each node, add `location on-link ID rule -inf: ethmonitor-NIC eq 0`.
    """
    rings = _rings(site)
    for one in site.cib.of_type("IPaddr", "IPaddr2") if site.cib.whole and rings else ():
        network = _network(one.params["ip"].text, one.params["cidr_netmask"].text)
        if network and not any(map(network.overlaps, rings)) and not _is_watched(site, one, rings):
            names = {"ID": one.id, "NIC": one.params["nic"].text}
            yield one.params["ip"].place, f"{one.id} on {network}", names


def _network(address: str, mask: str = "") -> Network | None:
    """Return the network of an address. Without a mask that tells, it has the usual size."""
    if mask in ("", "32", "128"):
        mask = "64" if ":" in address else "24"
    try:
        return ip_network(f"{address}/{mask}", strict=False)
    except ValueError:
        return None


def _rings(site: Site) -> list[Network]:
    """Return the networks of the rings; none if one has a name that no file resolves."""
    known = hosts(site)
    entries = [entry for node in site.corosync.nodes for entry in addresses(node)]
    entries = entries or [one["bindnetaddr"] for one in site.corosync.totem.all("interface")]
    found = [_network(known.get(entry.value.lower(), entry.value)) for entry in entries]
    return [one for one in found if one] if all(found) else []


def _is_watched(site: Site, address: Resource, rings: list[Network]) -> bool:
    tied = {address.id, *(end.id for end in site.constraints.companions.leaders(address.id))}
    constraints = {one for name in tied for one in locations.constraints(site)[name]}
    rules = (site.cib.resolved(one) for each in constraints for one in each.iterfind("rule"))
    read = {name for one in rules for name in node_attributes.read_by(one)}
    return any(
        (name in read or one.id in tied) and _may_watch(one, address, rings)
        for name, one in node_attributes.watchers(site).items()
    )


def _may_watch(watcher: Resource, address: Resource, rings: list[Network]) -> bool:
    if targets := watcher.params["host_list"].text.split():
        return any(_network(target) not in rings for target in targets)
    own, nic = watcher.params["interface"].text, address.params["nic"].text
    return not (own and nic) or own == nic.partition(".")[0] or own == nic

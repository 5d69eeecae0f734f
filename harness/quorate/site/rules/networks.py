"""Mistakes in how a cluster watches the networks of its clients."""

from functools import partial
from ipaddress import IPv4Network, IPv6Network, ip_network

from quorate.site.corosync.networks import hosts
from quorate.site.edits import ping_bonus
from quorate.site.edits.cib import bounded, cib_value
from quorate.site.edits.fix import Edits, FixLabel
from quorate.site.names import quotable
from quorate.site.pacemaker import locations, node_attributes
from quorate.site.pacemaker.ping import ping_round_s
from quorate.site.read.cib import INFINITY, Resource, score
from quorate.site.rules import proofs
from quorate.site.rules.corosync import ring_entries
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.rules.likely_needs import with_companions
from quorate.site.rules.rule import rule
from quorate.site.site import Site

Network = IPv4Network | IPv6Network
AGENT_S = 2
"""What the ping agent may need beside its pings."""
BONUS = FixLabel(
    "Prefer the nodes that reach a ping target, instead of banning the others",
    "The resource stays on a node without network if no other node can take it.",
)
DAMPEN = FixLabel(
    "Raise `dampen`, so that all nodes have pinged before anything moves",
    "A VM takes longer to leave a node without network. The ping resource reloads or restarts.",
)


@rule("error", stops="nothing", fix=BONUS, proved_by=proofs.LOST_PING_TARGET)
def ping_stops_everything(site: Site) -> Hits:
    """A ping rule has the score -INFINITY.

    If no node reaches the ping targets, as while a router restarts, the resource stops on all
    nodes.

    Replace the ban by a bonus for each node that reaches a target. The bonus must be above the
    stickiness. With pcs, type `pcs constraint location RESOURCE rule score=SCORE not_defined NAME
    or NAME gt 0` and `pcs constraint remove BAN`. With crmsh, type `crm configure location NEW
    RESOURCE rule BONUS: not_defined NAME or NAME gt 0` and `crm configure delete BAN`.
    """
    watchers = node_attributes.watchers(site)
    ping_attributes = {"pingd", *(name for name in watchers if "ping" in watchers[name].type)}
    for location in site.cib.find("constraints/rsc_location"):
        for element in map(site.cib.resolved, location.iterfind("rule")):
            is_ban = score(element.get("score")) <= -INFINITY
            if is_ban and node_attributes.read_by(element) & ping_attributes:
                location_id = location.get("id", "")
                yield Hit(
                    site.cib.at(element),
                    location_id,
                    Subject(location_id),
                    names=ping_bonus.names_for_remedy(site, location, element),
                    edits=partial(ping_bonus.in_place_of_ban, site, location, element),
                )


@rule("warning", fix=DAMPEN)
def ping_not_dampened(site: Site) -> Hits:
    """`dampen` is shorter than the time between two pings.

    When all nodes lose the target, one reports it first, and resources move for nothing. A monitor
    without an answer takes longer, because it waits for each attempt.

    Make it longer than the interval of the monitor and those attempts together:
    `crm_resource -r ID -p dampen -v SECONDS`.
    """
    for ping in site.cib.of_type("ping"):
        dampen = ping.params["dampen"]
        for monitor in ping.monitors:
            notices_after_s = monitor["interval"].seconds() + ping_round_s(ping)
            if dampen.seconds(5) < notices_after_s:
                attempts = ping.params["attempts"].number or 3  # they begin a second apart
                wait_s = notices_after_s + attempts + AGENT_S
                yield Hit(
                    dampen.place,
                    f"{ping.id}: {dampen.seconds(5):g} s, "
                    f"and a node needs up to {notices_after_s:g} s to miss its target",
                    Subject(ping.id),
                    names={"ID": ping.id, "SECONDS": f"{wait_s:.0f}"},
                    edits=partial(_dampen, site, ping, wait_s),
                )


def _dampen(site: Site, ping: Resource, wait_s: float) -> Edits:
    """Return the edits that set the parameter `dampen` of the resource `ping` to `wait_s`."""
    return cib_value(site, "param", ping.id, "dampen", bounded(wait_s))


@rule("warning")
def ping_unused(site: Site) -> Hits:
    """No rule reads the result of a ping or ethmonitor resource, or only one node runs it.

    Resources do not move to the node that reaches the network.

    With pcs, type `pcs resource clone PING CLONE` to run it on all nodes. With crmsh, type `crm
    configure clone CLONE PING` to run it on all nodes. Wait until `crm_mon -1A` shows its attribute
    on each node. Then add a rule for each resource that needs the network, whose id stands for
    RESOURCE. With pcs, type `pcs constraint location RESOURCE rule score-attribute=NAME defined
    NAME`. With crmsh, type `crm configure location NEW RESOURCE rule NAME: defined NAME`.
    """
    if not site.cib.whole:
        return
    read = {name for element in site.cib.find("/rule") for name in node_attributes.read_by(element)}
    for attribute, watcher in node_attributes.watchers(site).items():
        if watcher.params["failure_score"] or (attribute in read and watcher.is_clone):
            continue
        clone = None if watcher.is_clone else f"{watcher.id}-clone"
        yield Hit(
            watcher.place,
            f"{watcher.id} sets {quotable(attribute)}",
            Subject(watcher.id),
            names={"PING": watcher.id, "CLONE": clone, "NAME": attribute},
        )


@rule("warning")
def network_not_watched(site: Site) -> Hits:
    """An IP address is on a network without a ring, and nothing watches that network.

    With that cable out, nothing moves: the address is still set, so its monitor succeeds.

    Add a clone of `ping` or `ethmonitor`. With pcs, type `pcs resource create link
    ocf:heartbeat:ethmonitor interface=NIC op monitor interval=10s timeout=60s clone`. With crmsh,
    type `crm configure primitive link ethmonitor params interface=NIC op monitor interval=10s
    timeout=60s` and `crm configure clone links link`. Wait until `crm_mon -1A` shows its attribute
    as 1 on each node. With pcs, then type `pcs constraint location ID rule score=-INFINITY
    ethmonitor-NIC eq 0`. With crmsh, then type `crm configure location on-link ID rule -inf:
    ethmonitor-NIC eq 0`.
    """
    rings = _ring_networks(site)
    if not (site.cib.whole and rings):
        return
    for address in site.cib.of_type("IPaddr", "IPaddr2"):
        network = _network_of(address.params["ip"].text, address.params["cidr_netmask"].text)
        if not network or any(map(network.overlaps, rings)) or _is_watched(site, address, rings):
            continue
        yield Hit(
            address.params["ip"].place,
            f"{address.id} on {network}",
            Subject(address.id, part=str(network)),
            names={"ID": address.id, "NIC": address.params["nic"].text},
        )


def _network_of(address: str, mask: str = "") -> Network | None:
    """Return the network of `address`. Without a `mask` that tells, it has the usual size."""
    if mask in ("", "32", "128"):
        mask = "64" if ":" in address else "24"
    try:
        return ip_network(f"{address}/{mask}", strict=False)
    except ValueError:
        return None


def _ring_networks(site: Site) -> list[Network]:
    """Return the networks of the rings; none if one has a name that no file resolves."""
    addresses_by_name = hosts(site)
    networks = []
    for entry in ring_entries(site):
        network = _network_of(addresses_by_name.get(entry.value.lower(), entry.value))
        if network is None:
            return []
        networks.append(network)
    return networks


def _is_watched(site: Site, address: Resource, rings: list[Network]) -> bool:
    """Return whether the IP resource `address` depends on a resource that may watch its network."""
    companions = with_companions(site, address)
    read: set[str] = set()
    for companion in companions:
        for location in locations.constraints(site)[companion]:
            for element in location.iterfind("rule"):
                read |= node_attributes.read_by(site.cib.resolved(element))
    return any(
        (attribute in read or watcher.id in companions) and _may_watch(watcher, address, rings)
        for attribute, watcher in node_attributes.watchers(site).items()
    )


def _may_watch(watcher: Resource, address: Resource, rings: list[Network]) -> bool:
    """Return whether the ping or link monitor `watcher` may watch the network of `address`."""
    if targets := watcher.params["host_list"].text.split():
        return any(_network_of(target) not in rings for target in targets)
    watched = watcher.params["interface"].text
    nic = address.params["nic"].text
    return not (watched and nic) or watched in (nic, nic.partition(".")[0])

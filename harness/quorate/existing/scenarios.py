"""The fault of each name, aimed at a service. The tests and the dry run take them from here."""

from ipaddress import ip_address

from quorate.cluster.cluster import Cluster
from quorate.errors import Unsupported
from quorate.existing import faults
from quorate.existing.target import ExistingCluster
from quorate.plan.elements import Guest, Node
from quorate.record.timeline import Timeline


def aimed(name: str, target: ExistingCluster, guest: Guest, link: int = 0) -> faults.Allowable:
    """Return a fault for the node that runs the guest now. It only reads."""
    cluster = Cluster(target, Timeline())
    host = cluster.host_of(guest)
    match name:
        case "move":
            groups = (one.get("id") for one in target.site.cib.resources[guest.resource].parents)
            return faults.Move(guest, cluster.peer_of(host), source=host, group=next(groups, None))
        case "standby":
            stated = target.site.cib.nodes[host.name].attributes["standby"].text
            return faults.Standby(host, stated=stated or None)
        case "kill-corosync":
            return faults.KilledCorosync(host)
        case "cut-link":
            return _cut(target, host, link)
        case "power-cut":
            return faults.PowerCut(host)
    raise ValueError(f"no fault {name!r}")


def _cut(target: ExistingCluster, host: Node, link: int) -> faults.CutLink:
    """The addresses are those in use: corosync.conf may have names, or none."""
    others = [node for node in target.topology.nodes.values() if node != host]
    links = [target.health[node.name].addresses for node in others]
    if not all(link in of for of in links):
        raise Unsupported(f"not all nodes have an address on link {link}")
    if _joins_primaries(target, link):
        why = "its cut can end in a split brain, which no timer reverts; test it in `quorate twin`"
        raise Unsupported(f"link {link} carries DRBD with two primaries: {why}")
    may_lose = (host, *others) if len(others) == 1 else (host,)
    addresses = tuple(ip_address(of[link]) for of in links)
    return faults.CutLink(host, link, addresses, parted=() if len(links[0]) > 1 else may_lose)


def _joins_primaries(target: ExistingCluster, link: int) -> bool:
    """A link that corosync.conf does not explain may be DRBD's."""
    topology = target.topology
    apart = any(ring.network != topology.replication for ring in topology.rings[link : link + 1])
    return not apart and any(one.meta["promoted-max"].number > 1 for one in target.site.replicas)

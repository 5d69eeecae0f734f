"""The fault of each name, aimed at a service. The tests and the dry run take them from here."""

from collections.abc import Sequence
from ipaddress import ip_address

from quorate.cluster.cluster import Cluster
from quorate.errors import Unsupported
from quorate.existing import faults
from quorate.existing.target import ExistingCluster, top_of
from quorate.plan.elements import Guest, Node
from quorate.record.timeline import Timeline


def fault_aimed_at(
    name: str, target: ExistingCluster, guest: Guest, link: int = 0, unvisited: Sequence[str] = ()
) -> faults.Allowable:
    """Return the fault `name` for the node that runs `guest`. A move prefers `unvisited` nodes."""
    host = Cluster(target, Timeline()).host_of(guest)
    match name:
        case "move":
            others = [node for node in (*unvisited, *guest.nodes) if node != host.name]
            if not others:
                raise Unsupported(f"no other node may run {guest}")
            group = top_of(target.site.cib.resources[guest.resource])
            return faults.Move(guest, target.topology.nodes[others[0]], source=host, group=group)
        case "standby":
            stated = target.site.cib.nodes[host.name].attributes["standby"].text
            return faults.Standby(host, stated=stated or None)
        case "kill-corosync":
            return faults.KilledCorosync(host)
        case "cut-link":
            return cut(target, host, link)
        case "power-cut":
            return faults.PowerCut(host)
    raise ValueError(f"no fault {name!r}")


def cut(target: ExistingCluster, host: Node, link: int) -> faults.CutLink:
    """Return the fault that cuts `host` off on `link`, with the addresses that are in use.

    corosync.conf may have only names.
    """
    others = [node for node in target.topology.nodes.values() if node != host]
    links = [target.health[node.name].addresses for node in others]
    if not all(link in by_link for by_link in links):
        raise Unsupported(f"not all nodes have an address on link {link}")
    may_lose = (host, *others) if len(others) == 1 else (host,)
    addresses = tuple(ip_address(by_link[link]) for by_link in links)
    return faults.CutLink(host, link, addresses, parted=() if len(links[0]) > 1 else may_lose)

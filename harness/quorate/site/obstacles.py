"""What keeps a resource from a node, though Pacemaker's configuration allows it.

The scheduler would learn of these from a failed start, or from DRBD's agent. The simulation gives
them to it as bans, and the rules report the same ones.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Literal, NamedTuple

from quorate.site import needs, replica_states, replication, votes, wrappers
from quorate.site.names import nearest, quotable
from quorate.site.once import once
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd, Options
from quorate.site.site import Site

Nodes = Mapping[str, Collection[str]]
"""Some nodes for each resource."""


class Obstacle(NamedTuple):
    """Why a resource does not start on a node, or is not promoted there."""

    kind: Literal["file", "no replica", "unknown", "promotion"]
    resource: Resource
    node: str
    why: str


@once
def lasting(site: Site) -> list[Obstacle]:
    """Return those that hold while all nodes are well."""
    return [*_missing_definitions(site), *_missing_replicas(site)]


def _missing_definitions(site: Site) -> Iterator[Obstacle]:
    for guest in site.cib.of_type("VirtualDomain"):
        path = guest.params["config"].text
        if path.startswith("/") and not needs.providers(site, path):
            for node in (node for node in site.nodes if site.lacks(node, path)):
                yield Obstacle("file", guest, node, f"{node} lacks {quotable(path)}")


def _missing_replicas(site: Site) -> Iterator[Obstacle]:
    for user, drbd in needs.promoters(site):
        hosts = replication.hosts_by_node(site, drbd)
        for node in site.nodes:
            if hosts and node not in hosts:
                yield Obstacle("no replica", user, node, f"{node} has no replica")
            elif site.lacks_drbd(node, drbd.name):
                yield Obstacle("file", user, node, f"{node} lacks DRBD's resource {drbd.name}")
    for replica in site.replicas:
        if not site.drbd_of(replica) and meant_drbd(site, replica):
            why = f"DRBD has no resource {quotable(replica.params['drbd_resource'].text)}"
            yield from (Obstacle("unknown", replica, node, why) for node in site.nodes)


def meant_drbd(site: Site, replica: Resource) -> str:
    """Return the unused DRBD resource whose name is nearly that of a replica, or ""."""
    unused = {one.name for one in site.drbds} - {drbd.name for _, drbd in site.managed}
    return nearest(replica.params["drbd_resource"].text.lower(), sorted(unused))


def stale(site: Site, active: Nodes, promoted: Nodes) -> Iterator[Obstacle]:
    """Yield the replicas that do not get today's writes."""
    for replica in (one for one in site.replicas if one.id in promoted):
        drbd = site.drbd_of(replica)
        if replication.disk_moves(site, replica):
            continue
        hosts = replication.hosts_by_node(site, drbd) if drbd else {}
        primaries = {hosts[node] for node in promoted[replica.id] if node in hosts}
        for node in hosts or site.nodes:
            host = hosts.get(node, "")
            if node not in active[replica.id] and not (drbd and host in drbd.diskless):
                yield Obstacle("promotion", replica, node, f"{node} has no replica in sync")
            elif drbd and primaries - {host, *replication.peers(drbd, host)}:
                yield Obstacle("promotion", replica, node, f"{node} does not reach the primary")


def out_of_sync(
    site: Site, active: Nodes, promoted: Nodes, left: Collection[str]
) -> Iterator[Obstacle]:
    """Yield the replicas whose present state forbids a promotion while some nodes are left.

    A primary without good data goes on as long as a peer has some.
    """
    degraded = replica_states.degraded(site)
    users = {replica: replica.params["drbd_resource"].text for replica in site.replicas}
    users |= {user: drbd.name for user, drbd in needs.promoters(site)}
    for user, name in users.items():
        primaries, states = {*promoted.get(user.id, ())}, dict[str, replica_states.Degraded]()
        secondaries = {*active.get(user.id, ())} - primaries
        for copy in (copy for copy in degraded.get(name, ()) if copy.is_unusable):
            nodes = {copy.node} if copy.node else primaries if copy.is_primary else secondaries
            states |= dict.fromkeys(nodes, copy)
        good = {*active.get(user.id, left)}.intersection(left) - states.keys()
        for node, copy in states.items():
            if not (good and (copy.is_primary or node in primaries)):
                yield Obstacle("promotion", user, node, f"the replica on {node} {copy.state}")


def without(
    site: Site, lost: Collection[str], online: Collection[str], active: Nodes
) -> Iterator[Obstacle]:
    """Yield the replicas that cannot be primary after some nodes have lost power."""
    ignores_quorum = site.options["no-quorum-policy"].is_("ignore")
    in_minority = ignores_quorum and not all(votes.stays_quorate(site, online, n) for n in lost)
    for user, drbd in needs.promoters(site) if lost else ():
        hosts = replication.hosts_by_node(site, drbd)
        gone = {hosts[node] for node in lost if node in hosts}
        started = active.get(user.id, ()) if user.is_promotable else online
        # A tiebreaker may be brought up outside Pacemaker.
        down = {h for n, h in hosts.items() if n not in (online if h in drbd.diskless else started)}
        for node in (node for node in hosts if gone and node not in lost):
            host = hosts[node]
            whys = (
                *_alone(drbd, host, (gone | down) - {host}),
                *_unfenced(site, user, drbd, host, gone, in_minority=in_minority),
            )
            yield from (Obstacle("promotion", user, node, f"DRBD on {node} {why}") for why in whys)


def _alone(drbd: Drbd, host: str, gone: set[str]) -> Iterator[str]:
    if {host, *replication.peers(drbd, host)} - gone <= drbd.diskless:
        yield "reaches no disk"
    if lack := replication.lacks_quorum(drbd, host, gone):
        yield f"has no quorum: {lack}"


def _unfenced(
    site: Site, user: Resource, drbd: Drbd, host: str, gone: set[str], *, in_minority: bool
) -> Iterator[str]:
    for link in replication.links(site, drbd):
        if host in link.hosts and gone & {*link.hosts} and link.fences:
            if not _has_handler(site, link, host):
                yield "has no fence-peer handler"
            waits = link.handler_wait_s >= user.timeout_s("promote")
            if waits and replication.misreads_cib(site, link):
                yield "waits for a fence-peer handler that misreads the CIB"
            if drbd.is_version_9 and wrappers.is_called(site, link):
                yield "calls a fence-peer wrapper that is for DRBD 8.4"
            if in_minority and wrappers.is_faulty_on(site, link, host):
                yield "calls an old fence-peer wrapper, which waits for a quorum"


def _has_handler(site: Site, link: Options, host: str) -> bool:
    return bool(link.handler) and link.word("fence-peer") not in _missing_programs(site)[host]


@once
def _missing_programs(site: Site) -> dict[str, set[str]]:
    found = {}
    for host in {host for drbd in site.drbds for host in drbd.hosts}:
        lists = (one for one in site.files.on_node(host) or () if one.kind == "missing")
        found[host] = {path for one in lists for path in one.text.split()}
    return found

"""What keeps a resource from a node, though Pacemaker's configuration allows it.

The scheduler would learn of these from a failed start, or from DRBD's agent. The simulation gives
them to it as bans, and the rules report the same ones.
"""

from collections.abc import Collection, Iterator, Mapping
from typing import Literal, NamedTuple

from quorate.site.corosync import votes
from quorate.site.drbd import broken_handlers, installed_wrappers, replica_states, replication
from quorate.site.names import nearest, quotable
from quorate.site.once import once
from quorate.site.pacemaker import node_dependencies, storage_dependencies
from quorate.site.read.cib import Resource
from quorate.site.read.drbd import Drbd, Options
from quorate.site.read.source import Place
from quorate.site.site import Site
from quorate.site.takeover import unmet_requirements
from quorate.survival.drbd_handler import depends_on_handler

Nodes = Mapping[str, Collection[str]]
"""Some nodes for each resource."""


class Obstacle(NamedTuple):
    """Why a resource does not start on a node, or is not promoted there."""

    kind: (
        unmet_requirements.Kind
        | Literal["not included", "no replica", "unknown", "promotion", "lost node", "failures"]
    )
    resource: Resource
    node: str
    why: str
    name: str = ""
    """What the node lacks."""
    place: Place | None = None
    is_started: bool = False
    """Whether the resource runs on that node already, so that only its promotion fails."""


@once
def lasting(site: Site) -> list[Obstacle]:
    """Return those that hold while all nodes are well."""
    seen = (
        Obstacle(lack.kind, resource, node, lack.why, lack.name, lack.place)
        for (resource, node), own in unmet_requirements.every(site).items()
        if not resource.is_fence_device  # Pacemaker uses one that does not run: see `fencing.py`
        for lack in own
    )
    return [*_missing_definitions(site), *_missing_replicas(site), *_not_included(site), *seen]


def failures(site: Site) -> Iterator[Obstacle]:
    """Yield the fail counts that ban. With masked digests, the scheduler would clear them."""
    for name, node in site.cib.failed:
        if not (one := site.cib.resources[name]).is_fence_device:
            yield Obstacle("failures", one, node, f"{name} has failed too often on {node}")


def _missing_definitions(site: Site) -> Iterator[Obstacle]:
    for guest in site.cib.of_type("VirtualDomain"):
        path = guest.params["config"].text
        if path.startswith("/") and not storage_dependencies.providers(site, path):
            asked = {node for node, own in site.running.items() if path in own.paths}
            for node in (
                n for n in site.nodes if site.lacks_definition(n, guest) and n not in asked
            ):
                yield Obstacle("file", guest, node, f"{node} lacks {quotable(path)}", path)


def _not_included(site: Site) -> Iterator[Obstacle]:
    for unread in site.read.not_included:
        file = unread.file.place.file
        own = [n for n in site.nodes if any(s.name == file for s in site.files.on_node(n) or ())]
        for user, drbd in storage_dependencies.promoters(site):
            for node in own or site.nodes if drbd.name in unread.resources else ():
                why = f"drbd.conf on {node} does not include the file of {drbd.name}"
                yield Obstacle("not included", user, node, why)


def _missing_replicas(site: Site) -> Iterator[Obstacle]:
    for user, drbd in storage_dependencies.promoters(site):
        hosts = replication.hosts_by_node(site, drbd)
        for node in site.nodes:
            if hosts and node not in hosts:
                yield Obstacle("no replica", user, node, f"{node} has no replica")
            elif site.lacks_drbd(node, drbd.name):
                why, file = f"{node} lacks DRBD's resource {drbd.name}", drbd.place.file
                path = f"/etc/{file.rpartition('/etc/')[2]}" if "/etc/" in file else ""
                yield Obstacle("file", user, node, why, path)
    for replica in site.replicas:
        if not site.drbd_of(replica) and meant_drbd(site, replica):
            why = f"DRBD has no resource {quotable(replica.params['drbd_resource'].text)}"
            yield from (Obstacle("unknown", replica, node, why) for node in site.nodes)


def meant_drbd(site: Site, replica: Resource) -> str:
    """Return the unused DRBD resource whose name is nearly that of a replica, or ""."""
    unused = {one.name for one in site.drbds} - {drbd.name for _, drbd in site.managed}
    return nearest(replica.params["drbd_resource"].text.lower(), sorted(unused))


def stale(site: Site, active: Nodes, promoted: Nodes) -> Iterator[Obstacle]:
    """Yield the replicas that do not get today's writes, or run without their files."""
    for one in (one for one in lasting(site) if one.resource.is_promotable):
        if one.node in {*active.get(one.resource.id, ())} - {*promoted.get(one.resource.id, ())}:
            yield one._replace(is_started=True)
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
    users |= {user: drbd.name for user, drbd in storage_dependencies.promoters(site)}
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
    site: Site, lost: Collection[str], online: Collection[str], active: Nodes, promoted: Nodes
) -> Iterator[Obstacle]:
    """Yield what cannot run or be primary after some nodes have lost power."""
    for user, server in node_dependencies.on_servers(site):
        for node in site.nodes if server in lost else ():
            yield Obstacle("lost node", user, node, f"its server is {server}")
    ignores_quorum = site.options["no-quorum-policy"].is_("ignore")
    quorate = (votes.stays_quorate(site, online, active, node) for node in lost)
    in_minority = ignores_quorum and not all(quorate)
    for user, drbd in storage_dependencies.promoters(site) if lost else ():
        hosts = replication.hosts_by_node(site, drbd)
        gone = {hosts[node] for node in lost if node in hosts}
        started = active.get(user.id, ()) if user.is_promotable else online
        # A tiebreaker may be brought up outside Pacemaker.
        down = {h for n, h in hosts.items() if n not in (online if h in drbd.diskless else started)}
        for node in (node for node in hosts if gone and node not in lost):
            host = hosts[node]
            missing = gone | down | replica_states.unreached(site, drbd, node)
            whys = [*_alone(site, drbd, node, host, missing - {host})]
            is_primary = node in promoted.get(user.id, ())
            for link in _fenced_links(site, drbd, node, gone):
                if depends_on_handler(link.word("fencing"), is_primary=is_primary):
                    whys += _handler_faults(site, user, link, node)
                    if in_minority and installed_wrappers.needs_quorum_on(site, link, host):
                        whys.append("calls an old fence-peer wrapper, which waits for a quorum")
            yield from (Obstacle("promotion", user, node, f"DRBD on {node} {why}") for why in whys)


def _alone(site: Site, drbd: Drbd, node: str, host: str, gone: set[str]) -> Iterator[str]:
    if {host, *replication.peers(drbd, host)} - gone <= drbd.diskless:
        yield "reaches no disk"
    own = replication.in_effect(site, drbd.on[host], node)
    if lack := replication.lacks_quorum(drbd, host, gone, own):
        missed = (f", without the tiebreaker {name}" for name in sorted(gone & drbd.diskless))
        yield f"has no quorum: {lack}{''.join(missed)}"


def _fenced_links(site: Site, drbd: Drbd, node: str, gone: set[str]) -> Iterator[Options]:
    """Yield the connections from `node` to a lost host that have a fencing policy there."""
    host = replication.hosts_by_node(site, drbd)[node]
    for configured in replication.links(site, drbd):
        link = replication.in_effect(site, configured, node)
        if host in link.hosts and gone.intersection(link.hosts) and link.fences:
            yield link


def _handler_faults(site: Site, user: Resource, link: Options, node: str) -> Iterator[str]:
    """Yield why the fence-peer handler of `link` fails on `node`, as the end of a sentence."""
    handler = replication.handler_of(site, link, node)
    if not broken_handlers.can_run(site, link.word("fence-peer"), node):
        handler = handler._replace(command="")
    if fault := handler.fault(user.timeout_s("promote")):
        yield fault
    if replication.lacks_clone(site, link):
        yield "calls a fence-peer handler that finds no clone of its resource"

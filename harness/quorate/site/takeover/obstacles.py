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
    """Return what keeps resources from nodes even without any fault, such as a missing file."""
    obstacles = [*_missing_definitions(site), *_missing_replicas(site), *_files_not_included(site)]
    for (resource, node), lacks in unmet_requirements.every(site).items():
        if resource.is_fence_device:  # Pacemaker uses one that does not run: see `fencing.py`
            continue
        obstacles += [
            Obstacle(kind, resource, node, why, name, place) for kind, name, why, place in lacks
        ]
    return obstacles


def failures(site: Site) -> Iterator[Obstacle]:
    """Yield an obstacle for each resource and node whose fail count has reached the threshold.

    With masked digests, the scheduler would clear these fail counts.
    """
    for name, node in site.cib.failed:
        if not (resource := site.cib.resources[name]).is_fence_device:
            yield Obstacle("failures", resource, node, f"{name} has failed too often on {node}")


def _missing_definitions(site: Site) -> Iterator[Obstacle]:
    """Yield each node whose files lack a VM's definition, unless the node was asked for it."""
    for guest in site.cib.of_type("VirtualDomain"):
        path = guest.params["config"].text
        if not path.startswith("/") or storage_dependencies.providers(site, path):
            continue
        asked = {node for node, running in site.running.items() if path in running.paths}
        for node in site.nodes:
            if site.lacks_definition(node, guest) and node not in asked:
                yield Obstacle("file", guest, node, f"{node} lacks {quotable(path)}", path)


def _files_not_included(site: Site) -> Iterator[Obstacle]:
    """Yield the replicas whose file drbd.conf does not include: on its node, or else on all."""
    for unread in site.read.not_included:
        owners = [node for node in site.nodes if _has_file(site, node, unread.file.place.file)]
        for user, drbd in storage_dependencies.promoters(site):
            if drbd.name not in unread.resources:
                continue
            for node in owners or site.nodes:
                why = f"drbd.conf on {node} does not include the file of {drbd.name}"
                yield Obstacle("not included", user, node, why)


def _has_file(site: Site, node: str, file: str) -> bool:
    """Return whether `file` is among the collected files of `node`."""
    return any(source.name == file for source in site.files.on_node(node) or ())


def _missing_replicas(site: Site) -> Iterator[Obstacle]:
    """Yield the nodes that a DRBD resource does not name, or whose files lack that resource."""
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
    unused = {configured.name for configured in site.drbds} - {
        drbd.name for _, drbd in site.managed
    }
    return nearest(replica.params["drbd_resource"].text.lower(), sorted(unused))


def stale_replicas(site: Site, active: Nodes, promoted: Nodes) -> Iterator[Obstacle]:
    """Yield an obstacle for each replica that misses current writes, or runs without its files."""
    for obstacle in lasting(site):
        resource = obstacle.resource
        secondaries = {*active.get(resource.id, ())} - {*promoted.get(resource.id, ())}
        if resource.is_promotable and obstacle.node in secondaries:
            yield obstacle._replace(is_started=True)
    for replica in site.replicas:
        if replica.id in promoted and not replication.disk_moves(site, replica):
            yield from _cut_off_copies(site, replica, active[replica.id], promoted[replica.id])


def _cut_off_copies(
    site: Site, replica: Resource, started: Collection[str], promoted: Collection[str]
) -> Iterator[Obstacle]:
    """Yield the nodes on which `replica` is not started, or has no connection to a primary."""
    drbd = site.drbd_of(replica)
    hosts = replication.hosts_by_node(site, drbd) if drbd else {}
    primaries = {hosts[node] for node in promoted if node in hosts}
    for node in hosts or site.nodes:
        host = hosts.get(node, "")
        if node not in started and not (drbd and host in drbd.diskless):
            yield Obstacle("promotion", replica, node, f"{node} has no replica in sync")
        elif drbd and primaries - {host, *replication.peers(drbd, host)}:
            yield Obstacle("promotion", replica, node, f"{node} does not reach the primary")


def out_of_sync(
    site: Site, active: Nodes, promoted: Nodes, left: Collection[str]
) -> Iterator[Obstacle]:
    """Yield the replicas whose present state forbids a promotion while the nodes `left` remain.

    A primary without good data goes on as long as a peer has some.
    """
    degraded = replica_states.degraded(site)
    drbd_names = {replica: replica.params["drbd_resource"].text for replica in site.replicas}
    drbd_names |= {user: drbd.name for user, drbd in storage_dependencies.promoters(site)}
    for user, name in drbd_names.items():
        primaries = {*promoted.get(user.id, ())}
        secondaries = {*active.get(user.id, ())} - primaries
        unusable: dict[str, replica_states.Degraded] = {}
        for copy in degraded.get(name, ()):
            if copy.is_unusable:
                with_its_role = primaries if copy.is_primary else secondaries
                unusable |= dict.fromkeys([copy.node] if copy.node else with_its_role, copy)
        with_good_data = {*active.get(user.id, left)}.intersection(left) - unusable.keys()
        for node, copy in unusable.items():
            if not (with_good_data and (copy.is_primary or node in primaries)):
                yield Obstacle("promotion", user, node, f"the replica on {node} {copy.state}")


def after_power_cut(
    site: Site, lost: Collection[str], online: Collection[str], active: Nodes, promoted: Nodes
) -> Iterator[Obstacle]:
    """Yield what cannot run or be primary after the `lost` nodes have lost power."""
    for user, server in node_dependencies.served_by_members(site):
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
        down = {
            peer
            for member, peer in hosts.items()
            if member not in (online if peer in drbd.diskless else started)
        }
        for node in (node for node in hosts if gone and node not in lost):
            host = hosts[node]
            missing = gone | down | replica_states.unreached(site, drbd, node)
            whys = [*_quorum_faults(site, drbd, node, host, missing - {host})]
            is_primary = node in promoted.get(user.id, ())
            for link in _fenced_links(site, drbd, node, gone):
                if depends_on_handler(link.word("fencing"), is_primary=is_primary):
                    whys += _handler_faults(site, user, link, node)
                    if in_minority and installed_wrappers.needs_quorum_on(site, link, host):
                        whys.append("calls an old fence-peer wrapper, which waits for a quorum")
            yield from (Obstacle("promotion", user, node, f"DRBD on {node} {why}") for why in whys)


def _quorum_faults(
    site: Site, drbd: Drbd, node: str, host: str, missing: set[str]
) -> Iterator[str]:
    """Yield why `drbd` on `node` has no disk or no quorum without the `missing` hosts."""
    if {host, *replication.peers(drbd, host)} - missing <= drbd.diskless:
        yield "reaches no disk"
    options = replication.in_effect(site, drbd.on[host], node)
    if lack := replication.lacks_quorum(drbd, host, missing, options):
        missed = (f", without the tiebreaker {name}" for name in sorted(missing & drbd.diskless))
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

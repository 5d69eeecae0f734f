"""The replicas that are not in sync now: by DRBD's status, or else by its agent's scores."""

from collections.abc import Iterator
from typing import NamedTuple

from quorate.site.drbd import replication
from quorate.site.names import node_named
from quorate.site.once import once
from quorate.site.pacemaker import cib_status
from quorate.site.read.cib import Resource, Value, score
from quorate.site.read.drbd import Drbd
from quorate.site.read.drbd_status import GOOD, View, views
from quorate.site.read.source import Place
from quorate.site.site import Site

USUAL_SCORES = "0 10 1000 10000"
"""The default of adjust_master_score."""
APART = """StandAlone Disconnecting Unconnected Timeout BrokenPipe NetworkFailure ProtocolError
    TearDown WFConnection WFReportParams Connecting"""
NO_CURRENT_DATA = "no-current-data"
MEANINGS = {
    "peer-unknown": "does not know the state of a peer",
    NO_CURRENT_DATA: "has no up-to-date data",
    "data-unknown": "cannot tell whether its data is up to date",
}
"""What the agent says with a score, by the word for that condition."""


class Degraded(NamedTuple):
    """A replica that lacks the current data, or may lack it."""

    drbd: str
    node: str
    """Empty if the input does not tell."""
    place: Place
    state: str
    is_unusable: bool
    """Whether it cannot be primary by itself. Otherwise it would serve what data it has."""
    conditions: frozenset[str]
    """All that any node shows of it, each in one word: `Inconsistent`, `StandAlone`."""
    is_primary: bool = False

    @property
    def is_as_in_resync(self) -> bool:
        """Whether the replica shows nothing but what the target of a resync shows."""
        return self.conditions <= {"Inconsistent", NO_CURRENT_DATA}

    @property
    def who(self) -> str:
        """The replica's node for a message, or else its role."""
        return self.node or ("the primary" if self.is_primary else "a secondary")


@once
def degraded(site: Site) -> dict[str, list[Degraded]]:
    """Return the replicas that are not in sync now, each once, by the name of their DRBD resource.

    A known state of a disk says more than a lost link.
    """
    copies, covered = _degraded_by_statuses(site)
    copies += [copy for copy in _degraded_by_scores(site) if copy.drbd not in covered]
    copies.sort(key=lambda copy: ("connect" in copy.state, not copy.is_unusable))
    by_drbd: dict[str, dict[str, Degraded]] = {}
    for copy in copies:
        by_node = by_drbd.setdefault(copy.drbd, {})
        first = by_node.get(copy.who, copy)
        by_node[copy.who] = first._replace(conditions=first.conditions | copy.conditions)
    return {name: list(by_node.values()) for name, by_node in by_drbd.items()}


def _degraded_by_statuses(site: Site) -> tuple[list[Degraded], set[str]]:
    """Return the degraded replicas in each file's last status, and all resources that one shows."""
    degraded_copies, covered = list[Degraded](), set[str]()
    for source in site.files.states:
        latest: dict[str, dict[str, list[Degraded]]] = {}
        for view in views(source):
            drbd, node = _configured_drbd(site, view), _showing_node(site, view)
            covered.add(_resource_name(site, view, drbd))
            copies = list(_degraded_in_view(site, view, drbd, node))
            by_node = latest.setdefault(view.minor or view.resource, {})
            if not copies and len(view.peers) == 1:  # what the peer said earlier is past
                by_node.clear()
            by_node[node or view.role] = copies
        for by_node in latest.values():
            for copies in by_node.values():
                degraded_copies += copies
    return degraded_copies, covered


@once
def latest_views(site: Site) -> dict[tuple[str, str], View]:
    """Return the last state of each DRBD resource, by its name and the node that shows it."""
    latest = {}
    for source in site.files.states:
        for view in views(source):
            name = _resource_name(site, view, _configured_drbd(site, view))
            latest[name, _showing_node(site, view)] = view
    return latest


def unreached(site: Site, drbd: Drbd, node: str) -> set[str]:
    """Return the hosts that the replica of `drbd` on `node` does not reach now.

    If that node was not asked, these are the tiebreakers that another one misses, or that are down.
    """
    shown = {asked: view for (name, asked), view in latest_views(site).items() if name == drbd.name}
    apart: set[str] = set()
    for view in [shown[node]] if node in shown else shown.values():
        lost_peers = [peer for peer, side in view.peers.items() if side.connection in APART.split()]
        apart.update(node_named(peer, drbd.hosts) for peer in lost_peers)
    if node in shown:
        return apart - {""}
    hosts, loaded = replication.hosts_by_node(site, drbd), replication.loaded(site)
    down = {
        host
        for member, host in hosts.items()
        if member in loaded and drbd.name not in loaded[member]
    }
    return (apart | down) & drbd.diskless


def _configured_drbd(site: Site, view: View) -> Drbd | None:
    """Return the resource in DRBD's files that `view` shows, by its name or device; or None."""
    return next((drbd for drbd in site.drbds if view.resource in (drbd.name, *drbd.devices)), None)


def _resource_name(site: Site, view: View, drbd: Drbd | None) -> str:
    """Return the name of the DRBD resource in `view`, which may show only its device."""
    if view.resource.startswith("/") and len(site.replicas) == 1 and not site.managed:
        return site.replicas[0].params["drbd_resource"].text
    return drbd.name if drbd else view.resource


def _showing_node(site: Site, view: View) -> str:
    """Return the node that has printed `view`: by its peers, its prompt or its file's path."""
    parts = view.local.place.file.split("/")[::-1]
    names = (view.host, *parts, *(word for part in parts for word in part.split("-")))
    peers = {node_named(peer, site.nodes) for peer in view.peers}
    rest = [node for node in site.nodes if node not in peers]
    named = (node_named(name, site.nodes) for name in names)
    return rest[0] if len(rest) == 1 else next(filter(None, named), "")


def _degraded_in_view(site: Site, view: View, drbd: Drbd | None, node: str) -> Iterator[Degraded]:
    """Yield each replica that `view`, printed on `node`, shows as out of date or disconnected."""
    name, is_primary = _resource_name(site, view, drbd), view.role == "Primary"
    hosts = replication.hosts_by_node(site, drbd) if drbd else {}
    others = [other for other in hosts or site.nodes if other != node]
    partner = others[0] if len(others) == 1 else ""
    sides = [(node, view.local)]
    for peer, side in view.peers.items():
        if peer == "peer":  # DRBD 8 does not name its peer
            sides.append((partner, side))
        else:
            sides.append((node_named(peer, site.nodes) or peer, side))
    fences = bool(drbd and drbd.fences)
    for host, side in sides:
        is_client = side.is_client or (drbd and hosts.get(host, host) in drbd.diskless)
        lost_link = _lost_link(side.connection)
        if side.disk not in ("", GOOD, "DUnknown") and not is_client:
            writes = is_primary if side is view.local else side.role == "Primary"
            conditions = lost_link | {side.disk}
            yield Degraded(name, host, side.place, f"is {side.disk}", True, conditions, writes)
        elif lost_link:
            # A secondary that has lost its only peer is itself the one that falls behind.
            behind = host if is_primary or len(view.peers) > 1 else node
            state = f"is not connected ({side.connection})"
            yield Degraded(name, behind, side.place, state, is_primary and fences, lost_link)


def _lost_link(connection: str) -> frozenset[str]:
    """Return the condition of a replica with this `connection`; none if it is connected.

    The states of a replica that tries to connect follow each other within seconds.
    """
    if connection not in APART.split():
        return frozenset()
    return frozenset({"StandAlone" if connection == "StandAlone" else "Connecting"})


def _degraded_by_scores(site: Site) -> Iterator[Degraded]:
    """Yield each replica whose promotion score in the CIB says that it is not in sync."""
    states = site.cib.root.iterfind("status/node_state")
    online = {state.get("uname") for state in states if state.get("crmd") not in ("offline", "0")}
    started = {(name, node) for name, node in cib_status.running(site.cib.root) if node in online}
    for replica in site.replicas:
        if not (replica.is_promotable and "linbit" in replica.agent):
            continue
        drbd, name = site.drbd_of(replica), replica.params["drbd_resource"].text
        scores = {node: _promotion_score(site, replica, node) for node in site.cib.nodes}
        for node, value in scores.items():
            is_client = drbd and node_named(node, drbd.diskless)
            runs = (replica.id, node) in started and any(scores.values())
            if (
                (value or runs)
                and not is_client
                and (condition := _condition_of_score(replica, value))
            ):
                state = f"{MEANINGS[condition]} ({value})"
                is_unusable = condition == NO_CURRENT_DATA
                yield Degraded(name, node, value.place, state, is_unusable, frozenset({condition}))


def _promotion_score(site: Site, replica: Resource, node: str) -> Value:
    """Return the promotion score of `replica` on `node`. Pacemaker 1.0 adds the copy's number."""
    names = [f"master-{replica.id}{end}" for end in ("", ":0", ":1")]
    values = [site.cib.nodes[node].attributes[name] for name in names]
    return next(filter(None, values), values[0])


def _condition_of_score(replica: Resource, value: Value) -> str | None:
    """Return the key of `MEANINGS` for the promotion score `value`, or None if that is sound."""
    scores = [*map(score, (replica.params["adjust_master_score"].text or USUAL_SCORES).split())]
    removes = replica.params["remove_master_score_if_peer_primary"].on
    if len(scores) != 4 or value.number == scores[3] or (removes and not value):
        return None
    if value.number == scores[2]:
        return "peer-unknown"
    if value.number in (0, scores[1]):
        return NO_CURRENT_DATA
    if value.number in (5, scores[0]):  # 5 is the default of older agents
        return "data-unknown"
    return None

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
        """Whether it shows nothing but what the target of a resync shows."""
        return self.conditions <= {"Inconsistent", NO_CURRENT_DATA}

    @property
    def who(self) -> str:
        """Its node, or else its role."""
        return self.node or ("the primary" if self.is_primary else "a secondary")


@once
def degraded(site: Site) -> dict[str, list[Degraded]]:
    """Return them by their DRBD resource, each once. A known disk says more than a lost link."""
    found, covered = list[Degraded](), set[str]()
    for source in site.files.states:
        latest: dict[str, dict[str, list[Degraded]]] = {}
        for view in views(source):
            drbd, node = _drbd_of(site, view), _node_of(site, view)
            covered.add(_name(site, view, drbd))
            copies = [*_by_status(site, view, drbd, node)]
            by_node = latest.setdefault(view.minor or view.resource, {})
            if not copies and len(view.peers) == 1:  # what the peer said earlier is past
                by_node.clear()
            by_node[node or view.role] = copies
        found += [copy for by_node in latest.values() for c in by_node.values() for copy in c]
    found += [copy for copy in _by_scores(site) if copy.drbd not in covered]
    by_drbd: dict[str, dict[str, Degraded]] = {}
    for copy in sorted(found, key=lambda copy: ("connect" in copy.state, not copy.is_unusable)):
        of_drbd = by_drbd.setdefault(copy.drbd, {})
        first = of_drbd.get(copy.who, copy)
        of_drbd[copy.who] = first._replace(conditions=first.conditions | copy.conditions)
    return {name: [*copies.values()] for name, copies in by_drbd.items()}


@once
def latest_views(site: Site) -> dict[tuple[str, str], View]:
    """Return the last state of each DRBD resource, by its name and the node that shows it."""
    every = (view for source in site.files.states for view in views(source))
    return {(_name(site, view, _drbd_of(site, view)), _node_of(site, view)): view for view in every}


def unreached(site: Site, drbd: Drbd, node: str) -> set[str]:
    """Return the hosts that a node's replica does not reach now.

    If that node was not asked, these are the tiebreakers that another one misses, or that are down.
    """
    shown = {asked: view for (name, asked), view in latest_views(site).items() if name == drbd.name}
    apart = {
        node_named(peer, drbd.hosts)
        for view in ([shown[node]] if node in shown else shown.values())
        for peer, side in view.peers.items()
        if side.connection in APART.split()
    }
    if node in shown:
        return apart - {""}
    hosts, loaded = replication.hosts_by_node(site, drbd), replication.loaded(site)
    down = {
        host for member, host in hosts.items() if drbd.name not in loaded.get(member, [drbd.name])
    }
    return (apart | down) & drbd.diskless


def _drbd_of(site: Site, view: View) -> Drbd | None:
    return next((drbd for drbd in site.drbds if view.resource in (drbd.name, *drbd.devices)), None)


def _name(site: Site, view: View, drbd: Drbd | None) -> str:
    if view.resource.startswith("/") and len(site.replicas) == 1 and not site.managed:
        return site.replicas[0].params["drbd_resource"].text
    return drbd.name if drbd else view.resource


def _node_of(site: Site, view: View) -> str:
    """The prompt tells it, the file's path, or the names of its peers."""
    parts = view.local.place.file.split("/")[::-1]
    names = (view.host, *parts, *(word for part in parts for word in part.split("-")))
    peers = {node_named(peer, site.nodes) for peer in view.peers}
    rest = [node for node in site.nodes if node not in peers]
    named = (node_named(name, site.nodes) for name in names)
    return rest[0] if len(rest) == 1 else next(filter(None, named), "")


def _by_status(site: Site, view: View, drbd: Drbd | None, node: str) -> Iterator[Degraded]:
    name, is_primary = _name(site, view, drbd), view.role == "Primary"
    hosts = replication.hosts_by_node(site, drbd) if drbd else {}
    others = [other for other in hosts or site.nodes if other != node]
    partner = others[0] if len(others) == 1 else ""
    sides = [(node, view.local)] + [
        (partner if peer == "peer" else node_named(peer, site.nodes) or peer, side)
        for peer, side in view.peers.items()
    ]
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


def _by_scores(site: Site) -> Iterator[Degraded]:
    states = site.cib.root.iterfind("status/node_state")
    online = {state.get("uname") for state in states if state.get("crmd") not in ("offline", "0")}
    started = {(name, node) for name, node in cib_status.running(site.cib.root) if node in online}
    for replica in (r for r in site.replicas if r.is_promotable and "linbit" in r.agent):
        drbd, name = site.drbd_of(replica), replica.params["drbd_resource"].text
        scores = {node: _score(site, replica, node) for node in site.cib.nodes}
        for node, value in scores.items():
            is_client = drbd and node_named(node, drbd.diskless)
            runs = (replica.id, node) in started and any(scores.values())
            if (value or runs) and not is_client and (condition := _condition(replica, value)):
                state = f"{MEANINGS[condition]} ({value})"
                is_unusable = condition == NO_CURRENT_DATA
                yield Degraded(name, node, value.place, state, is_unusable, frozenset({condition}))


def _score(site: Site, replica: Resource, node: str) -> Value:
    """Pacemaker 1.0 adds the number of the copy."""
    names = [f"master-{replica.id}{end}" for end in ("", ":0", ":1")]
    values = [site.cib.nodes[node].attributes[name] for name in names]
    return next(filter(None, values), values[0])


def _condition(replica: Resource, value: Value) -> str | None:
    """Return the key of `MEANINGS` for a score of the agent, or None for a sound replica."""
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

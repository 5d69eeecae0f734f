"""What Pacemaker's scheduler does with a site, transition by transition."""

import re
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from threading import Lock
from weakref import WeakKeyDictionary

from lxml import etree

from quorate.site import tools
from quorate.site.forecast import spare_nodes
from quorate.site.once import once
from quorate.site.pacemaker import cib_status, node_dependencies
from quorate.site.pacemaker.cib_status import Copy
from quorate.site.pacemaker.node_attributes import has_state
from quorate.site.pacemaker.scheduler_input import prepared, set_option
from quorate.site.read.cib import PROMOTED, score
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.takeover import obstacles
from quorate.site.takeover.obstacles import Obstacle
from quorate.survival.cib_edits import child, join, lose, put_in_standby, set_value
from quorate.survival.transitions import transitions

LATER = b' name="quorate-later-'


@dataclass
class Moment:
    """A cluster as its CIB shows it, before Pacemaker does what is pending."""

    running: dict[str, list[str]] = field(default_factory=dict)
    failed: set[str] = field(default_factory=set)
    offline: list[str] = field(default_factory=list)
    unclean: list[str] = field(default_factory=list)
    to_fence: dict[str, str] = field(default_factory=dict)
    """The scheduler's reason, by node."""


@dataclass
class State:
    """A cluster after Pacemaker has done its work."""

    cib: bytes
    running: dict[str, list[str]] = field(default_factory=dict)
    """The nodes of each resource; of a promotable one, those on which it is promoted."""
    online: list[str] = field(default_factory=list)
    usable: list[str] = field(default_factory=list)
    """Online, and not in standby."""
    actions: dict[str, set[str]] = field(default_factory=dict)
    """What was done to each resource, as `restart` or `migrate`."""
    active: dict[str, list[str]] = field(default_factory=dict)
    """The nodes of each resource, in any role."""
    guest_hosts: dict[str, str] = field(default_factory=dict, kw_only=True)
    """The node that runs the VM or the container of each guest node."""
    obstacles: dict[Copy, Obstacle] = field(default_factory=dict)
    """Why a resource was kept from a node, beside its constraints."""
    began: Moment = field(default_factory=Moment)
    spare: list[list[str]] | None = None
    """The groups of nodes that can take no service, once they were asked for."""
    sequels: dict[object, tuple[Lock, list[State]]] = field(default_factory=dict)
    """What the scheduler has said of each event."""
    lock: Lock = field(default_factory=Lock)


STARTS_FROM = WeakKeyDictionary[Site, State]()
"""The state of a site whose configuration was applied to a running cluster."""


@once
def present(site: Site) -> State:
    """Return the state in the CIB, or else that after a boot and before any maintenance.

    Raises:
        tools.Failed: crm_simulate is not installed, or refuses the CIB.
    """
    if site in STARTS_FROM:
        return STARTS_FROM[site]
    cib = prepared(site)
    if has_state(site):
        return settle(site, cib)
    state = settle(site, re.sub(rb' name="(?=(maintenance(-mode)?|is-managed)")', LATER, cib))
    state.cib = state.cib.replace(LATER, b' name="')
    return state


def after(
    site: Site, now: State, *, lost: Collection[str], standby: Collection[str], quorum: bool
) -> State:
    """Return the state after nodes were lost or put into standby.

    Raises:
        tools.Failed: as `present`.
    """
    left = {*now.usable} - {*lost, *standby}
    found = [*obstacles.out_of_sync(site, now.active, now.running, left)]
    found += obstacles.stale(site, now.active, now.running)
    found += obstacles.without(site, lost, now.online, now.active, now.running)
    root = etree.fromstring(now.cib)
    barred, unreachable = _ban(root, found), _lose_pings(site, root, lost, now)
    with now.lock:
        if now.spare is None:
            now.spare = spare_nodes.alike(site, now.usable, now.active)
        played = spare_nodes.stand_ins(now.spare, lost, standby)
        lost, standby = (frozenset(played.get(n, n) for n in own) for own in (lost, standby))
        bans = frozenset(one for one in (*found, *unreachable.values()) if one.node not in played)
        lock, known = now.sequels.setdefault((lost, standby, quorum, bans), (Lock(), []))
    with lock:
        if not known:
            known.append(_settle(site, _hit(root, lost, standby, quorum=quorum)))
    state = _renamed(known[0], {stand_in: node for node, stand_in in played.items()})
    state.obstacles = unreachable | barred | now.obstacles
    return state


def _hit(
    root: Element, lost: Collection[str], standby: Collection[str], *, quorum: bool
) -> Element:
    if not quorum:
        root.set("have-quorum", "0")
    put_in_standby(root, standby)
    lose(root, lost)
    return root


def _renamed(state: State, names: dict[str, str]) -> State:
    """Return a copy of `state` with other names for some nodes. Its CIB keeps the old ones."""

    def renamed(nodes: list[str]) -> list[str]:
        own = [names.get(node, node) for node in nodes]
        return nodes if own == nodes else sorted(own)

    running, active = (
        {name: renamed(nodes) for name, nodes in own.items()}
        for own in (state.running, state.active)
    )
    online, usable = renamed(state.online), renamed(state.usable)
    return State(state.cib, running, online, usable, state.actions, active, began=state.began)


def _lose_pings(
    site: Site, root: Element, lost: Collection[str], now: State
) -> dict[Copy, Obstacle]:
    """Lower the attributes of pings to lost nodes. Whether that bans anything, the rules say."""
    found = {}
    for name, points, targets in node_dependencies.falling(site, lost, now.running):
        for state in root.iterfind("status/node_state"):
            node = state.get("uname", "")
            for pair in (pair for pair in state.iter("nvpair") if pair.get("name") == name):
                pair.set("value", left := str(max(0, score(pair.get("value")) - points)))
                why = f"{name} falls to {left} on {node}, which pings {targets}"
                for reader in node_dependencies.readers(site, name):
                    found[reader.id, node] = Obstacle("lost node", reader, node, why)
    return found


def returned(site: Site, before: State, without: State, node: str) -> State:
    """Return the state after a node is back from a loss or a standby, with its old attributes.

    Raises:
        tools.Failed: as `present`.
    """
    root = etree.fromstring(without.cib)
    earlier = etree.fromstring(before.cib)
    root.replace(child(root, "configuration"), child(earlier, "configuration"))
    attributes = {
        s.get("uname"): s.findall("transient_attributes") for s in earlier.iter("node_state")
    }
    for state in root.iterfind("status/node_state"):
        etree.strip_elements(state, "transient_attributes")
        state.extend(attributes.get(state.get("uname"), ()))
    join(root, [node])
    return _settle(site, root)


def _ban(root: Element, found: Iterable[Obstacle]) -> dict[Copy, Obstacle]:
    """Add a constraint for each obstacle, and return the first reason for each ban."""
    constraints, reasons = (
        child(child(root, "configuration"), "constraints"),
        dict[Copy, Obstacle](),
    )
    for number, obstacle in enumerate(found, start=len(constraints)):
        one, node = obstacle.resource, obstacle.node
        values = {"id": f"quorate-ban-{number}", "rsc": one.top, "node": node, "score": "-INFINITY"}
        if (obstacle.kind == "promotion" or obstacle.is_started) and one.is_promotable:
            values["role"] = "Master"  # each version knows this name
        etree.SubElement(constraints, "rsc_location", values)
        reasons.setdefault((one.id, node), obstacle)
    return reasons


def settle(site: Site, cib: bytes) -> State:
    """Let Pacemaker work until all runs that should, or until nothing changes."""
    root = etree.fromstring(cib)
    _drop_monitors(root)
    _drop_thresholds(root)
    runs = cib_status.running(root)
    known = [*obstacles.lasting(site), *obstacles.out_of_sync(site, {}, {}, site.nodes)]
    known += obstacles.failures(site) if has_state(site) else ()
    barred = _ban(root, (o for o in known if (o.resource.id, o.node) not in runs))
    state = _settle(site, root)
    state.obstacles = barred
    return state


def _drop_monitors(root: Element) -> None:
    """Monitors that have not failed move nothing, and take a quarter of the time."""
    set_option(root, "stop-orphan-actions", "false")
    failing = cib_status.failing(root)
    for one in root.findall("configuration/resources//primitive"):
        if one.get("id") not in failing and one.get("type") != "remote":
            for op in one.findall("operations/op[@name='monitor']"):
                if not len(op) and not op.get("on-fail"):
                    next(op.iterancestors()).remove(op)


def _drop_thresholds(root: Element) -> None:
    """Without a fail count they move nothing. The search for one takes two thirds of the time."""
    if not root.xpath("//nvpair[starts-with(@name, 'fail-count-')]"):
        defaults = child(child(root, "configuration"), "rsc_defaults")
        set_value(defaults, "meta_attributes", "migration-threshold", "0")


def _settle(site: Site, root: Element) -> State:
    state = State(b"")
    wanted = {one.id for one in site.resources if not (one.is_stopped or one.is_fence_device)}
    steps = transitions(root, lambda cib: tools.schedule(etree.tostring(cib)))
    for number, one in enumerate(steps):
        shown = etree.fromstring(one.report)
        if not number:
            state.began = _moment(site, shown)
        _read(site, state, shown, one.roles)
        if wanted <= state.running.keys() or (not state.running and root.get("have-quorum") == "0"):
            break
    state.cib = etree.tostring(root)
    return state


def _moment(site: Site, report: Element) -> Moment:
    moment = Moment()
    nodes = report.findall("cluster_status/nodes/node[@type='member']")
    flags = {node.get("name", ""): (node.get("unclean"), node.get("online")) for node in nodes}
    moment.unclean = [name for name, (unclean, _) in flags.items() if unclean == "true"]
    moment.offline = [name for name in flags if flags[name] == ("false", "false")]
    for action in report.iterfind("actions/node_action"):
        if action.get("task", "").startswith("Fence") and action.get("node") in moment.unclean:
            moment.to_fence[action.get("node", "")] = action.get("reason", "")
    for copy in report.iterfind("cluster_status/resources//resource[node]"):
        name, role = copy.get("id", "").partition(":")[0], copy.get("role", "").lower()
        if copy.get("failed") == "true":
            moment.failed.add(name)
        resource = site.cib.resources.get(name)
        if resource and (role in PROMOTED or not resource.is_promotable):
            moment.running.setdefault(name, []).extend(node.get("name", "") for node in copy)
    return moment


def _read(site: Site, state: State, report: Element, done: dict[Copy, str]) -> None:
    for action in report.iterfind("actions/rsc_action"):
        name = action.get("resource", "").partition(":")[0]
        state.actions.setdefault(name, set()).add(action.get("action", ""))
    listed = report.iterfind("cluster_status/nodes/node[@online='true']")
    nodes = [node for node in listed if node.get("unclean") != "true"]
    state.online = [node.get("name", "") for node in nodes]
    state.usable = [node.get("name", "") for node in nodes if node.get("standby") != "true"]
    roles = {
        (one.get("id", "").partition(":")[0], node.get("name", "")): one.get("role", "").lower()
        for one in report.iterfind("cluster_status/resources//resource")
        for node in one
        if node.get("name") in state.online
    }
    hosts = {name: node for (name, node), role in (roles | done).items() if role != "stopped"}
    state.guest_hosts = {
        guest.get("name", ""): hosts[container]
        for guest in report.iterfind("cluster_status/nodes/node[@id_as_resource]")
        if (container := guest.get("id_as_resource", "")) in hosts
    }
    state.running, state.active = {}, {}
    for (name, node), role in sorted((roles | done).items()):
        if (own := site.cib.resources.get(name)) and role != "stopped":
            state.active.setdefault(name, []).append(node)
            if role in PROMOTED or not own.is_promotable:
                state.running.setdefault(name, []).append(node)

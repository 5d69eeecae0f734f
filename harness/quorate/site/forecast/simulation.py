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
"""Hides the options of a maintenance while the nodes boot. With them, nothing would start."""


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
    """Return the cluster's present state: that in the CIB, or else a simulated one after a boot.

    The simulated boot comes before any maintenance.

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


def state_after_event(
    site: Site, now: State, *, lost: Collection[str], standby: Collection[str], quorum: bool
) -> State:
    """Return the state after the nodes `lost` have lost power, and others went into `standby`.

    Events that differ only in a spare node share one answer of the scheduler.

    Raises:
        tools.Failed: as `present`.
    """
    left = {*now.usable} - {*lost, *standby}
    hindering = [
        *obstacles.out_of_sync(site, now.active, now.running, left),
        *obstacles.stale_replicas(site, now.active, now.running),
        *obstacles.after_power_cut(site, lost, now.online, now.active, now.running),
    ]
    root = etree.fromstring(now.cib)
    barred = _add_bans(root, hindering)
    unreachable = _lose_pings(site, root, lost, now)
    with now.lock:
        if now.spare is None:
            now.spare = spare_nodes.interchangeable_groups(site, now.usable, now.active)
        stand_ins = spare_nodes.stand_ins(now.spare, lost, standby)
        lost = frozenset(stand_ins.get(node, node) for node in lost)
        standby = frozenset(stand_ins.get(node, node) for node in standby)
        all_bans = (*hindering, *unreachable.values())
        bans = frozenset(ban for ban in all_bans if ban.node not in stand_ins)
        lock, answer = now.sequels.setdefault((lost, standby, quorum, bans), (Lock(), []))
    with lock:
        if not answer:
            _apply_event(root, lost, standby, quorum=quorum)
            answer.append(_run_transitions(site, root))
    state = _with_node_names(answer[0], {stand_in: node for node, stand_in in stand_ins.items()})
    state.obstacles = unreachable | barred | now.obstacles
    return state


def _apply_event(
    root: Element, lost: Collection[str], standby: Collection[str], *, quorum: bool
) -> None:
    """Write into the CIB `root` that nodes are lost or in standby, or that the quorum is gone."""
    if not quorum:
        root.set("have-quorum", "0")
    put_in_standby(root, standby)
    lose(root, lost)


def _with_node_names(state: State, names: dict[str, str]) -> State:
    """Return a copy of `state` with other `names` for some nodes. Its CIB keeps the old ones."""

    def rename_nodes(nodes: list[str]) -> list[str]:
        """Return `nodes` under their new names, sorted again if a name has changed."""
        new_nodes = [names.get(node, node) for node in nodes]
        return nodes if new_nodes == nodes else sorted(new_nodes)

    return State(
        state.cib,
        running={name: rename_nodes(nodes) for name, nodes in state.running.items()},
        online=rename_nodes(state.online),
        usable=rename_nodes(state.usable),
        actions=state.actions,
        active={name: rename_nodes(nodes) for name, nodes in state.active.items()},
        began=state.began,
    )


def _lose_pings(
    site: Site, root: Element, lost: Collection[str], now: State
) -> dict[Copy, Obstacle]:
    """Lower the ping attributes in `root` that fall with the `lost` nodes; return possible bans.

    The location rules decide whether a lower value really bans anything.
    """
    possible_bans = {}
    for name, points, targets in node_dependencies.falling_pings(site, lost, now.running):
        for state in root.iterfind("status/node_state"):
            node = state.get("uname", "")
            for pair in (pair for pair in state.iter("nvpair") if pair.get("name") == name):
                pair.set("value", left := str(max(0, score(pair.get("value")) - points)))
                why = f"{name} falls to {left} on {node}, which pings {targets}"
                for reader in node_dependencies.readers(site, name):
                    possible_bans[reader.id, node] = Obstacle("lost node", reader, node, why)
    return possible_bans


def state_after_return(site: Site, before: State, without: State, node: str) -> State:
    """Return the state after a node is back from a loss or a standby, with its old attributes.

    Raises:
        tools.Failed: as `present`.
    """
    root = etree.fromstring(without.cib)
    earlier = etree.fromstring(before.cib)
    root.replace(child(root, "configuration"), child(earlier, "configuration"))
    attributes = {
        node_state.get("uname"): node_state.findall("transient_attributes")
        for node_state in earlier.iter("node_state")
    }
    for state in root.iterfind("status/node_state"):
        etree.strip_elements(state, "transient_attributes")
        state.extend(attributes.get(state.get("uname"), ()))
    join(root, [node])
    return _run_transitions(site, root)


def _add_bans(root: Element, hindering: Iterable[Obstacle]) -> dict[Copy, Obstacle]:
    """Add a constraint to `root` for each obstacle, and return the first reason for each ban."""
    constraints = child(child(root, "configuration"), "constraints")
    reasons: dict[Copy, Obstacle] = {}
    for number, obstacle in enumerate(hindering, start=len(constraints)):
        resource, node = obstacle.resource, obstacle.node
        ban = {
            "id": f"quorate-ban-{number}",
            "rsc": resource.top,
            "node": node,
            "score": "-INFINITY",
        }
        if (obstacle.kind == "promotion" or obstacle.is_started) and resource.is_promotable:
            ban["role"] = "Master"  # each version knows this name
        etree.SubElement(constraints, "rsc_location", ban)
        reasons.setdefault((resource.id, node), obstacle)
    return reasons


def settle(site: Site, cib: bytes) -> State:
    """Simulate Pacemaker on `cib` until nothing is left to do, and return the final state.

    It ends when all runs that should, or when nothing changes.
    """
    root = etree.fromstring(cib)
    _drop_monitors(root)
    _drop_thresholds(root)
    running_copies = cib_status.running(root)
    known = [*obstacles.lasting(site), *obstacles.out_of_sync(site, {}, {}, site.nodes)]
    known += obstacles.failures(site) if has_state(site) else ()
    barred = _add_bans(
        root,
        (
            obstacle
            for obstacle in known
            if (obstacle.resource.id, obstacle.node) not in running_copies
        ),
    )
    state = _run_transitions(site, root)
    state.obstacles = barred
    return state


def next_state(site: Site, now: State) -> State:
    """Return the state after Pacemaker's next transitions, with no event in between.

    Raises:
        tools.Failed: as `present`.
    """
    state = _run_transitions(site, etree.fromstring(now.cib))
    state.obstacles, state.began = now.obstacles, now.began
    return state


def _drop_monitors(root: Element) -> None:
    """Remove the monitors that have not failed. They move nothing, and are slow to plan."""
    set_option(root, "stop-orphan-actions", "false")
    failing = cib_status.failing(root)
    for primitive in root.findall("configuration/resources//primitive"):
        if primitive.get("id") not in failing and primitive.get("type") != "remote":
            for op in primitive.findall("operations/op[@name='monitor']"):
                if not len(op) and not op.get("on-fail"):
                    next(op.iterancestors()).remove(op)


def _drop_thresholds(root: Element) -> None:
    """Switch migration-threshold off if nothing has a fail count.

    It then moves nothing, and the search for a fail count takes two thirds of the time.
    """
    if not root.xpath("//nvpair[starts-with(@name, 'fail-count-')]"):
        defaults = child(child(root, "configuration"), "rsc_defaults")
        set_value(defaults, "meta_attributes", "migration-threshold", "0")


def _run_transitions(site: Site, root: Element) -> State:
    """Carry out transitions in `root` until all runs that should, or nothing changes any more."""
    state = State(b"")
    wanted = {
        resource.id
        for resource in site.resources
        if not (resource.is_stopped or resource.is_fence_device)
    }
    steps = transitions(root, lambda cib: tools.schedule(etree.tostring(cib)))
    for number, transition in enumerate(steps):
        report = etree.fromstring(transition.report)
        if number == 0:
            state.began = _read_moment(site, report)
        _update_state(site, state, report, transition.roles)
        has_stopped_all = not state.running and root.get("have-quorum") == "0"
        if wanted <= state.running.keys() or has_stopped_all:
            break
    state.cib = etree.tostring(root)
    return state


def _read_moment(site: Site, report: Element) -> Moment:
    """Return the cluster as the scheduler's `report` shows it before its transition."""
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


def _update_state(site: Site, state: State, report: Element, new_roles: dict[Copy, str]) -> None:
    """Bring `state` to the end of a transition, from its `report` and the roles that it changes."""
    for action in report.iterfind("actions/rsc_action"):
        name = action.get("resource", "").partition(":")[0]
        state.actions.setdefault(name, set()).add(action.get("action", ""))
    listed = report.iterfind("cluster_status/nodes/node[@online='true']")
    nodes = [node for node in listed if node.get("unclean") != "true"]
    state.online = [node.get("name", "") for node in nodes]
    state.usable = [node.get("name", "") for node in nodes if node.get("standby") != "true"]
    roles = _roles_before(report, state.online) | new_roles
    hosts = {name: node for (name, node), role in roles.items() if role != "stopped"}
    state.guest_hosts = {
        guest.get("name", ""): hosts[container]
        for guest in report.iterfind("cluster_status/nodes/node[@id_as_resource]")
        if (container := guest.get("id_as_resource", "")) in hosts
    }
    state.running, state.active = {}, {}
    for (name, node), role in sorted(roles.items()):
        if (resource := site.cib.resources.get(name)) and role != "stopped":
            state.active.setdefault(name, []).append(node)
            if role in PROMOTED or not resource.is_promotable:
                state.running.setdefault(name, []).append(node)


def _roles_before(report: Element, online: Collection[str]) -> dict[Copy, str]:
    """Return the role of each resource on each `online` node before the transition of `report`."""
    roles = {}
    for resource in report.iterfind("cluster_status/resources//resource"):
        name = resource.get("id", "").partition(":")[0]
        for node in resource:
            if node.get("name") in online:
                roles[name, node.get("name", "")] = resource.get("role", "").lower()
    return roles

"""What Pacemaker's scheduler does with a site, transition by transition.

crm_simulate plans each transition, and this notes its actions as done. `--simulate` would do that
too, but it copies the CIB for each action: for 500 resources that takes minutes.
"""

import re
from collections.abc import Collection
from dataclasses import dataclass, field

from lxml import etree

from quorate.site import tools
from quorate.site.read.cib import PROMOTED
from quorate.site.read.xml import Element
from quorate.site.scheduler_input import add_set, has_state, prepared
from quorate.site.site import Site

TRANSITIONS = 4
"""A replica starts, is promoted, and its guest starts: each may take a transition."""
ROLES = {
    "demote": "started",
    "stop": "stopped",
    "start": "started",
    "migrate_from": "started",
    "promote": "promoted",
}
"""The role after each operation, in the order in which a transition has them."""
HISTORY = {"stopped": ("stop", 0, 0), "started": ("monitor", 1, 0), "promoted": ("monitor", 1, 8)}
"""The operation, its interval and its exit code. A start without a digest would cause a restart."""
LOST: dict[str | bytes, str | bytes] = {"in_ccm": "false", "crmd": "offline"}
LATER = b' name="quorate-later-'
Copy = tuple[str, str]
"""A resource and a node."""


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


def present(site: Site) -> State:
    """Return the state in the CIB, or else that after a boot and before any maintenance.

    Raises:
        tools.Failed: crm_simulate is not installed, or refuses the CIB.
    """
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
    root = etree.fromstring(now.cib)
    if not quorum:
        root.set("have-quorum", "0")
    for node in root.iterfind("configuration/nodes/node"):
        if node.get("uname") in standby:
            add_set(node, "instance_attributes", {"standby": "on"})
    for node in (*root.iterfind("configuration/nodes/node"), *root.iterfind("status/node_state")):
        if node.get("uname") in lost and node.tag == "node_state":
            node.attrib.update(LOST)
        for pair in (
            node.findall(".//nvpair[@name='standby']") if node.get("uname") in standby else ()
        ):
            pair.set("value", "on")
    return settle(site, etree.tostring(root))


def settle(site: Site, cib: bytes) -> State:
    """Let Pacemaker work until all runs that should, or until nothing changes."""
    state, root = State(cib), etree.fromstring(cib)
    wanted = {one.id for one in site.resources if not (one.is_stopped or one.is_fence_device)}
    for _ in range(TRANSITIONS):
        report, graph = map(etree.fromstring, tools.schedule(state.cib))
        for action in report.iterfind("actions/rsc_action"):
            name = action.get("resource", "").partition(":")[0]
            state.actions.setdefault(name, set()).add(action.get("action", ""))
        done = _carry_out(graph, root)
        state.cib = etree.tostring(root)
        _read(site, state, report, done)
        ended = not state.running and root.get("have-quorum") == "0"
        if not done or ended or wanted <= state.running.keys():
            break
    return state


def _carry_out(graph: Element, root: Element) -> dict[Copy, str]:
    """Note the actions of a transition in the CIB's status, and return the new roles."""
    states = {one.get("uname"): one for one in root.iterfind("status/node_state")}
    for event in graph.iterfind("*/action_set/crm_event"):
        node = states.get(event.get("on_node"))
        if node is not None and event.get("operation") in ("stonith", "do_shutdown"):
            node.attrib.update(LOST | {"join": "down", "expected": "down"})
            etree.strip_elements(node, "lrm", "transient_attributes")
    known = {(r.get("id"), n): r for n, one in states.items() for r in one.iter("lrm_resource")}
    done = {}
    for operation, role in ROLES.items():
        for action in graph.iterfind(f"*/action_set/rsc_op[@operation='{operation}']"):
            copy = action[0].get("id", ""), action.get("on_node", "")
            if copy not in known:
                known[copy] = _new_history(root, action)
            _note(known[copy], role)
            done[copy[0].partition(":")[0], copy[1]] = role
    return done


def _new_history(root: Element, action: Element) -> Element:
    status, name = root.findall("status")[0], action.get("on_node", "")
    own = [one for one in status if one.get("uname") == name]
    node = (
        own[0]
        if own
        else etree.SubElement(status, "node_state", id=name, uname=name, remote_node="true")
    )
    for tag in ("lrm", "lrm_resources"):
        node = (node.findall(tag) or [etree.SubElement(node, tag)])[0]
    return etree.SubElement(node, "lrm_resource", {str(k): str(v) for k, v in action[0].items()})


def _note(history: Element, role: str) -> None:
    """Replace the history of a resource on a node. Failures stay, because they may ban it."""
    for one in [*history]:
        if one.get("rc-code") in ("0", "8") or (one.get("rc-code"), one.get("interval")) == (
            "7",
            "0",
        ):
            history.remove(one)
    for call, step in enumerate(dict.fromkeys(("stopped", role)), start=2**30):
        operation, interval, code = map(str, HISTORY[step])
        values = {"call-id": str(call), "rc-code": code, "op-status": "0", "interval": interval}
        values["transition-key"] = f"1:1:{code}:{'0' * 36}"
        etree.SubElement(history, "lrm_rsc_op", values, id=f"quorate-{step}", operation=operation)


def _read(site: Site, state: State, report: Element, done: dict[Copy, str]) -> None:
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
    state.running = {}
    for (name, node), role in sorted((roles | done).items()):
        own = site.cib.resources.get(name)
        if own and role != "stopped" and (role in PROMOTED or not own.is_promotable):
            state.running.setdefault(name, []).append(node)

"""Lets Pacemaker's scheduler work on a copy of a CIB, transition by transition.

Each action is noted as done. `crm_simulate --simulate` would do that too, but it copies the CIB for
each action: for 500 resources that takes minutes.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from io import BytesIO
from typing import NamedTuple
from xml.etree.ElementTree import Element, iterparse

from quorate.survival.cib_edits import Xml, added, child, set_value, take_down

MOST_TRANSITIONS = 6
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
FENCINGS = ("stonith", "do_shutdown")


class Action(NamedTuple):
    """An operation of a resource, or a fencing or a shutdown of a node."""

    operation: str
    node: str
    details: dict[str, str]
    """The attributes of the resource, or those of the fencing."""

    @property
    def resource(self) -> str:
        """The id of its primitive, without the number of a clone's instance."""
        return self.details.get("id", "").partition(":")[0]


class Transition(NamedTuple):
    """One run of the scheduler."""

    report: bytes
    actions: list[Action]

    @property
    def roles(self) -> dict[tuple[str, str], str]:
        """The new role of each resource that this transition changes, by resource and node."""
        return {
            (action.resource, action.node): ROLES[action.operation]
            for action in _in_order(self.actions)
        }


def transitions(cib: Xml, schedule: Callable[[Xml], tuple[bytes, bytes]]) -> Iterator[Transition]:
    """Carry out Pacemaker's transitions in `cib` and yield each, until one changes no resource.

    `schedule` returns the report of crm_simulate on a CIB, and the graph of its transition.
    """
    _forget_finished_migrations(cib)
    for _ in range(MOST_TRANSITIONS):
        report, graph = schedule(cib)
        transition = Transition(report, [*actions_of(graph)])
        _carry_out(transition.actions, cib)
        yield transition
        if not transition.roles:
            return


def synapses(graph: bytes) -> Iterator[Element]:
    """Yield each <synapse> of the transition `graph`: an action, with those that it waits for.

    Only one is in memory.
    """
    for _, element in iterparse(BytesIO(graph)):
        if element.tag == "synapse":
            yield element
            element.clear()


def actions_of(graph: bytes) -> Iterator[Action]:
    """Yield the actions of a transition that start, stop, move or fence something."""
    for synapse in synapses(graph):
        action = synapse[0][0]
        operation, node = action.get("operation", ""), action.get("on_node", "")
        if action.tag == "rsc_op" and operation in (*ROLES, "migrate_to"):
            yield Action(operation, node, dict(action[0].attrib))
        elif action.tag == "crm_event" and operation in FENCINGS:
            yield Action(operation, node, dict(child(action, "attributes").attrib))


def went_well(result: Xml) -> bool:
    """Return whether the `result` of an operation is no failure."""
    code = result.get("rc-code")
    return code in ("0", "8") or (code == "7" and result.get("interval") == "0")


def _forget_finished_migrations(cib: Xml) -> None:
    """Remove each `migrate_to` from the status of `cib` if its node has done the stop after it.

    The target's `migrate_from` goes when that history is rewritten. With only the other half, the
    scheduler would take the migration for unfinished, and the VM for active on the target.
    """
    for history in child(cib, "status").iter("lrm_resource"):
        successes = [result for result in history if went_well(result)]
        changes = [_call_id(result) for result in successes if result.get("operation") in ROLES]
        for result in successes:
            if result.get("operation") == "migrate_to" and _call_id(result) < max(
                changes, default=0
            ):
                history.remove(result)


def _call_id(result: Xml) -> int:
    """Return the number of `result` among the operations of its node; 0 if it has none yet."""
    number = result.get("call-id", "")
    return int(number) if number.isdecimal() else 0


def _in_order(actions: list[Action]) -> list[Action]:
    """Return the `actions` that change a role, in the order in which Pacemaker takes them."""
    return [action for operation in ROLES for action in actions if action.operation == operation]


def _carry_out(actions: list[Action], cib: Xml) -> None:
    """Write into the status of `cib` that all `actions` have succeeded."""
    status = child(cib, "status")
    states = {state.get("uname"): state for state in status.iterfind("node_state")}
    for action in actions:
        if action.operation not in FENCINGS or action.node not in states:
            continue
        if action.details.get("CRM_meta_stonith_action") == "on":
            _note_unfencing(states[action.node], action.details)
        else:
            take_down(cib, [action.node])
    histories = {
        (history.get("id"), node): history
        for node, state in states.items()
        for history in state.iter("lrm_resource")
    }
    for operation, node, resource in _in_order(actions):
        if node not in states:
            remote = {"id": node, "uname": node, "remote_node": "true"}
            states[node] = added(status, "node_state", remote)
        if (copy := (resource["id"], node)) not in histories:
            of_node = child(child(states[node], "lrm"), "lrm_resources")
            histories[copy] = added(of_node, "lrm_resource", resource)
        _note_role(histories[copy], ROLES[operation])


def _note_unfencing(state: Xml, details: dict[str, str]) -> None:
    """Note that a node is unfenced: a second unfencing would restart its resources."""
    transient = child(state, "transient_attributes")
    set_value(transient, "instance_attributes", "#node-unfenced", "1")
    for kind in ("all", "secure"):
        digests = details.get(f"CRM_meta_digests_{kind}", "")
        set_value(transient, "instance_attributes", f"#digests-{kind}", digests)


def _note_role(history: Xml, role: str) -> None:
    """Let the `history` of a resource on a node end in `role`. Failures stay: they may ban it."""
    history[:] = [result for result in history if not went_well(result)]
    steps = ("stopped", role) if len(history) else (role,)  # only a stop ends a failure
    for call, step in enumerate(dict.fromkeys(steps), start=2**30):
        operation, interval, code = map(str, HISTORY[step])
        values = {"call-id": str(call), "rc-code": code, "op-status": "0", "interval": interval}
        values["transition-key"] = f"1:1:{code}:{'0' * 36}"
        added(history, "lrm_rsc_op", {**values, "id": f"quorate-{step}", "operation": operation})

"""The status section of a CIB: reads its failures, and notes the actions of a transition as done.

`crm_simulate --simulate` would do that too, but it copies the CIB for each action: for 500
resources that takes minutes.
"""

from collections.abc import Iterator
from io import BytesIO
from typing import NamedTuple

from lxml import etree

from quorate.site.pacemaker.scheduler_input import child, set_value
from quorate.site.read.cib import score
from quorate.site.read.xml import Element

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
CODES = {1: "error", 5: "not installed", 6: "not configured", 7: "not running"}
LOST: dict[str | bytes, str | bytes] = {"in_ccm": "false", "crmd": "offline"}
Copy = tuple[str, str]
"""A resource and a node."""


class Failure(NamedTuple):
    """An operation that did not end as Pacemaker expected."""

    resource: str
    node: str
    operation: str
    element: Element
    is_last: bool
    """Whether nothing has happened to the resource on that node since."""

    def __str__(self) -> str:
        timed_out, code = self.element.get("op-status") == "2", score(self.element.get("rc-code"))
        how = "timed out" if timed_out else f"failed ({CODES.get(code, f'exit status {code}')})"
        return f"the {self.operation} of {self.resource} {how} on {self.node}"


def failures(root: Element) -> list[Failure]:
    """Return each failure once. Pacemaker keeps a second entry of the last one."""
    found = {}
    for (name, node), results in _histories(root):
        last = max(score(result.get("call-id")) for result in results)
        for result in filter(_has_failed, results):
            call, operation = score(result.get("call-id")), result.get("operation", "")
            found[name, node, call] = Failure(name, node, operation, result, call == last)
    return [*found.values()]


def _has_failed(result: Element) -> bool:
    """A probe may find any role, or that the node lacks the program or its settings."""
    code, key = result.get("rc-code"), result.get("transition-key", "").split(":")
    if result.get("op-status") in ("-1", "1") or code in ("190", "191"):  # pending, or degraded
        return False
    if result.get("operation") == "monitor" and result.get("interval", "0") == "0":
        return code not in ("0", "2", "5", "7", "8")
    return code != key[2] if len(key) == 4 else not _went_well(result)


def migrating(root: Element) -> set[str]:
    """Return the resources that a live migration has not yet stopped on its source."""
    return {
        name
        for (name, _), results in _histories(root)
        if any(result.get("operation") == "migrate_to" for result in results)
    }


def _histories(root: Element) -> Iterator[tuple[Copy, Element]]:
    for node in root.iterfind("status/node_state"):
        for results in filter(len, node.iter("lrm_resource")):
            yield (results.get("id", "").partition(":")[0], node.get("uname", "")), results


def running(root: Element) -> set[Copy]:
    """Return the copies whose last operation says that they run."""
    found = set()
    for copy, results in _histories(root):
        last = max(results, key=lambda one: score(one.get("call-id")))
        if last.get("operation") != "stop" and last.get("rc-code") in ("0", "8"):
            found.add(copy)
    return found


def failing(root: Element) -> set[str]:
    """Return the resources with an operation that has failed."""
    return {
        own.get("id", "").partition(":")[0]
        for own in root.iterfind("status//lrm_resource")
        if not all(map(_went_well, own))
    }


def _went_well(result: Element) -> bool:
    code = result.get("rc-code")
    return code in ("0", "8") or (code == "7" and result.get("interval") == "0")


def synapses(graph: bytes) -> Iterator[Element]:
    """Yield each action of a transition with those that it waits for. Only one is in memory."""
    for _, synapse in etree.iterparse(BytesIO(graph), tag="synapse"):
        yield synapse
        synapse.clear()


def carry_out(graph: bytes, root: Element) -> dict[Copy, str]:
    """Note the actions of a transition in the CIB's status, and return the new roles."""
    states = {one.get("uname"): one for one in root.iterfind("status/node_state")}
    steps: dict[str, list[tuple[str, dict[str, str]]]] = {operation: [] for operation in ROLES}
    for synapse in synapses(graph):
        action = synapse[0][0]
        operation, node = action.get("operation", ""), action.get("on_node", "")
        if action.tag == "rsc_op" and operation in ROLES:
            steps[operation].append((node, {str(k): str(v) for k, v in action[0].items()}))
        elif (
            action.tag == "crm_event" and operation in ("stonith", "do_shutdown") and node in states
        ):
            _note_fencing(states[node], child(action, "attributes"))
    known = {(r.get("id"), n): r for n, one in states.items() for r in one.iter("lrm_resource")}
    done = {}
    for operation, role in ROLES.items():
        for node, resource in steps[operation]:
            copy = resource["id"], node
            if copy not in known:
                known[copy] = _new_history(root, node, resource)
            _note(known[copy], role)
            done[resource["id"].partition(":")[0], node] = role
    return done


def _note_fencing(node: Element, details: Element) -> None:
    """Note that a node is off, or unfenced: a second unfencing would restart its resources."""
    if details.get("CRM_meta_stonith_action") != "on":
        node.attrib.update(LOST | {"join": "down", "expected": "down"})
        etree.strip_elements(node, "lrm", "transient_attributes")
        return
    passing = child(node, "transient_attributes")
    set_value(passing, "instance_attributes", "#node-unfenced", "1")
    for kind in ("all", "secure"):
        digests = details.get(f"CRM_meta_digests_{kind}", "")
        set_value(passing, "instance_attributes", f"#digests-{kind}", digests)


def _new_history(root: Element, name: str, resource: dict[str, str]) -> Element:
    status = child(root, "status")
    node = next((one for one in status if one.get("uname") == name), None)
    if node is None:
        node = etree.SubElement(status, "node_state", id=name, uname=name, remote_node="true")
    return etree.SubElement(child(child(node, "lrm"), "lrm_resources"), "lrm_resource", resource)


def _note(history: Element, role: str) -> None:
    """Replace the history of a resource on a node. Failures stay, because they may ban it."""
    for one in [*filter(_went_well, history)]:
        history.remove(one)
    steps = ("stopped", role) if len(history) else (role,)  # only a stop ends a failure
    for call, step in enumerate(dict.fromkeys(steps), start=2**30):
        operation, interval, code = map(str, HISTORY[step])
        values = {"call-id": str(call), "rc-code": code, "op-status": "0", "interval": interval}
        values["transition-key"] = f"1:1:{code}:{'0' * 36}"
        etree.SubElement(history, "lrm_rsc_op", values, id=f"quorate-{step}", operation=operation)

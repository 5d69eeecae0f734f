"""Writes into a copy of a CIB what happens to a cluster, so that the scheduler can react to it."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

Xml = Any
"""An element of lxml, or of the standard library."""
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
LOST = {"in_ccm": "false", "crmd": "offline"}
DOWN = {**LOST, "join": "down", "expected": "down"}


def lose(cib: Xml, nodes: Collection[str]) -> None:
    """Let `nodes` vanish without warning, so that they must be fenced."""
    for state in _states(cib, nodes):
        state.attrib.update(LOST)


def take_down(cib: Xml, nodes: Collection[str]) -> None:
    """Let `nodes` be off, as after a fencing or a shutdown: nothing runs there."""
    for state in _states(cib, nodes):
        state.attrib.update(DOWN)
        state[:] = [part for part in state if part.tag not in ("lrm", "transient_attributes")]


def join(cib: Xml, nodes: Collection[str]) -> None:
    """Let `nodes` be members again, on which nothing runs yet."""
    status = child(cib, "status")
    known = {state.get("uname") for state in status}
    for node in cib.iterfind("configuration/nodes/node"):
        if node.get("uname") in nodes and node.get("uname") not in known:
            added(status, "node_state", {"id": node.get("id"), "uname": node.get("uname")})
    for state in _states(cib, nodes):
        state.attrib.update(ONLINE)
        state[:] = [part for part in state if part.tag != "lrm"]


def put_in_standby(cib: Xml, nodes: Collection[str]) -> None:
    """Put `nodes` into standby, whatever the attribute says now and wherever it stands."""
    for path, below in (("configuration/nodes/*", "."), ("status/*", "transient_attributes")):
        for node in (element for element in cib.iterfind(path) if element.get("uname") in nodes):
            for parent in node.findall(below):
                set_value(parent, "instance_attributes", "standby", "on")


def _states(cib: Xml, nodes: Collection[str]) -> list[Xml]:
    """Return the <node_state> elements of `nodes` in `cib`."""
    return [state for state in cib.iterfind("status/node_state") if state.get("uname") in nodes]


def set_value(parent: Xml, tag: str, name: str, value: str) -> None:
    """Set the nvpair `name` to `value` in each `tag` set of `parent` that has the nvpair.

    Add a set, unless one without a rule has it.
    """
    is_set = False
    for values in parent.iterfind(tag):
        for pair in (pair for pair in values.iterfind("nvpair") if pair.get("name") == name):
            pair.set("value", value)
            is_set = is_set or values.find("rule") is None
    if not is_set:
        add_set(parent, tag, {name: value})


def add_set(parent: Xml, tag: str, values: Mapping[str, str]) -> None:
    """Add to `parent` a new set `tag`, such as `meta_attributes`, with `values` as nvpairs."""
    name = f"quorate-{parent.tag}-{parent.get('id')}-{len(parent)}"
    value_set = added(parent, tag, {"id": name})
    for key, value in values.items():
        added(value_set, "nvpair", {"id": f"{name}-{key}", "name": key, "value": value})


def child(parent: Xml, tag: str) -> Xml:
    """Return the child of `parent` that has `tag`. It is added if it is not there."""
    existing = parent.find(tag)
    return added(parent, tag, {}) if existing is None else existing


def added(parent: Xml, tag: str, attributes: Mapping[str, str]) -> Xml:
    """Add a child to `parent`, and return that child."""
    parent.append(element := parent.makeelement(tag, dict(attributes)))
    return element

"""Where the CIB has a setting. This takes the elements of lxml and of the standard library."""

from __future__ import annotations

import re
from typing import Any

from .edit import Edit, Stop

SETS = {
    "property": "cluster_property_set",
    "default": "meta_attributes",
    "attribute": "instance_attributes",
    "utilization": "utilization",
    "param": "instance_attributes",
    "meta": "meta_attributes",
}
SECTIONS = {"property": "crm_config", "default": "rsc_defaults", "constraint": "constraints"}
RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")


def owner_in(root: Any, edit: Edit) -> Any:
    """Return the element that holds the setting of `edit`; None for a section that is missing.

    Raises:
        Stop: there is no such node or resource.
    """
    if edit.kind in SECTIONS:
        return root.find(f".//{SECTIONS[edit.kind]}")
    is_node = edit.kind in ("attribute", "utilization")
    key, tags = ("uname", ("node",)) if is_node else ("id", RESOURCES)
    for one in root.iterfind(f".//{'nodes' if is_node else 'resources'}//*"):
        if one.tag in tags and one.get(key) == edit.owner:
            return one
    raise Stop(f"the CIB has no {edit.owner}")


def plain_sets(owner: Any, edit: Edit) -> list[Any]:
    """Return the sets of values in `owner` that hold without a rule."""
    return [one for one in owner.findall(SETS[edit.kind]) if one.find("rule") is None]


def elements(owner: Any, edit: Edit) -> list[Any]:
    """Return the elements in `owner` that state the setting of `edit`."""
    if owner is None:
        return []
    if edit.kind == "constraint":
        return [one for one in owner if one.get("id") == edit.name]
    if edit.kind == "op":
        return [one for one in owner.findall("operations/op") if name_of(one) == edit.name]
    pairs = (pair for one in plain_sets(owner, edit) for pair in one.findall("nvpair"))
    return [pair for pair in pairs if pair.get("name") == edit.name]


def name_of(op: Any) -> str:
    """Return the name of an operation. Monitors differ in their interval."""
    interval = _interval(op)
    return str(op.get("name")) + ("" if interval == "0" else f"/{interval}")


def _interval(op: Any) -> str:
    return re.sub(r"^0+[a-z]*$", "0", op.get("interval", "0"))


def value_in(root: Any, edit: Edit) -> str:
    """Return the value that a CIB has for `edit`."""
    return value_of(owner_in(root, edit), edit)


def value_of(owner: Any, edit: Edit) -> str:
    """Return the value that `owner` has for `edit`. That of a constraint is only `present`."""
    for one in elements(owner, edit):
        if edit.kind == "op":
            own = {**one.attrib, "interval": _interval(one)}
            names = sorted(own.keys() - {"id", "name", "quorate-file"})
            return " ".join(f"{name}={own[name]}" for name in names)
        return "present" if edit.kind == "constraint" else str(one.get("value", ""))
    return ""

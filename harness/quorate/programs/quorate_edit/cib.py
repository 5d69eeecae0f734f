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
NODES: tuple[str, ...] = ("node",)
RESOURCES = ("primitive", "group", "clone", "master", "bundle", "template")
OPERATION_PARAMETERS = ("monitor_scripts",)
"""Parameters of an agent that an edit may give to one operation. Then no resource restarts."""


def owner_in(root: Any, edit: Edit) -> Any:
    """Return the element that holds the setting of `edit`; None for a section that is missing.

    Raises:
        Stop: there is no such node or resource.
    """
    if edit.kind in SECTIONS:
        return root.find(f".//{SECTIONS[edit.kind]}")
    if edit.kind in ("attribute", "utilization"):
        candidates, tags, key = ".//nodes//*", NODES, "uname"
    else:
        candidates, tags, key = ".//resources//*", RESOURCES, "id"
    for element in root.iterfind(candidates):
        if element.tag in tags and element.get(key) == edit.owner:
            return element
    raise Stop(f"the CIB has no {edit.owner}")


def plain_sets(owner: Any, edit: Edit) -> list[Any]:
    """Return the sets of values in `owner` that hold without a rule."""
    return [values for values in owner.findall(SETS[edit.kind]) if values.find("rule") is None]


def elements(owner: Any, edit: Edit) -> list[Any]:
    """Return the elements in `owner` that state the setting of `edit`."""
    if owner is None:
        return []
    if edit.kind == "constraint":
        return [constraint for constraint in owner if constraint.get("id") == edit.name]
    if edit.kind == "op":
        return [op for op in owner.findall("operations/op") if name_of(op) == edit.name]
    pairs = (pair for values in plain_sets(owner, edit) for pair in values.findall("nvpair"))
    return [pair for pair in pairs if pair.get("name") == edit.name]


def name_of(op: Any) -> str:
    """Return the name of the operation `op`. Monitors differ in their interval."""
    interval = _interval(op)
    return str(op.get("name")) + ("" if interval == "0" else f"/{interval}")


def _interval(op: Any) -> str:
    """Return the interval of the operation `op`, with each spelling of zero as "0"."""
    return re.sub(r"^0+[a-z]*$", "0", op.get("interval", "0"))


def parameters_of(op: Any) -> dict[str, str]:
    """Return those of `OPERATION_PARAMETERS` that the operation `op` has, with their values."""
    pairs = op.findall("instance_attributes/nvpair")
    values = {pair.get("name"): pair.get("value", "") for pair in pairs}
    return {name: values[name] for name in OPERATION_PARAMETERS if name in values}


def value_in(root: Any, edit: Edit) -> str:
    """Return the value that the CIB `root` has for `edit`."""
    return value_of(owner_in(root, edit), edit)


def value_of(owner: Any, edit: Edit) -> str:
    """Return the value that `owner` has for `edit`. That of a constraint is only `present`."""
    stated = elements(owner, edit)
    if not stated:
        return ""
    if edit.kind == "constraint":
        return "present"
    if edit.kind == "op":
        values = {**stated[0].attrib, **parameters_of(stated[0]), "interval": _interval(stated[0])}
        names = sorted(values.keys() - {"id", "name", "quorate-file"})
        return " ".join(f"{name}={values[name]}" for name in names)
    return str(stated[0].get("value", ""))

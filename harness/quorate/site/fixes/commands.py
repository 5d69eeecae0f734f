"""The command that makes an edit of the CIB: with Pacemaker's own tools, with pcs, or with crmsh.

Where pcs or crmsh cannot make exactly that edit, Pacemaker's tool does it.
"""

import re
from collections.abc import Collection
from typing import Literal

from lxml import etree

from quorate.programs.quorate_edit.cib import OPERATION_PARAMETERS
from quorate.programs.quorate_edit.edit import Edit
from quorate.site.once import once
from quorate.site.rules.options import META
from quorate.site.site import Site

Tool = Literal["pacemaker", "pcs", "crmsh"]
OF_ATTRIBUTES = {
    "property": "crm_attribute -n {name}",
    "default": "crm_attribute --type rsc_defaults -n {name}",
    "attribute": "crm_attribute --node {owner} -n {name}",
    "utilization": "crm_attribute --node {owner} --utilization -n {name}",
}
OF_RESOURCES = {
    "param": "crm_resource -r {owner}",
    "meta": "crm_resource -r {owner} --force --meta",
}
"""Without `--force`, a meta attribute may go to the resource's clone, or to a group's members."""
FORCED_PARAMETER = "crm_resource -r {owner} --force -p {name} -v {new}"
"""Without `--force`, no parameter is set beside a meta attribute of the same name."""
IN_PCS = {
    "property": "pcs property set {name}={new}",
    "attribute": "pcs node attribute {owner} {name}={new}",
    "utilization": "pcs node utilization {owner} {name}={new}",
}
IN_CRMSH = {
    "property": "crm configure property {name}={new}",
    "default": "crm configure rsc_defaults {name}={new}",
    "attribute": "crm node attribute {owner} set {name} {new}",
    "utilization": "crm node utilization {owner} set {name} {new}",
    "param": "crm resource param {owner} set {name} {new}",
}
"""crmsh asks a question before some changes of meta attributes."""


@once
def tool_of(site: Site) -> Tool:
    """Return the tool that the files of `site` are from. pcs is known by the ids that it gives."""
    if site.files.of("crm"):
        return "crmsh"
    has_its_ids = any(re.search(r"-[a-z]+-interval-\d", name) for name in site.cib.by_id)
    calls_it = any(re.search(r"\bpcs ", script.text) for script in site.files.of("pcs-script"))
    return "pcs" if site.files.of("pcs") or has_its_ids or calls_it else "pacemaker"


@once
def fence_devices_of(site: Site) -> frozenset[str]:
    """Return the ids of the fence devices, which `pcs resource` refuses since pcs 0.12."""
    return frozenset(resource.id for resource in site.resources if resource.is_fence_device)


def command_for(site: Site, edit: Edit) -> list[str]:
    """Return the words of the command for `edit`, with the tool of `site`."""
    return command(edit, tool_of(site), fence_devices_of(site))


def command(edit: Edit, tool: Tool = "pacemaker", fence_devices: Collection[str] = ()) -> list[str]:
    """Return the words of the command of `tool` that makes `edit`; none if quorate-edit does it."""
    if edit.kind == "service":
        return ["systemctl", edit.new.removesuffix("d"), edit.name]
    if re.search(r'role="?(Master|Slave)', edit.new):  # pcs and crmsh would write newer words
        tool = "pacemaker"
    if edit.kind == "op" and tool == "pcs" and edit.owner not in fence_devices:
        return _operation_in_pcs(edit) or _operation_in_cibadmin(edit)
    if edit.kind == "op" and tool == "crmsh":
        return _operation_in_crmsh(edit) or _operation_in_cibadmin(edit)
    if edit.kind == "op":
        return _operation_in_cibadmin(edit)
    if edit.kind == "constraint":
        return _constraint_command(edit, tool)
    if edit.kind in OF_ATTRIBUTES or edit.kind in OF_RESOURCES:
        return [word.format(**vars(edit)) for word in _form_for_value(edit, tool).split()]
    return []


def _form_for_value(edit: Edit, tool: Tool) -> str:
    """Return the template of the command that sets or deletes the value of `edit` with `tool`."""
    if edit.kind == "param" and edit.new and edit.name in META.split():
        return FORCED_PARAMETER
    forms = {"pcs": IN_PCS, "crmsh": IN_CRMSH}.get(tool, {})
    if edit.kind in forms and re.fullmatch(r"[\w.:]+", edit.new):
        return forms[edit.kind]
    if edit.kind in OF_RESOURCES:
        return OF_RESOURCES[edit.kind] + (" -p {name} -v {new}" if edit.new else " -d {name}")
    return OF_ATTRIBUTES[edit.kind] + (" -v {new}" if edit.new else " --delete")


def _operation_in_pcs(edit: Edit) -> list[str]:
    """Return the words of the pcs command that adds or updates an operation; none if pcs cannot."""
    action, _, interval = edit.name.partition("/")
    if not edit.new or len(operation_of(edit)):  # pcs refuses an operation's own parameters
        return []
    if not edit.old:
        return ["pcs", "resource", "op", "add", edit.owner, action, *edit.new.split()]
    if interval and "role=" not in edit.new:  # pcs would take the first of several monitors
        return []
    return ["pcs", "resource", "update", edit.owner, "op", action, *edit.new.split()]


def _operation_in_crmsh(edit: Edit) -> list[str]:
    """Return the words of the crm command that sets one value of an operation, or none."""
    action, _, interval = edit.name.partition("/")
    changed = {*edit.new.split()} - {*edit.old.split()}
    sets_one_value = len(changed) == 1 and 0 < edit.old.count("=") <= edit.new.count("=")
    if not sets_one_value or interval or "." in edit.owner:  # crmsh would guess a monitor's id
        return []
    key, _, value = changed.pop().partition("=")
    return ["crm", "configure", "set", f"{edit.owner}.{action}.{key}", value]


def _operation_in_cibadmin(edit: Edit) -> list[str]:
    """Return the words of the cibadmin command that adds, replaces or deletes an operation."""
    action, _, interval = edit.name.partition("/")
    xpath = f'//primitive[@id="{edit.owner}"]/operations/op[@name="{action}"]'
    if interval:
        xpath += f'[@interval="{interval}"]'
    if not edit.new:
        return ["cibadmin", "--delete", "--xpath", xpath]
    operation = etree.tostring(operation_of(edit), encoding="unicode")
    if edit.old:  # the text of crmsh does not show the id
        return ["cibadmin", "--replace", "--xpath", xpath, "-X", operation]
    primitive = f'<primitive id="{edit.owner}"><operations>{operation}</operations></primitive>'
    return ["cibadmin", "--modify", "-X", primitive]


def operation_of(edit: Edit) -> etree._Element:
    """Return the new element of the operation that `edit` sets."""
    values = dict(pair.split("=") for pair in edit.new.split())
    parameters = {name: values.pop(name) for name in OPERATION_PARAMETERS if name in values}
    operation = etree.Element("op", {"id": edit.id, "name": edit.name.partition("/")[0]} | values)
    if parameters:
        set_id = f"{edit.id}-instance_attributes"
        pairs = etree.SubElement(operation, "instance_attributes", id=set_id)
        for name, value in parameters.items():
            etree.SubElement(pairs, "nvpair", id=f"{set_id}-{name}", name=name, value=value)
    return operation


def _constraint_command(edit: Edit, tool: Tool) -> list[str]:
    """Return the words of the command of `tool` that adds or deletes the constraint of `edit`."""
    element = etree.fromstring(edit.new or edit.old)
    if edit.new:
        words = [] if tool == "pacemaker" else statement(element, tool).split()
        if not words:
            return ["cibadmin", "--create", "--scope", "constraints", "-X", edit.new]
        return ["pcs", "constraint", *words] if tool == "pcs" else ["crm", "configure", *words]
    if tool == "pcs":
        return ["pcs", "constraint", "remove", edit.name]
    if tool == "crmsh":
        return ["crm", "configure", "delete", edit.name]
    stub = etree.tostring(etree.Element(element.tag, id=edit.name), encoding="unicode")
    return ["cibadmin", "--delete", "-X", stub]


def statement(constraint: etree._Element, tool: Tool) -> str:
    """Return `constraint` in the words of pcs or crmsh; "" unless these say exactly that."""
    unsaid = {str(key): str(value) for key, value in constraint.items()}
    name = unsaid.pop("id")
    if constraint.tag == "rsc_order" and unsaid.pop("kind", "") == "Mandatory":
        words = _order(name, unsaid, tool)
    elif constraint.tag == "rsc_colocation" and unsaid.pop("score", "") == "INFINITY":
        words = _colocation(name, unsaid, tool)
    elif constraint.tag == "rsc_location" and "node" in unsaid:
        words = _location(name, unsaid, tool)
    elif constraint.tag == "rsc_location" and unsaid.keys() == {"rsc"} and len(constraint) == 1:
        return _location_by_rule(name, unsaid["rsc"], constraint[0], tool)
    else:
        return ""
    return "" if unsaid or len(constraint) else " ".join(words.split())


def _order(name: str, unsaid: dict[str, str], tool: Tool) -> str:
    """Return the order `name` in the syntax of `tool`, popping what it uses of `unsaid`."""
    first, then = unsaid.pop("first", ""), unsaid.pop("then", "")
    first_action = unsaid.pop("first-action", "start")
    then_action = unsaid.pop("then-action", first_action)
    option = _take_option(unsaid, "symmetrical")
    if tool == "pcs":
        sequence = f"{first_action} {first} then {then_action} {then}"
        return f"order {sequence} id={name} kind=Mandatory {option}"
    return f"order {name} Mandatory: {first}:{first_action} {then}:{then_action} {option}"


def _colocation(name: str, unsaid: dict[str, str], tool: Tool) -> str:
    """Return the colocation `name` in the syntax of `tool`, popping what it uses of `unsaid`."""
    follower, leader = unsaid.pop("rsc", ""), unsaid.pop("with-rsc", "")
    role = unsaid.pop("with-rsc-role", "")
    if tool == "pcs":
        return f"colocation add {follower} with {role} {leader} id={name}"
    return f"colocation {name} inf: {follower} {f'{leader}:{role}' if role else leader}"


def _location(name: str, unsaid: dict[str, str], tool: Tool) -> str:
    """Return the location `name` in the syntax of `tool`, popping what it uses of `unsaid`."""
    resource, node, score = (unsaid.pop(key, "") for key in ("rsc", "node", "score"))
    option = _take_option(unsaid, "resource-discovery")
    if tool == "pcs":
        return f"location add {name} {resource} {node} {score} {option}"
    return f"location {name} {resource} {option} {score.replace('INFINITY', 'inf')}: {node}"


def _location_by_rule(name: str, resource: str, rule: etree._Element, tool: Tool) -> str:
    """Return the location `name` in the syntax of `tool`; "" unless its `rule` is a plain one."""
    unsaid = {str(key): str(value) for key, value in rule.items() if key != "id"}
    score = unsaid.pop("score", "")
    role = _take_option(unsaid, "role")
    operator = unsaid.pop("boolean-op", "and")
    comparisons = [_comparison(expression) for expression in rule]
    if unsaid or not (score and comparisons and all(comparisons)):
        return ""
    condition = f" {operator} ".join(comparisons)
    if tool == "pcs":
        words = f"location {resource} rule constraint-id={name} score={score} {role} {condition}"
    else:
        words = f"location {name} {resource} rule {role} {score.replace('INFINITY', 'inf')}: "
        words += condition
    return " ".join(words.split())


def _comparison(expression: etree._Element) -> str:
    """Return a rule's `expression` as pcs and crmsh write it; "" unless it is a plain one."""
    match {key: value for key, value in expression.items() if key != "id"}:
        case {"operation": operation, "attribute": attribute, "value": value, **rest} if not rest:
            words = [attribute, operation, value]
        case {"operation": operation, "attribute": attribute, **rest} if not rest:
            words = [operation, attribute]
        case _:
            return ""
    is_plain = all(re.fullmatch(r"\w[\w-]*", str(word), re.ASCII) for word in words)
    return " ".join(map(str, words)) if is_plain else ""


def _take_option(unsaid: dict[str, str], key: str) -> str:
    """Remove `key` from the attributes `unsaid`, and return `key=value`; "" if it has no value."""
    value = unsaid.pop(key, "")
    return f"{key}={value}" if value else ""

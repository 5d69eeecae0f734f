"""The command that makes an edit of the CIB: with Pacemaker's own tools, with pcs, or with crmsh.

Where pcs or crmsh cannot make exactly that edit, Pacemaker's tool does it.
"""

import re
from typing import Literal

from lxml import etree

from quorate.site.fixes.fix import Edit
from quorate.site.once import once
from quorate.site.site import Site

Tool = Literal["pacemaker", "pcs", "crmsh"]
OF_VALUES = {
    "property": "crm_attribute -n {name}",
    "default": "crm_attribute --type rsc_defaults -n {name}",
    "attribute": "crm_attribute --node {owner} -n {name}",
    "utilization": "crm_attribute --node {owner} --utilization -n {name}",
    "param": "crm_resource -r {owner} {flag} {name}",
    "meta": "crm_resource -r {owner} --meta {flag} {name}",
}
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
"""crmsh asks a question before some changes of meta attributes, and pcs wants to know whether a
resource is a fence device."""


@once
def tool_of(site: Site) -> Tool:
    """Return the tool that the files are from. pcs is known by the ids that it gives."""
    if site.files.of("crm"):
        return "crmsh"
    texts = (source.text for source in site.files.of("pcs-script"))
    by_ids = any(re.search(r"-[a-z]+-interval-\d", name) for name in site.cib.by_id)
    is_pcs = site.files.of("pcs") or by_ids or any(re.search(r"\bpcs ", one) for one in texts)
    return "pcs" if is_pcs else "pacemaker"


def command(edit: Edit, tool: Tool = "pacemaker") -> list[str]:
    """Return the words of the command for `edit`; none if quorate-edit makes it itself."""
    if edit.kind == "service":
        return ["systemctl", edit.new.removesuffix("d"), edit.name]
    if re.search(r'role="?(Master|Slave)', edit.new):  # pcs and crmsh would write newer words
        tool = "pacemaker"
    if edit.kind == "op":
        return _operation(edit, tool)
    if edit.kind == "constraint":
        return _constraint(edit, tool)
    return _value(edit, tool) if edit.kind in OF_VALUES else []


def _value(edit: Edit, tool: Tool) -> list[str]:
    own = {"pcs": IN_PCS, "crmsh": IN_CRMSH}.get(tool, {})
    if not (form := re.fullmatch(r"[\w.:]+", edit.new) and own.get(edit.kind)):
        ending = "-v {new}" if edit.new else "" if "{flag}" in OF_VALUES[edit.kind] else "--delete"
        form = f"{OF_VALUES[edit.kind]} {ending}"
    return [word.format(flag="-p" if edit.new else "-d", **vars(edit)) for word in form.split()]


def _operation(edit: Edit, tool: Tool) -> list[str]:
    action, _, interval = edit.name.partition("/")
    changed = {*edit.new.split()} - {*edit.old.split()}
    if tool == "pcs" and edit.new and not (edit.old and interval and "role=" not in edit.new):
        start = ["update", edit.owner, "op"] if edit.old else ["op", "add", edit.owner]
        return ["pcs", "resource", *start, action, *edit.new.split()]
    if tool == "crmsh" and len(changed) == 1 and 0 < edit.old.count("=") <= edit.new.count("="):
        key, _, text = changed.pop().partition("=")
        if not (interval or "." in edit.owner):  # crmsh would guess the id of a monitor
            return ["crm", "configure", "set", f"{edit.owner}.{action}.{key}", text]
    which = f'[@name="{action}"]' + f'[@interval="{interval}"]' * bool(interval)
    xpath = f'//primitive[@id="{edit.owner}"]/operations/op{which}'
    if not edit.new:
        return ["cibadmin", "--delete", "--xpath", xpath]
    op = etree.tostring(operation_of(edit), encoding="unicode")
    if edit.old:  # the text of crmsh does not show the id
        return ["cibadmin", "--replace", "--xpath", xpath, "-X", op]
    inside = f'<primitive id="{edit.owner}"><operations>{op}</operations></primitive>'
    return ["cibadmin", "--modify", "-X", inside]


def operation_of(edit: Edit) -> etree._Element:
    """Return the new element of an operation."""
    values = dict(pair.split("=") for pair in edit.new.split())
    return etree.Element("op", {"id": edit.id, "name": edit.name.partition("/")[0]} | values)


def _constraint(edit: Edit, tool: Tool) -> list[str]:
    element = etree.fromstring(edit.new or edit.old)
    if not edit.new:
        own = {"pcs": "pcs constraint remove", "crmsh": "crm configure delete"}.get(tool)
        stub = etree.tostring(etree.Element(element.tag, id=edit.name), encoding="unicode")
        return [*own.split(), edit.name] if own else ["cibadmin", "--delete", "-X", stub]
    if tool != "pacemaker" and (words := statement(element, tool)):
        return [*("pcs constraint" if tool == "pcs" else "crm configure").split(), *words.split()]
    return ["cibadmin", "--create", "--scope", "constraints", "-X", edit.new]


def statement(element: etree._Element, tool: Tool) -> str:
    """Return a mandatory constraint in the words of pcs or crmsh; "" for any other one."""
    rest = {str(key): str(text) for key, text in element.items()}
    own = rest.pop("id")

    def take(key: str, usual: str = "") -> str:
        return rest.pop(key, usual)

    if element.tag == "rsc_order" and take("kind") == "Mandatory":
        first, then, before = take("first"), take("then"), take("first-action", "start")
        after, one_way = take("then-action", before), take("symmetrical")
        more = f"symmetrical={one_way}" * bool(one_way)
        in_pcs = f"order {before} {first} then {after} {then} id={own} kind=Mandatory {more}"
        in_crmsh = f"order {own} Mandatory: {first}:{before} {then}:{after} {more}"
    elif element.tag == "rsc_colocation" and take("score") == "INFINITY":
        user, other, role = take("rsc"), take("with-rsc"), take("with-rsc-role")
        in_pcs = f"colocation add {user} with {role} {other} id={own}"
        in_crmsh = f"colocation {own} inf: {user} {other}{':' * bool(role)}{role}"
    elif element.tag == "rsc_location" and "node" in rest:
        user, node, score, probes = map(take, ("rsc", "node", "score", "resource-discovery"))
        more = f"resource-discovery={probes}" * bool(probes)
        in_pcs = f"location add {own} {user} {node} {score} {more}"
        in_crmsh = f"location {own} {user} {more} {score.replace('INFINITY', 'inf')}: {node}"
    else:
        return ""
    return "" if rest or len(element) else " ".join((in_pcs if tool == "pcs" else in_crmsh).split())

"""`crm_attribute` and `crm_standby`: options of the cluster, defaults, and attributes of nodes."""

import re

from quorate.site.names import quotable
from quorate.site.read.draft import OPTIONS, Draft, NotUnderstood
from quorate.site.read.pacemaker_tools.options import Options
from quorate.site.read.xml import Element

UNTIL_REBOOT = ("reboot", "status")


def set_attribute(draft: Draft, given: Options) -> None:
    """`crm_attribute --update` and `--delete`. A value until the next boot is taken to last."""
    section = given.get("section", "nodes" if "node" in given else "crm_config")
    value = given["update"] if given["command"] == "update" else ""
    if "utilization" in given:
        assign(draft, node_of(draft, given), "utilization", given, value)
    elif section in OPTIONS:
        assign(draft, draft.section(section), OPTIONS[section], given, value)
        if section == "crm_config" and value:
            draft.note_properties({given.get("name", ""): value})
    elif section in (*UNTIL_REBOOT, "forever", "nodes"):
        node = node_of(draft, given)
        for state in draft.root.iterfind("status/node_state/transient_attributes"):
            if section in UNTIL_REBOOT and state.get("id") == node.get("id"):
                assign(draft, state, "instance_attributes", given, "")
        if value or section not in UNTIL_REBOOT:
            assign(draft, node, "instance_attributes", given, value)
    else:
        raise NotUnderstood("has a --type or --lifetime that is not read; use `cibadmin -Q`")


def set_standby(draft: Draft, given: Options) -> None:
    """`crm_standby`. Without a lifetime, it deletes the values of both."""
    for section in ["forever", "reboot"] if given["command"] == "delete" else ["forever"]:
        set_attribute(draft, {"section": section, **given, "name": "standby"})


def node_of(draft: Draft, given: Options) -> Element:
    """Return the node that a call names."""
    if not (name := given.get("node")):
        raise NotUnderstood("depends on the node that it is typed on; name it with --node")
    known = {one.get("uname", "").lower(): one for one in draft.section("nodes")}
    if name.lower() in known:
        return known[name.lower()]
    if "nodes" in draft.shown and name not in draft.by_id:  # a remote node is a resource
        raise NotUnderstood(f"names the node {quotable(name)}, which the cluster does not have")
    return draft.node(name)


def pairs_of(owner: Element, tag: str, given: Options) -> list[Element]:
    """Return the values in the sets `tag` of `owner` that a call means."""
    sets = (one for one in owner.iterchildren(tag) if _fits(one, "id", given.get("set-name")))
    pairs = (pair for one in sets for pair in one.iter("nvpair"))
    return [one for one in pairs if all(_fits(one, key, given.get(key)) for key in ("name", "id"))]


def _fits(element: Element, key: str, wanted: str | None) -> bool:
    """The text of crmsh or pcs shows few ids, so a missing one may be the wanted one."""
    return wanted in (None, element.get(key, wanted))


def assign(draft: Draft, owner: Element, tag: str, given: Options, value: str) -> None:
    """Give the attribute of a call its `value`, or delete it if that is empty."""
    if "name" not in given:
        given = {**given, "name": draft.find(given.get("id", ""), ["nvpair"]).get("name", "")}
    if re.search(r"^value\+[+=]", value):
        raise NotUnderstood("adds to a value; write the sum out")
    found = pairs_of(owner, tag, given)
    if len(found) > 1:
        raise NotUnderstood("fits several values, so Pacemaker refuses it; add the id of one")
    if found and value:
        found[0].set("value", value)
        draft.mark(found[0], draft.place.line)
    elif found:
        draft.remove(found[0])
    elif value and (name := given.get("set-name")):
        own = (
            draft.find(name, [tag]) if name in draft.by_id else draft.add(owner, tag, {"id": name})
        )
        draft.fill(own, {given["name"]: value})
    elif value:
        draft.update(owner, tag, {given["name"]: value})

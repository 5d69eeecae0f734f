"""`crm_attribute` and `crm_standby`: options of the cluster, defaults, and attributes of nodes."""

import re

from quorate.site.names import quotable
from quorate.site.read.draft import OPTIONS, Draft, NotUnderstood
from quorate.site.read.pacemaker_tools.options import Options
from quorate.site.read.xml import Element

UNTIL_REBOOT = ("reboot", "status")


def set_attribute(draft: Draft, options: Options) -> None:
    """Apply `crm_attribute --update` or `--delete`.

    A value until the next boot is taken to last.
    """
    section = options.get("section", "nodes" if "node" in options else "crm_config")
    value = options["update"] if options["command"] == "update" else ""
    if "utilization" in options:
        assign_nvpair(draft, named_node(draft, options), "utilization", options, value)
    elif section in OPTIONS:
        assign_nvpair(draft, draft.section(section), OPTIONS[section], options, value)
        if section == "crm_config" and value:
            draft.note_properties({options.get("name", ""): value})
    elif section in (*UNTIL_REBOOT, "forever", "nodes"):
        node = named_node(draft, options)
        for state in draft.root.iterfind("status/node_state/transient_attributes"):
            if section in UNTIL_REBOOT and state.get("id") == node.get("id"):
                assign_nvpair(draft, state, "instance_attributes", options, "")
        if value or section not in UNTIL_REBOOT:
            assign_nvpair(draft, node, "instance_attributes", options, value)
    else:
        raise NotUnderstood("has a --type or --lifetime that is not read; use `cibadmin -Q`")


def set_standby(draft: Draft, options: Options) -> None:
    """Apply `crm_standby`. Without a lifetime, a deletion removes the values of both lifetimes."""
    for section in ["forever", "reboot"] if options["command"] == "delete" else ["forever"]:
        set_attribute(draft, {"section": section, **options, "name": "standby"})


def named_node(draft: Draft, options: Options) -> Element:
    """Return the element of the node that `--node` names."""
    if not (name := options.get("node")):
        raise NotUnderstood("depends on the node that it is typed on; name it with --node")
    nodes_by_name = {node.get("uname", "").lower(): node for node in draft.section("nodes")}
    if name.lower() in nodes_by_name:
        return nodes_by_name[name.lower()]
    if "nodes" in draft.shown and name not in draft.by_id:  # a remote node is a resource
        why = f"names the node {quotable(name)}, which the cluster does not have"
        raise NotUnderstood(why, name)
    return draft.node(name)


def matching_nvpairs(owner: Element, tag: str, options: Options) -> list[Element]:
    """Return the nvpairs in the `tag` sets of `owner` that match --set-name, --name and --id."""
    nvpairs = []
    for value_set in owner.iterchildren(tag):
        if not _attribute_matches(value_set, "id", options.get("set-name")):
            continue
        for nvpair in value_set.iter("nvpair"):
            has_name = _attribute_matches(nvpair, "name", options.get("name"))
            if has_name and _attribute_matches(nvpair, "id", options.get("id")):
                nvpairs.append(nvpair)
    return nvpairs


def _attribute_matches(element: Element, key: str, wanted: str | None) -> bool:
    """Return whether the attribute `key` is `wanted`, or one of the two is missing.

    The text of crmsh or pcs shows few ids, so a missing one may be the wanted one.
    """
    return wanted in (None, element.get(key, wanted))


def assign_nvpair(draft: Draft, owner: Element, tag: str, options: Options, value: str) -> None:
    """Set the nvpair that `options` name in a `tag` set of `owner`. An empty `value` deletes it."""
    if "name" not in options:
        options = {**options, "name": draft.find(options.get("id", ""), ["nvpair"]).get("name", "")}
    if re.search(r"^value\+[+=]", value):
        raise NotUnderstood("adds to a value; write the sum out")
    nvpairs = matching_nvpairs(owner, tag, options)
    if len(nvpairs) > 1:
        raise NotUnderstood("fits several values, so Pacemaker refuses it; add the id of one")
    if nvpairs and value:
        nvpairs[0].set("value", value)
        draft.mark(nvpairs[0], draft.place.line)
    elif nvpairs:
        draft.remove(nvpairs[0])
    elif value and (name := options.get("set-name")):
        value_set = (
            draft.find(name, [tag]) if name in draft.by_id else draft.add(owner, tag, {"id": name})
        )
        draft.fill(value_set, {options["name"]: value})
    elif value:
        draft.update(owner, tag, {options["name"]: value})

"""A site's CIB in Pacemaker's scheduler, whichever version wrote it and whichever is installed."""

import re
from copy import deepcopy
from dataclasses import dataclass, field

from lxml import etree

from quorate.site import fencing, tools
from quorate.site.read.cib import OLD_DEFAULTS, PROMOTED, RENAMED, score
from quorate.site.read.constraints import references
from quorate.site.read.xml import Element
from quorate.site.site import Site

TRANSITIONS = 4
"""A replica starts, is promoted, and its guest starts: each may take a transition."""
FEATURES = (3, 0, 14)
"""A scheduler refuses a newer feature set than its own. Older ones name fail counts differently."""
FORMER = {
    "nodes/node[@type='normal']": ("type", "member"),
    **{f".//*[@class='{old}']": ("class", "lsb") for old in ("upstart", "nagios", "heartbeat")},
}
"""Values that the scheduler no longer knows, and those that mean the same to it."""
LATER = b' name="quorate-later-'
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}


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


def settle(site: Site, cib: bytes, *options: str) -> State:
    """Let Pacemaker work until all runs that should, or until nothing changes.

    Raises:
        tools.Failed: crm_simulate is not installed, or refuses the CIB.
    """
    state = State(cib)
    wanted = {one.id for one in site.resources if not (one.is_stopped or one.is_fence_device)}
    for number in range(TRANSITIONS):
        answer, state.cib = tools.simulate(state.cib, *(() if number else options))
        report = etree.fromstring(answer[answer.find(b"<pacemaker-result") :])
        actions = report.findall("actions/rsc_action")
        for action in actions:
            state.actions.setdefault(_name(action, "resource"), set()).add(action.get("action", ""))
        _read(site, state, report)
        only_stops = all(action.get("action") == "stop" for action in actions)
        if not actions or wanted <= state.running.keys() or (only_stops and not state.running):
            break
    return state


def _read(site: Site, state: State, report: Element) -> None:
    nodes = report.findall("revised_cluster_status/nodes/node[@online='true']")
    state.online = [node.get("name", "") for node in nodes]
    state.usable = [node.get("name", "") for node in nodes if node.get("standby") != "true"]
    state.running = {}
    for one in report.iterfind("revised_cluster_status/resources//resource"):
        own = site.cib.resources.get(_name(one, "id"))
        if own and (not own.is_promotable or one.get("role", "").lower() in PROMOTED):
            for node in {node.get("name", "") for node in one} & {*state.online}:
                state.running[own.id] = sorted({node, *state.running.get(own.id, ())})


def _name(element: Element, attribute: str) -> str:
    return element.get(attribute, "").partition(":")[0]


def changed(cib: bytes, *, standby: tuple[str, ...] = (), quorum: bool = True) -> bytes:
    """Return a CIB with nodes in standby, or without quorum."""
    root = etree.fromstring(cib)
    if not quorum:
        root.set("have-quorum", "0")
    for node in (*root.iterfind("configuration/nodes/node"), *root.iterfind("status/node_state")):
        if node.get("uname") in standby:
            for pair in node.findall(".//nvpair[@name='standby']"):
                pair.set("value", "on")
            if node.tag == "node":
                _set(node, "instance_attributes", {"standby": "on"})
    return etree.tostring(root)


def present(site: Site) -> State:
    """Return the state in the CIB, or else the one in which a person will have begun a maintenance.

    Raises:
        tools.Failed: crm_simulate is not installed, or refuses the CIB.
    """
    cib = prepared(site)
    if has_state(site):
        return settle(site, cib)
    state = settle(site, re.sub(rb' name="(?=(maintenance(-mode)?|is-managed)")', LATER, cib))
    state.cib = state.cib.replace(LATER, b' name="')
    return state


def has_state(site: Site) -> bool:
    """Return whether the CIB says what runs where."""
    return site.cib.root.find("status//lrm_resource") is not None


def prepared(site: Site, *, with_state: bool = True) -> bytes:
    """Return the CIB for the scheduler.

    It names no schema: a text for crm may mix the syntax of several, and Pacemaker 2 does not know
    that of Pacemaker 3. So this does itself what an upgrade of the schema means for the scheduler.
    """
    root = deepcopy(site.cib.root)
    root.attrib.update({"validate-with": "none", "epoch": "1", "admin_epoch": "0"})
    own = tuple(map(score, root.get("crm_feature_set", "9").split(".")))
    root.set("crm_feature_set", ".".join(map(str, min(own, FEATURES))))
    _modernize(site, root)
    for section in root.iterfind("configuration/constraints"):
        for constraint in [*section]:
            if not all(map(site.cib.members, references(constraint))):
                section.remove(constraint)
    if not fencing.devices(site) and not site.cib.whole:  # else Pacemaker would start nothing
        _set(root.findall(".//crm_config")[0], "cluster_property_set", {"stonith-enabled": "false"})
    for state in root.iterfind("status/node_state"):  # Pacemaker 3 writes times
        for name, words in {"in_ccm": ("false", "true"), "crmd": ("offline", "online")}.items():
            value = state.get(name, "")
            state.set(name, words[value != "0"] if value.isdecimal() else value or words[0])
    if not (with_state and has_state(site)):
        _boot(site, root)
    return etree.tostring(root)


def _modernize(site: Site, root: Element) -> None:
    configuration = root.findall("configuration")[0]
    for tag in ("crm_config", "nodes", "rsc_defaults", "op_defaults"):
        if configuration.find(tag) is None:
            etree.SubElement(configuration, tag)
    for master in configuration.findall(".//master"):
        master.tag = "clone"
        _set(master, "meta_attributes", {"promotable": "true"})
    for pair in configuration.findall(".//nvpair[@name]"):
        pair.set("name", name := RENAMED.get(pair.get("name", ""), pair.get("name", "")))
        if name in OLD_DEFAULTS:
            kind, new = OLD_DEFAULTS[name]
            _set(configuration.findall(kind)[0], "meta_attributes", {new: site.options[name].text})
    for path, (name, value) in FORMER.items():
        for one in configuration.iterfind(path):
            one.set(name, value)


def _boot(site: Site, root: Element) -> None:
    """Add the state of nodes that have just booted, with what their agents would report."""
    etree.strip_elements(root, "status")
    status = etree.SubElement(root, "status")
    root.set("have-quorum", "1")
    reported = {f"master-{one.id}": "10000" for one in site.resources if one.is_promotable}
    for ping in site.cib.of_type("ping", "pingd"):
        hosts, each = len(ping.params["host_list"].text.split()), ping.params["multiplier"].number
        reported[ping.params["name"].text or "pingd"] = str((hosts or 1) * (each or 1))
    for name in site.nodes:
        names = {"id": site.cib.nodes[name].id if name in site.cib.nodes else name, "uname": name}
        if name not in site.cib.nodes:
            etree.SubElement(root.findall("configuration/nodes")[0], "node", names)
        state = etree.SubElement(status, "node_state", names | ONLINE)
        passing = etree.SubElement(state, "transient_attributes", id=names["id"])
        _set(passing, "instance_attributes", reported)


def _set(parent: Element, tag: str, values: dict[str, str]) -> None:
    name = f"quorate-{parent.tag}-{parent.get('id')}-{len(parent)}"
    added = etree.SubElement(parent, tag, id=name)
    for key, value in values.items():
        etree.SubElement(added, "nvpair", id=f"{name}-{key}", name=key, value=value)

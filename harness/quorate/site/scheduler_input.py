"""A site's CIB for Pacemaker's scheduler, whichever version wrote it, whichever is installed."""

from copy import deepcopy

from lxml import etree

from quorate.site import fencing
from quorate.site.read.cib import OLD_DEFAULTS, RENAMED, score
from quorate.site.read.constraints import references
from quorate.site.read.xml import Element
from quorate.site.site import Site

FEATURES = (3, 0, 14)
"""A scheduler refuses a newer feature set than its own. Older ones name fail counts differently."""
FORMER = {
    "nodes/node[@type='normal']": ("type", "member"),
    **{f".//*[@class='{old}']": ("class", "lsb") for old in ("upstart", "nagios", "heartbeat")},
}
"""Values that the scheduler no longer knows, and those that mean the same to it."""
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}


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
        add_set(
            root.findall(".//crm_config")[0], "cluster_property_set", {"stonith-enabled": "false"}
        )
    for state in root.iterfind("status/node_state"):
        _modernize_state(site, state)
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
        add_set(master, "meta_attributes", {"promotable": "true"})
    for pair in configuration.findall(".//nvpair[@name]"):
        pair.set("name", name := RENAMED.get(pair.get("name", ""), pair.get("name", "")))
        if name in OLD_DEFAULTS:
            kind, new = OLD_DEFAULTS[name]
            add_set(
                configuration.findall(kind)[0], "meta_attributes", {new: site.options[name].text}
            )
    for path, (name, value) in FORMER.items():
        for one in configuration.iterfind(path):
            one.set(name, value)


def _modernize_state(site: Site, state: Element) -> None:
    """Pacemaker 3 writes times for words. Pacemaker 1.0 numbered the copies of each clone."""
    for name, words in {"in_ccm": ("false", "true"), "crmd": ("offline", "online")}.items():
        value = state.get(name, "")
        state.set(name, words[value != "0"] if value.isdecimal() else value or words[0])

    def plain(name: str) -> str:
        base = name.partition(":")[0]
        own = site.cib.resources.get(base.removeprefix("master-"))
        return base if own and not own.meta["globally-unique"].on else name

    for pair in state.iter("nvpair"):
        pair.set("name", plain(pair.get("name", "")))
    for histories in state.findall("lrm/lrm_resources"):
        longest = {plain(one.get("id", "")): one for one in sorted(histories, key=len)}
        histories.clear()
        for name, history in longest.items():
            history.set("id", name)
            histories.append(history)


def _boot(site: Site, root: Element) -> None:
    """Add the state of nodes that have just booted, with what their agents would report."""
    etree.strip_elements(root, "status")
    status = etree.SubElement(root, "status")
    root.set("have-quorum", "1")
    probes = {"enable-startup-probes": "false"}  # they would find nothing, and take long to plan
    add_set(root.findall(".//crm_config")[0], "cluster_property_set", probes)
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
        add_set(passing, "instance_attributes", reported)


def add_set(parent: Element, tag: str, values: dict[str, str]) -> None:
    """Add a set of settings."""
    name = f"quorate-{parent.tag}-{parent.get('id')}-{len(parent)}"
    added = etree.SubElement(parent, tag, id=name)
    for key, value in values.items():
        etree.SubElement(added, "nvpair", id=f"{name}-{key}", name=key, value=value)

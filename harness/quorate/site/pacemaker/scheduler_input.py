"""A site's CIB for Pacemaker's scheduler, whichever version wrote it, whichever is installed."""

from copy import deepcopy

from lxml import etree

from quorate.site.pacemaker import node_attributes, sbd
from quorate.site.read.cib import OLD_DEFAULTS, RENAMED, score
from quorate.site.read.constraints import references
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.survival.cib_edits import ONLINE, add_set, set_value

FEATURES = (3, 0, 14)
"""A scheduler refuses a newer feature set than its own. Older ones name fail counts differently."""
FORMER = {
    "nodes/node[@type='normal']": ("type", "member"),
    **{f".//*[@class='{old}']": ("class", "lsb") for old in ("upstart", "nagios", "heartbeat")},
}
"""Values that the scheduler no longer knows, and those that mean the same to it."""


def prepared(site: Site, *, with_state: bool = True) -> bytes:
    """Return the site's CIB, rewritten so that the installed crm_simulate can run it.

    It names no schema: a text for crm may mix the syntax of several, and Pacemaker 2 does not know
    that of Pacemaker 3. So this does itself what an upgrade of the schema means for the scheduler.
    """
    root = deepcopy(site.cib.root)
    root.attrib.update({"validate-with": "none", "epoch": "1", "admin_epoch": "0"})
    features = tuple(map(score, root.get("crm_feature_set", "9").split(".")))
    root.set("crm_feature_set", ".".join(map(str, min(features, FEATURES))))
    modernize(site, root)
    for section in root.iterfind("configuration/constraints"):
        for constraint in [*section]:
            if not all(map(site.cib.members, references(constraint))):
                section.remove(constraint)
    _set_options(site, root)
    for pair in root.iterfind("configuration//meta_attributes/nvpair[@name='notify']"):
        pair.set("value", "false")  # notifications move nothing, and are most of a transition
    for state in root.iterfind("status/node_state"):
        _modernize_state(site, state)
    if not (with_state and node_attributes.has_state(site)):
        _boot(site, root)
    return etree.tostring(root)


def _set_options(site: Site, root: Element) -> None:
    """Write the options of `site` into `root` so that each version of the scheduler agrees."""
    for name, value in site.options.items():  # versions differ in which of two sets wins
        for pair in root.iterfind("configuration/crm_config/*/nvpair"):
            if pair.get("name") == name and pair.find("../rule") is None:
                pair.set("value", value.text)
    if sbd.is_trusted(site):
        set_option(root, "have-watchdog", "true")
    elif not (site.cib.whole or any(resource.is_fence_device for resource in site.resources)):
        set_option(root, "stonith-enabled", "false")  # else Pacemaker would start nothing


def modernize(site: Site, root: Element) -> None:
    """Give a copy of the site's CIB the names of Pacemaker 2.1."""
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
        for element in configuration.iterfind(path):
            element.set(name, value)


def _modernize_state(site: Site, state: Element) -> None:
    """Rewrite a <node_state> in the form of Pacemaker 2.1.

    Pacemaker 3 writes times for words. Pacemaker 1.0 numbered the copies of each clone.
    """
    for name, words in {"in_ccm": ("false", "true"), "crmd": ("offline", "online")}.items():
        value = state.get(name, "")
        state.set(name, words[value != "0"] if value.isdecimal() else value or words[0])

    def plain(name: str) -> str:
        """Return `name` without its clone instance's `:N`, unless the clone is globally unique."""
        base = name.partition(":")[0]
        resource = site.cib.resources.get(base.removeprefix("master-"))
        return base if resource and not resource.meta["globally-unique"].on else name

    for pair in state.iter("nvpair"):
        pair.set("name", plain(pair.get("name", "")))
    for histories in state.findall("lrm/lrm_resources"):
        longest = {plain(entry.get("id", "")): entry for entry in sorted(histories, key=len)}
        histories.clear()
        for name, history in longest.items():
            history.set("id", name)
            histories.append(history)


def _boot(site: Site, root: Element) -> None:
    """Add the state of nodes that have just booted, with what their agents would report."""
    etree.strip_elements(root, "status")
    status = etree.SubElement(root, "status")
    root.set("have-quorum", "1")
    set_option(root, "enable-startup-probes", "false")  # they find nothing, and take long to plan
    for name in site.nodes:
        add_node(site, root, name, node_attributes.when_healthy(site))
    tickets = etree.SubElement(status, "tickets")
    for name in {
        constraint.get("ticket", "") for constraint in site.cib.find("constraints/rsc_ticket")
    }:
        etree.SubElement(tickets, "ticket_state", id=name, granted="true")
    for rule in root.findall("configuration/constraints/rsc_location/rule"):
        if node_attributes.read_by(rule) & node_attributes.unknown(site):
            allow_everywhere(rule)


def allow_everywhere(rule: Element) -> None:
    """Make a rule of a location hold on each node, with the score 0."""
    name = rule.get("id", "")
    rule.clear()
    rule.attrib.update({"id": name, "score": "0"})
    etree.SubElement(rule, "expression", id=f"{name}-any", attribute="#uname", operation="defined")


def empty_cib() -> Element:
    """Return a CIB without nodes and resources."""
    return etree.fromstring(
        '<cib validate-with="none" epoch="1" admin_epoch="0" have-quorum="1"><configuration>'
        "<crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>"
    )


def add_node(site: Site, root: Element, name: str, attributes: dict[str, str]) -> None:
    """Add a node that is online."""
    names = {"id": site.cib.nodes[name].id if name in site.cib.nodes else name, "uname": name}
    nodes = root.findall("configuration/nodes")[0]
    if all(node.get("uname") != name for node in nodes):
        etree.SubElement(nodes, "node", names)
    state = etree.SubElement(root.findall("status")[0], "node_state", names | ONLINE)
    transient = etree.SubElement(state, "transient_attributes", id=names["id"])
    add_set(transient, "instance_attributes", attributes)


def set_option(root: Element, name: str, value: str) -> None:
    """Set an option of the cluster."""
    set_value(root.findall("configuration/crm_config")[0], "cluster_property_set", name, value)

"""The node attributes that agents set in a running cluster. Files without a state lack them."""

from quorate.site.once import once
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site

WATCHERS = {
    "ping": "pingd",
    "pingd": "pingd",
    "ifspeed": "ifspeed",
    "ethmonitor": "ethmonitor-{0[interface].text}",
    "ovsmonitor": "ovsmonitor-{0[bond].text}",
}
"""The agents that watch a network, and the default name of their attribute."""
SILENT = """drbd Filesystem LVM LVM-activate lvmlockd clvm controld o2cb IPaddr IPaddr2 Dummy
    VirtualDomain Xen apache nginx exportfs nfsserver"""
"""Common agents that set no attribute for rules."""


def has_state(site: Site) -> bool:
    """Return whether the CIB says what runs where."""
    return site.cib.root.find("status//lrm_resource") is not None


def watchers(site: Site) -> dict[str, Resource]:
    """Return the resources that watch a network, by the attribute that each sets."""
    return {
        watcher.params["name"].text or WATCHERS[watcher.type].format(watcher.params): watcher
        for watcher in site.cib.of_type(*WATCHERS)
    }


@once
def when_healthy(site: Site) -> dict[str, str]:
    """Return the node attributes that agents set on a node whose replicas and links are healthy."""
    promotable = (resource for resource in site.resources if resource.is_promotable)
    attributes = {f"master-{resource.id}": "10000" for resource in promotable}
    for name, watcher in watchers(site).items():
        targets = len(watcher.params["host_list"].text.split()) or 1
        default_multiplier = 1000 if watcher.type == "ifspeed" else 1
        multiplier = watcher.params["multiplier"].number or default_multiplier
        attributes[name] = str(targets * multiplier)
    for scorer in site.cib.of_type("drbd-attr"):
        prefix = scorer.params["attr_name_prefix"].text or "drbd-promotion-score"
        read = (name for rule in site.cib.find("constraints//rule") for name in read_by(rule))
        attributes |= {name: "10000" for name in read if name.startswith(f"{prefix}-")}
    return attributes


def read_by(rule: Element) -> set[str]:
    """Return the node attributes that a rule reads."""
    names = {expression.get("attribute", "") for expression in rule.iter("expression")}
    return {*names, rule.get("score-attribute", "")} - {""}


@once
def unknown(site: Site) -> set[str]:
    """Return the node attributes that location rules read, and whose values cannot be known.

    A program of the site may set them to any value.

    An attribute in the CIB's status is one of them: after a boot, only that program brings it back.
    """
    read = {name for rule in site.cib.find("constraints//rule") for name in read_by(rule)}
    lasting = {
        pair.name for pair in site.cib.pairs(site.cib.find("nodes/node/instance_attributes"))
    }
    unset = {
        name for name in read - lasting - when_healthy(site).keys() if not name.startswith("#")
    }
    if site.cib.nodes and not _has_unknown_setter(site):
        return unset & {name for node in site.cib.nodes.values() for name in node.attributes}
    return unset


def _has_unknown_setter(site: Site) -> bool:
    """Return whether a resource may set node attributes of which nothing is known."""
    known = {*WATCHERS, *SILENT.split(), "drbd-attr"}
    return any(
        resource.is_clone or resource.type == "attribute"
        for resource in site.resources
        if resource.standard == "ocf" and resource.type not in known
    )

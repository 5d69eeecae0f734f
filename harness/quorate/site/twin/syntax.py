"""A CIB of any version, or from a text, in a schema that Pacemaker 2.1 and 3 both read.

`cibadmin --upgrade` cannot do that: a text for crm may mix several schemas, and the installed
Pacemaker may be older than the site's.
"""

from collections.abc import Mapping
from copy import deepcopy
from itertools import count

from lxml import etree

from quorate.site.pacemaker.scheduler_input import modernize
from quorate.site.read.cib import OLD_DEFAULTS, REFERENCES, score
from quorate.site.read.xml import FROM_FILE, Element
from quorate.site.site import Site
from quorate.survival.cib_edits import add_set, child, set_value

HEAD = {"validate-with": "pacemaker-3.7", "epoch": "1", "num_updates": "0", "admin_epoch": "0"}
SETS = ("instance_attributes", "meta_attributes", "utilization", "cluster_property_set")
ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}
IGNORED = (FROM_FILE, "description", "rsc-instance", "with-rsc-instance")


def uniform(site: Site) -> Element:
    """Return the site's configuration in one schema, without references and templates."""
    root = etree.Element("cib", HEAD)
    root.set("have-quorum", "1")  # else crm_verify warns of each node
    root.append(configuration := deepcopy(site.cib.root.findall("configuration")[0]))
    etree.SubElement(root, "status")
    _resolve(site, configuration)
    modernize(site, root)
    child(configuration, "constraints")
    for template in configuration.findall("resources/template"):
        _expand(template, configuration)
    etree.strip_attributes(root, *IGNORED)
    etree.strip_elements(root, "lifetime", "description")
    for one in configuration.findall(".//*"):
        _respell(one)
    for node in configuration.iterfind("nodes/node[@type='member']"):
        del node.attrib["type"]
    return root


def text_of(root: Element) -> str:
    """Return a CIB as a file: without empty sets, and with an id of its own for each element."""
    for one in [*root.iter(*SETS)]:
        if one.find("nvpair") is None:
            remove(one)
    for one in [*root.iter("operations", "tags", "fencing-topology")]:
        if not len(one):
            remove(one)
    named = [one for one in root.iterfind(".//*[@id]") if one.tag not in REFERENCES]
    taken: set[str | None] = set()
    for one in sorted(named, key=lambda one: one.tag not in ("primitive", "group", "clone", "tag")):
        if (name := one.get("id")) in taken:
            one.set(
                "id", next(new for n in count(len(taken)) if (new := f"{name}-{n}") not in taken)
            )
        taken.add(one.get("id"))
    for one in root.iter():
        one.text = one.tail = None
    return etree.tostring(root, pretty_print=True, encoding="unicode")


def remove(element: Element) -> None:
    """Take an element out of its tree."""
    next(element.iterancestors()).remove(element)


def set_agent(primitive: Element, agent: str, params: Mapping[str, str]) -> None:
    """Give a primitive an agent, as `ocf:pacemaker:Dummy`, and its parameters."""
    words = agent.split(":")
    etree.strip_attributes(primitive, "provider")
    keys = ("class", "provider", "type") if words[2:] else ("class", "type")
    primitive.attrib.update(dict(zip(keys, words, strict=True)))
    add_set(primitive, "instance_attributes", dict(params))


def _resolve(site: Site, configuration: Element) -> None:
    """Copy what is referred to, since it may belong to a resource that loses its parameters."""
    for _ in ("sets", "their pairs and rules", "nested rules"):
        for one in configuration.findall(".//*[@id-ref]"):
            copy = deepcopy(site.cib.resolved(one))
            copy.tag = one.tag
            if name := one.get("name"):
                copy.set("name", name)
            next(one.iterancestors()).replace(one, copy)


def _expand(template: Element, configuration: Element) -> None:
    """Copy a template into its primitives. A tag takes its place in constraints."""
    remove(template)
    tag = etree.Element("tag", id=template.get("id", ""))
    for one in configuration.findall(".//primitive[@template]"):
        if one.get("template") == template.get("id"):
            del one.attrib["template"]
            etree.SubElement(tag, "obj_ref", id=one.get("id", ""))
            own = {(op.get("name"), op.get("role")) for op in one.iter("op")}
            more = [op for op in template.iter("op") if (op.get("name"), op.get("role")) not in own]
            child(one, "operations").extend(map(deepcopy, more))
            one.extend(deepcopy(part) for part in template if part.tag in SETS)
    if len(tag):
        child(configuration, "tags").append(tag)


def _respell(one: Element) -> None:
    for key in ("role", "rsc-role", "with-rsc-role", "kind"):
        if word := one.get(key, "").capitalize():
            one.set(key, ROLES.get(word, word))
    if one.tag == "op":
        _respell_operation(one)
    elif one.tag == "rsc_order" and one.get("score"):
        one.set("kind", one.get("kind", "Mandatory" if score(one.get("score")) else "Optional"))
        del one.attrib["score"]
    elif one.tag == "nvpair" and one.get("name") in OLD_DEFAULTS:
        remove(one)
    elif one.get("value") == "poweroff":
        one.set("value", "off")


def _respell_operation(one: Element) -> None:
    one.set("interval", one.get("interval", "0"))
    if (needed := one.get("requires")) and one.get("name") in ("start", "promote"):
        set_value(next(one.iterancestors("primitive")), "meta_attributes", "requires", needed)
    etree.strip_attributes(one, "requires")
    for settings in one.iterfind("instance_attributes"):
        if settings.find("nvpair[@name='OCF_CHECK_LEVEL']") is None:
            settings.tag = "meta_attributes"

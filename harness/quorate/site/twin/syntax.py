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
FOR_THE_AGENT = ("OCF_CHECK_LEVEL", "monitor_scripts")
"""The settings of an operation that its agent reads, and not Pacemaker."""
SETS = ("instance_attributes", "meta_attributes", "utilization", "cluster_property_set")
ROLES = {"Master": "Promoted", "Slave": "Unpromoted"}
IGNORED = (FROM_FILE, "description", "rsc-instance", "with-rsc-instance")


def uniform_cib(site: Site) -> Element:
    """Return the site's configuration in one schema, without references and templates."""
    root = etree.Element("cib", HEAD)
    root.set("have-quorum", "1")  # else crm_verify warns of each node
    root.append(configuration := deepcopy(site.cib.root.findall("configuration")[0]))
    etree.SubElement(root, "status")
    _resolve_references(site, configuration)
    modernize(site, root)
    child(configuration, "constraints")
    for template in configuration.findall("resources/template"):
        _expand_template(template, configuration)
    etree.strip_attributes(root, *IGNORED)
    etree.strip_elements(root, "lifetime", "description")
    for element in configuration.findall(".//*"):
        _respell_element(element)
    for node in configuration.iterfind("nodes/node[@type='member']"):
        del node.attrib["type"]
    return root


def text_of(root: Element) -> str:
    """Return a CIB as a file: without empty sets, and with an id of its own for each element."""
    for element in [*root.iter(*SETS)]:
        if element.find("nvpair") is None:
            remove(element)
    for element in [*root.iter("operations", "tags", "fencing-topology")]:
        if not len(element):
            remove(element)
    _make_ids_unique(root)
    for element in root.iter():
        element.text = element.tail = None
    return etree.tostring(root, pretty_print=True, encoding="unicode")


def _make_ids_unique(root: Element) -> None:
    """Give a number to each id that is taken. Resources and tags keep theirs."""
    with_id = [element for element in root.iterfind(".//*[@id]") if element.tag not in REFERENCES]
    with_id.sort(key=lambda element: element.tag not in ("primitive", "group", "clone", "tag"))
    taken: set[str | None] = set()
    for element in with_id:
        if (name := element.get("id")) in taken:
            numbered = (f"{name}-{number}" for number in count(len(taken)))
            element.set("id", next(new_id for new_id in numbered if new_id not in taken))
        taken.add(element.get("id"))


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


def _resolve_references(site: Site, configuration: Element) -> None:
    """Replace each `id-ref` by a copy, since the original may be a parameter, and so be removed."""
    for _ in ("sets", "their pairs and rules", "nested rules"):
        for reference in configuration.findall(".//*[@id-ref]"):
            copy = deepcopy(site.cib.resolved(reference))
            copy.tag = reference.tag
            if name := reference.get("name"):
                copy.set("name", name)
            next(reference.iterancestors()).replace(reference, copy)


def _expand_template(template: Element, configuration: Element) -> None:
    """Copy a template into its primitives. A tag takes its place in constraints."""
    remove(template)
    tag = etree.Element("tag", id=template.get("id", ""))
    for primitive in configuration.findall(".//primitive[@template]"):
        if primitive.get("template") == template.get("id"):
            del primitive.attrib["template"]
            etree.SubElement(tag, "obj_ref", id=primitive.get("id", ""))
            stated = {(op.get("name"), op.get("role")) for op in primitive.iter("op")}
            inherited = [
                op for op in template.iter("op") if (op.get("name"), op.get("role")) not in stated
            ]
            child(primitive, "operations").extend(map(deepcopy, inherited))
            primitive.extend(deepcopy(part) for part in template if part.tag in SETS)
    if len(tag):
        child(configuration, "tags").append(tag)


def _respell_element(element: Element) -> None:
    """Write the roles, kinds and values of `element` as today's schema wants them."""
    for key in ("role", "rsc-role", "with-rsc-role", "kind"):
        if word := element.get(key, "").capitalize():
            element.set(key, ROLES.get(word, word))
    if element.tag == "op":
        _respell_operation(element)
    elif element.tag == "rsc_order" and element.get("score"):
        element.set(
            "kind", element.get("kind", "Mandatory" if score(element.get("score")) else "Optional")
        )
        del element.attrib["score"]
    elif element.tag == "nvpair" and element.get("name") in OLD_DEFAULTS:
        remove(element)
    elif element.get("value") == "poweroff":
        element.set("value", "off")


def _respell_operation(op: Element) -> None:
    """Give `op` an interval, and move its `requires` and its settings to today's places."""
    op.set("interval", op.get("interval", "0"))
    if (needed := op.get("requires")) and op.get("name") in ("start", "promote"):
        set_value(next(op.iterancestors("primitive")), "meta_attributes", "requires", needed)
    etree.strip_attributes(op, "requires")
    for settings in op.iterfind("instance_attributes"):
        if not any(pair.get("name") in FOR_THE_AGENT for pair in settings):
            settings.tag = "meta_attributes"

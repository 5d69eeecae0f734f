"""The names and ids for which Pacemaker refuses a CIB, or a piece of one, in each of its schemas.

The installed schemas are not asked: they may lack that of a CIB, and their errors name no cause.
"""

import re
from collections.abc import Iterator

from quorate.site.names import nearest
from quorate.site.read.cib import REFERENCES
from quorate.site.read.xml import Element

AGENT = "class provider type"
SETS = "cluster_property_set meta_attributes instance_attributes utilization"
ELEMENTS = {
    "configuration crm_config nodes resources constraints rsc_defaults op_defaults tags tag obj_ref"
    " fencing-topology group clone master operations resource_ref lifetime": "",
    SETS: "score",
    "nvpair": "name value",
    "node": "uname type score",
    "primitive template": f"{AGENT} template",
    "op": "name interval timeout role on-fail enabled start-delay interval-origin record-pending"
    " requires",
    "rsc_location": "rsc rsc-pattern node score role resource-discovery",
    "rsc_colocation": "rsc with-rsc rsc-role with-rsc-role score node-attribute influence"
    " score-attribute score-attribute-mangle rsc-instance with-rsc-instance",
    "rsc_order": "first then first-action then-action kind score symmetrical require-all"
    " first-instance then-instance",
    "rsc_ticket": "rsc rsc-role ticket loss-policy",
    "resource_set": "action role score sequential require-all ordering kind",
    "rule": "score score-attribute boolean-op role",
    "expression": "attribute operation value type value-source",
    "date_expression": "operation start end",
    "date_spec duration": "years months monthdays days weeks weekdays weekyears yeardays yearsdays"
    " hours minutes seconds moon",
    "rsc_expression": AGENT,
    "op_expression": "name interval",
    "fencing-level": "index devices target target-pattern target-attribute target-value",
}
ATTRIBUTES = {
    tag: ["id", "id-ref", "description", *names.split()]
    for tags, names in ELEMENTS.items()
    for tag in tags.split()
}
PARENTS = {
    "nvpair": SETS,
    "op": "operations",
    "operations": "primitive template",
    "primitive": "resources group clone master",
    "node": "nodes",
    "cluster_property_set": "crm_config",
    "expression": "rule",
    **dict.fromkeys(("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"), "constraints"),
}
NOT_ENTERED = ("bundle", "acls", "alerts", "status")
KNOWN_SCHEMA = re.compile(r"pacemaker-([123]\.\d+|4\.0)")


def refusals(top: Element) -> Iterator[tuple[Element, str]]:
    """Yield each element of `top`, a CIB or a piece of one, that Pacemaker refuses, and why."""
    if top.tag == "cib" and not KNOWN_SCHEMA.fullmatch(top.get("validate-with", "")):
        return
    ids: set[str] = set()
    for part in top if top.tag == "cib" else [top]:
        yield from _refusals_below(part, ids)


def _refusals_below(element: Element, seen_ids: set[str]) -> Iterator[tuple[Element, str]]:
    """Yield the refusals of `element` and its descendants. Their ids are added to `seen_ids`."""
    tag, name = str(element.tag), element.get("id")
    if tag in NOT_ENTERED:
        return
    if tag not in ATTRIBUTES:
        yield element, f"Pacemaker knows no element <{tag}>{_spelling_hint(tag, [*ATTRIBUTES])}"
        return
    parent, allowed_parents = element.getparent(), PARENTS.get(tag, "").split()
    if allowed_parents and parent is not None and parent.tag not in allowed_parents:
        yield element, f"<{tag}> must be inside <{'> or <'.join(allowed_parents)}>"
    for key in map(str, element.attrib):
        if key not in ATTRIBUTES[tag] and not key.startswith("__crm_diff"):
            yield element, f"<{tag}> has no attribute {key}{_spelling_hint(key, ATTRIBUTES[tag])}"
    if name is not None and tag not in REFERENCES:
        if name in seen_ids:
            yield element, f"<{tag}> has the id of an earlier element; give it its own"
        elif not re.fullmatch(r"\s*[^\W\d][\w.-]*\s*", name):
            yield element, f"the id of <{tag}> must be a letter, then letters, digits or `_.-`"
        seen_ids.add(name)
    for child in element:
        yield from _refusals_below(child, seen_ids)


def _spelling_hint(name: str, known: list[str]) -> str:
    """Return a message's end: write the one of `known` that is nearly `name`, or remove it."""
    return f"; write {near}" if (near := nearest(name, known)) else "; remove it"

"""Reads what the programs of Pacemaker print."""

from __future__ import annotations

from collections.abc import Collection
from xml.etree.ElementTree import Element, ParseError, fromstring

from quorate.programs.safe.shell import Unanswered

STATUS = "crm_mon --output-as=xml --include=all --exclude=operations --inactive"
OF_NODE = """corosync-cfgtool -s; corosync-quorumtool -s
[ ! -e /proc/drbd ] || drbdsetup events2 --now"""
"""drbdsetup has the same words for DRBD 8.4 and 9. Without /proc/drbd it would load the module."""
PROMOTED_ROLES = ("Promoted", "Master")
PROMOTED = ":promoted"
"""A service is a primitive. With this ending, it is the promoted role of that primitive."""


def parse_xml(text: str, program: str) -> Element:
    """Return `text`, which `program` has printed, as XML. Raises Unanswered if it is none."""
    try:
        return fromstring(text.strip())
    except ParseError:
        raise Unanswered(f"{program} prints no XML; is its version too old?") from None


def pairs(element: Element, path: str = "*/nvpair") -> dict[str, str]:
    """Return the values of the nvpairs at `path` below the CIB `element`, by their names."""
    return {pair.get("name", ""): pair.get("value", "") for pair in element.iterfind(path)}


def options_of(cib: Element) -> dict[str, str]:
    """Return the cluster options that a CIB states."""
    return pairs(cib, "configuration/crm_config/*/nvpair")


def plain_id(resource: Element) -> str:
    """Return the id of a resource, without the number of a clone's instance."""
    return resource.get("id", "").partition(":")[0]


def placement(status: Element, gone: Collection[str] = ()) -> dict[str, list[str]]:
    """Return the nodes of each service that runs. A bundle counts as one primitive."""
    nodes_by_service: dict[str, set[str]] = {}
    for top in status.iterfind("resources/*"):
        for resource in top.iter("resource"):
            name = plain_id(top if top.tag == "bundle" else resource)
            nodes = {node.get("name", "") for node in resource.iter("node")}.difference(gone)
            if nodes and not resource.get("resource_agent", "").startswith("stonith:"):
                nodes_by_service.setdefault(name, set()).update(nodes)
                if resource.get("role") in PROMOTED_ROLES:
                    nodes_by_service.setdefault(name + PROMOTED, set()).update(nodes)
    return {name: sorted(nodes) for name, nodes in nodes_by_service.items()}


def service_in_words(service: str) -> str:
    """Return a service as a sentence names it."""
    name = service.removesuffix(PROMOTED)
    return name if name == service else f"the promoted role of {name}"

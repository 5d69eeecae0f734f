"""What a finding is about, as an accepted risk names it."""

from quorate.site.rules.hit import Hit
from quorate.site.rules.remarks import resource_names
from quorate.site.site import Site

WHOLE = "cluster"
"""The subject of a finding that names no resource and no node."""


def subject(site: Site, hit: Hit) -> str:
    """Return the resource and the node of `hit`: `mail,west`. A node's file is about that node."""
    node = hit.subject.node
    if not node and hit.place.file != site.cib.file:  # the CIB may come from any node
        node = site.node_of(hit.place.file)
    return ",".join(filter(None, (hit.subject.resource, node))) or WHOLE


def names_in(site: Site) -> set[str]:
    """Return the resources and nodes that a subject can name; nothing for a part of a cluster."""
    return {*site.nodes, *resource_names(site)} if site.cib.whole else set()

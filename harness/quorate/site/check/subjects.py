"""What a finding is about."""

import re

from quorate.site.once import once
from quorate.site.rules.hit import Hit
from quorate.site.site import Site

WHOLE = "cluster"
"""The subject of a finding that names no resource and no node."""


def subject(site: Site, hit: Hit) -> str:
    """Return the first resource and the first node that a finding names: `mail,west`."""
    if hit.subject.resource or hit.subject.node:
        return ",".join(filter(None, hit.subject[:2]))
    words = [word.rstrip(".") for word in re.findall(r"[\w.-]+", hit.text)]
    nodes = [word for word in words if word in site.nodes]
    if not nodes and hit.place.file != site.cib.file:  # the CIB may come from any node
        nodes = [*filter(None, [site.node_of(hit.place.file)])]
    things = [word for word in words if word in _things(site) and word not in site.nodes]
    return ",".join(things[:1] + nodes[:1]) or WHOLE


def names_in(site: Site) -> set[str]:
    """Return all that a subject can name; nothing for a part of a cluster."""
    return {*site.nodes, *_things(site)} if site.cib.whole else set()


@once
def _things(site: Site) -> set[str]:
    constraints = (one.get("id", "") for one in site.cib.find("constraints/*"))
    tops = (one.get("id", "") for one in site.cib.find("resources/*"))
    others = (one.name for one in site.drbds)
    return {
        *site.cib.resources,
        *constraints,
        *tops,
        *others,
        *(one.name for one in site.definitions),
    }

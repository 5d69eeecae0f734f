"""Hits for what a reader has to say about a line: a user's own words, or a program's output."""

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from quorate.site.once import once
from quorate.site.read.draft import MissingId
from quorate.site.read.source import Place
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.site import Site


def hits_of_remarks(site: Site, remarks: Iterable[tuple[Place, str]]) -> Hits:
    """Yield a hit for each of `remarks`, with the remark's text as the hit's text and state.

    So another remark on the same file is another state.
    """
    for remark in remarks:
        place, text = remark
        meant = remark.meant if isinstance(remark, MissingId) else ""
        subject = subject_in(site, text)._replace(part=PurePosixPath(place.file).name)
        yield Hit(place, text, subject, state=text, meant=meant)


def subject_in(site: Site, quotation: str) -> Subject:
    """Return the first resource and the first node in `quotation`, which is of a user's files."""
    words = [word.rstrip(".") for word in re.findall(r"[\w.-]+", quotation)]
    nodes = (word for word in words if word in site.nodes)
    resources = (word for word in words if word in resource_names(site) and word not in site.nodes)
    return Subject(next(resources, ""), next(nodes, ""))


@once
def resource_names(site: Site) -> set[str]:
    """Return the names of the resources, constraints, DRBD resources and VMs of `site`."""
    elements = (*site.cib.find("constraints/*"), *site.cib.find("resources/*"))
    return {
        *site.cib.resources,
        *(element.get("id", "") for element in elements),
        *(drbd.name for drbd in site.drbds),
        *(definition.name for definition in site.definitions),
    }

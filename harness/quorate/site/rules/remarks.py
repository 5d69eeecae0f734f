"""Hits for what a reader has to say about a line: a user's own words, or a program's output."""

import re
from collections.abc import Iterable, Sequence
from pathlib import PurePosixPath

from quorate.site.once import once
from quorate.site.read.draft import MissingId
from quorate.site.read.source import Place, RemarkOnNames
from quorate.site.rules.hit import Hit, Hits, Subject
from quorate.site.site import Site


def hits_of_remarks(site: Site, remarks: Iterable[tuple[Place, str]]) -> Hits:
    """Yield a hit for each of `remarks`, with the names that the remark is about as its subject.

    A remark without a state has its whole text as that, so that no two on one file are alike.
    """
    for remark in remarks:
        place, text = remark
        meant = remark.meant if isinstance(remark, MissingId) else ""
        names, state = (
            (remark.names, remark.state) if isinstance(remark, RemarkOnNames) else ((), "")
        )
        subject = _subject_among(site, names)._replace(part=PurePosixPath(place.file).name)
        yield Hit(place, text, subject, state=state or text, meant=meant)


def subject_in(site: Site, quotation: str) -> Subject:
    """Return the first resource and the first node in `quotation`, which is of a user's files."""
    return _subject_among(site, [word.rstrip(".") for word in re.findall(r"[\w.-]+", quotation)])


def _subject_among(site: Site, names: Sequence[str]) -> Subject:
    """Return the first resource and the first node of `site` among `names`."""
    nodes = (name for name in names if name in site.nodes)
    resources = (name for name in names if name in resource_names(site) and name not in site.nodes)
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

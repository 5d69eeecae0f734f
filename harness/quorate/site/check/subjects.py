"""What a finding is about, and the lines with which a user acknowledges it."""

import re
from collections.abc import Collection, Iterator
from typing import NamedTuple

from quorate.errors import InputError
from quorate.site.once import once
from quorate.site.read.files import Files
from quorate.site.rules.catalogue import rule_named
from quorate.site.rules.rule import Hit
from quorate.site.secrets import masked
from quorate.site.site import Site

IGNORE = re.compile(r"(?:#|<!--)\s*quorate:\s*ignore\b(.*)", re.IGNORECASE)
WHOLE = "cluster"
"""The subject of a finding that names no resource and no node."""


class Ignored(NamedTuple):
    """A rule that is switched off, for all subjects or for those with some names."""

    rule: str
    names: frozenset[str]
    reason: str

    def covers(self, rule: str, subject: str) -> bool:
        """Return whether it is for a finding."""
        return rule == self.rule and self.names <= {*subject.split(",")}


def ignored(files: Files, known: Collection[str] = ()) -> Iterator[Ignored]:
    """Yield what the comments in some files, and the lines of `.quorate-ignore`, switch off.

    With the `known` names of a cluster, a comment may have no other subject: it may be prose.

    Raises:
        InputError: a line has no reason, or there is no such rule.
    """
    for source in files.sources:
        lines = [line.partition("-->")[0] for line in IGNORE.findall(source.text)]
        if source.kind == "ignore":
            lines = re.findall(r"^ *(\w.*)", source.text, re.MULTILINE)
        for words, _, reason in (masked(line).partition(":") for line in lines):
            name, *subject = words.split() or [""]
            names = frozenset(one for word in subject for one in word.split(","))
            is_prose = known and source.kind != "ignore" and not names <= {*known, WHOLE}
            if subject[1:] or is_prose or not reason.strip():
                form = "write `RULE: your reason`, or `RULE SUBJECT: your reason`"
                raise InputError(f"{source.name}: ignore {name}: {form}")
            yield Ignored(rule_named(name, f"{source.name}: ").name, names, reason.strip())


def subject(site: Site, hit: Hit) -> str:
    """Return the first resource and the first node that a finding names: `mail,west`."""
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

"""The values that Pacemaker's schemas allow.

`crm_verify` is not asked for them: a text for crmsh or pcs names no schema, and the installed
Pacemaker may not know that of a CIB.
"""

import re
from collections.abc import Iterator
from contextlib import suppress

from quorate.site.read import cib_schema, xml
from quorate.site.read.source import Place, Unreadable
from quorate.site.site import Site

BOOLEAN = "true|false|1|0"
TIME = r"\s*[+-]?\d.*|P.*", "a time, such as 30s"
ALLOWED: dict[str, dict[str, str | tuple[str, str]]] = {
    "constraints//*": {
        "score": (r"[+-]?(\d+|INFINITY)", "a number, INFINITY or -INFINITY"),
        "kind": "Mandatory|Optional|Serialize",
        **dict.fromkeys(("first-action", "then-action", "action"), "start|promote|demote|stop"),
        **dict.fromkeys(("symmetrical", "sequential", "require-all"), BOOLEAN),
        "loss-policy": "stop|demote|fence|freeze",
    },
    "*//rule": {"boolean-op": "and|or"},
    "*//expression": {"operation": "eq|ne|lt|gt|lte|gte|defined|not_defined"},
    "resources//op": {"interval": TIME, "timeout": TIME, "enabled": BOOLEAN},
    "resources//primitive": {"class": "ocf|stonith|systemd|service|lsb|upstart|nagios|heartbeat"},
}
"""By element and attribute: the words, or a pattern with its description."""


def wrong_values(site: Site) -> Iterator[tuple[Place, str]]:
    """Yield each attribute with a value that no schema allows. crmsh and pcs put its case right."""
    as_xml = {source.name for source in site.files.of("cib")}
    for path, attributes in ALLOWED.items():
        for element in site.cib.find(path):
            for name in attributes.keys() & set(map(str, element.attrib)):
                allowed, place = attributes[name], site.cib.at(element)
                pattern, said = allowed if isinstance(allowed, tuple) else (allowed, "")
                flags = re.NOFLAG if place.file in as_xml else re.IGNORECASE
                if not re.fullmatch(pattern, element.get(name, ""), flags):
                    yield place, f"{name} must be {said or pattern.replace('|', ' or ')}"
    for one in site.resources:
        if one.standard == "ocf" and one.agent.count(":") < 2:
            yield (
                one.place,
                f"the agent of {one.id} must have a provider, as in ocf:heartbeat:Dummy",
            )


def wrong_names(site: Site) -> Iterator[tuple[Place, str]]:
    """Yield each unknown name and each id that is taken. A post's writer may have changed them."""
    for source in (one for one in site.files.of("cib") if not one.is_post):
        with suppress(Unreadable):  # `not-understood` has it
            for top in xml.parse_all(source):
                for element, why in cib_schema.refusals(top):
                    yield xml.place_of(source.name, element), why
    seen: set[str | None] = set()
    for one in (
        e for tag in ("resources", "constraints", "tags") for e in site.cib.find(f"{tag}/*")
    ):
        place = site.cib.at(one)
        if one.get("id") in seen and all(x.name != place.file for x in site.files.of("cib")):
            yield place, f"an earlier statement has the id {one.get('id')}; give it its own"
        seen.add(one.get("id"))

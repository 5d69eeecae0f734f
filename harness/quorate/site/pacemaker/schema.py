"""The values that Pacemaker's schemas allow.

`crm_verify` is not asked for them: a text for crmsh or pcs names no schema, and the installed
Pacemaker may not know that of a CIB.
"""

import re
from collections.abc import Iterator
from contextlib import suppress

from quorate.site.read import cib_schema, xml
from quorate.site.read.source import Place, Unreadable, remark_on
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
    xml_files = {source.name for source in site.files.of("cib")}
    for path, attributes in ALLOWED.items():
        for element in site.cib.find(path):
            place = site.cib.at(element)
            flags = re.NOFLAG if place.file in xml_files else re.IGNORECASE
            for name in attributes.keys() & set(map(str, element.attrib)):
                pattern, description = _pattern_and_description(attributes[name])
                if not re.fullmatch(pattern, element.get(name, ""), flags):
                    yield place, f"{name} must be {description}"
    for resource in site.resources:
        if resource.standard == "ocf" and resource.agent.count(":") < 2:
            text = f"the agent of {resource.id} must have a provider, as in ocf:heartbeat:Dummy"
            yield remark_on([resource.id], resource.place, text)


def _pattern_and_description(allowed: str | tuple[str, str]) -> tuple[str, str]:
    """Return the regular expression and the description of `allowed`, an entry of `ALLOWED`.

    A list of words describes itself.
    """
    return allowed if isinstance(allowed, tuple) else (allowed, allowed.replace("|", " or "))


def wrong_names(site: Site) -> Iterator[tuple[Place, str]]:
    """Yield each unknown name and each id that is taken. A post's writer may have changed them."""
    for source in site.files.of("cib"):
        if source.is_post:
            continue
        with suppress(Unreadable):  # `not-understood` has it
            for top in xml.parse_all(source):
                for element, why in cib_schema.refusals(top):
                    yield xml.place_of(source.name, element), why
    yield from _repeated_ids(site)


def _repeated_ids(site: Site) -> Iterator[tuple[Place, str]]:
    """Yield each statement outside of XML files whose id an earlier one has."""
    xml_files = {source.name for source in site.files.of("cib")}
    seen: set[str | None] = set()
    for section in ("resources", "constraints", "tags"):
        for element in site.cib.find(f"{section}/*"):
            name, place = element.get("id"), site.cib.at(element)
            if name in seen and place.file not in xml_files:
                text = f"an earlier statement has the id {name}; give it its own"
                yield remark_on([name or ""], place, text)
            seen.add(name)

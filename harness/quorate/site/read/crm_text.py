"""The text of `crm configure show`, or a script for crm, as a CIB with the text's line numbers."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from lxml import etree

from quorate.site import tools
from quorate.site.read.cib import CONTAINERS, Cib
from quorate.site.read.source import Place, Remark, Source
from quorate.site.read.xml import Element

COMMAND = re.compile(r"^(sudo\s+)?(crm(\s+-\w+)*(\s+|$))?(conf(igure)?(\s+|$))?")
NO_SETTING = re.compile(
    r"(commit|show|verify|end|up|cd|exit|quit|bye|edit|cib|resource|status|EOF)(\s|$)|<<|$"
)
KEYWORD = re.compile(
    r"(commit\s*$|(primitive|group|clone|ms|master|location|coll?ocation|order|property|node"
    r"|rsc_defaults|op_defaults)\s+\S+\s+[^\s\\])"
)
PART = re.compile(r"(params|meta|op|utilization|attributes|rule)\s|[\w-]+=")
"""Lines that continue a statement, also if a mail or a web page has lost the backslash."""
SECTIONS = {
    "cluster_property_set": "crm_config",
    "node": "nodes",
    **dict.fromkeys(("primitive", "template", *CONTAINERS), "resources"),
    **dict.fromkeys(("rsc_location", "rsc_colocation", "rsc_order", "rsc_ticket"), "constraints"),
    **dict.fromkeys(("acl_role", "acl_target", "acl_group", "acl_user"), "acls"),
    "tag": "tags",
    "alert": "alerts",
}
EMPTY = "<cib><configuration><crm_config/><nodes/><resources/><constraints/></configuration></cib>"
LAST_LINE = 65534
"""lxml can set no higher line number."""


class Statement(NamedTuple):
    """Lines by their numbers, and whether a backslash before them joins them to another one."""

    lines: dict[int, str]
    swallowed: bool

    @property
    def text(self) -> str:
        """As one line."""
        return COMMAND.sub("", " ".join(self.lines.values()))


def statements(source: Source) -> list[Statement]:
    """Return the statements as their author meant them."""
    found: list[Statement] = []
    goes_on = False
    for number, line in enumerate(map(str.strip, source.text.split("\n")), start=1):
        if line and not line.startswith("#"):
            if not found or KEYWORD.match(line) or not (goes_on or PART.match(line)):
                found.append(Statement({}, goes_on and number - 1 in found[-1].lines))
            found[-1].lines[number], goes_on = line.rstrip("\\"), line.endswith("\\")
    return found


def read(source: Source, unread: list[Remark]) -> Cib:
    """Return the CIB. Add to `unread` what crmsh does not understand.

    Raises:
        tools.Failed: crmsh is not installed, for instance.
    """
    root, problems = etree.fromstring(EMPTY), []
    wanted = [one for one in statements(source) if not NO_SETTING.match(one.text)]
    for statement, xml in zip(wanted, tools.crmsh([one.text for one in wanted]), strict=True):
        if not (xml and _add(root[0], _numbered(etree.fromstring(xml), statement))):
            begin = " ".join(statement.text.partition("=")[0].split()[:2])  # the rest may be secret
            place = Place(source.name, min(statement.lines))
            problems.append(Remark(place, f"crmsh does not understand `{begin[:60]} …`"))
    complete = all([*_nest(root)]) and not problems
    for number, element in enumerate(root.iterfind("configuration/*//*")):
        if not {"id", "id-ref"} & {*element.attrib}:
            element.set("id", element.get("uname") or f"{element.tag}-{number}")
    unread += problems
    return Cib(root, source.name, whole=complete and root.find(".//crm_config/*") is not None)


def _numbered(top: Element, statement: Statement) -> Element:
    """Give each element the line that has its name, or else that of its parent."""
    lines = {top.getparent(): min(statement.lines)}
    for element in top.iter("*"):
        name, first = element.get("name"), lines[element.getparent()]
        word = {"nvpair": f" {name}=", "op": f" op {name} ", "rule": " rule "}.get(
            element.tag, "\n"
        )
        taken = lines[element.getprevious()] if element.tag == "op" else first
        own = [n for n, line in statement.lines.items() if n >= first and word in f" {line} "]
        lines[element] = next(
            (n for n in own if n > taken or element.tag != "op"), [*own, first][0]
        )
        element.sourceline = min(lines[element], LAST_LINE)  # type: ignore[assignment]
    return top


def _add(configuration: Element, element: Element) -> bool:
    """Put an element in its place. A later option comes first, because it overrides."""
    if element.tag == "op":  # the statement `monitor`
        name = element.attrib.pop("rsc", "")
        owners = [one for one in configuration.iter("primitive") if one.get("id") == name]
        for owner in owners:
            _child(owner, "operations").append(element)
        return bool(owners)
    section = _child(configuration, SECTIONS.get(element.tag, element.tag))
    overrides = section.tag in ("crm_config", "rsc_defaults", "op_defaults")
    for one in [element] if element.tag in SECTIONS else [*element]:
        section.insert(0 if overrides else len(section), one)
    return True


def _child(parent: Element, tag: str) -> Element:
    found = parent.find(tag)
    return etree.SubElement(parent, tag) if found is None else found


def _nest(root: Element) -> Iterator[bool]:
    """Move each resource into its group or clone. Yield whether it was there."""
    free = {one.get("id"): one for one in root.iterfind("configuration/resources/*")}
    for parent in [*free.values()]:
        for reference in parent.findall("crmsh-ref"):
            child = free.pop(reference.get("id"), None)
            if child is None or child in reference.iterancestors():
                reference.tag = "resource_ref"
                yield False
            else:
                parent.replace(reference, child)

"""The text of `crm configure show`, or a script for crm, as steps with the text's line numbers."""

import re
from collections.abc import Sequence
from functools import partial
from typing import NamedTuple

from lxml import etree

from quorate.site import tools
from quorate.site.read import crm_commands, edits
from quorate.site.read.draft import LAST_LINE, Draft, NotUnderstood, Step
from quorate.site.read.source import Place, Remark
from quorate.site.read.xml import Element

COMMAND = re.compile(r"^(sudo\s+)?(crm(\s+-[\w-]*)*(\s+|$))?(conf(igure)?(\s+|$))*")
NO_SETTING = re.compile(
    r"(commit|show|verify|end|up|back|cd|exit|quit|bye|edit|cib|status|help|save|refresh|ptest|ra"
    r"|simulate|graph|history|options|upgrade|schema|validate.all|get.property|cibstatus|EO[FLT]|END"
    r"|sleep|echo|systemctl"
    r"|cluster (start|stop|restart|status|enable|disable)|node (show|status|list|fence|clearstate)"
    r"|resource (status|show|list|cleanup|refresh|reprobe|restart|failcount|(un)?trace|locate"
    r"|scores|constraints|operations|secret|promote|demote)|load update -)(\s|$)|<<|$"
)
KEYWORD = re.compile(
    r"(commit\s*$|(primitive|group|clone|ms|master|location|coll?ocation|order|property|node"
    r"|rsc_defaults|op_defaults)\s+\S+\s+[^\s\\])"
)
PART = re.compile(r"(params|meta|op|utilization|attributes|rule)\s|[\w-]+=")
"""Lines that continue a statement, also if a mail or a web page has lost the backslash."""
OF_NODE = re.compile(r"#(uname|kind|id)\b")
"""Attributes that look like a comment."""
SHOWN = re.compile(
    r"(primitive|group|clone|ms|master|location|coll?ocation|order|node|modgroup|resource)"
    r" [\w.-]{1,50}(?= |$)|(property|rsc_\w+|op_defaults|fencing_topology|rename|set|load)\b"
)
"""As much of a statement as a message may quote. The rest may be secret."""


class Statement(NamedTuple):
    """Lines by their numbers, and whether a backslash before them joins them to another one."""

    lines: dict[int, str]
    swallowed: bool

    @property
    def text(self) -> str:
        """As one line."""
        return COMMAND.sub("", " ".join(self.lines.values()))


def statements(text: str, first_line: int = 1) -> list[Statement]:
    """Return the statements as their author meant them."""
    found: list[Statement] = []
    goes_on = False
    for number, line in enumerate(map(str.strip, text.split("\n")), start=first_line):
        if line and (not line.startswith("#") or (goes_on and OF_NODE.match(line))):
            if not found or KEYWORD.match(line) or not (goes_on or PART.match(line)):
                found.append(Statement({}, goes_on and number - 1 in found[-1].lines))
            found[-1].lines[number], goes_on = line.rstrip("\\"), line.endswith("\\")
    return found


class Parser:
    """Collects the statements of all files, and gives them to crmsh when the first is needed."""

    def __init__(self) -> None:
        self.swallowed: list[Remark] = []
        """The lines whose backslash joins the next statement to them."""
        self._waiting: list[str] = []
        self._xml: dict[str, str] = {}

    def steps(self, file: str, found: Sequence[Statement]) -> list[Step]:
        """Return what statements do. A step raises `tools.Failed` if crmsh is not installed."""
        steps, level = [], ""
        for one in found:
            place, text = Place(file, min(one.lines)), one.text
            if one.swallowed:
                before = Place(file, place.line - 1)
                self.swallowed.append(Remark(before, f"it swallows `{text.split()[0]}`"))
            if text in ("resource", "node", "up", "end", "back", "cd", "cd ..", ""):
                level = f"{text} " if text in ("resource", "node") else ""
            elif not (NO_SETTING.match(text) or NO_SETTING.match(level + text)):
                steps.append(self._step(place, level + text, one))
        return steps

    def _step(self, place: Place, text: str, statement: Statement) -> Step:
        label = f"`{shown[0]} …`" if (shown := SHOWN.match(text)) else "this line"
        if crm_commands.CHANGE.match(text):
            return Step(place, label, partial(crm_commands.change, text))
        self._waiting.append(statement.text)
        return Step(place, label, partial(self._define, statement))

    def _define(self, statement: Statement, draft: Draft) -> None:
        if self._waiting:
            asked = [*dict.fromkeys(self._waiting)]  # each node's copy repeats them
            self._xml.update(zip(asked, tools.crmsh(asked), strict=True))
            self._waiting = []
        if not (xml := self._xml[statement.text]):
            raise NotUnderstood("is not understood by crmsh")
        element = _numbered(etree.fromstring(xml), statement)
        if element.tag == "op":  # the statement `monitor`
            owner = draft.find(str(element.attrib.pop("rsc", "")))
            draft.child(owner, "operations").append(element)
            draft.mark(element, draft.place.line)
        else:
            if element.tag == "cluster_property_set":
                draft.note_properties({p.get("name", ""): p.get("value", "") for p in element})
            edits.insert(draft, element)
        if element.tag == "node":
            draft.shown.add("nodes")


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
            (n for n in own if n > taken or element.tag != "op"), own[0] if own else first
        )
        element.sourceline = min(lines[element], LAST_LINE)  # type: ignore[assignment]
    return top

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
NODE_ATTRIBUTE = re.compile(r"#(uname|kind|id)\b")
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
        """The statement as one line, without a leading `crm configure`."""
        return COMMAND.sub("", " ".join(self.lines.values()))


def statements(text: str, first_line: int = 1) -> list[Statement]:
    """Split `text` into statements as its author meant them, even if a backslash is wrong."""
    result: list[Statement] = []
    goes_on = False
    for number, line in enumerate(map(str.strip, text.split("\n")), start=first_line):
        is_comment = line.startswith("#") and not (goes_on and NODE_ATTRIBUTE.match(line))
        if not line or is_comment:
            continue
        begins_statement = KEYWORD.match(line) or not (goes_on or PART.match(line))
        if begins_statement or not result:
            is_swallowed = goes_on and number - 1 in result[-1].lines
            result.append(Statement({}, is_swallowed))
        result[-1].lines[number] = line.rstrip("\\")
        goes_on = line.endswith("\\")
    return result


class Parser:
    """Collects the statements of all files, and gives them to crmsh when the first is needed."""

    def __init__(self) -> None:
        self.swallowed: list[Remark] = []
        """The lines whose backslash joins the next statement to them."""
        self._waiting: list[str] = []
        self._xml: dict[str, str] = {}

    def steps(self, file: str, parsed: Sequence[Statement]) -> list[Step]:
        """Return a `Step` for each statement in `parsed` that changes the configuration.

        A step raises `tools.Failed` if crmsh is not installed.
        """
        steps, level = [], ""
        for statement in parsed:
            place, text = Place(file, min(statement.lines)), statement.text
            if statement.swallowed:
                before = Place(file, place.line - 1)
                self.swallowed.append(Remark(before, f"it swallows `{text.split()[0]}`"))
            if text in ("resource", "node", "up", "end", "back", "cd", "cd ..", ""):
                level = f"{text} " if text in ("resource", "node") else ""
            elif not (NO_SETTING.match(text) or NO_SETTING.match(level + text)):
                steps.append(self._make_step(place, level + text, statement))
        return steps

    def _make_step(self, place: Place, text: str, statement: Statement) -> Step:
        """Return the step for `statement`. A definition is queued for crmsh's parser."""
        label = f"`{shown[0]} …`" if (shown := SHOWN.match(text)) else "this line"
        if crm_commands.CHANGE.match(text):
            return Step(place, label, partial(crm_commands.apply_command, text))
        self._waiting.append(statement.text)
        return Step(place, label, partial(self._insert_definition, statement))

    def _insert_definition(self, statement: Statement, draft: Draft) -> None:
        """Insert the XML of `statement` into `draft`. The first call has crmsh parse the queue."""
        if self._waiting:
            asked = [*dict.fromkeys(self._waiting)]  # each node's copy repeats them
            self._xml.update(zip(asked, tools.crmsh(asked), strict=True))
            self._waiting = []
        if not (xml := self._xml[statement.text]):
            raise NotUnderstood("is not understood by crmsh")
        element = _with_line_numbers(etree.fromstring(xml), statement)
        if element.tag == "op":  # the statement `monitor`
            owner = draft.find(str(element.attrib.pop("rsc", "")))
            draft.child(owner, "operations").append(element)
            draft.mark(element, draft.place.line)
        else:
            if element.tag == "cluster_property_set":
                draft.note_properties(
                    {pair.get("name", ""): pair.get("value", "") for pair in element}
                )
            edits.insert(draft, element)
        if element.tag == "node":
            draft.shown.add("nodes")


def _with_line_numbers(top: Element, statement: Statement) -> Element:
    """Give each element of `top` the line of `statement` with its name, or else its parent's."""
    lines = {top.getparent(): min(statement.lines)}
    for element in top.iter("*"):
        name, parent_line = element.get("name"), lines[element.getparent()]
        markers = {"nvpair": f" {name}=", "op": f" op {name} ", "rule": " rule "}
        marker = markers.get(element.tag, "\n")  # no line has a line break
        candidates = [
            number
            for number, line in statement.lines.items()
            if number >= parent_line and marker in f" {line} "
        ]
        if element.tag == "op":  # two monitors have the same name
            previous_line = lines[element.getprevious()]
            candidates = [number for number in candidates if number > previous_line] or candidates
        lines[element] = candidates[0] if candidates else parent_line
        element.sourceline = min(lines[element], LAST_LINE)  # type: ignore[assignment]
    return top

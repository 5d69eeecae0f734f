"""The lines that pcs prints, and what the readers of all its sections have in common."""

import re
from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs.expressions import add_expression, split_expression
from quorate.site.read.xml import Element

ID = re.compile(r" ?\(id: ?([^\s()]*)\)")
LABEL = re.compile(r"([A-Z][\w ]{0,30}?)(?: \([a-z ]+\))?:(?: +|$)")
PAIR = re.compile(r"""([\w#.:/-]+)=(?:"((?:[^"\\]|\\.)*)"(?!\S)|'([^']*)'(?!\S)|(\S*))|\S+""")
BEGINS_MIDWAY = re.compile(r"[(']|(then|with|setoptions|score)\s|-?(INFINITY|\d+)( |$)")
ENDS_MIDWAY = re.compile(
    r"""(\([^()]*|="[^"]*|',|\S (then( (start|stop|promote|demote))?|with|set|setoptions)"""
    r"|' with \w+|' .* resource|' (prefers|avoids)( node)?)$"
)


class Line(NamedTuple):
    """A line, such as `Rule: score=5 (id: near)`."""

    number: int
    indent: int
    text: str
    """All of it but its id."""
    id: str
    label: str
    rest: str
    """What follows the label."""


def parse_lines(text: str) -> Iterator[Line]:
    """Yield each `Line` of `text`. Lines that a mail or a narrow terminal has broken are joined."""
    whole_lines: list[tuple[int, str]] = []
    for number, line in enumerate(text.expandtabs().split("\n"), start=1):
        if not (content := line.strip()) or content.startswith("#"):
            continue
        if whole_lines and _continues_line(whole_lines[-1][1], content):
            first, begin = whole_lines.pop()
            whole_lines.append((first, begin + ("" if begin.endswith("-") else " ") + content))
        else:
            whole_lines.append((number, line.rstrip()))
    for number, line in whole_lines:
        content, ids = ID.sub("", line).strip(), ID.findall(line)
        name = ids[-1] if ids else ""
        labelled = LABEL.match(content)
        label, rest = (labelled[1], content[labelled.end() :]) if labelled else ("", content)
        yield Line(number, len(line) - len(line.lstrip()), content, name, label, rest)


def _continues_line(before: str, line: str) -> bool:
    """Return whether `line` is the wrapped rest of the line `before`."""
    if LABEL.match(line) or len(before) > 4000:
        return False
    if before.lstrip().startswith("Description:"):
        return "=" not in line
    without_values = re.sub(r'="[^"]*"|=[^\s")]+', "=", before)
    is_cut = (
        len(before) > 38
        and before.endswith("-")
        and not ("=" in before.split()[-1] and re.match(r"[\w-]+=", line))
    )
    return bool(is_cut or BEGINS_MIDWAY.match(line) or ENDS_MIDWAY.search(without_values))


def settings_in_line(text: str) -> dict[str, str]:
    """Return the pairs of `a=1 b="2 3"` or `a: 1`. pcs 0.9 puts no quotes around spaces."""
    if single := re.fullmatch(r"([a-z#][\w#.-]*|\w+_\w+):(?: +(.*))?", text):
        return {single[1]: single[2] or ""}
    settings: dict[str, str] = {}
    for pair in PAIR.finditer(text):
        if pair[1]:
            settings[pair[1]] = (pair[2] or "").replace('\\"', '"') or pair[3] or pair[4] or ""
        elif settings:
            settings[next(reversed(settings))] += f" {pair[0]}"
        else:
            raise NotUnderstood
    return settings


def set_attributes(element: Element, pairs: dict[str, str]) -> None:
    """Set each of `pairs` as an attribute of `element`."""
    for name, value in pairs.items():
        element.set(name, value)


def refuse_settings(_: object) -> None:
    """Raise NotUnderstood for a line of settings in a place that takes none."""
    raise NotUnderstood


class Section:
    """A reader of the lines below one heading of `pcs config`."""

    def __init__(self, draft: Draft) -> None:
        self.draft = draft
        self.take: Callable[[dict[str, str]], None] = refuse_settings
        """Where a line of nothing but settings goes."""
        self.rules: list[tuple[int, Element]] = []
        """What a rule would belong to, and then the open rules, each with its indent."""

    def read(self, line: Line) -> None:
        """Read a line of a rule, or of settings."""
        if line.label in ("Rule", "Expression", "Date Spec", "Duration") and self.rules:
            self._read_rule(line)
        else:
            self.take(settings_in_line(line.text))

    def open_set(self, owner: Element, tag: str, line: Line) -> None:
        """Add a set `tag` to `owner` for the next lines. `line` has values, or an id and a score.

        `line` has values, or the set's id and score.
        """
        first, _, others = line.rest.partition(" ")
        has_id = "=" not in first
        values = self.draft.add(owner, tag, settings_in_line(others) if has_id else {})
        self.take, self.rules = partial(self.draft.fill, values), [(-1, values)]
        self.take({} if has_id else settings_in_line(line.rest))

    def _read_rule(self, line: Line) -> None:
        """Add the rule, expression or duration in `line` to the open rule above its indent."""
        least_open = 1 if line.label == "Rule" else 2
        while len(self.rules) > least_open and self.rules[-1][0] >= line.indent:
            self.rules.pop()
        parent = self.rules[-1][1]
        if line.label == "Rule":
            rule = self.draft.add(parent, "rule", {"id": line.id, **settings_in_line(line.rest)})
            self.rules.append((line.indent, rule))
            self.take = partial(set_attributes, rule)
        elif parent.tag != "rule":
            raise NotUnderstood
        elif line.label == "Duration":
            *_, date = parent
            self.draft.add(date, "duration", settings_in_line(line.rest))
        elif line.rest:
            begin = ["date-spec"] if line.label == "Date Spec" else []
            add_expression(self.draft, parent, [*begin, *split_expression(line.rest)])

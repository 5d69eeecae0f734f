"""Resources and fence devices, as pcs prints them."""

import re
from functools import partial

from quorate.site.read.draft import RESOURCES, Draft, NotUnderstood
from quorate.site.read.pcs import operations
from quorate.site.read.pcs.arguments import valid_id
from quorate.site.read.pcs.lines import Line, Section, refuse, set_attributes, settings
from quorate.site.read.xml import Element

TAGS = {
    "Resource": "primitive",
    "Group": "group",
    "Clone": "clone",
    "Master": "master",
    "Bundle": "bundle",
}
SETS = {
    "Attributes": "instance_attributes",
    "Meta Attrs": "meta_attributes",
    "Meta Attributes": "meta_attributes",
    "Utilization": "utilization",
}
OF_BUNDLE = ("Docker", "Podman", "Rkt", "Network")
NOT_NEEDED = ("Description", "Port Mapping", "Storage Mapping", "Secret Attributes")
OPERATION = re.compile(r"([\w-]+)(?::(?: (\S+))?| +(\S+=.*?)(?: \((\S+)\))?)")


class Resources(Section):
    """Only the indent tells where a group ends."""

    def __init__(self, draft: Draft) -> None:
        super().__init__(draft)
        self._open: list[tuple[int, Element]] = []
        self._label = ""
        self._first_indent = 0
        """That of the first member of the open group."""

    def read(self, line: Line) -> None:
        if line.label in (*TAGS, *SETS, *OF_BUNDLE, *NOT_NEEDED, "Operations"):
            self._label = line.label
        if line.label in TAGS:
            self._begin(line)
        elif not self._open:
            raise NotUnderstood
        elif self._label not in NOT_NEEDED or line.label not in ("", self._label):
            self._describe(self._open[-1][1], line)

    def _describe(self, owner: Element, line: Line) -> None:
        if line.label in SETS:
            self.open_set(owner, SETS[line.label], line)
        elif line.label in OF_BUNDLE:
            part = self.draft.add(owner, line.label.lower(), settings(line.rest))
            self.take = partial(set_attributes, part)
        elif self._label == "Operations" and (found := OPERATION.fullmatch(line.rest)):
            own = {"id": found[2] or found[4] or "", **settings(found[3] or "")}
            operation = operations.add(self.draft, owner, found[1], own)
            self.take = partial(operations.fill, self.draft, operation)
        elif line.text != "Operations:":
            super().read(line._replace(text=re.sub(r" \(\S+\)$", "", line.text)))

    def _begin(self, line: Line) -> None:
        tag, self.take = TAGS[line.label], refuse
        name, _, agent = line.rest.partition(" ")
        own = settings(agent.strip("() "))
        while self._open and not self._holds(tag, line):
            self._open.pop()
        if tag == "primitive" and not ({"class", "type"} <= {*own} and agent.endswith(")")):
            raise NotUnderstood
        indent, parent = self._open[-1] if self._open else (-1, self.draft.section("resources"))
        if (old := self.draft.by_id.get(valid_id(name))) is not None and old is not parent:
            self._shown_again(old, tag, own, line)
            return
        self._open.append((line.indent, self.draft.add(parent, tag, {"id": name, **own})))
        if indent == line.indent and len(parent.findall("primitive")) == 2:
            raise NotUnderstood("has lost its indent, which tells where a group ends")

    def _shown_again(self, old: Element, tag: str, own: dict[str, str], line: Line) -> None:
        """A terminal's log may show a resource twice. The later one counts, in the same place."""
        for child in [*old]:
            self.draft.remove(child)
        old.tag = tag
        set_attributes(old, own)
        if self._open:
            self._open[-1][1].append(old)
        self._open.append((line.indent, old))

    def _holds(self, tag: str, line: Line) -> bool:
        indent, parent = self._open[-1]
        if parent.tag in ("primitive", tag) or tag not in ("primitive", "group"):
            return False
        if next(parent.iterchildren(*RESOURCES), None) is None:
            self._first_indent = line.indent
            return True
        return parent.tag == "group" and line.indent >= max(indent, self._first_indent)

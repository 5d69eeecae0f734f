"""Resources and fence devices, as pcs prints them."""

import re
from functools import partial

from quorate.site.read.draft import RESOURCES, Draft, NotUnderstood
from quorate.site.read.pcs import operations
from quorate.site.read.pcs.arguments import valid_id
from quorate.site.read.pcs.lines import (
    Line,
    Section,
    refuse_settings,
    set_attributes,
    settings_in_line,
)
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
BUNDLE_PARTS = ("Docker", "Podman", "Rkt", "Network")
NOT_NEEDED = ("Description", "Port Mapping", "Storage Mapping", "Secret Attributes")
OPERATION = re.compile(r"([\w-]+)(?::(?: (\S+))?| +(\S+=.*?)(?: \((\S+)\))?)")


class Resources(Section):
    """The resources or fence devices of `pcs config`. Only the indent tells where a group ends."""

    def __init__(self, draft: Draft) -> None:
        super().__init__(draft)
        self._open: list[tuple[int, Element]] = []
        self._label = ""
        self._first_indent = 0
        """That of the first member of the open group."""

    def read(self, line: Line) -> None:
        """Begin a resource with `line`, or add `line` to the open resource."""
        if line.label in (*TAGS, *SETS, *BUNDLE_PARTS, *NOT_NEEDED, "Operations"):
            self._label = line.label
        if line.label in TAGS:
            self._begin_resource(line)
        elif not self._open:
            raise NotUnderstood
        elif self._label not in NOT_NEEDED or line.label not in ("", self._label):
            self._read_detail(self._open[-1][1], line)

    def _read_detail(self, owner: Element, line: Line) -> None:
        """Add the values, the operation or the bundle's part in `line` to the resource `owner`."""
        if line.label in SETS:
            self.open_set(owner, SETS[line.label], line)
        elif line.label in BUNDLE_PARTS:
            part = self.draft.add(owner, line.label.lower(), settings_in_line(line.rest))
            self.take = partial(set_attributes, part)
        elif self._label == "Operations" and (op_line := OPERATION.fullmatch(line.rest)):
            attributes = {
                "id": op_line[2] or op_line[4] or "",
                **settings_in_line(op_line[3] or ""),
            }
            operation = operations.add_operation(self.draft, owner, op_line[1], attributes)
            self.take = partial(operations.set_operation_settings, self.draft, operation)
        elif line.text != "Operations:":
            super().read(line._replace(text=re.sub(r" \(\S+\)$", "", line.text)))

    def _begin_resource(self, line: Line) -> None:
        """Add the resource that `line` begins, inside the open group or clone that holds it."""
        tag, self.take = TAGS[line.label], refuse_settings
        name, _, agent = line.rest.partition(" ")
        attributes = settings_in_line(agent.strip("() "))
        while self._open and not self._open_resource_holds(tag, line):
            self._open.pop()
        if tag == "primitive" and not ({"class", "type"} <= {*attributes} and agent.endswith(")")):
            raise NotUnderstood
        indent, parent = self._open[-1] if self._open else (-1, self.draft.section("resources"))
        if (old := self.draft.by_id.get(valid_id(name))) is not None and old is not parent:
            self._replace_resource(old, tag, attributes, line)
            return
        self._open.append((line.indent, self.draft.add(parent, tag, {"id": name, **attributes})))
        if indent == line.indent and len(parent.findall("primitive")) == 2:
            raise NotUnderstood("has lost its indent, which tells where a group ends")

    def _replace_resource(
        self, old: Element, tag: str, attributes: dict[str, str], line: Line
    ) -> None:
        """Empty the resource `old`, and open it anew with `tag` and `attributes`.

        A terminal's log may show a resource twice. The later one counts, in the same place.
        """
        for child in [*old]:
            self.draft.remove(child)
        old.tag = tag
        set_attributes(old, attributes)
        if self._open:
            self._open[-1][1].append(old)
        self._open.append((line.indent, old))

    def _open_resource_holds(self, tag: str, line: Line) -> bool:
        """Return whether the innermost open resource holds the `tag` that `line` begins."""
        indent, parent = self._open[-1]
        if parent.tag in ("primitive", tag) or tag not in ("primitive", "group"):
            return False
        if next(parent.iterchildren(*RESOURCES), None) is None:
            self._first_indent = line.indent
            return True
        return parent.tag == "group" and line.indent >= max(indent, self._first_indent)

"""Nodes, options, fencing levels, tags and quorum, as pcs prints them."""

import re
from functools import partial

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs import cluster
from quorate.site.read.pcs.arguments import Arguments, valid_id
from quorate.site.read.pcs.lines import Line, Section, settings

PATHS = {
    "Options": "quorum",
    "Quorum Options": "quorum",
    "Device": "quorum device",
    "Quorum Device": "quorum device",
    "Model": "quorum device net",
    "Model Options": "quorum device net",
    "Heuristics": "quorum device heuristics",
    **{f"{name.capitalize()} Options": "totem" for name in cluster.PREFIXES},
}


class Alerts(Section):
    """Their options and recipients decide nothing, and may be secret."""

    def read(self, line: Line) -> None:
        if found := re.fullmatch(r"Alert: (\S+) \((path=.*)\)", line.text):
            cluster.alert(self.draft, Arguments([f"id={found[1]}", found[2]], {}))
        elif not re.fullmatch(r"|Description|Options|Meta \w+|Attributes|Recipients?", line.label):
            raise NotUnderstood


class Nodes(Section):
    """The names of the nodes. One that only Pacemaker knows is a remote node, or has left."""

    def __init__(self, draft: Draft, *, of_corosync: bool) -> None:
        super().__init__(draft)
        self._of_corosync = of_corosync

    def read(self, line: Line) -> None:
        for name in [*map(valid_id, line.text.split())]:
            if self._of_corosync:
                self.draft.membership.nodes.setdefault(name, (self.draft.place, {}))
            else:
                self.draft.node(name)
                self.draft.shown.add("nodes")


class NodeValues(Section):
    """Lines such as `east: rack=1`."""

    def __init__(self, tag: str, draft: Draft) -> None:
        super().__init__(draft)
        self._tag = tag

    def read(self, line: Line) -> None:
        name, rest = line.text.split(": ", 1)
        self.draft.update(self.draft.node(valid_id(name)), self._tag, settings(rest))


class OptionsSection(Section):
    """Properties of the cluster, or defaults."""

    def __init__(self, section: str, draft: Draft) -> None:
        super().__init__(draft)
        self._section, self.take = section, partial(draft.set_options, section)

    def read(self, line: Line) -> None:
        if line.label == "Meta Attrs":
            self.open_set(self.draft.section(self._section), "meta_attributes", line)
        elif not line.text.endswith(("(default)", "(null)")):
            super().read(line)


class Levels(Section):
    """Each target with its fencing levels."""

    _target = ""

    def read(self, line: Line) -> None:
        if line.label in ("Target", "Node"):
            is_pattern = "(regexp)" in line.text or re.search(r"[*+?^$|[\\]", line.rest)
            kind = "attrib" if "=" in line.rest else "regexp" if is_pattern else "node"
            self._target = f"{kind}%{line.rest}"
        elif found := re.fullmatch(r"Level (\d+)(?: -|:) (.+)", line.text):
            devices = found[2].replace(",", " ").split()
            cluster.add_level(self.draft, Arguments([found[1], self._target, *devices], {}))
        else:
            raise NotUnderstood


class Tags(Section):
    """Each tag, with its members further right."""

    _tag: Line | None = None

    def read(self, line: Line) -> None:
        if self._tag and line.indent > self._tag.indent:
            cluster.tag(self.draft, Arguments([self._tag.text, line.text], {}))
        else:
            valid_id(line.text)
            self._tag = line


class CorosyncSection(Section):
    """The output of `pcs quorum config` and of `pcs cluster config`."""

    _label = "Options"
    _node = ""

    def read(self, line: Line) -> None:
        membership, place = self.draft.membership, self.draft.place
        membership.is_change = False
        if line.label == "Transport":
            membership.set(place, "totem", {"version": "2", "transport": line.rest})
        elif line.label in (*PATHS, "Nodes", "Links"):
            if (self._label, line.label) != ("Quorum Device", "Options"):
                self._label = line.label
            membership.set(place, "quorum device", {"model": line.rest} if line.rest else {})
        elif self._label == "Nodes":
            self._read_node(line)
        elif self._label != "Links":
            prefix = cluster.PREFIXES.get(self._label.split()[0].lower(), "")
            own = {prefix + key: value for key, value in settings(line.text).items()}
            membership.set(place, PATHS[self._label], own)

    def _read_node(self, line: Line) -> None:
        nodes = self.draft.membership.nodes
        if line.text.endswith(":") or not self._node:
            self._node = valid_id(line.text.removesuffix(":"))
            nodes[self._node] = self.draft.place, {}
        else:
            text = re.sub(r"Link (\d) address", r"ring\1_addr", line.text)
            nodes[self._node][1].update(settings(text))

"""Nodes, options, fencing levels, tags and quorum, as pcs prints them."""

import re
from functools import partial

from quorate.site.read.draft import Draft, NotUnderstood
from quorate.site.read.pcs import cluster
from quorate.site.read.pcs.arguments import Arguments, valid_id
from quorate.site.read.pcs.lines import Line, Section, settings_in_line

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
    """The section `Alerts`. Options and recipients are dropped: they may be secret."""

    def read(self, line: Line) -> None:
        """Add the alert that `line` begins, and skip the lines of its details."""
        if alert := re.fullmatch(r"Alert: (\S+) \((path=.*)\)", line.text):
            cluster.create_alert(self.draft, Arguments([f"id={alert[1]}", alert[2]], {}))
        elif not re.fullmatch(r"|Description|Options|Meta \w+|Attributes|Recipients?", line.label):
            raise NotUnderstood


class Nodes(Section):
    """The names of the nodes. One that only Pacemaker knows is a remote node, or has left."""

    def __init__(self, draft: Draft, *, of_corosync: bool) -> None:
        super().__init__(draft)
        self._of_corosync = of_corosync

    def read(self, line: Line) -> None:
        """Add each node that `line` names."""
        for name in [*map(valid_id, line.text.split())]:
            if self._of_corosync:
                self.draft.membership.nodes.setdefault(name, (self.draft.place, {}))
            else:
                self.draft.node(name)
                self.draft.shown.add("nodes")


class NodeValues(Section):
    """The attributes or the utilization of nodes, in lines such as `east: rack=1`."""

    def __init__(self, tag: str, draft: Draft) -> None:
        super().__init__(draft)
        self._tag = tag

    def read(self, line: Line) -> None:
        """Set the values in `line` on the node that it begins with."""
        name, rest = line.text.split(": ", 1)
        self.draft.update(self.draft.node(valid_id(name)), self._tag, settings_in_line(rest))


class OptionsSection(Section):
    """Properties of the cluster, or defaults."""

    def __init__(self, section: str, draft: Draft) -> None:
        super().__init__(draft)
        self._section, self.take = section, partial(draft.set_options, section)

    def read(self, line: Line) -> None:
        """Add the options in `line` to the draft, unless pcs marks them as defaults or as unset."""
        if line.label == "Meta Attrs":
            self.open_set(self.draft.section(self._section), "meta_attributes", line)
        elif not line.text.endswith(("(default)", "(null)")):
            super().read(line)


class Levels(Section):
    """Each target with its fencing levels."""

    _target = ""

    def read(self, line: Line) -> None:
        """Note the target in `line`, or add its fencing level for the last target."""
        if line.label in ("Target", "Node"):
            is_pattern = "(regexp)" in line.text or re.search(r"[*+?^$|[\\]", line.rest)
            if "=" in line.rest:
                kind = "attrib"
            elif is_pattern:
                kind = "regexp"
            else:
                kind = "node"
            self._target = f"{kind}%{line.rest}"
        elif level := re.fullmatch(r"Level (\d+)(?: -|:) (.+)", line.text):
            devices = level[2].replace(",", " ").split()
            cluster.add_level(self.draft, Arguments([level[1], self._target, *devices], {}))
        else:
            raise NotUnderstood


class Tags(Section):
    """Each tag, with its members further right."""

    _tag: Line | None = None

    def read(self, line: Line) -> None:
        """Begin a tag with `line`, or add an indented `line` to the last tag."""
        if self._tag and line.indent > self._tag.indent:
            cluster.set_tag(self.draft, Arguments([self._tag.text, line.text], {}))
        else:
            valid_id(line.text)
            self._tag = line


class CorosyncSection(Section):
    """The output of `pcs quorum config` and of `pcs cluster config`."""

    _label = "Options"
    _node = ""

    def read(self, line: Line) -> None:
        """Read `line` as a subheading, or as settings of the corosync.conf section that is open."""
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
            values = {prefix + key: value for key, value in settings_in_line(line.text).items()}
            membership.set(place, PATHS[self._label], values)

    def _read_node(self, line: Line) -> None:
        """Begin a node with `line`, or add the address or id in `line` to the last node."""
        nodes = self.draft.membership.nodes
        if line.text.endswith(":") or not self._node:
            self._node = valid_id(line.text.removesuffix(":"))
            nodes[self._node] = self.draft.place, {}
        else:
            text = re.sub(r"Link (\d) address", r"ring\1_addr", line.text)
            nodes[self._node][1].update(settings_in_line(text))

"""A site's files with edits: as `quorate collect` would fetch them after the steps."""

import io
import os
import re
import shlex
from collections.abc import Iterator
from contextlib import suppress
from copy import deepcopy
from dataclasses import replace
from pathlib import Path, PurePosixPath

from lxml import etree

from quorate.programs.quorate_edit import texts
from quorate.programs.quorate_edit.edit import IN_CIB, Stop
from quorate.site import node_settings
from quorate.site.edits.fix import Edit
from quorate.site.fixes.commands import command, tool_of
from quorate.site.fixes.crmsh_copy import in_crmsh
from quorate.site.fixes.xml_copy import in_xml
from quorate.site.names import node_named
from quorate.site.read.files import Files
from quorate.site.read.source import PACEMAKER, Source
from quorate.site.site import Site

LOADED = {"drbd": "running/drbdsetup-show.out", "corosync": "running/corosync-cmapctl.out"}
"""What the nodes had loaded before an edit says nothing of the time after it."""
MUTABLE = ("skipped", "damaged", "other_lines", "typeset", "digests")


class Copy:
    """The files of a site, and the new text of those that edits have changed."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.changed: dict[str, str | None] = {}
        """None for a file that is gone."""
        self._read = {source.name: source.text for source in site.files.sources}

    def original(self, name: str) -> str:
        """Return a file as it was given, with its own ends of lines; "" for a new one."""
        if Path(name).is_file():
            return Path(name).read_bytes().decode(errors="surrogateescape")
        return self._read.get(name, "")

    def apply(self, edit: Edit) -> None:
        """Make an edit in each node's files.

        Raises:
            Stop: the files have no place for it.
        """
        if edit.kind in IN_CIB:
            self._in_cib(edit)
        elif edit.kind in ("drbd", "corosync", "variable", "vm"):
            self._in_texts(edit)
        for node in edit.nodes if edit.kind in ("file", "kernel", "service") else ():
            self._on_node(edit, node)

    def files(self) -> Files:
        """Return the files as `check` reads them. The order of the copies stays."""
        old = self.site.files
        new = replace(
            old,
            sources=[one for one in old.sources if one.name not in self.changed],
            states=[one for one in old.states if one.name not in self.changed],
            unfollowed=[one for one in old.unfollowed if one.place.file not in self.changed],
            **{key: deepcopy(getattr(old, key)) for key in MUTABLE},
        )
        for name, text in self.changed.items():
            if text is not None:
                new.read(name, io.BytesIO(text.encode(errors="surrogateescape")))
        order = {name: number for number, name in enumerate(self._read)}
        new.sources.sort(key=lambda one: order.get(one.name, len(order)))
        return new

    def _text(self, name: str) -> str:
        return self.changed[name] or "" if name in self.changed else self.original(name)

    def _editable(self, *kinds: str) -> list[Source]:
        sources = self.site.files.of(*kinds)
        for source in sources:
            if source.is_post or "\0" in self._text(source.name):
                raise Stop(f"{source.name} is not the file as the node has it")
        return sources

    def _in_cib(self, edit: Edit) -> None:
        """Each copy gets the edit. Of a copy in parts, only one part gets what is new."""
        wholes, before = {one.file for one in self.site.cibs}, dict(self.changed)
        for source in self._editable(*PACEMAKER):
            text, is_added = self._text(source.name), not (edit.owner or edit.old)
            if source.kind in ("cib", "crm") and (source.name in wholes or not is_added):
                with suppress(Stop, etree.XMLSyntaxError):
                    change = in_xml if source.kind == "cib" else in_crmsh
                    self.changed[source.name] = change(text, edit)
            elif source.name in wholes:
                typed = shlex.join(command(edit, tool_of(self.site)))
                self.changed[source.name] = f"{text.rstrip()}\n{typed}\n"
        if self.changed == before:
            raise Stop(f"no file has a place for {edit}")

    def _in_texts(self, edit: Edit) -> None:
        if edit.kind == "drbd":
            read = {file.place.file for file in self.site.read.drbd_files}
            groups = [[one.name for one in self._editable("drbd") if one.name in read]]
        elif edit.kind == "corosync":
            groups = [[one.name] for one in self._editable("corosync")]
        else:
            ending = re.escape(PurePosixPath(edit.owner).name)
            groups = [[name] for node in edit.nodes for name in self._of_node(node, ending)]
        for names in groups:
            own = {name: self._text(name) for name in names}
            if not texts.values(own, edit) <= {edit.old, edit.new}:
                raise Stop(f"the files differ in {edit.name}")
            self.changed |= texts.written(own, edit)
        gone = (name for name in self._read if name.endswith(LOADED.get(edit.kind, "\0")))
        self.changed |= dict.fromkeys(gone)

    def _of_node(self, node: str, pattern: str) -> Iterator[str]:
        """Yield the files of `node` with such a name, and those that are for all nodes."""
        for name in self._read:
            if re.search(f"(^|/){pattern}$", name) and self.site.owner_of(name) in (node, ""):
                yield name

    def _on_node(self, edit: Edit, node: str) -> None:
        if edit.kind == "kernel":
            own = self._of_node(node, PurePosixPath(edit.name).name)
            self.changed |= dict.fromkeys(own, f"{edit.new}\n")
        elif edit.kind == "service":
            self._show(node, edit.name, f"UnitFileState={edit.new}")
        else:
            there = node_settings.file_on(self.site, node, edit.name)
            self.changed[there.name if there else self._new_name(node, edit)] = edit.new
            for name in self._of_node(node, r"missing-handlers\.txt"):
                if edit.name in self._text(name).split():
                    self.changed[name] = re.sub(
                        f"(?m)^{re.escape(edit.name)}$", "", self._text(name)
                    )
            for unit in re.findall(r"(\w+)\.service\.d/", edit.name):
                for line in edit.new.splitlines()[1:]:
                    self._show(node, unit, line.replace("StopSec=", "StopUSec="))

    def _show(self, node: str, unit: str, line: str) -> None:
        """Put a `NAME=VALUE` of `unit` into the output of `systemctl show`, if that has NAME."""
        own = re.compile(rf"(?m)^Id={re.escape(unit)}(\.service)?$")
        for name in self._of_node(node, r"(systemctl_show[^/]*|running/units\.out)"):
            old = re.compile(rf"(?m)^{line.partition('=')[0]}=.*")
            blocks = self._text(name).split("\n\n")
            new = [old.sub(lambda _: line, one) if own.search(one) else one for one in blocks]
            self.changed |= {name: "\n\n".join(new)} if new != blocks else {}

    def _new_name(self, node: str, edit: Edit) -> str:
        """Return where a new file lies: in its node's folder, or else beside the other files."""
        is_collected = edit.hint and self.site.files.on_node(node) is not None
        path = f"handlers/{PurePosixPath(edit.name).name}" if is_collected else edit.name[1:]
        if node in self.site.running:
            return self.site.running[node].folder + path
        for name in self._read:
            for folder in PurePosixPath(name).parents:
                if node_named(folder.name, self.site.nodes) == node:
                    return str(folder / path)
        beside = os.path.dirname(self.site.cib.file if self.site.cibs else min(self._read))  # noqa: PTH120
        return str(PurePosixPath(beside, path))

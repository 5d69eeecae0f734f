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
from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.programs.quorate_edit.edit import IN_CIB, Edit, Stop
from quorate.site import node_settings
from quorate.site.fixes.commands import command_for
from quorate.site.fixes.crmsh_copy import in_crmsh
from quorate.site.fixes.xml_copy import in_xml
from quorate.site.names import node_named
from quorate.site.read.files import Files
from quorate.site.read.source import PACEMAKER, Source
from quorate.site.site import Site

MUTABLE = ("skipped", "damaged", "other_lines", "typeset", "digests")
"""The fields of `Files` that the reading of another file changes."""


class Copy:
    """The files of a site, and the new text of those that edits have changed."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.changed: dict[str, str | None] = {}
        """None for a file that is gone."""
        self._read = {source.name: source.text for source in site.files.sources}

    def original(self, name: str) -> str:
        """Return the file `name` as it was given, with its own ends of lines; "" for a new one."""
        if Path(name).is_file():
            return Path(name).read_bytes().decode(errors="surrogateescape")
        return self._read.get(name, "")

    def apply(self, edit: Edit) -> None:
        """Make `edit` in each node's files.

        Raises:
            Stop: the files have no place for it.
        """
        if edit.kind in IN_CIB:
            self._edit_cibs(edit)
        elif edit.kind in ("drbd", "corosync", "variable", "vm"):
            self._edit_options(edit)
            self._forget_what_was_loaded(edit)
        else:
            for node in edit.nodes:
                self._edit_node(edit, node)

    def files(self) -> Files:
        """Return the files as `check` reads them. The order of the copies stays."""
        old = self.site.files
        new = replace(
            old,
            sources=[source for source in old.sources if source.name not in self.changed],
            states=[state for state in old.states if state.name not in self.changed],
            unfollowed=[line for line in old.unfollowed if line.place.file not in self.changed],
            **{key: deepcopy(getattr(old, key)) for key in MUTABLE},
        )
        for name, text in self.changed.items():
            if text is not None:
                new.read(name, io.BytesIO(text.encode(errors="surrogateescape")))
        order = {name: number for number, name in enumerate(self._read)}
        new.sources.sort(key=lambda source: order.get(source.name, len(order)))
        return new

    def _text(self, name: str) -> str:
        """Return the text of the file `name` with the edits made so far."""
        if name in self.changed:
            return self.changed[name] or ""
        return self.original(name)

    def _editable(self, *kinds: str) -> list[Source]:
        """Return the sources of `kinds`. Raise Stop if one is pasted text or has zero bytes."""
        sources = self.site.files.of(*kinds)
        for source in sources:
            if source.is_post or "\0" in self._text(source.name):
                raise Stop(f"{source.name} is not the file as the node has it")
        return sources

    def _edit_cibs(self, edit: Edit) -> None:
        """Give each copy of the CIB `edit`. Of a copy in parts, only one part gets what is new."""
        first_parts = {cib.file for cib in self.site.cibs}
        is_new = not (edit.owner or edit.old)
        edited = {}
        for source in self._editable(*PACEMAKER):
            text = self._text(source.name)
            if source.kind in ("cib", "crm") and (source.name in first_parts or not is_new):
                with_edit = in_xml if source.kind == "cib" else in_crmsh
                with suppress(Stop, etree.XMLSyntaxError):  # another part has the place
                    edited[source.name] = with_edit(text, edit)
            elif source.name in first_parts:
                edited[source.name] = self._with_command(source.name, edit)
        scripts = self.site.files.of("pcs-script")
        if scripts and all(self._text(name) == text for name, text in edited.items()):
            # The old value is that of a script, which is applied after the other files.
            edited[scripts[-1].name] = self._with_command(scripts[-1].name, edit)
        if all(self.changed.get(name) == text for name, text in edited.items()):
            raise Stop(f"no file has a place for {edit}")
        self.changed |= edited

    def _with_command(self, name: str, edit: Edit) -> str:
        """Return the script `name` with the command for `edit` at its end."""
        return f"{self._text(name).rstrip()}\n{shlex.join(command_for(self.site, edit))}\n"

    def _edit_options(self, edit: Edit) -> None:
        """Write the option of `edit` into the files. Raise Stop if its old value differs."""
        for names in self._files_read_together(edit):
            files = {name: self._text(name) for name in names}
            if not texts.values(files, edit) <= {edit.old, edit.new}:
                raise Stop(f"the files differ in {edit.name}")
            self.changed |= texts.written(files, edit)

    def _files_read_together(self, edit: Edit) -> list[list[str]]:
        """Return the names of the files that may have the option of `edit`, in groups."""
        if edit.kind == "drbd":
            included = {file.place.file for file in self.site.read.drbd_files}
            return [[source.name for source in self._editable("drbd") if source.name in included]]
        if edit.kind == "corosync":
            return [[source.name] for source in self._editable("corosync")]
        pattern = re.escape(PurePosixPath(edit.owner).name)
        return [[name] for node in edit.nodes for name in self._files_of(node, pattern)]

    def _forget_what_was_loaded(self, edit: Edit) -> None:
        """Drop the outputs of DRBD's or Corosync's loaded values, if `edit` would outdate them."""
        if is_for_kernel(edit):
            output = "running/drbdsetup-show.out"
        elif edit.kind == "corosync":
            output = "running/corosync-cmapctl.out"
        else:
            return
        self.changed |= {name: None for name in self._read if name.endswith(output)}

    def _files_of(self, node: str, pattern: str) -> Iterator[str]:
        """Yield the files of `node` whose name fits `pattern`, and those that are for all nodes."""
        for name in self._read:
            if re.search(f"(^|/){pattern}$", name) and self.site.owner_of(name) in (node, ""):
                yield name

    def _edit_node(self, edit: Edit, node: str) -> None:
        """Make `edit` in the files of `node`: a kernel value, a unit's state or a new file."""
        if edit.kind == "kernel":
            for name in self._files_of(node, PurePosixPath(edit.name).name):
                self.changed[name] = f"{edit.new}\n"
        elif edit.kind == "service":
            self._edit_unit(node, edit.name, f"UnitFileState={edit.new}")
        else:
            self._install(edit, node)

    def _install(self, edit: Edit, node: str) -> None:
        """Give `node` the file of `edit`, and let the node's outputs show it."""
        present = node_settings.file_on(self.site, node, edit.name)
        self.changed[present.name if present else self._new_name(node, edit)] = edit.new
        for name in self._files_of(node, r"missing-handlers\.txt"):
            missing = self._text(name)
            if edit.name in missing.split():
                self.changed[name] = re.sub(f"(?m)^{re.escape(edit.name)}$", "", missing)
        if drop_in := re.search(r"(?P<unit>\w+)\.service\.d/", edit.name):
            for line in edit.new.splitlines()[1:]:
                self._edit_unit(node, drop_in["unit"], line.replace("StopSec=", "StopUSec="))

    def _edit_unit(self, node: str, unit: str, line: str) -> None:
        """Put `line`, a NAME=VALUE, into what `systemctl show` says of `unit`, if that has NAME."""
        id_line = re.compile(rf"(?m)^Id={re.escape(unit)}(\.service)?$")
        old_line = re.compile(rf"(?m)^{line.partition('=')[0]}=.*")
        for name in self._files_of(node, r"(systemctl_show[^/]*|running/units\.out)"):
            paragraphs = self._text(name).split("\n\n")
            for number, paragraph in enumerate(paragraphs):
                if id_line.search(paragraph):
                    paragraphs[number] = old_line.sub(lambda _: line, paragraph)
            if (text := "\n\n".join(paragraphs)) != self._text(name):
                self.changed[name] = text

    def _new_name(self, node: str, edit: Edit) -> str:
        """Return where a new file lies: in the folder of `node`, or else beside the other files."""
        is_collected = edit.hint and self.site.files.on_node(node) is not None
        path = f"handlers/{PurePosixPath(edit.name).name}" if is_collected else edit.name[1:]
        if node in self.site.running:
            return self.site.running[node].folder + path
        for name in self._read:
            for folder in PurePosixPath(name).parents:
                if node_named(folder.name, self.site.nodes) == node:
                    return str(folder / path)
        neighbour = self.site.cib.file if self.site.cibs else min(self._read)
        return str(PurePosixPath(os.path.dirname(neighbour), path))  # noqa: PTH120

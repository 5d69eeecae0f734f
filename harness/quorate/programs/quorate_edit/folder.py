"""The folder of the fixes on a node: its edits, and how far its blocks have come here."""

from __future__ import annotations

import json
import platform
from pathlib import Path

from .edit import Edit, Stop, digest
from .machine import KEPT, local_path

UNDO = "undo-"
"""Stands before the number of a block of the undo."""


class Folder:
    """What `quorate check --fixes` has written."""

    def __init__(self, path: Path) -> None:
        text = (path / "steps.json").read_text()
        self._fixes = json.loads(text)["fixes"]
        self._marks = local_path(KEPT) / f"steps-{digest(text)}"
        """Newer fixes do not inherit the failures of older ones."""

    @property
    def edits(self) -> list[Edit]:
        """The edits of all nodes. Two fixes may have the same edit."""
        edits = []
        for fix in self._fixes:
            for fields in fix["edits"]:
                names = {key: tuple(fields[key]) for key in ("nodes", "resources")}
                edits.append(Edit(**{**fields, **names}))
        return list(dict.fromkeys(edits))

    @property
    def edits_of_this_node(self) -> list[Edit]:
        """The edits of this node, and those of the CIB."""
        host = _short_name(platform.node())
        return [edit for edit in self.edits if host in map(_short_name, edit.nodes or [host])]

    def begin(self, block: str) -> None:
        """Note that the block of commands `block` has begun on this node.

        An undo may follow a failed step, and a step a failed undo.

        Raises:
            Stop: an earlier block has failed on this node.
        """
        for mark in sorted(self._marks.glob("unfinished-*")):
            other = mark.name.removeprefix("unfinished-")
            if other.startswith(UNDO) != block.startswith(UNDO):
                mark.unlink()
            elif int(other.removeprefix(UNDO)) < int(block.removeprefix(UNDO)):
                raise Stop(f"block {other} has failed on this node; mend that, and paste it again")
        self.note(f"unfinished-{block}")

    def end(self, block: str) -> None:
        """Note that `block` has succeeded."""
        (self._marks / f"unfinished-{block}").unlink(missing_ok=True)

    def note(self, event: str) -> None:
        """Remember that `event` has happened on this node."""
        self._marks.mkdir(parents=True, exist_ok=True)
        (self._marks / event).touch()

    def has_noted(self, event: str) -> bool:
        """Return whether `event` has happened on this node."""
        return (self._marks / event).exists()


def _short_name(host: str) -> str:
    """Return the name `host` in lower case, without its domain."""
    return host.lower().partition(".")[0]

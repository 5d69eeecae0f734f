"""The folder of the fixes on a node: its edits, and how far its blocks have come."""

from __future__ import annotations

import json
import platform
from pathlib import Path

from .edit import Edit, Stop, digest
from .machine import KEPT, local_path
from .progress import Progress

UNDO = "undo-"
"""Stands before the number of a block of the undo."""


class Folder:
    """What `quorate check --fixes` has written."""

    def __init__(self, path: Path) -> None:
        text = (path / "steps.json").read_text()
        self._fixes = json.loads(text)["fixes"]
        self._digest = digest(text)
        """Newer fixes do not inherit the failures of older ones."""
        self._marks = local_path(KEPT) / f"steps-{self._digest}"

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
            Stop: an earlier block has failed on any node, or this one on another node.
        """
        for other in self._unfinished_blocks():
            if _is_undo(other) != _is_undo(block):
                (self._marks / f"unfinished-{other}").unlink()
            elif _number(other) < _number(block):
                raise Stop(f"block {other} has failed on this node; mend that, and paste it again")
        progress = Progress()
        for node, value in progress.of_others.items():
            of_fixes, _, other = value.partition(":")
            if of_fixes == self._digest and self._must_wait(block, other):
                raise Stop(
                    f"block {other} has failed on {node}, or still runs; let it succeed there first"
                )
        self.note(f"unfinished-{block}")
        self._publish(progress)

    def end(self, block: str) -> None:
        """Note that `block` has succeeded."""
        (self._marks / f"unfinished-{block}").unlink(missing_ok=True)
        self._publish(Progress())

    def _must_wait(self, block: str, other: str) -> bool:
        """Return whether `block` must not begin while the block `other` is open on another node.

        If one block has failed on two nodes, either may repeat it first.
        """
        if block == other:
            return block not in self._unfinished_blocks()
        return _is_undo(other) == _is_undo(block) and _number(other) < _number(block)

    def _unfinished_blocks(self) -> list[str]:
        """Return the blocks that have begun on this node and not ended, the first one first."""
        marks = self._marks.glob("unfinished-*")
        return sorted((mark.name.removeprefix("unfinished-") for mark in marks), key=_number)

    def _publish(self, progress: Progress) -> None:
        """Tell the other nodes of the first unfinished block of this one, or that it has none."""
        blocks = self._unfinished_blocks()
        progress.publish(f"{self._digest}:{blocks[0]}" if blocks else "")

    def note(self, event: str) -> None:
        """Remember that `event` has happened on this node."""
        self._marks.mkdir(parents=True, exist_ok=True)
        (self._marks / event).touch()

    def has_noted(self, event: str) -> bool:
        """Return whether `event` has happened on this node."""
        return (self._marks / event).exists()


def _is_undo(block: str) -> bool:
    """Return whether `block` belongs to the undo."""
    return block.startswith(UNDO)


def _number(block: str) -> int:
    """Return the place of `block` among those of the steps, or among those of the undo."""
    return int(block.removeprefix(UNDO))


def _short_name(host: str) -> str:
    """Return the name `host` in lower case, without its domain."""
    return host.lower().partition(".")[0]

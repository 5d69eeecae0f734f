"""The steps that make some fixes on a running cluster, each with its undo.

Each line compares the old value, changes it and checks the new one. So a step can be repeated, and
its undo works wherever it has ended.
"""

import shlex
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import count
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.programs.quorate_edit.cli import compared
from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.programs.quorate_edit.edit import IN_CIB, ON_NODES, Edit, digest
from quorate.programs.quorate_edit.folder import UNDO
from quorate.site.edits.fix import Fix
from quorate.site.fixes import scripts
from quorate.site.fixes.commands import Tool, command

TITLES = {
    "node": "Files and settings of the nodes",
    "drbd": "DRBD's options",
    "corosync": "Corosync's options",
    "cib": "Pacemaker's configuration",
    "sbd": "SBD, with a restart of each node's cluster services",
}
"""In the order of the steps. What calls a file comes after it, and restarts come last."""


class Block(NamedTuple):
    """A script for bash. Root runs it on each of `nodes` in turn, in the folder of the fixes."""

    nodes: tuple[str, ...]
    script: str
    effect: str = ""
    """What it reloads or restarts, as a sentence."""


class Step(NamedTuple):
    """The edits of one layer, with what lets them take effect."""

    title: str
    rules: tuple[str, ...]
    run: tuple[Block, ...]
    undo: tuple[Block, ...]


def layer_of(edit: Edit) -> str:
    """Return the key in `TITLES` of the step that makes `edit`."""
    if edit.kind in IN_CIB:
        return "cib"
    if edit.kind in TITLES:
        return edit.kind
    return "sbd" if edit.is_for_sbd else "node"


def in_order(edits: Iterable[Edit]) -> list[Edit]:
    """Return `edits` in the order in which they are made."""

    def rank(edit: Edit) -> tuple[int, int]:
        """Return the sort key of `edit`: its step, then its position within that step."""
        within_layer = edit.position if edit.kind in IN_CIB else ON_NODES.index(edit.kind)
        return [*TITLES].index(layer_of(edit)), within_layer

    return sorted(edits, key=rank)


def source_of(edit: Edit) -> str:
    """Return the name of the file with the new text of `edit`, in the folder of the fixes."""
    return f"{PurePosixPath(edit.name).stem}-{digest(edit.new)[:6]}.new"


def steps_of(
    fixes: Sequence[Fix],
    nodes: Sequence[str],
    tool: Tool = "pacemaker",
    *,
    fence_devices: Collection[str] = (),
    reactions: Mapping[Edit, Sequence[str]] = frozendict(),
    waits: bool = True,
) -> list[Step]:
    """Return the steps for `fixes`. The first of `nodes` makes the edits of the CIB.

    `reactions` says what Pacemaker does after an edit or an undo. With `waits`, the next line runs
    only when that is done.
    """
    rules: dict[Edit, list[str]] = {}
    for fix in fixes:
        for edit in fix.edits:
            rules.setdefault(edit, []).append(fix.rule)
    layers: dict[str, list[Edit]] = {}
    for edit in in_order(rules):
        layers.setdefault(layer_of(edit), []).append(edit)

    writer = _Writer(rules, nodes, tool, fence_devices, reactions, waits)
    labels = map(str, count(1))
    undo_labels = (f"{UNDO}{number}" for number in count(1))
    undo = {}
    for layer, edits in reversed(layers.items()):
        undo[layer] = _frame_blocks(writer.blocks(edits[::-1], is_undo=True), undo_labels)
    steps = []
    for layer, edits in layers.items():
        its_rules = dict.fromkeys(rule for edit in edits for rule in rules[edit])
        run = _frame_blocks(writer.blocks(edits, is_undo=False), labels)
        steps.append(Step(TITLES[layer], tuple(its_rules), run, undo[layer]))
    return steps


def _frame_blocks(blocks: Iterable[Block], labels: Iterator[str]) -> tuple[Block, ...]:
    """Return `blocks` so that each ends at its first failure, and none runs after a failed one."""
    framed = []
    for block in blocks:
        script = scripts.FRAME.format(label=next(labels), script=block.script)
        framed.append(block._replace(script=script))
    return tuple(framed)


@dataclass(frozen=True)
class _Writer:
    """Writes the lines of the blocks. `steps_of` describes the fields."""

    rules: Mapping[Edit, Sequence[str]]
    nodes: Sequence[str]
    tool: Tool
    fence_devices: Collection[str]
    reactions: Mapping[Edit, Sequence[str]]
    waits: bool

    def blocks(self, edits: Sequence[Edit], *, is_undo: bool) -> Iterator[Block]:
        """Yield the shell blocks that make or undo `edits`, then those that load the changes.

        Nodes that get the same edits share one block.
        """
        if not is_undo and any(map(scripts.reloads_drbd_agent, edits)):
            yield Block(tuple(self.nodes), scripts.ALL_DRBD_LOADED)
        by_node: dict[str, list[Edit]] = {}
        for edit in edits:
            for node in edit.nodes or self.nodes[:1]:
                by_node.setdefault(node, []).append(edit)
        nodes_by_script: dict[tuple[str, str], list[str]] = {}
        for node, its_edits in by_node.items():
            script = "\n".join(self._lines(its_edits, is_undo=is_undo))
            effect = scripts.effect_on_node(its_edits)
            nodes_by_script.setdefault((script, effect), []).append(node)
        for (script, effect), nodes in nodes_by_script.items():
            yield Block(tuple(nodes), script, effect)
        yield from _loading_blocks(edits, tuple(by_node), is_undo=is_undo)

    def _lines(self, edits: Sequence[Edit], *, is_undo: bool) -> Iterator[str]:
        """Yield the lines of the shell script that makes or undoes `edits` on one node."""
        if not is_undo:
            yield from scripts.requirements(edits)
        heading = ""
        for edit in edits:
            if heading != ", ".join(self.rules[edit]):
                heading = ", ".join(self.rules[edit])
                yield f"# {heading}"
            change = edit.undo if is_undo else edit
            yield self._edit_line(change, is_undo=is_undo)
            reactions = self.reactions.get(change, ())
            for reaction in reactions:
                yield f"{scripts.REACTION}{reaction}"
            if reactions and self.waits:
                yield scripts.WAIT
        yield from scripts.systemd_reload(edits)

    def _edit_line(self, edit: Edit, *, is_undo: bool) -> str:
        """Return the call of `./quorate-edit` that makes `edit`."""
        options = {
            "--from": compared(edit).old,
            "--to": compared(edit).new,
            "--resources": " ".join(edit.resources),
        }
        if edit.kind == "file" and not is_undo:
            options["--source"] = source_of(edit)
        words = ["./quorate-edit", *filter(None, (edit.kind, edit.owner, edit.name))]
        for option, value in options.items():
            if value.startswith("-"):
                words.append(f"{option}={value}")
            elif value:
                words += [option, value]
        if own_command := command(edit, self.tool, self.fence_devices):
            return f"{shlex.join(words)} -- \\\n  {shlex.join(own_command)}"
        return shlex.join(words)


def _loading_blocks(
    edits: Sequence[Edit], nodes: tuple[str, ...], *, is_undo: bool
) -> Iterator[Block]:
    """Yield the block that lets the `edits` of one layer take effect on all `nodes`."""
    option = " --undo" if is_undo else ""
    if any(map(is_for_kernel, edits)):
        effect = "DRBD reloads its options, with `drbdadm adjust`. The replicas stay connected."
        yield Block(nodes, f"./quorate-edit load drbd{option}", effect)
    elif edits[0].kind == "corosync":
        effect = "Corosync reloads its file on all nodes, with `corosync-cfgtool -R`."
        yield Block(nodes[:1], f"./quorate-edit load corosync{option}", effect)
    elif edits[0].is_for_sbd:
        effect = (
            "One after the other, each node goes into standby, so its resources move or stop. "
            "It restarts Corosync, Pacemaker and SBD, and leaves the standby."
        )
        yield Block(nodes, scripts.RESTART.format(file=shlex.quote(edits[0].owner)), effect)

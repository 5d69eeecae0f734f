"""The steps that make some fixes on a running cluster, each with its undo.

Each line compares the old value, changes it and checks the new one. So a step can be repeated, and
its undo works wherever it has ended.
"""

import shlex
from collections.abc import Iterable, Iterator, Sequence
from pathlib import PurePosixPath
from typing import NamedTuple

from quorate.programs.quorate_edit.cli import compared
from quorate.programs.quorate_edit.edit import IN_CIB, ON_NODES, digest
from quorate.site.fixes.commands import Tool, command
from quorate.site.fixes.fix import Edit, Fix

TITLES = {
    "node": "Files and settings of the nodes",
    "drbd": "DRBD's options",
    "corosync": "Corosync's options",
    "cib": "Pacemaker's configuration",
    "sbd": "SBD, with a restart of each node's cluster services",
}
"""In the order of the steps. What calls a file comes after it, and restarts come last."""
NOT_DRBD_9 = """\
if grep -qs '^version: 9' /proc/drbd; then echo 'The wrapper is not for DRBD 9.' >&2; exit 1; fi"""
ADJUST = """\
for resource in $(drbdadm sh-resources); do
  if drbdsetup status "$resource" &> /dev/null; then drbdadm adjust "$resource"; fi
done"""
"""`adjust all` would also bring up a replica that Pacemaker has stopped."""
OOM_SCORE = """\
for unit in corosync pacemaker; do
  score=$(systemctl show --value -p OOMScoreAdjust "$unit")
  for pid in $(cat "/sys/fs/cgroup/system.slice/$unit.service/cgroup.procs" 2> /dev/null); do
    choom -n "$score" -p "$pid" > /dev/null || [ ! -e "/proc/$pid" ]
  done
done"""
"""A daemon that runs would keep its score until its next start."""
RESTART = """\
[ {file} -nt /run/sbd.pid ] || exit 0
NODE=$(crm_node --name)
./quorate-safe --take-out "$NODE"
crm_attribute --node "$NODE" --name standby --update on
./quorate-safe --without "$NODE" --wait 600 ||
  {{ crm_attribute --node "$NODE" --name standby --delete; exit 1; }}
systemctl stop pacemaker corosync
systemctl start corosync pacemaker
if systemctl --quiet is-enabled corosync-qdevice 2> /dev/null; then
  systemctl start corosync-qdevice
fi
./quorate-safe --bring-back "$NODE" --wait 600
crm_attribute --node "$NODE" --name standby --delete
./quorate-safe --wait 86400"""


class Block(NamedTuple):
    """A script for bash. Root runs it on each of `nodes` in turn, in the folder of the fixes."""

    nodes: tuple[str, ...]
    script: str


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
    return edit.kind if edit.kind in TITLES else "sbd" if edit.owner.endswith("/sbd") else "node"


def in_order(edits: Iterable[Edit]) -> list[Edit]:
    """Return `edits` in the order in which they are made. Those of the CIB keep theirs."""
    kinds = {kind: number for number, kind in enumerate(ON_NODES)}
    return sorted(edits, key=lambda one: ([*TITLES].index(layer_of(one)), kinds.get(one.kind, 0)))


def source_of(edit: Edit) -> str:
    """Return the name of the file with the new text of `edit`, in the folder of the fixes."""
    return f"{PurePosixPath(edit.name).stem}-{digest(edit.new)[:6]}.new"


def steps_of(fixes: Sequence[Fix], nodes: Sequence[str], tool: Tool = "pacemaker") -> list[Step]:
    """Return the steps for `fixes`. The first of `nodes` makes the edits of the CIB."""
    rules: dict[Edit, list[str]] = {}
    for fix in fixes:
        for edit in fix.edits:
            rules.setdefault(edit, []).append(fix.rule)
    steps = []
    for layer, title in TITLES.items():
        edits = [edit for edit in in_order(rules) if layer_of(edit) == layer]
        run, undo = (
            (*_blocks([(e, rules[e]) for e in own], nodes, tool, is_undo=own is not edits),)
            for own in (edits, edits[::-1])
        )
        named = dict.fromkeys(rule for edit in edits for rule in rules[edit])
        steps += [Step(title, (*named,), run, undo)] if edits else []
    return steps


def _blocks(
    edits: list[tuple[Edit, list[str]]], nodes: Sequence[str], tool: Tool, *, is_undo: bool
) -> Iterator[Block]:
    """Yield one block for all nodes that get the same lines, and then what takes them up."""
    by_node: dict[str, list[tuple[Edit, list[str]]]] = {}
    for edit, rules in edits:
        for node in edit.nodes or nodes[:1]:
            by_node.setdefault(node, []).append((edit, rules))
    scripts: dict[str, list[str]] = {}
    for node, own in by_node.items():
        scripts.setdefault("\n".join(_lines(own, tool, is_undo=is_undo)), []).append(node)
    yield from (Block((*own,), _block(script)) for script, own in scripts.items())
    for first, _ in edits[:1]:
        if first.kind == "drbd":
            yield Block((*by_node,), _block(ADJUST))
        elif first.kind == "corosync":
            yield Block((*by_node,)[:1], _block("corosync-cfgtool -R"))
        elif layer_of(first) == "sbd":
            yield Block((*by_node,), _block(RESTART.format(file=first.owner)))


def _lines(edits: list[tuple[Edit, list[str]]], tool: Tool, *, is_undo: bool) -> Iterator[str]:
    last: list[str] = []
    for edit, rules in edits:
        if rules != last:
            yield f"# {', '.join(last := rules)}"
        if edit.kind == "file" and edit.hint and not is_undo:
            yield NOT_DRBD_9
        yield _line(edit.undo if is_undo else edit, tool, is_undo=is_undo)
    if edits[0][0].kind == "drbd":
        yield "drbdadm dump all > /dev/null"
    elif edits[0][0].kind == "corosync":
        yield "corosync -t"
    if drop_ins := [edit.new for edit, _ in edits if ".service.d/" in edit.name]:
        yield "systemctl daemon-reload"
        yield from [OOM_SCORE] * any("OOMScoreAdjust" in text for text in drop_ins)


def _line(edit: Edit, tool: Tool, *, is_undo: bool) -> str:
    shown = compared(edit)
    source = source_of(edit) if edit.kind == "file" and not is_undo else ""
    options = {"--from": shown.old, "--to": shown.new, "--resources": " ".join(edit.resources)}
    words = ["./quorate-edit", *filter(None, (edit.kind, edit.owner, edit.name))]
    for option, text in (options | {"--source": source}).items():
        words += [f"{option}={text}"] if text.startswith("-") else [option, text] * bool(text)
    typed = shlex.join(command(edit, tool))
    return shlex.join(words) + f" -- \\\n  {typed}" * bool(typed)


def _block(script: str) -> str:
    return f"( set -euo pipefail\n{script}\n)"

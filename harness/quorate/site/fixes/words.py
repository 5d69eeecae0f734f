"""A fix as advice: what to type and to write, in the order of its steps."""

import re
import shlex
from collections.abc import Iterator, Sequence
from itertools import groupby

from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.commands import Tool, command, tool_of
from quorate.site.fixes.steps import in_order
from quorate.site.site import Site
from quorate.text import named

MOST = 8
"""Edits that an advice spells out."""
AFTERWARDS = {
    "drbd": "When all have it, type `drbdadm adjust all` on each one that is not in standby.",
    "corosync": "When all have it, type `corosync-cfgtool -R` on one node.",
}


def advice(site: Site, fix: Fix) -> str:
    """Return the sentences that make the edits of `fix`, and its price; "" if it has no edit."""
    edits, tool, sentences = in_order(fix.edits), tool_of(site), list[str]()
    for kind, group in groupby(edits[:MOST], lambda edit: "" if command(edit) else edit.kind):
        own = [*group]
        sentences += _sentences(site, own) if kind else _commands(own, tool)
    if edits[MOST:]:
        sentences.append(f"`quorate check --fixes` has {len(edits) - MOST} more.")
    return " ".join([*sentences, fix.price]).strip() if edits else ""


def listed(words: Sequence[str]) -> str:
    """Return some words with commas, and "and" before the last."""
    return " and ".join(filter(None, (", ".join(words[:-1]), *words[-1:])))


def _commands(edits: list[Edit], tool: Tool) -> Iterator[str]:
    for nodes, own in groupby(edits, lambda edit: edit.nodes):
        typed = listed([f"`{shlex.join(command(edit, tool))}`" for edit in own])
        yield f"On {listed(nodes)}, type {typed}." if nodes else f"Type {typed}."


def _sentences(site: Site, edits: list[Edit]) -> Iterator[str]:
    for nodes, own in groupby(edits, lambda edit: edit.nodes):
        yield f"On {listed(nodes) or 'each node'}, {listed([_phrase(site, one) for one in own])}."
    if edits[0].kind in AFTERWARDS:
        yield AFTERWARDS[edits[0].kind]
    elif any(".service.d/" in edit.name for edit in edits):
        yield "Then type `systemctl daemon-reload` there."
        if any("OOMScoreAdjust" in edit.new for edit in edits):
            yield "It counts from the next start of the service."
    elif edits[0].owner.endswith("/sbd"):
        yield "Then restart Corosync there, in standby, and never on two nodes at once."


def _phrase(site: Site, edit: Edit) -> str:
    if edit.kind == "kernel":
        return f"type `echo {edit.new} > {edit.name}`"
    if edit.kind == "file" and edit.hint:
        return f"install the output of `{edit.hint}` as {edit.name} with mode 755"
    if edit.kind == "file":
        return f"write {listed([f'`{line}`' for line in edit.new.splitlines()])} into {edit.name}"
    if edit.kind == "vm":
        tag, _, name = re.split(r"\[|\]/", edit.name)
        return f"write `{name}='{edit.new}'` in <{tag}> of {edit.owner}"
    text = edit.new or edit.old
    quoted = f'"{text}"' if " " in text or "/" in text else text
    line, where = {
        "drbd": (f"{edit.name} {quoted};", f"`{edit.owner}` of {_in_drbd(site, edit)}"),
        "corosync": (f"{edit.name}: {text}", f"`{edit.owner}` of /etc/corosync/corosync.conf"),
        "variable": (f"{edit.name}={quoted}", edit.owner),
    }[edit.kind]
    return f"write `{line}` in {where}" if edit.new else f"remove `{line}` from {where}"


def _in_drbd(site: Site, edit: Edit) -> str:
    """Return the sections that get an option, and their file if it is only one."""
    own = [one for one in site.drbds if one.name in edit.resources] or site.drbds
    shared = [one.common for one in own if one.common]
    stated = (entry for one in own for _, entry in one.section.walk() if entry.name == edit.name)
    if shared and not edit.resources and not any(stated):
        which, places = "`common`", [one.place for one in shared]
    else:
        names = f"resource{'s' * bool(own[1:])} {named([one.name for one in own])}"
        which, places = f"DRBD's {names}", [one.place for one in own]
    files = {re.sub(r"^.*?(?=/etc/)|^(?!.*/etc/).*/", "", place.file) for place in places}
    return f"{which} in {files.pop()}" if len(files) == 1 else which

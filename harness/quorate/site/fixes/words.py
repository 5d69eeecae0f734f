"""A fix as advice: what to type and to write, in the order of its steps."""

import re
import shlex
from collections.abc import Iterator, Sequence
from itertools import groupby

from quorate.programs.quorate_edit.drbd import is_for_kernel
from quorate.site.edits.fix import Edit, Fix
from quorate.site.fixes.commands import command, command_for
from quorate.site.fixes.scripts import is_drop_in
from quorate.site.fixes.steps import in_order
from quorate.site.fixes.withheld import why_withheld
from quorate.site.site import Site
from quorate.text import named

MOST = 8
"""Edits that an advice spells out, if `--fixes` writes the others."""


def advice(site: Site, fix: Fix) -> str:
    """Return the sentences that make the edits of `fix`, and its price; "" if it has no edit."""
    edits = in_order(fix.edits)
    if not edits:
        return ""
    is_shortened = len(edits) > MOST and not why_withheld(site, edits)
    shown = edits[:MOST] if is_shortened else edits
    sentences: list[str] = []
    for kind, alike in groupby(shown, lambda edit: "typed" if command(edit) else edit.kind):
        word = _to_type if kind == "typed" else _to_write
        sentences += word(site, [*alike])
    if is_shortened:
        left = len(edits) - MOST
        sentences.append(f"`quorate check` on your cluster's files has the other {left} changes.")
    return " ".join([*sentences, fix.price]).strip()


def listed(words: Sequence[str]) -> str:
    """Return `words` with commas, and "and" before the last."""
    if len(words) < 2:
        return "".join(words)
    return f"{', '.join(words[:-1])} and {words[-1]}"


def _to_type(site: Site, edits: list[Edit]) -> Iterator[str]:
    """Yield the sentences that tell which commands to type for `edits`, and on which nodes."""
    for nodes, their_edits in groupby(edits, lambda edit: edit.nodes):
        commands = listed([f"`{shlex.join(command_for(site, edit))}`" for edit in their_edits])
        yield f"On {listed(nodes)}, type {commands}." if nodes else f"Type {commands}."


def _to_write(site: Site, edits: list[Edit]) -> Iterator[str]:
    """Yield the sentences for `edits` of one kind, and for what lets them take effect."""
    for nodes, their_edits in groupby(edits, lambda edit: edit.nodes):
        phrases = [_phrase(site, edit) for edit in their_edits]
        yield f"On {listed(nodes) or 'each node'}, {listed(phrases)}."
    if any(map(is_for_kernel, edits)):
        yield "When all have it, type `drbdadm adjust all` on each one that is not in standby."
        yield "That also loads any other edit of those files."
    elif edits[0].kind == "corosync":
        yield "When all have it, type `corosync-cfgtool -R` on one node."
    elif any(map(is_drop_in, edits)):
        yield "Then type `systemctl daemon-reload` there."
        if any("OOMScoreAdjust" in edit.new for edit in edits):
            yield "It counts from the next start of the service."
    elif edits[0].is_for_sbd:
        yield "Then restart Corosync there, in standby, and never on two nodes at once."


def _phrase(site: Site, edit: Edit) -> str:
    """Return the instruction for making `edit` by hand, as "write `token: 3000` in ..."."""
    if edit.kind == "kernel":
        return f"type `echo {edit.new} > {edit.name}`"
    if edit.kind == "file" and edit.hint:
        return f"install the output of `{edit.hint}` as {edit.name} with mode 755"
    if edit.kind == "file" and edit.new.startswith("#!"):
        return f"install the script that `quorate check --fixes` writes as {edit.name}"
    if edit.kind == "file":
        return f"write {listed([f'`{line}`' for line in edit.new.splitlines()])} into {edit.name}"
    if edit.kind == "vm":
        tag, _, attribute = re.split(r"\[|\]/", edit.name)
        return f"write `{attribute}='{edit.new}'` in <{tag}> of {edit.owner}"
    value = edit.new or edit.old
    quoted = f'"{value}"' if " " in value or "/" in value else value
    if edit.kind == "drbd":
        line, place = f"{edit.name} {quoted};", f"`{edit.owner}` of {_place_in_drbd(site, edit)}"
    elif edit.kind == "corosync":
        line, place = f"{edit.name}: {value}", f"`{edit.owner}` of /etc/corosync/corosync.conf"
    else:
        line, place = f"{edit.name}={quoted}", edit.owner
    return f"write `{line}` in {place}" if edit.new else f"remove `{line}` from {place}"


def _place_in_drbd(site: Site, edit: Edit) -> str:
    """Return the sections that get the option of `edit`, and their file if it is only one."""
    resources = [drbd for drbd in site.drbds if drbd.name in edit.resources] or site.drbds
    commons = [drbd.common for drbd in resources if drbd.common]
    entries = (entry for drbd in resources for _, entry in drbd.section.walk())
    if commons and not edit.resources and not any(e for e in entries if e.name == edit.name):
        sections, places = "`common`", [common.place for common in commons]
    else:
        noun = "resources" if len(resources) > 1 else "resource"
        sections = f"DRBD's {noun} {named([drbd.name for drbd in resources])}"
        places = [drbd.place for drbd in resources]
    files = {_path_on_node(place.file) for place in places}
    return f"{sections} in {files.pop()}" if len(files) == 1 else sections


def _path_on_node(file: str) -> str:
    """Return the path of `file` from /etc on, or else only its name."""
    _, etc, below = file.partition("/etc/")
    return etc + below if etc else file.rpartition("/")[2]

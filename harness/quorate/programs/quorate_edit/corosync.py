"""Corosync on this node: whether it accepts a file, and whether it runs with the installed one."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from . import braces
from .edit import Edit, Stop
from .machine import local_path, output_of, read_text, run

FILE = "/etc/corosync/corosync.conf"
SECTIONS = ("totem.", "quorum.", "nodelist.")
"""Those that decide who is a member, and who has quorum."""
OWN_KEYS = re.compile(
    r"totem\.(interface\..*|key|knet_compression_\w+)|nodelist\.local_node_pos"
    r"|quorum\.(cancel_wait_for_all|device\.(master_wins|heuristics\.exec_.*))"
)
"""Corosync sets these itself, or they may hold a secret."""


def test_file(draft: Path) -> None:
    """Raise `Stop` unless Corosync accepts `draft`. Corosync 2 takes its path from a variable."""
    if "version '2." in output_of("corosync", "-v"):
        result = run("env", f"COROSYNC_MAIN_CONFIG_FILE={draft}", "corosync", "-t")
    else:
        result = run("corosync", "-t", "-c", str(draft))
    if result.returncode:
        reason = result.stderr.strip().rpartition("\n")[2]
        raise Stop(f"Corosync would refuse the edited file, so it stays: {reason}")


def require_loaded(edits: Sequence[Edit]) -> None:
    """Raise `Stop` if a reload would give Corosync anything but `edits`."""
    top = braces.parse(FILE, read_text(local_path(FILE)), braces.COROSYNC)
    written = _comparable(dict(_keys_of(top, "")))
    shown = re.findall(r"(?m)^(\S+) \(\w+\) = (.*)$", output_of("corosync-cmapctl"))
    loaded = _comparable(dict(shown))
    edited = {".".join([*edit.owner.split(), edit.name]) for edit in edits}
    for key in sorted({*written, *loaded} - edited):
        if written.get(key) != loaded.get(key):
            raise Stop(
                f"Corosync runs with another {key} than its file has, and this step would load "
                "that too; `corosync-cmapctl` shows what runs. Settle that first"
            )


def _keys_of(section: braces.Entry, prefix: str) -> Iterator[tuple[str, str]]:
    """Yield the values in `section`, by the keys that Corosync gives them."""
    nodes = section.sections("node")
    for entry in section.entries:
        name = entry.words[0].rstrip(":")
        if entry in nodes:
            yield from _keys_of(entry, f"{prefix}node.{nodes.index(entry)}.")
        elif entry.is_section:
            yield from _keys_of(entry, f"{prefix}{name}.")
        else:
            key, _, value = " ".join(entry.words).partition(":")
            yield prefix + key.strip(), value.strip()


def _comparable(values: dict[str, str]) -> dict[str, str]:
    """Return those `values` that only the file sets. The order of its nodes means nothing."""
    comparable = {}
    for key, value in values.items():
        if not key.startswith(SECTIONS) or OWN_KEYS.fullmatch(key):
            continue
        node = re.fullmatch(r"(nodelist\.node\.\d+)\.(.*)", key)
        if node and f"{node[1]}.nodeid" in values:
            comparable[f"{node[2]} of node {values[f'{node[1]}.nodeid']}"] = value
        else:
            comparable[key] = value
    return comparable

"""The name under which SBD takes its slot, and watches its node. See `-n` in sbd(8)."""

from __future__ import annotations

import re
from collections.abc import Collection

RUNNING_NAMES = r"""all=$(ps -ww -eo args) && printf '%s\n' "$all" |
sed -nE 's,^sbd: watcher: (/.*) - slot: ([0-9]+).*,\2 \1,p' | while read -r slot disk; do
    echo "watches $disk"
    sbd -d "$disk" list 2>/dev/null | sed -nE "s/^$slot\s+(\S+).*/-n \1/p"
done"""
"""Prints the owner of each slot that SBD watches, as an option. SBD reads its file only once."""


def name_in_options(options: str) -> str:
    """Return the name in the value of SBD_OPTS, or "". pcs writes one; the last one counts."""
    names = re.findall(r"(?<![^\s\"'])-[czDPRTWZv]*n\s*([^\s\"']+)", options)
    return names[-1] if names else ""


def wrong_sbd_name(node: str, options: str, plugs: Collection[str] = ()) -> str:
    """Return why a node's SBD answers to another name, or "". A host map gives it `plugs`."""
    name = name_in_options(options)
    if not name or name.lower() in (plug.lower() for plug in plugs or [node]):
        return ""
    return f"SBD on {node} takes the name {name}"

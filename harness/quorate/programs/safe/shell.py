"""Commands on this machine, and over SSH on the others."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable

Ask = Callable[[str, str, str], str]
"""Takes a shell command, a node or "" for a member, and its input. Returns the output."""
SSH = ("ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=20", "--")
DEADLINE_S = 60


class Unanswered(Exception):
    """There is no answer, so nothing is safe."""


def ask(command: str, node: str = "", stdin: str = "") -> str:
    """Return the output of a command on a node, by default on this one."""
    words = [*SSH, node, command] if node and not is_here(node) else ["sh", "-c", command]
    where = node or "this node"
    try:
        result = subprocess.run(
            words,
            input=stdin,
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=DEADLINE_S,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired):
        raise Unanswered(f"{where} does not answer") from None
    if result.returncode:
        errors = result.stderr.strip().splitlines() or ["does Pacemaker run?"]
        raise Unanswered(f"{where} gives no status: {errors[-1].strip()}")
    return result.stdout


def short(host: str) -> str:
    """Return a host name without its domain."""
    return host.partition(".")[0]


def here() -> str:
    """Return the name of this machine."""
    return os.uname().nodename


def is_here(node: str) -> bool:
    """Return whether `node` names this machine, with or without a domain."""
    return short(node) == short(here())

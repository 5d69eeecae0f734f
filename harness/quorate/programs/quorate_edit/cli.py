"""The command line: compare the old value, change it, and check the new one."""

from __future__ import annotations

import json
import platform
import subprocess
import sys
from argparse import ArgumentParser
from dataclasses import replace
from pathlib import Path

from . import node
from .edit import IN_CIB, ON_NODES, Edit, Stop, digest

ABOUT = """Changes one setting from its old value to its new one, and checks the result. If it has
the new value, nothing happens. Any third value stops it with status 1. For the CIB and for a
service, the command that makes the change follows `--`. `quorate-edit status` only compares all
settings of steps.json."""


def compared(edit: Edit) -> Edit:
    """Return `edit` with its values as a node shows them: of a file the digest, not the text."""
    if edit.kind == "file":
        return replace(edit, old=digest(edit.old), new=digest(edit.new))
    if edit.kind == "constraint":
        return replace(edit, old=edit.old and "present", new=edit.new and "present")
    return edit


def main() -> int:
    """Make the edit of the command line, and return the exit status."""
    words = sys.argv[1:]
    if words == ["status"]:
        return _status(Path(sys.argv[0]).with_name("steps.json"))
    end = words.index("--") if "--" in words else len(words)
    given = _parser().parse_args(words[:end])
    resources = tuple(given.resources.split())
    edit = Edit(given.kind, given.owner, given.name, given.old, given.new, resources=resources)
    try:
        print(f"{edit}: {_change(edit, words[end + 1 :], given.source)}")
    except (Stop, OSError) as error:
        print(f"quorate-edit: {edit}: {error}", file=sys.stderr)
        return 1
    return 0


def _parser() -> ArgumentParser:
    parser = ArgumentParser(prog="quorate-edit", description=ABOUT)
    parser.add_argument("kind", choices=(*IN_CIB, *ON_NODES))
    parser.add_argument("owner", nargs="?", default="", help="a resource, node, section or file")
    parser.add_argument("name")
    parser.add_argument("--from", dest="old", default="", help="by default, it is not set")
    parser.add_argument("--to", dest="new", default="", help="by default, it is removed")
    parser.add_argument("--resources", default="", help="of DRBD; by default all")
    parser.add_argument("--source", type=Path, help="has the new text of a file")
    return parser


def _change(edit: Edit, command: list[str], source: Path | None) -> str:
    if _is_unknown_to_kernel(edit):
        return "this kernel has no such setting"
    if _is_done(edit):
        return f"is {edit.new or 'not set'} already"
    if not command:
        node.write(edit, source)
    elif subprocess.run(command, stdin=subprocess.DEVNULL, check=False).returncode:
        raise Stop(f"{command[0]} has failed")
    if not _is_done(edit):
        raise Stop("it still has the old value")
    return f"{edit.old or 'not set'} -> {edit.new or 'not set'}"


def _is_unknown_to_kernel(edit: Edit) -> bool:
    return edit.kind == "kernel" and not node.at(edit.name).exists()


def _is_done(edit: Edit) -> bool:
    """Return whether the setting has its new value. A third one is not shown: it may be secret."""
    now = node.values(edit)
    if not now <= {edit.old, edit.new}:
        both = f"neither {edit.old or 'unset'} nor {edit.new or 'unset'}"
        raise Stop(f"it is {both}; type `quorate collect` and `quorate check --fixes` again")
    return now == {edit.new}


def _status(steps: Path) -> int:
    """Print the state of each setting that this node can see. Return 1 if one is unexpected."""
    own, status = _short(platform.node()), 0
    stated = (one for fix in json.loads(steps.read_bytes())["fixes"] for one in fix["edits"])
    for edit in (compared(Edit(**one)) for one in stated):
        if own in map(_short, edit.nodes or [own]) and not _is_unknown_to_kernel(edit):
            try:
                print(f"{'done ' if _is_done(edit) else 'to do'}  {edit}")
            except (Stop, OSError) as error:
                print(f"STOP   {edit}: {error}")
                status = 1
    return status


def _short(host: str) -> str:
    return host.lower().partition(".")[0]

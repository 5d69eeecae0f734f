"""The command line: compare the old value, change it, and check the new one."""

from __future__ import annotations

import subprocess
import sys
from argparse import ArgumentParser, Namespace
from dataclasses import replace
from pathlib import Path

from . import corosync, drbd, node, requirements
from .edit import IN_CIB, ON_NODES, Edit, Stop, digest
from .folder import Folder
from .machine import local_path, output_of

ABOUT = """Changes one setting from its old value to its new one, and checks the result. If it has
the new value, nothing happens. Any third value stops it with status 1. For the CIB and for a
service, the command that makes the change follows `--`."""
ACTIONS = {
    "status": "only compare all settings of steps.json",
    "begin": "stop if an earlier block has failed on any node",
    "end": "note that a block has succeeded",
    "require": "stop unless this node is as the next edits need it",
    "load": "let DRBD or Corosync load the edits, unless its files have other changes",
}


def compared(edit: Edit) -> Edit:
    """Return `edit` with values that a node can compare: a file's digest, or `present`.

    A constraint is only present or not.
    """
    if edit.kind == "file":
        return replace(edit, old=digest(edit.old), new=digest(edit.new))
    if edit.kind == "constraint":
        return replace(edit, old=edit.old and "present", new=edit.new and "present")
    return edit


def main() -> int:
    """Do what the command line says, and return the exit status."""
    words = sys.argv[1:]
    end = words.index("--") if "--" in words else len(words)
    given = _parser().parse_args(words[:end])
    try:
        if given.kind in ACTIONS:
            return _act(given, Folder(Path(sys.argv[0]).parent))
        _edit(given, words[end + 1 :])
    except (Stop, OSError) as error:
        print(f"quorate-edit: {error}", file=sys.stderr)
        return 1
    return 0


def _parser() -> ArgumentParser:
    """Return the parser of the command line, with a subcommand for each kind and action."""
    setting = ArgumentParser(add_help=False)
    setting.add_argument("owner", nargs="?", default="", help="a resource, node, section or file")
    setting.add_argument("name")
    setting.add_argument("--from", dest="old", default="", help="by default, it is not set")
    setting.add_argument("--to", dest="new", default="", help="by default, it is removed")
    setting.add_argument("--resources", default="", help="of DRBD; by default all")
    setting.add_argument("--source", type=Path, help="has the new text of a file")

    parser = ArgumentParser(prog="quorate-edit", description=ABOUT)
    kinds = parser.add_subparsers(dest="kind", required=True)
    for kind in (*IN_CIB, *ON_NODES):
        kinds.add_parser(kind, parents=[setting])
    actions = {name: kinds.add_parser(name, help=purpose) for name, purpose in ACTIONS.items()}
    actions["begin"].add_argument("block")
    actions["end"].add_argument("block")
    actions["require"].add_argument("fact", choices=requirements.FACTS)
    actions["require"].add_argument("value", nargs="?", default="")
    actions["load"].add_argument("program", choices=("drbd", "corosync"))
    actions["load"].add_argument("--undo", action="store_true", help="only after a load")
    return parser


def _act(given: Namespace, folder: Folder) -> int:
    """Do the `given` action, such as status, begin or load, and return the exit status."""
    if given.kind == "status":
        return _print_status(folder)
    if given.kind == "begin":
        folder.begin(given.block)
    elif given.kind == "end":
        folder.end(given.block)
    elif given.kind == "require":
        requirements.require(given.fact, given.value, folder)
    elif given.undo and not folder.has_noted(f"loaded-{given.program}"):
        print(f"{given.program}: this node has not loaded the edits")
    elif given.program == "drbd":
        _load_drbd(folder)
    else:
        _load_corosync(folder)
    return 0


def _load_drbd(folder: Folder) -> None:
    """Run `drbdadm adjust` for each running resource that the edits in `folder` concern."""
    edits = [edit for edit in folder.edits if drbd.is_for_kernel(edit)]
    resources = drbd.resources_to_adjust(edits)
    folder.note("loaded-drbd")  # also for a replica that Pacemaker starts later
    for resource in resources:
        output_of("drbdadm", "adjust", resource)
        print(f"drbd {resource}: is adjusted")


def _load_corosync(folder: Folder) -> None:
    """Reload Corosync on all nodes, if that would load only the edits in `folder`."""
    corosync.require_loaded([edit for edit in folder.edits if edit.kind == "corosync"])
    folder.note("loaded-corosync")
    output_of("corosync-cfgtool", "-R")
    print("corosync: is reloaded on all nodes")


def _edit(given: Namespace, command: list[str]) -> None:
    """Make the edit that the arguments `given` describe, and print what has happened."""
    resources = tuple(given.resources.split())
    edit = Edit(given.kind, given.owner, given.name, given.old, given.new, resources=resources)
    try:
        print(f"{edit}: {_change(edit, command, given.source)}")
    except (Stop, OSError) as error:
        raise Stop(f"{edit}: {error}") from None


def _change(edit: Edit, command: list[str], source: Path | None) -> str:
    """Make `edit`, with `command` if there is one, and return what has happened."""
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
    """Return whether `edit` is for a setting of the kernel that this kernel does not have."""
    return edit.kind == "kernel" and not local_path(edit.name).exists()


def _is_done(edit: Edit) -> bool:
    """Return whether the setting of `edit` has its new value; raise `Stop` for a third value.

    That value is not shown: it may be secret.
    """
    values = node.values(edit)
    if not values <= {edit.old, edit.new}:
        both = f"neither {edit.old or 'unset'} nor {edit.new or 'unset'}"
        raise Stop(f"it is {both}; type `quorate collect` and `quorate check --fixes` again")
    return values == {edit.new}


def _print_status(folder: Folder) -> int:
    """Print the state of each setting that this node can see. Return 1 if one is unexpected."""
    status = 0
    for edit in map(compared, folder.edits_of_this_node):
        if _is_unknown_to_kernel(edit):
            continue
        try:
            print(f"{'done ' if _is_done(edit) else 'to do'}  {edit}")
        except (Stop, OSError) as error:
            print(f"STOP   {edit}: {error}")
            status = 1
    return status

"""What the Makefile and an installed `quorate` ask of the tree."""

import os
import signal
import sys
from collections.abc import Sequence
from pathlib import Path

from .common import FOLDER, HERE, MARK, TreeError, alone, inside, say
lazy from . import door, system_python
lazy from .build import build
lazy from .entry import run_in, sealed

LAB_FAILED, INTERRUPTED = 11, 130


def main(words: Sequence[str]) -> int:
    """Run the command of the Debian tree that `words` name, and return its exit status.

    install VENV LIST: build the tree if it is missing, and install a list of packages in it.
    venv VENV: make the environment anew.
    run TREE VENV COMMAND...: run a command in the tree.
    """
    try:
        if words[0] == "run":
            run_in(Path(words[1]), Path(words[2]), words[3:])
        for ending in (signal.SIGTERM, signal.SIGHUP):
            signal.signal(ending, signal.default_int_handler)
        return _make_or_install(words[0], Path(words[1]).resolve(), words[2:])
    except (TreeError, OSError) as error:
        say(str(error))
        return LAB_FAILED
    except KeyboardInterrupt:
        say("interrupted; type the same again to go on")
        return INTERRUPTED


def _make_or_install(command: str, venv: Path, lists: Sequence[str]) -> int:
    """Make the environment `venv` for the `command` "venv"; else install the package `lists`."""
    labs = Path(os.environ.get("QUORATE_LAB_DIR") or venv.with_name(".lab")).resolve()
    known = door.tree_of(venv)
    tree = known if known and inside(known, MARK).exists() else labs / FOLDER
    if command == "venv":
        door.make(tree, venv)
    elif not (os.geteuid() and tree == known and inside(tree, MARK).exists()):
        with alone(tree):
            install(tree, [Path(name) if "/" in name else HERE.parent / name for name in lists])
        if known:
            door.connect(tree, venv)
    return 0


def install(tree: Path, lists: Sequence[Path]) -> None:
    """Build the tree if it is missing, and let install.sh add what it lacks of these lists.

    Raises:
        TreeError: either failed, or this Python cannot run in a tree.
    """
    lacks_python = system_python.is_in_use() and not system_python.is_copied(tree)
    if lacks_python:
        system_python.require_whole()
    if not inside(tree, MARK).exists():
        build(tree)
    if lacks_python:
        system_python.copy_into(tree)
    script = (HERE.parent / "install.sh").read_text()
    for listed in map(Path.resolve, lists):
        command = [
            "env",
            f"QUORATE_TREE_AT={tree}",
            "sh",
            "-c",
            script,
            "sh",
            f"/mnt/{listed.name}",
        ]
        with sealed(tree, command, listed.parent) as process:
            if process.wait():
                sys.exit(LAB_FAILED)

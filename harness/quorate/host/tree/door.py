"""A virtual environment that runs in the tree, and can be used from the machine.

Each `bin/python*` is a script that enters the tree, and all commands in `bin` start with one.
In the tree, the machine's Python is mounted over the scripts: Debian's own is too old. None is a
link, because Python would follow it, and then look for its modules where it was compiled.
"""

import os
import re
import shlex
import subprocess
from pathlib import Path

from .common import HERE, OWN_PYTHON, PYTHON, TreeError, pythons_of, replace

NOTE = "tree"
"""The file of an environment that names its tree."""
DOOR = """#!/bin/sh
# Runs the Python of this environment in the Debian tree.
exec {command} "$0" "$@"
"""


def tree_of(venv: Path) -> Path | None:
    """Return the Debian tree in which the Python environment `venv` was made, or None."""
    note = venv / NOTE
    return Path(os.fsdecode(note.read_bytes())) if note.is_file() else None


def make(tree: Path, venv: Path) -> None:
    """Make the Python environment `venv` anew, inside the Debian `tree`.

    Raises:
        TreeError: Python failed.
    """
    for program in pythons_of(venv):
        program.unlink()  # Python cannot remove it as a mount point
    command = [
        *_entering_command(PYTHON, tree, venv),
        str(PYTHON),
        "-m",
        "venv",
        "--clear",
        str(venv),
    ]
    if subprocess.run(command, check=False).returncode:
        raise TreeError(f"{PYTHON} made no environment in {tree}; {OWN_PYTHON}")
    connect(tree, venv)


def connect(tree: Path, venv: Path) -> None:
    """Replace each Python of `venv` by a script that runs the original Python inside `tree`."""
    settings = (venv / "pyvenv.cfg").read_text()
    [home] = re.findall(r"(?m)^home = (.*)", settings)
    [release] = re.findall(r"(?m)^version = (\d+\.\d+)", settings)
    python = Path(home, f"python{release}")
    door = DOOR.format(command=shlex.join(_entering_command(python, tree, venv)))
    for program in pythons_of(venv):
        replace(program, os.fsencode(door), 0o755)
    replace(venv / NOTE, bytes(tree))


def _entering_command(python: Path, tree: Path, venv: Path) -> list[str]:
    """Return the start of a command with which `python` runs a program of `venv` in `tree`."""
    return [str(python), "-IS", str(HERE / "__main__.py"), "run", str(tree), str(venv)]

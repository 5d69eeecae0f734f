"""A virtual environment that runs in the tree, and can be used from the machine.

Its `bin/python3` is a script that enters the tree, and all commands in `bin` start with that one.
In the tree, the machine's Python is mounted over the script: Debian's own is too old.
"""

import os
import re
import shlex
import subprocess
from pathlib import Path

from .common import HERE, OWN_PYTHON, PYTHON, TreeError, replace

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
    (venv / "bin/python3").unlink(missing_ok=True)  # Python cannot remove it as a mount point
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
    """Replace the python3 of `venv` by a script that runs the original Python inside `tree`."""
    settings = (venv / "pyvenv.cfg").read_text()
    [home] = re.findall(r"(?m)^home = (.*)", settings)
    [release] = re.findall(r"(?m)^version = (\d+\.\d+)", settings)
    python = Path(home, f"python{release}")
    door = DOOR.format(command=shlex.join(_entering_command(python, tree, venv)))
    replace(venv / "bin/python3", os.fsencode(door), 0o755)
    for link in (venv / "bin/python", venv / "bin" / python.name):
        if link.readlink() != Path("python3"):
            link.unlink()
            link.symlink_to("python3")
    replace(venv / NOTE, bytes(tree))


def _entering_command(python: Path, tree: Path, venv: Path) -> list[str]:
    """Return the start of a command with which `python` runs a program of `venv` in `tree`."""
    return [str(python), "-IS", str(HERE / "__main__.py"), "run", str(tree), str(venv)]

"""Where the lab's programs are on this machine. `where.sh` decides, also for the Makefile."""

import subprocess
from enum import StrEnum
from pathlib import Path

from quorate.errors import InputError
from quorate.host.tree.common import VENV


class Where(StrEnum):
    """The place of the lab's programs."""

    HOST = "host"
    TREE = "tree"
    """In a Debian tree, which this process has not entered."""
    INSIDE = "inside"
    """In the Debian tree in which this process runs."""


def where(labs: Path) -> Where:
    """Return whether the lab runs on this machine or in the Debian tree, for the folder `labs`.

    Raises:
        InputError: QUORATE_TREE has an unknown value.
    """
    command = ["/bin/sh", str(Path(__file__).with_name("where.sh")), str(labs / VENV), str(labs)]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        raise InputError(done.stderr.strip().removeprefix("quorate: "))
    return Where(done.stdout.strip())

"""The names, the error and the lines of progress that the modules of the tree share."""

import fcntl
import os
import re
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

RELEASE = "trixie"
FOLDER, VENV = "debian.tree", "debian.venv"
"""The tree, and an installed Quorate's libraries for it. Both are in the folder of the labs, where
no lab has a dot in its name."""
MARK = Path("/etc/quorate-tree")
"""Only a tree has this file."""
HOST = Path("/host")
"""The machine's own root folder, as the tree sees it."""
HERE = Path(__file__).resolve().parent
PYTHON = Path(sys.base_prefix, f"bin/python3.{sys.version_info.minor}")
"""This Python outside of each virtual environment, since that may be removed. A system's `python3`
may be another release."""
OWN_PYTHON = (
    "get a Python with `uv python install 3.15`, "
    "and name it in PYTHON or after `uv tool install --python`"
)
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
EVERY_S = 10
"""Time between two lines of progress where a line cannot be overwritten."""


class TreeError(Exception):
    """The tree cannot be built or entered. One line names the cause and the remedy."""


def inside(root: Path, path: str | Path) -> Path:
    """Return where the absolute `path` lies if `root` is the root folder."""
    return root / str(path).lstrip("/")


def pythons_of(venv: Path) -> list[Path]:
    """Return the interpreter of the environment `venv` under each of its names."""
    return [path for path in venv.glob("bin/python*") if re.fullmatch(r"python[\d.]*", path.name)]


def say(text: str) -> None:
    """Print `text` as a line to standard error.

    Standard output belongs to the command that follows.
    """
    clear = "\r\x1b[K" if sys.stderr.isatty() else ""
    print(f"{clear}quorate: {text}", file=sys.stderr, flush=True)


class Meter:
    """The progress of a long step: one line on a terminal, else a line now and then."""

    def __init__(self) -> None:
        self._shown = time.monotonic()

    def show(self, text: str) -> None:
        """Show the progress `text`: in place on a terminal, or else as a line now and then."""
        if sys.stderr.isatty():
            print(f"\r\x1b[Kquorate: {text}", end="", file=sys.stderr, flush=True)
        elif time.monotonic() - self._shown >= EVERY_S:
            self._shown = time.monotonic()
            say(text)


@contextmanager
def alone(tree: Path) -> Iterator[None]:
    """Hold a lock on `tree` for the body, so that only one process changes it at a time."""
    if os.geteuid():
        raise TreeError("only root can build or change the Debian tree; type the same with sudo")
    tree.parent.mkdir(parents=True, exist_ok=True)
    with tree.with_suffix(".lock").open("w") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say("waiting for another command, which builds the Debian tree")
            fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def replace(file: Path, content: bytes, mode: int = 0o644) -> None:
    """Write `content` to `file` in one step, unless it is there already.

    A link is replaced, not followed.
    """
    if file.is_symlink() or not file.is_file() or file.read_bytes() != content:
        file.parent.mkdir(parents=True, exist_ok=True)
        new = file.with_name(f".{file.name}.{os.getpid()}")
        new.write_bytes(content)
        new.chmod(mode)
        new.replace(file)

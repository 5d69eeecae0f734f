"""The files and programs of the machine that quorate-edit runs on."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable
from pathlib import Path

from .edit import Stop

KEPT = "/var/lib/quorate-edit"
"""Has each file that was replaced, each former value of the kernel, and the unfinished blocks."""


def local_path(path: str) -> Path:
    """Return a path of this machine, or of the tree that QUORATE_EDIT_ROOT names."""
    return Path(os.environ.get("QUORATE_EDIT_ROOT", "/"), path.lstrip("/"))


def run(*command: str) -> subprocess.CompletedProcess[str]:
    """Run `command` without input, and return its status and its output."""
    return subprocess.run(
        command,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )


def output_of(*command: str) -> str:
    """Return what `command` prints.

    Raises:
        Stop: it fails.
    """
    result = run(*command)
    if result.returncode:
        raise Stop(f"{command[0]} fails: {' '.join(result.stderr.split())}")
    return result.stdout


def read_text(file: Path) -> str:
    """Return the text of `file` with its own ends of lines, or "" if it is missing."""
    return file.read_bytes().decode(errors="surrogateescape") if file.exists() else ""


def replace_file(
    file: Path, text: str, mode: int | None = None, test: Callable[[Path], None] | None = None
) -> None:
    """Give `file` a new `text` at once, if `test` accepts a draft that lies beside it.

    Nobody sees half of the file, and a handler that runs now goes on with the old one. Without a
    `mode`, the file keeps its mode and its owner.
    """
    file = file.resolve()
    file.parent.mkdir(parents=True, exist_ok=True)
    draft = file.with_name(f".{file.name}.part")
    draft.touch(0o600)
    try:
        with draft.open("wb") as stream:
            stream.write(text.encode(errors="surrogateescape"))
            stream.flush()
            os.fsync(stream.fileno())
        if test:
            test(draft)
        if mode is None:
            before = file.stat()
            os.chown(draft, before.st_uid, before.st_gid)
            mode = before.st_mode
        draft.chmod(mode)
        draft.replace(file)
    finally:
        draft.unlink(missing_ok=True)

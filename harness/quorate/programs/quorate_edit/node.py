"""Reads and writes the settings of the machine that it runs on."""

from __future__ import annotations

import glob
import os
import re
import subprocess
from pathlib import Path
from xml.etree import ElementTree as ET

from . import braces, cib, texts
from .edit import IN_CIB, Edit, Stop, digest

FILES = {"drbd": "/etc/drbd.conf", "corosync": "/etc/corosync/corosync.conf"}
KEPT = "/var/lib/quorate-edit"
"""Has each file that was replaced, and each former value of the kernel, for the undo."""


def at(path: str) -> Path:
    """Return a path of this machine, or of the tree that QUORATE_EDIT_ROOT names."""
    return Path(os.environ.get("QUORATE_EDIT_ROOT", "/"), path.lstrip("/"))


def values(edit: Edit) -> set[str]:
    """Return what the setting of `edit` is now. For a file, that is its digest."""
    if edit.kind in IN_CIB:
        return {cib.value_in(ET.fromstring(_output("cibadmin", "--query")), edit)}
    if edit.kind == "service":
        return {_output("systemctl", "show", "--value", "-p", "UnitFileState", edit.name).strip()}
    if edit.kind == "file":
        return {digest(_text(at(edit.name)))}
    if edit.kind == "kernel":
        return {_of_kernel(edit) if _backup_of(edit.name).exists() else ""}
    return texts.values(_files(edit), edit)


def write(edit: Edit, source: Path | None) -> None:
    """Give the setting of `edit` its new value. `source` has the text of a file."""
    if edit.kind == "file":
        _install(edit, source)
    elif edit.kind == "kernel":
        _set_kernel(edit)
    elif edit.kind in (*IN_CIB, "service"):
        raise Stop("name the command that changes it, after `--`")
    else:
        for name, text in texts.written(_files(edit), edit).items():
            _replace(Path(name), text)


def _output(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Stop(f"{command[0]} fails: {' '.join(done.stderr.split())}")
    return done.stdout


def _text(file: Path) -> str:
    return file.read_bytes().decode(errors="surrogateescape") if file.exists() else ""


def _files(edit: Edit) -> texts.Texts:
    """Return the file with the setting of `edit`; for DRBD, also all that it includes."""
    found: texts.Texts = {}
    waiting = [at(FILES.get(edit.kind, edit.owner))]
    for file in (one for one in waiting if one.exists() and str(one) not in found):
        found[str(file)] = text = _text(file)
        for entry in braces.parse("", text, braces.DRBD).options("include"):
            pattern = at(entry.value) if entry.value[0] == "/" else file.parent / entry.value
            waiting += map(Path, sorted(glob.glob(str(pattern))))  # noqa: PTH207
    return found


def _replace(file: Path, text: str, mode: int | None = None) -> None:
    """Nobody sees half of the file, and a handler that runs now goes on with the old one."""
    file = file.resolve()
    file.parent.mkdir(parents=True, exist_ok=True)
    part = file.with_name(f".{file.name}.part")
    part.touch(0o600)
    with part.open("wb") as stream:
        stream.write(text.encode(errors="surrogateescape"))
        stream.flush()
        os.fsync(stream.fileno())
    if mode is None:
        before = file.stat()
        os.chown(part, before.st_uid, before.st_gid)
        mode = before.st_mode
    part.chmod(mode)
    part.replace(file)


def _backup_of(name: str) -> Path:
    return at(KEPT) / name.strip("/").replace("/", "-")


def _install(edit: Edit, source: Path | None) -> None:
    """Without `source`, the new text is one that an earlier edit has replaced."""
    file = at(edit.name)
    if edit.new:
        source = source or _backup_of(edit.new)
        if digest(text := _text(source)) != edit.new:
            raise Stop(f"{source} is missing or changed; copy it again")
    if edit.old:
        _replace(_backup_of(edit.old), _text(file), 0o600)
    if edit.new:
        _replace(file, text, 0o755 if text.startswith("#!") else 0o644)
    else:
        file.unlink()


def _of_kernel(edit: Edit) -> str:
    """A file of the kernel shows a choice in brackets, and bits as a hexadecimal number."""
    text = _text(at(edit.name)).strip()
    chosen = re.search(r"\[(\w+)\]", text)
    return chosen[1] if chosen else str(int(text, 16)) if text.startswith("0x") else text


def _set_kernel(edit: Edit) -> None:
    kept = _backup_of(edit.name)
    if edit.new:
        _replace(kept, _of_kernel(edit), 0o600)
    at(edit.name).write_text(f"{edit.new or _text(kept)}\n")
    if not edit.new:
        kept.unlink()

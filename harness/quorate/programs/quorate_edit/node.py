"""Reads and writes the settings of the machine that it runs on."""

from __future__ import annotations

import re
from pathlib import Path
from xml.etree import ElementTree as ET

from . import cib, corosync, drbd, texts
from .edit import IN_CIB, Edit, Stop, digest
from .machine import KEPT, local_path, output_of, read_text, replace_file, run


def values(edit: Edit) -> set[str]:
    """Return what the setting of `edit` is now. For a file, that is its digest."""
    if edit.kind in IN_CIB:
        return {cib.value_in(running_cib(), edit)}
    if edit.kind == "service":
        return {output_of("systemctl", "show", "--value", "-p", "UnitFileState", edit.name).strip()}
    if edit.kind == "file":
        return {digest(read_text(local_path(edit.name)))}
    if edit.kind == "kernel":
        return {_kernel_value(edit) if _backup_of(edit.name).exists() else ""}
    return texts.values(_files_with(edit), edit)


def running_cib() -> ET.Element:
    """Return the CIB of the cluster."""
    return ET.fromstring(output_of("cibadmin", "--query"))


def write(edit: Edit, source: Path | None) -> None:
    """Give the setting of `edit` its new value. `source` has the text of a file."""
    if edit.kind == "file":
        _install(edit, source)
    elif edit.kind == "kernel":
        _set_kernel(edit)
    elif edit.kind in (*IN_CIB, "service"):
        raise Stop("name the command that changes it, after `--`")
    else:
        _edit_files(edit)


def _files_with(edit: Edit) -> texts.Texts:
    """Return the file with the setting of `edit`; for DRBD, also all that it includes."""
    if edit.kind == "drbd":
        return drbd.read_files()
    file = local_path(corosync.FILE if edit.kind == "corosync" else edit.owner)
    return {str(file): read_text(file)} if file.exists() else {}


def _edit_files(edit: Edit) -> None:
    """Make `edit` in its files. Each is tested before it is in place."""
    files = _files_with(edit)
    edited = texts.written(files, edit)
    test = None
    if edit.kind == "drbd":
        drbd.test_files({**files, **edited})
    elif edit.kind == "corosync":
        test = corosync.test_file
    elif edit.kind == "vm":
        test = _test_xml
    elif edit.is_for_sbd:
        test = _test_script
    for name, text in edited.items():
        replace_file(Path(name), text, test=test)


def _test_xml(draft: Path) -> None:
    """Raise `Stop` unless the file `draft` is well-formed XML."""
    try:
        ET.parse(draft)
    except ET.ParseError as error:
        raise Stop(f"the edited file would be no XML ({error}), so it stays") from None


def _test_script(draft: Path) -> None:
    """Raise `Stop` unless bash accepts the syntax of the file `draft`."""
    if run("bash", "-n", str(draft)).returncode:
        raise Stop("a shell would refuse the edited file, so it stays; make this fix by hand")


def _backup_of(name: str) -> Path:
    """Return the file that keeps the old content of the path `name`."""
    return local_path(KEPT) / name.strip("/").replace("/", "-")


def _install(edit: Edit, source: Path | None) -> None:
    """Replace or remove a whole file. Without `source`, the new text is one that was kept."""
    file = local_path(edit.name)
    if edit.new:
        source = source or _backup_of(edit.new)
        text = read_text(source)
        if digest(text) != edit.new:
            raise Stop(f"{source} is missing or changed; copy it again")
    if edit.old:
        replace_file(_backup_of(edit.old), read_text(file), 0o600)
    if edit.new:
        replace_file(file, text, 0o755 if text.startswith("#!") else 0o644)
    else:
        file.unlink()


def _kernel_value(edit: Edit) -> str:
    """Return the kernel's value. It shows a choice in brackets, and bits in hexadecimal."""
    text = read_text(local_path(edit.name)).strip()
    if chosen := re.search(r"\[(\w+)\]", text):
        return chosen[1]
    return str(int(text, 16)) if text.startswith("0x") else text


def _set_kernel(edit: Edit) -> None:
    """Write the kernel setting of `edit` and keep the old value; without a new one, restore it."""
    backup = _backup_of(edit.name)
    if edit.new:
        replace_file(backup, _kernel_value(edit), 0o600)
    local_path(edit.name).write_text(f"{edit.new or read_text(backup)}\n")
    if not edit.new:
        backup.unlink()

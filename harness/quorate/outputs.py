"""What Quorate writes where users keep files too, and how it knows its own earlier ones.

A folder is known by the list of its files with their checksums.
"""

import hashlib
import json
import os
import re
from collections.abc import Iterator
from pathlib import Path

from quorate.files import Output

PAGE = Output.beginning_with(
    "page of Quorate", "<!doctype html>.* · Quorate</title>\n<style>".encode()
)
SARIF = Output.beginning_with(
    "SARIF file of Quorate",
    rb'\{\s*"version": "2\.1\.0",\W*runs\W*tool\W*driver\W*name": "Quorate"',
)
JUNIT = Output.beginning_with(
    "JUnit file of pytest", rb'<\?xml [^>]*>\s*<testsuites[^>]*>\s*<testsuite [^>]*\bhostname="'
)
ALLURE_SETTINGS = Output.beginning_with(
    "file of Quorate for Allure",
    rb'.*"name": "Failed: the cluster broke a promise"|\{\s*"name": "Quorate",|(.*\n)?From=\d{4}-',
)
METRICS = Output.beginning_with("file of Quorate's metrics", rb"# HELP quorate_status ")
BUG_REPORT = Output.beginning_with("report of `quorate doctor`", rb"== doctor\n")
NIGHT_SUMMARY = Output.beginning_with("summary of a night", rb"[^\n]* \(Quorate, \d{4}-")
NODE_COMMAND = Output.beginning_with(
    "program of Quorate",
    rb"#!/usr/bin/python3\nPK.*quorate/"
    rb"|#!.*\n(from quorate_migrate\.cli |USAGE='usage: quorate-disk)",
)
NODE_MODULE = Output.beginning_with("module of quorate-migrate", b'"""')
NEW_FILE = Output("new file", lambda _: False)
"""For what the user edits afterwards."""

SEAL = b"# Quorate replaces this file only while it is not edited. Checksum: "
UNSEALED_SETUP_FILES = frozenset({"7f547658909e539b", "fcff0bfdd94942ec", "f55b6daa5a1af0c6"})
"""The checksums of the timer, the rules and the service of release 0.9.0, without its command."""


def sealed(text: str) -> bytes:
    """Return `text` with a last line that shows whether somebody has edited it since."""
    content = text.encode()
    return content + SEAL + _checksum(content).encode() + b"\n"


def _is_unedited_setup_file(content: bytes) -> bool:
    """Return whether `content` is a file of the monitor's setup, as Quorate has written it."""
    text, seal, checksum = content.rpartition(SEAL)
    if seal:
        return checksum == _checksum(text).encode() + b"\n"
    without_command = re.sub(rb"(?<=ExecStart=)/usr/bin/env .*|(?<=StartSec=)\d+", b"", content)
    return _checksum(without_command) in UNSEALED_SETUP_FILES


def _checksum(content: bytes) -> str:
    """Return the first 16 hex digits of the SHA-256 of `content`."""
    return hashlib.sha256(content).hexdigest()[:16]


MONITOR_SETUP = Output("unedited file of `quorate monitor --setup`", _is_unedited_setup_file)


def list_contents(folder: Path) -> str:
    """Return the size and the checksum of each file in `folder`, as JSON."""
    entries = {
        name: [file.stat().st_size, _file_checksum(file)] for name, file in files_below(folder)
    }
    return json.dumps(entries, indent=1) + "\n"


def first_foreign_file(folder: Path, contents: Path) -> Path | None:
    """Return a file in `folder` that differs from the stored `list_contents`, or None."""
    try:
        entries = dict(json.loads(contents.read_bytes()))
    except ValueError, TypeError:
        return contents
    for name, file in files_below(folder):
        if file == contents or file.match("__pycache__/*.pyc"):
            continue
        if file.is_symlink() or not file.is_file() or name not in entries:
            return file
        size, checksum = entries[name]
        if file.stat().st_size != size or _file_checksum(file) != checksum:
            return file
    return None


def files_below(folder: Path) -> Iterator[tuple[str, Path]]:
    """Yield all that is below `folder` and no folder, with its relative name. A link is a file."""
    for parent, subfolders, names in folder.walk(on_error=_raise):
        subfolders.sort()
        for name in sorted(names):
            yield os.path.relpath(parent / name, folder), parent / name


def _raise(error: OSError) -> None:
    """Raise `error`, so that a walk through folders does not ignore it."""
    raise error


def _file_checksum(file: Path) -> str:
    """Return the SHA-256 of `file` in hex digits."""
    with file.open("rb") as stream:
        return hashlib.file_digest(stream, "sha256").hexdigest()

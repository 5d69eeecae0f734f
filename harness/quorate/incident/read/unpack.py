"""The logs, scheduler inputs and configurations below some paths.

What is packed is copied to a scratch folder, under a number. No name from an archive is a path.
"""

import codecs
import os
import re
import tarfile
import time
import zipfile
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import partial
from itertools import chain
from pathlib import Path
from typing import IO, NamedTuple

from quorate.errors import InputError
from quorate.incident.inputs import INPUT
from quorate.incident.read.formats import Calendar, lines
from quorate.site.read.files import ARCHIVE, DAMAGE, LARGEST, PACKED, Files
from quorate.site.read.source import Place

MOST_BYTES, MOST_FILES, DEEPEST = 2**32, 200_000, 3
"""Limits for all that is unpacked, and for archives within archives."""
HEAD = 2**16
CONFIGURATION = re.compile(r"(^|/)(cib\.xml(\.live)?|corosync\.conf|drbd\.conf|drbd\.d/[^/]+)$")
ASIDE = re.compile(r"(^|/)((analysis|events|description)\.txt$|(proc|sys|usr|cores|blackbox)/)")
"""Excerpts that a report makes of its logs, and folders without logs."""
OTHER_FORMATS = {
    b"LPKSHHRH": "a binary journal; save it with `journalctl -o short-iso-precise --file FILE`",
    b"\x28\xb5\x2f\xfd": "packed with zstd; unpack it with `unzstd`",
}


class Stored(NamedTuple):
    """A file that can be read more than once."""

    name: str
    path: Path
    changed_s: float


@dataclass
class Unpacked:
    """What was found."""

    scratch: Path
    progress: Callable[[str], None]
    logs: list[Stored] = field(default_factory=list)
    inputs: dict[str, Path] = field(default_factory=dict)
    """The scheduler's inputs by their names, still packed."""
    configuration: Files = field(default_factory=lambda: Files("the configuration"))
    unread: list[str] = field(default_factory=list)
    _bytes: int = 0
    _files: int = 0

    def add(self, path: Path, *, alone: bool) -> None:
        """Read a file, a folder or an archive. Members of the only archive go without its name.

        Raises:
            InputError: it is not there, or too large.
        """
        if not os.path.exists(path):  # noqa: PTH110  it raises no error
            raise InputError(f"{path}: not found; name a log, a folder or an archive")
        if not path.is_dir():
            self._file(path, "" if alone else f"{path}/")
            return
        for folder, below, names in os.walk(path, onerror=lambda e: self.unread.append(str(e))):
            below.sort()
            for file in (Path(folder, name) for name in sorted(names)):
                is_twice = file.is_symlink() and file.resolve().is_relative_to(path.resolve())
                if file.is_file() and not (is_twice or ASIDE.search(str(file.relative_to(path)))):
                    self._file(file, f"{file}/")

    def _file(self, file: Path, prefix: str) -> None:
        try:
            if ARCHIVE.search(file.name):
                self._count(str(file), file.stat().st_size)
                self._archive(file, file.name, prefix, 1)
                return
            with file.open("rb") as stream:
                self._read(
                    str(file), stream, file.stat().st_mtime, file if file.is_file() else None
                )
        except (*DAMAGE, tarfile.TarError, zipfile.BadZipFile) as error:
            self._damaged(str(file), error)

    def _archive(self, file: Path, name: str, prefix: str, depth: int) -> None:
        self.progress(f"unpacking {name}")
        if depth > DEEPEST:
            raise InputError(f"{name}: is within {DEEPEST} other archives; unpack those first")
        if name.lower().endswith(".zip"):
            with zipfile.ZipFile(file) as packed:
                self._count(name, sum(entry.file_size for entry in packed.infolist()))
                for entry in packed.infolist():
                    self._member(prefix, entry.filename, packed.open(entry), time.time(), depth)
            return
        with tarfile.open(file) as archive:
            while member := archive.next():
                archive.members.clear()  # type: ignore[attr-defined]  # it would keep them all
                self._count(name, member.size)
                if member.isfile() and (stream := archive.extractfile(member)):
                    self._member(prefix, member.name, stream, member.mtime, depth)

    def _member(self, prefix: str, name: str, stream: IO[bytes], at_s: float, depth: int) -> None:
        whole = prefix + name.removeprefix("./")
        try:
            if ARCHIVE.search(name):
                self._archive(self._copy(whole, _chunks(stream)), whole, f"{whole}/", depth + 1)
            elif not ASIDE.search(name):
                self._read(whole, stream, at_s if 0 < at_s < time.time() else time.time())
        except (*DAMAGE, tarfile.TarError, zipfile.BadZipFile) as error:
            self._damaged(whole, error)

    def _read(self, name: str, stream: IO[bytes], at_s: float, file: Path | None = None) -> None:
        if INPUT.search(name):
            self.inputs[name] = file or self._copy(name, [stream.read(LARGEST)])
        elif CONFIGURATION.search(name):
            self.configuration.read(name, stream)
        elif unpack := PACKED.get(Path(name).suffix):
            self._log(name, self._counted(name, _chunks(unpack(stream))), at_s, None)
        else:
            self._log(name, _chunks(stream), at_s, file)

    def _log(self, name: str, chunks: Iterable[bytes], at_s: float, file: Path | None) -> None:
        head = next(rest := iter(chunks), b"")
        if head.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
            texts = codecs.iterdecode(chain([head], rest), "utf-16", "replace")
            self._log(name, map(str.encode, texts), at_s, None)
        elif other := [why for magic, why in OTHER_FORMATS.items() if head.startswith(magic)]:
            self.unread.append(f"{name}: {other[0]}")
        elif any(line.node for line in lines(head, Place(name), Calendar(at_s))):
            self.logs.append(Stored(name, file or self._copy(name, chain([head], rest)), at_s))

    def _copy(self, name: str, chunks: Iterable[bytes]) -> Path:
        """Of a file that is cut off, the beginning is of use."""
        self._count(name, 0)
        with (path := self.scratch / str(self._files)).open("wb") as copy:
            try:
                copy.writelines(chunks)
            except (EOFError, tarfile.ReadError) as error:
                self._damaged(name, error)
        return path

    def _counted(self, name: str, chunks: Iterable[bytes]) -> Iterable[bytes]:
        for chunk in chunks:
            self._count(name, len(chunk), files=0)
            yield chunk

    def _count(self, name: str, size: int, files: int = 1) -> None:
        self._bytes, self._files = self._bytes + size, self._files + files
        if self._bytes > MOST_BYTES or self._files > MOST_FILES:
            limit = f"{MOST_BYTES >> 30} GiB or {MOST_FILES:,} files"
            raise InputError(f"{name}: over {limit} to unpack; name only the logs of that day")

    def _damaged(self, name: str, error: Exception) -> None:
        why = getattr(error, "strerror", None) or str(error).partition("\n")[0].rstrip(":")
        self.unread.append(f"{name}: cannot be read ({why}); copy it again")


def _chunks(stream: IO[bytes]) -> Iterable[bytes]:
    return iter(partial(stream.read, HEAD), b"")

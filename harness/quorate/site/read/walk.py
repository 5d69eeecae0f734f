"""The one walk through folders and archives, for all commands that read a user's files.

No name from an archive is ever used as a path.
"""

import bz2
import gzip
import io
import lzma
import os
import re
import shutil
import tarfile
import time
import zipfile
import zlib
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from tempfile import TemporaryFile
from typing import IO, Any, NamedTuple, cast

from quorate.errors import InputError

MOST_BYTES, MOST_FILES, DEEPEST = 2**32, 200_000, 3
"""Limits for all that is unpacked, and for archives within archives."""
ARCHIVE = re.compile(r"\.(tar(\.\w+)?|t[gbx]z2?|zip)$", re.IGNORECASE)
PACKED: dict[str, Callable[..., Any]] = {".gz": gzip.open, ".bz2": bz2.open, ".xz": lzma.open}
DAMAGE = (OSError, EOFError, RuntimeError, zlib.error, lzma.LZMAError, tarfile.TarError)
HIDDEN = "a hidden folder; name it to read it"
LINK_UPWARDS = "a link to a folder above the named one"
LINK_IN_ARCHIVE = "a link in an archive; unpack that to read it"
VERSION_CONTROL = (".git", ".hg", ".svn")
KERNEL_LINK = re.compile(r"(^|/)(sys|proc|dev)/")
"""A report has thousands of links there, which lead to each other."""
MOST_ENTRIES = 32
"""Links lead into one folder at most so often. Each node's folder may have one."""


class FoundFile(NamedTuple):
    """A file that is no archive. A member of one can be opened only while it is visited."""

    name: str
    inner: str
    """Its name within the folder or the archive. It is empty if the user has named the file."""
    changed_s: float
    open: Callable[[], IO[bytes]]
    path: Path | None = None
    """None for a member of an archive."""

    @property
    def is_special(self) -> bool:
        """Whether the file is a pipe, a device or a broken link that lies in a folder."""
        return bool(self.inner and self.path and not os.path.isfile(self.path))  # noqa: PTH113


@dataclass
class Walk:
    """Gives each file to `visit`. What cannot be read, there or here, is noted in `damaged`."""

    visit: Callable[[FoundFile], None]
    damaged: list[str]
    progress: Callable[[str], None] = lambda _: None
    leave_out: Callable[[str, str], None] = lambda _name, _reason: None
    """Is told of each folder and link that is not followed."""
    _bytes: int = 0
    _files: int = 0
    _entries: Counter[Path] = field(default_factory=Counter)

    def through(self, path: Path) -> None:
        """Visit the file `path`, or those in that folder or archive. Links to folders are followed.

        Raises:
            InputError: the path is not there, or there is too much to unpack.
        """
        if not os.path.exists(path):  # noqa: PTH110  it raises no error
            raise InputError(f"{path}: not found; name a file, a folder or an archive")
        if not path.is_dir():
            self._visit_on_disk(path, "")
            return
        walked = os.walk(
            path, onerror=lambda error: self.damaged.append(str(error)), followlinks=True
        )
        for folder, below, names in walked:
            below[:] = [name for name in sorted(below) if self._may_enter(Path(folder, name), path)]
            for file in (Path(folder, name) for name in sorted(names)):
                self._visit_on_disk(file, str(file.relative_to(path)))

    def _may_enter(self, folder: Path, top: Path) -> bool:
        """Return whether to walk through `folder` below `top`; report a folder that is left out."""
        if folder.name.startswith("."):
            if folder.name not in VERSION_CONTROL:
                self.leave_out(f"{folder}/", HIDDEN)
            return False
        if not folder.is_symlink():
            return True
        inner, target = folder.relative_to(top), folder.resolve()
        is_loop = any(target == (top / above).resolve() for above in inner.parents)
        if is_loop or (KERNEL_LINK.search(str(inner)) and target.is_relative_to(top.resolve())):
            return False  # its files are read under their own names
        if top.resolve().is_relative_to(target):
            self.leave_out(f"{folder}/", LINK_UPWARDS)
            return False
        self._entries[target] += 1
        if self._entries[target] > MOST_ENTRIES:
            self.leave_out(f"{folder}/", f"more than {MOST_ENTRIES} links lead there")
            return False
        return True

    @contextmanager
    def unpacked(self, file: FoundFile) -> Iterator[IO[bytes]]:
        """Open `file` for reading, and unpack it if it is packed with gzip, bzip2 or xz."""
        with file.open() as stream:
            if unpack := PACKED.get(Path(file.name).suffix):
                count = partial(self._count_unpacked, file.name)
                yield io.BufferedReader(_Counted(unpack(stream), count))
            else:
                yield stream

    @contextmanager
    def noting_damage(self, name: str) -> Iterator[None]:
        """Note in `damaged` that the block cannot read the file `name`, and go on."""
        try:
            yield
        except (*DAMAGE, zipfile.BadZipFile) as error:
            why = getattr(error, "strerror", None) or str(error).partition("\n")[0].rstrip(":")
            self.damaged.append(f"{name}: cannot be read ({why}); copy it again")

    def _visit_on_disk(self, path: Path, inner: str) -> None:
        """Visit the file or archive at `path`. `inner` is its name within the named folder."""
        with self.noting_damage(str(path)):
            changed_s = path.stat().st_mtime if os.path.exists(path) else 0  # noqa: PTH110
            self._visit_or_unpack(
                FoundFile(str(path), inner, changed_s, lambda: path.open("rb"), path), 1
            )

    def _visit_or_unpack(self, file: FoundFile, depth: int) -> None:
        """Visit `file`, or each of its members if it is an archive. `depth` counts the nesting."""
        if file.is_special or not ARCHIVE.search(file.name):
            self.visit(file)
            return
        if depth > DEEPEST:
            raise InputError(f"{file.name}: is within {DEEPEST} other archives; unpack those first")
        self.progress(f"unpacking {file.name}")
        members = self._zip_members if file.name.lower().endswith(".zip") else self._tar_members
        with _open_seekable(file) as stream:
            for name, at_s, opener in members(file.name, stream):
                inner, changed_s = name.removeprefix("./"), min(at_s or time.time(), time.time())
                member = FoundFile(f"{file.name}/{inner}", inner, max(changed_s, 0), opener)
                with self.noting_damage(member.name):
                    self._visit_or_unpack(member, depth + 1)

    def _zip_members(self, name: str, stream: IO[bytes]) -> Iterator[_Member]:
        """Yield the name, the time 0 and an opener for each file of the zip archive in `stream`."""
        with zipfile.ZipFile(stream) as archive:
            entries = [entry for entry in archive.infolist() if not entry.is_dir()]
            self._count_unpacked(name, sum(entry.file_size for entry in entries), len(entries))
            for entry in entries:
                yield entry.filename, 0, partial(archive.open, entry)

    def _tar_members(self, name: str, stream: IO[bytes]) -> Iterator[_Member]:
        """Yield the name, the time and an opener for each file of the tar archive in `stream`."""
        with tarfile.open(fileobj=stream) as archive:
            while member := archive.next():
                archive.members.clear()  # type: ignore[attr-defined]  # it would keep them all
                self._count_unpacked(name, member.size, 1)
                if member.isfile():
                    opener = cast("Callable[[], IO[bytes]]", partial(archive.extractfile, member))
                    yield member.name, member.mtime, opener
                elif member.issym() or member.islnk():
                    self._note_link(name, member)

    def _note_link(self, archive: str, link: tarfile.TarInfo) -> None:
        """Report the `link` in the tar `archive` as not read.

        One that leads to a folder outside `archive` may be a node's.
        """
        inner = link.name.removeprefix("./")
        leads_out = link.issym() and link.linkname.startswith(("/", "../"))
        if leads_out and inner.count("/") <= 1 and not Path(inner).suffix:
            way_out = "pack it with `tar --dereference`"
            self.damaged.append(f"{archive}/{inner}: is only a link to {link.linkname}; {way_out}")
        elif not KERNEL_LINK.search(inner):
            self.leave_out(f"{archive}/{inner} (link)", LINK_IN_ARCHIVE)

    def _count_unpacked(self, name: str, size: int, files: int = 0) -> None:
        """Add `size` bytes and `files` to the totals of all that was unpacked, here from `name`.

        Raise InputError above the limits.
        """
        self._bytes, self._files = self._bytes + size, self._files + files
        if self._bytes > MOST_BYTES or self._files > MOST_FILES:
            limit = f"{MOST_BYTES >> 30} GiB or {MOST_FILES:,} files"
            raise InputError(f"{name}: over {limit} to unpack; name only the files that you need")


_Member = tuple[str, float, Callable[[], IO[bytes]]]


class _Counted(io.RawIOBase):
    """A stream that reports the size of each read. A packed file does not state its size."""

    def __init__(self, stream: io.BufferedIOBase, count: Callable[[int], None]) -> None:
        self._stream, self._count = stream, count

    def readable(self) -> bool:
        """Return True, as `io.BufferedReader` requires."""
        return True

    def readinto(self, buffer: Any) -> int:
        """Fill `buffer` from the stream, and report and return the number of bytes."""
        self._count(size := self._stream.readinto1(buffer))
        return size


@contextmanager
def _open_seekable(file: FoundFile) -> Iterator[IO[bytes]]:
    """Open `file`, as a temporary copy if it is in an archive.

    Each step back would else unpack the outer archive anew.
    """
    with file.open() as stream:
        if file.path:
            yield stream
            return
        with TemporaryFile() as copy:
            shutil.copyfileobj(stream, copy)
            copy.seek(0)
            yield copy

"""The ways to write a file. Each writes it whole or not at all.

- `Output.write` is for a place that the user names or shares. It replaces only Quorate's own files.
- `edit_text` changes a file of the user's, and keeps everything else about it.
- `write_text` and `write_bytes` are for the inside of a folder that Quorate has made, as a run's.
"""

import fcntl
import os
import re
import shutil
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from quorate.errors import InputError, LabError
lazy from quorate.saved_text import SavedText, with_line_feeds

HEAD_BYTES = 2**16
"""So much of a file is read to tell who has written it. It may be a disk image."""


@dataclass(frozen=True)
class Output:
    """A kind of file that Quorate writes, and how an earlier one is recognized."""

    noun: str
    """As it stands in "is no page of Quorate"."""
    is_earlier_output: Callable[[bytes], object]
    """Is given the first `HEAD_BYTES` of a file. It must know the files of older releases too."""

    @classmethod
    def beginning_with(cls, noun: str, pattern: bytes) -> Self:
        """Return a kind of output that is recognized by the regex `pattern` at its start.

        In `pattern`, a dot matches any byte.
        """
        return cls(noun, re.compile(pattern, re.DOTALL).match)

    def may_replace(self, file: Path) -> bool:
        """Return whether nothing of the user's is lost if `file` is written."""
        if not file.exists() or _is_stream(file):
            return True
        if not file.is_file():
            return False
        with file.open("rb") as stream:
            head = stream.read(HEAD_BYTES)
        return not head or bool(self.is_earlier_output(head))

    def check(self, file: Path) -> None:
        """Refuse a `file` that may not be replaced. Call it before long work.

        Raises:
            InputError: it has other content.
            LabError: it cannot be read.
        """
        with _naming_errors(file):
            if not self.may_replace(file):
                way_out = "move it away, or name another place"
                raise InputError(f"{file}: is no {self.noun}, and is not replaced; {way_out}")

    def write(self, file: Path, content: str | bytes) -> None:
        """Write `content` to `file`, or to where that link leads. A text is written in UTF-8.

        An earlier output keeps its mode, and its owner if this user may give files away.

        Raises:
            InputError: the file has other content.
            LabError: names the file and the reason.
        """
        self.check(file)
        if isinstance(content, str):
            content = content.encode(errors="replace")  # it may quote a file's name that is no text
        with _naming_errors(file):
            if _is_stream(file):
                _append(file, content)
                return
            target = file.resolve()
            with _part_beside(target) as part:
                part.touch(0o600 if target.exists() else 0o666)
                part.write_bytes(content)
                if target.exists():
                    _copy_attributes(target, part)
                part.replace(target)


def edit_text(file: Path, change: Callable[[str], str]) -> None:
    """Replace the text of a user's `file` by `change(text)`, while other calls wait.

    `change` gets and returns a text whose lines end with a line feed; a missing file has an empty
    one. If it raises an error, nothing is written. Unchanged lines keep their bytes, and the file
    keeps its encoding, line ends, mode, owner, and symbolic and hard links.

    Raises:
        InputError: it is no text file, or its encoding lacks a new character.
        LabError: names the file and the reason.
    """
    with _naming_errors(file):
        target = file.resolve()
        if target.exists() and not target.is_file():
            raise InputError(f"{file}: is no regular file; move it away")
        with _locked(target):
            old = target.read_bytes()
            try:
                saved = SavedText.of(old)
                new = saved.encode(change(with_line_feeds(saved.text)))
            except UnicodeError:
                raise InputError(f"{file}: its encoding does not fit; save it as UTF-8") from None
            if new != old and not _replace_with_equal_attributes(target, new):
                _overwrite(target, old, new)


def write_text(file: Path, text: str) -> None:
    """Write `text` in UTF-8, as `write_bytes` does."""
    write_bytes(file, text.encode(errors="replace"))  # it may quote a file's name that is no text


def write_bytes(file: Path, content: bytes) -> None:
    """Write `content` to `file`, in a folder of Quorate's. If that fails, the old content stays.

    Raises:
        LabError: names the file and the reason.
    """
    with _naming_errors(file):
        if _is_stream(file):
            _append(file, content)
            return
        with _part_beside(file) as part:
            part.write_bytes(content)
            part.replace(file)


@contextmanager
def _naming_errors(file: Path) -> Iterator[None]:
    """Turn an OSError in the body into a LabError that says that `file` cannot be written."""
    try:
        yield
    except OSError as error:
        raise LabError(f"{file}: cannot be written ({error.strerror})") from None


@contextmanager
def _part_beside(file: Path) -> Iterator[Path]:
    """Yield a temporary path beside `file` for its next version, and delete what is left there."""
    part = file.with_name(f".quorate-{threading.get_native_id()}.part")
    try:
        part.unlink(missing_ok=True)  # of a killed call
        yield part
    finally:
        with suppress(OSError):
            part.unlink()


def _is_stream(file: Path) -> bool:
    """Return whether `file` is a terminal, a pipe or the like. No file may take its place."""
    is_descriptor = re.fullmatch(r"/dev/(stdout|stderr|fd/\d+)", str(file))
    return bool(is_descriptor) or file.is_char_device() or file.is_fifo()


def _append(stream: Path, content: bytes) -> None:
    """Append `content` to `stream`, such as a terminal or a pipe."""
    with stream.open("ab") as opened:
        opened.write(content)


def _copy_attributes(old: Path, new: Path) -> None:
    """Give `new` the mode and the ACL of `old`, and as much of its ownership as is permitted."""
    status = old.stat()
    with suppress(OSError):
        os.chown(new, -1, status.st_gid)
        os.chown(new, status.st_uid, -1)
    shutil.copystat(old, new)
    os.utime(new)


@contextmanager
def _locked(file: Path) -> Iterator[None]:
    """Hold the lock of `file`. A missing one is made for that, and removed if it stays empty."""
    was_missing = not file.exists()
    while True:
        with file.open("ab") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not _is_open_as(file, lock.fileno()):
                continue  # the last holder has replaced it
            try:
                yield
            finally:
                if was_missing and not file.stat().st_size:
                    file.unlink()
            return


def _is_open_as(file: Path, descriptor: int) -> bool:
    """Return whether the path `file` still names the file that is open as `descriptor`."""
    return file.exists() and os.path.samestat(file.stat(), os.fstat(descriptor))


def _replace_with_equal_attributes(file: Path, content: bytes) -> bool:
    """Replace `file` in one step. Return False if that would cost a hard link or its owner."""
    old = file.stat()
    if old.st_nlink > 1 or not os.access(file.parent, os.W_OK):
        return False
    with _part_beside(file) as part:
        part.touch(0o600)
        with part.open("wb") as stream:
            stream.write(content)
            stream.flush()
            os.fsync(stream.fileno())
        _copy_attributes(file, part)
        new = part.stat()
        if (new.st_uid, new.st_gid) != (old.st_uid, old.st_gid):
            return False
        part.replace(file)
    return True


def _overwrite(file: Path, old: bytes, new: bytes) -> None:
    """Change `file` in place. It grows first, so that a full disk shows before a byte changes."""
    try:
        _append(file, new[len(old) :])
    except OSError:
        os.truncate(file, len(old))
        raise
    if not new.startswith(old):
        with file.open("r+b") as stream:
            stream.write(new)
            stream.truncate()

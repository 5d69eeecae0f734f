"""Sorts the files below some paths: logs, scheduler inputs, configurations, and all others.

What is packed or must be decoded is copied to a scratch folder, under a number.
"""

import io
import re
import time
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from itertools import chain, count, islice
from pathlib import Path
from typing import IO, NamedTuple

from quorate.encoding import UNMARKED, ZEROS_BETWEEN
from quorate.incident.inputs import INPUT
from quorate.incident.read import saved
from quorate.incident.read.formats import LOST, Reader
from quorate.incident.read.times import DATED_S, Calendar
from quorate.site.read.files import LARGEST, Files
from quorate.site.read.walk import PACKED, FoundFile, Walk
from quorate.site.secrets import SECRET

HEAD = 2**19
"""A log has a message within so many bytes."""
CONFIGURATION = re.compile(
    r"(^|/)(cib\.xml(\.live)?|corosync\.conf|drbd\.conf|drbd\.d/[^/]+|etc/hosts)$"
)
CONFIGURED = re.compile(
    r"<cib |<primitive |(?m:^\s*(?:primitive |pcs |totem \{|resource \S+ \{|Resource: ))"
)
"""A configuration under another name."""
ASIDE = re.compile(
    r"(^|/)((analysis|events|description|corosync-blackbox-live)\.txt$|(proc|sys|usr|cores|blackbox)/)"
)
"""Excerpts that a report makes of its logs, and folders without logs."""
OF_CLUSTER = re.compile(
    r"pacemaker|corosync|drbd|qemu|libvirt|kernel|crmd|pengine|lrmd|stonith|sbd|\w\(\S+\)"
)
LOOKS_LOGGED = re.compile(
    rf"(?m)^(?:{LOST.pattern}|.{{0,40}}\d:\d\d.{{0,80}}(?:pacemaker|corosync)[\w-]*(?: *\[|: )"
    r"| *notice: |.{0,9}(?:Result of|\[TOTEM)| *\"?MESSAGE\b).*"
)


class Stored(NamedTuple):
    """A log that can be read more than once."""

    name: str
    path: Path
    changed_s: float


class OtherFile(NamedTuple):
    """A file that gave no line of a log."""

    name: str
    first_line: str = ""
    """Empty if it is no text, or may be a secret as a whole."""
    is_log: bool = False
    """Whether it seems to be a log in an unknown form. Then the line is its first such one."""
    is_configuration: bool = False


class Unpacked:
    """What was found."""

    def __init__(self, scratch: Path, progress: Callable[[str], None]) -> None:
        self.logs: list[Stored] = []
        self.inputs: dict[str, Path] = {}
        """The scheduler's inputs by their names, still packed."""
        self.configuration = Files("the configuration")
        self.others: list[OtherFile] = []
        self.unread: list[str] = []
        """Files that are damaged or of no use in their form, each with the way out."""
        self._copies = (scratch / str(number) for number in count())
        self._walk = Walk(self._visit, self.unread, progress, self._leave_out)
        self._seen: set[Path] = set()
        self._archive = ""

    def add(self, path: Path, *, alone: bool) -> None:
        """Read a file, a folder or an archive. Members of the only archive go without its name.

        Raises:
            InputError: it is not there, or too large.
        """
        self._archive = f"{path}/" if alone and not path.is_dir() else ""
        self._walk.through(path)

    def _leave_out(self, name: str, _reason: str) -> None:
        """List the file `name` among those that are not read."""
        self.others.append(OtherFile(name.removeprefix(self._archive)))

    def _visit(self, file: FoundFile) -> None:
        """Take `file` as an input of the scheduler, a configuration, a log or another file."""
        name = file.name.removeprefix(self._archive)
        plain = file.path if file.path and file.path.is_file() else None
        if file.is_special or ASIDE.search(file.inner):
            self.others.append(OtherFile(name))
        elif plain and plain.resolve() in self._seen:
            return
        elif INPUT.search(name):
            with file.open() as stream:
                self.inputs[name] = plain or self._copy(name, [stream.read(LARGEST)])
        elif CONFIGURATION.search(name):
            with file.open() as stream:
                self.configuration.read(name, stream)
        else:
            with self._walk.unpacked(file) as stream:
                is_packed = Path(name).suffix in PACKED
                self._text(name, _chunks(stream), file.changed_s, None if is_packed else plain)
        if plain and not ASIDE.search(file.inner):
            self._seen.add(plain.resolve())

    def _text(self, name: str, chunks: Iterator[bytes], at_s: float, path: Path | None) -> None:
        """Keep the text in `chunks` as a log, visit its parts if it is a mail, or else list it."""
        head = b""
        with self._walk.noting_damage(name):  # of a file that is cut off, the beginning is of use
            for chunk in islice(chunks, HEAD // 2**15):
                head += chunk
        if saved.parts_of_mail(head):
            mail = head + b"".join(islice(chunks, 4 * LARGEST // 2**15))
            for part, data in saved.parts_of_mail(mail):
                self._visit(FoundFile(f"{name}/{part}", part, at_s, partial(io.BytesIO, data)))
        else:
            if restored := saved.restore_saved_log(head, chunks):
                head, chunks, path = next(restored), restored, None
            is_log = _is_log(name, saved.decode_log(head))
            if is_log and ZEROS_BETWEEN.search(head[: 2**12].decode(errors="replace")):
                self.unread.append(f"{name}: {UNMARKED}")
            elif is_log:
                path = path or self._copy(name, chain([head], chunks))
                self.logs.append(Stored(name, path, at_s))
            elif not any(line.startswith(f"{name}: ") for line in self.unread[-1:]):
                self.others.append(_other(name, head))

    def _copy(self, name: str, chunks: Iterable[bytes]) -> Path:
        """Write `chunks`, the content of the file `name`, to a scratch file and return its path."""
        with (path := next(self._copies)).open("wb") as copy, self._walk.noting_damage(name):
            copy.writelines(chunks)
        return path


def _is_log(name: str, head: str) -> bool:
    """Return whether the file `name`, which begins with `head`, is a log worth reading.

    Many programs log times. Without a host's name, only the lines of a cluster count.
    """
    if not re.search(r"\d[:.]\d\d|\]: |kernel: |drbd.*: |REALTIME", head):
        return False
    lines = [*islice(Reader(name, head, Calendar(time.time())).lines(head), 200)]
    if any(line.node and line.at_s > DATED_S for line in lines):
        return True
    return any(OF_CLUSTER.search(line.program) and " " in line.text for line in lines)


def _other(name: str, head: bytes) -> OtherFile:
    """Describe the file `name`, which was not read as a log, with a sample line from `head`."""
    text = saved.decode_log(head[: 2**16])
    if re.search("[\x01-\x08\x0e-\x1a]", text[:1000]):
        return OtherFile(name)
    if (logged := LOOKS_LOGGED.search(text)) and OF_CLUSTER.search(f"{name} {text}"):
        return OtherFile(name, logged[0].strip(), is_log=True)
    first = text.strip().partition("\n")[0]
    is_secret = " " not in first or re.search(rf"(?i){SECRET}|shadow|netrc", Path(name).name)
    is_configuration = bool(CONFIGURED.search(text))
    return OtherFile(name, "" if is_secret else first, is_configuration=is_configuration)


def _chunks(stream: IO[bytes]) -> Iterator[bytes]:
    """Yield `stream` in chunks that end with a whole line, unless that line is very long."""
    while chunk := stream.read(2**15):
        yield chunk + stream.readline(2**12)

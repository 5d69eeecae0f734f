"""A log of any size. One quick pass notes the times of its blocks; few of them are parsed later."""

import os
import re
from bisect import bisect
from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, lru_cache
from itertools import islice
from typing import NamedTuple

from quorate.incident.line import Line
from quorate.incident.read.formats import MOST_WRAPPED, Reader
from quorate.incident.read.saved import decode_log
from quorate.incident.read.times import Calendar
from quorate.incident.read.unpack import HEAD, Stored
from quorate.site.read.source import Place

BLOCK, SAMPLE = 2**17, 2**14
"""Bytes of a block, and between two lines whose times stand for it. Pasted logs jump in time."""
MOST_SHAPES, PARTS = 20_000, 16
NO_HOST = ("", "localhost", "localhost.localdomain")
RESULT = re.compile(rb"Result of [a-z]+ operation for \S+ on ([\w.-]+):| locally on ([\w.-]+)")
OF_STACK = (b"pacemaker", b"corosync", b"crmd", b"pengine", b"stonith-ng", b"lrmd")
DIGITS = b"0123456789"
ONES = bytes.maketrans(DIGITS, b"1" * 10)
NO_MESSAGE = re.compile("[^m]")
MESSAGE = re.compile(rf"(?:m|xc)c{{0,{MOST_WRAPPED}}}")
"""The marks of the rows of one message. A mailer may wrap it before the name of its program."""


class Block(NamedTuple):
    """Whole lines of a file."""

    offset: int
    line: int
    from_s: float
    until_s: float


class Log:
    """One log file. Its times are those of its own clock."""

    def __init__(self, stored: Stored, calendar: Calendar) -> None:
        self.name, self._path = stored.name, stored.path
        self.size = self._path.stat().st_size
        with self._path.open("rb") as stream:
            head = decode_log(stream.read(2 * HEAD))
            stream.seek(max(0, self.size - SAMPLE))
            tail = decode_log(stream.read()).partition("\n")[2]
        self._reader = Reader(self.name, head, calendar)
        self._mark = lru_cache(MOST_SHAPES)(lambda row: self._reader.mark(decode_log(row)))
        self._names: dict[str, str] = {}
        self.style = self._reader.style(head)
        sample = [*islice(self._reader.lines(head), 100), *self._reader.lines(tail)]
        self.first = sample[0]
        self.dated_s = self._reader.dated_s(f"{head[:SAMPLE]}\n{tail}")
        """The times with a year at its beginning and its end."""
        self.hosts = dict.fromkeys(line.node for line in sample if line.node not in NO_HOST)
        self.own_node = self._own_node()
        self.nodes: set[str] = set()
        self.blocks: list[Block] = []
        self.has_stack = self.has_kernel = False
        self.read = self.lost = 0
        """How many lines were read, and how many seem to be messages but were not understood."""
        self.first_lost: Place | None = None
        self.parsed = 0
        """Bytes that `between` has read."""

    def rename(self, names: dict[str, str]) -> None:
        """Rename the hosts of this log. `names` maps each old name to its new one."""
        self._names |= names
        self.hosts = dict.fromkeys(names.get(host, host) for host in self.hosts)
        self.first = self.first._replace(node=names.get(self.first.node, self.first.node))

    def scan(
        self, words: Iterable[bytes], pattern: re.Pattern[bytes], note: Callable[[Line], bool]
    ) -> None:
        """Index the log's blocks, and call `note` for each line with `words` or `pattern`.

        The lines that it gets are unnumbered. If it has no use for a line, it does not get the
        repetitions of that line.
        """
        offset, number, useless = 0, 1, set[bytes]()
        with self._path.open("rb") as stream:
            while data := stream.read(BLOCK) + stream.readline(BLOCK):
                known = self._sample(data, number)
                rows = data.translate(ONES).split(b"\n")
                distinct = b"\n".join({*rows})  # most words are in no row, and most rows repeat
                found_words = (word for word in words if word.translate(ONES) in distinct)
                positions = [at for word in found_words for at in _positions_of(data, word)]
                positions += (match.start() for match in pattern.finditer(data))
                for begin in sorted({data.rfind(b"\n", 0, at) + 1 for at in positions}):
                    gist = _gist(data, begin)
                    if gist in useless or not (line := self._message_at(data, begin, number)):
                        continue
                    line = line._replace(node=line.node or self._names[""])
                    known.append(line)
                    if not note(line) and gist and len(useless) < MOST_SHAPES:
                        useless.add(gist)
                if times_s := [line.at_s for line in known]:
                    self.blocks.append(Block(offset, number, min(times_s), max(times_s)))
                self.nodes.update(line.node or self._names[""] for line in known)
                self.has_stack = self.has_stack or any(word in data for word in OF_STACK)
                self.has_kernel = self.has_kernel or b" kernel: " in data
                self._count_rows(rows, number)
                offset, number = offset + len(data), number + data.count(b"\n")

    def between(
        self, from_s: float, until_s: float, is_dull: Callable[[Line], bool]
    ) -> Iterator[Line]:
        """Yield the lines from `from_s` to `until_s` for which `is_dull` is false.

        After a dull line, those that differ from it only in their digits are not even parsed.
        """
        node, dull = self._names[""], set[bytes]()
        for block in self.blocks:
            if block.from_s > until_s or block.until_s < from_s:
                continue
            data = self._read(block)
            self.parsed += len(data)
            shapes = data.translate(None, DIGITS).split(b"\n")
            pairs = zip(data.split(b"\n"), shapes, strict=True)
            rest = b"\n".join(b"" if shape in dull else text for text, shape in pairs)
            if len(dull) > MOST_SHAPES:
                dull.clear()
            for line in self._lines(rest, block.line):
                node = line.node or node
                if not from_s <= line.at_s <= until_s:
                    continue
                named = line if line.node else line._replace(node=node)
                if is_dull(named):
                    dull.add(shapes[line.place.line - block.line])
                else:
                    yield named

    @cached_property
    def spread(self) -> list[Line]:
        """A sample of lines from all parts of the log, which shows what is usual.

        A short log gives all.
        """
        with self._path.open("rb") as stream:
            parts = range(0, self.size, max(SAMPLE, self.size // PARTS))
            data = b"".join(os.pread(stream.fileno(), SAMPLE, at) for at in parts)
        return [*self._lines(data)]

    def text(self, number: int) -> str:
        """Return the message that begins in line `number` of the log, for display."""
        if not (before := bisect(self.blocks, number, key=lambda block: block.line)):
            return ""
        block = self.blocks[before - 1]
        skipped = number - block.line
        rows = self._read(block).split(b"\n", skipped + MOST_WRAPPED + 1)[skipped:]
        return self._reader.shown(decode_log(b"\n".join(rows[: MOST_WRAPPED + 1])))

    def _count_rows(self, rows: list[bytes], number: int) -> None:
        """Count the `rows` that were read and lost. Rows that begin alike are looked at once."""
        heads = [row[: row.find(b": ", 0, 300) % 301 + 2] for row in rows]  # up to the program
        marks = "".join(map(self._mark, heads))
        marks = NO_MESSAGE.sub(lambda match: self._mark(rows[match.start()][:300]), marks)
        rest = MESSAGE.sub(lambda match: "m" * len(match[0]), marks) if "c" in marks else marks
        self.read += rest.count("m")
        self.lost += rest.count("x")
        if "x" in rest and not self.first_lost:
            self.first_lost = Place(self.name, number + rest.index("x"))

    def _own_node(self) -> str:
        """Return the node of most operation results in this log, or "".

        Only a log without a host is read far.
        """
        with self._path.open("rb") as stream:
            while data := stream.read(HEAD):
                if commonest := Counter(map(b"".join, RESULT.findall(data))).most_common(1):
                    return commonest[0][0].decode()
                if self.hosts:
                    break
        return ""

    def _read(self, block: Block) -> bytes:
        """Return the bytes of `block`, up to the end of its last line."""
        with self._path.open("rb") as stream:
            stream.seek(block.offset)
            return stream.read(BLOCK) + stream.readline(BLOCK)

    def _sample(self, data: bytes, number: int) -> list[Line]:
        """Return a sample of the lines in the block `data`, to tell which time it covers."""
        if self.size <= BLOCK or self.style == "untimed":
            return [*self._lines(data, number)]
        begins = {
            data.rfind(b"\n", 0, at) + 1 for at in (*range(0, len(data), SAMPLE), len(data) - 1)
        }
        spread = (self._message_at(data, begin, number) for begin in begins)
        return [*islice(self._lines(data[:SAMPLE]), 1), *filter(None, spread)]

    def _message_at(self, data: bytes, begin: int, number: int) -> Line | None:
        """Return the message that includes the row at offset `begin` of `data`, or None.

        In a mail, a message may have several rows.
        """
        end = data.find(b"\n", begin) + 1 or len(data)
        if not data.startswith(data[begin : begin + 6], end):
            end = data.find(b"\n", end + 200) + 1 or len(data)
        for _ in range(MOST_WRAPPED + 1):
            line = next(self._lines(data[begin:end], number), None)
            if line and line.place.line == number:
                return line
            begin = data.rfind(b"\n", 0, max(begin - 1, 0)) + 1
        return None

    def _lines(self, data: bytes, number: int = 1) -> Iterator[Line]:
        """Yield the parsed lines in `data`, with their hosts renamed.

        A line without a host gets none here: it is of the same host as the line before.
        """
        for line in self._reader.lines(decode_log(data), number):
            name = line.node and self._names.get(line.node)
            yield line._replace(node=name) if name else line


def _gist(data: bytes, begin: int) -> bytes:
    """Return the row at `begin` in `data` without time and process id; empty if it may wrap."""
    end = data.find(b"\n", begin)
    if end < 0 or not data.startswith(data[begin : begin + 6], end + 1):
        return b""
    head, _, text = data[begin:end].partition(b": ")
    return head.translate(None, DIGITS) + text.partition(b" | ")[0]


def _positions_of(data: bytes, word: bytes) -> Iterator[int]:
    """Yield each position of `word` in `data`."""
    at = data.find(word)
    while at >= 0:
        yield at
        at = data.find(word, at + 1)

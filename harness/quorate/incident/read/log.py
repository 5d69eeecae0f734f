"""A log of any size. One quick pass notes the times of its blocks; few of them are parsed later."""

import re
from collections.abc import Callable, Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from quorate.incident.line import Line
from quorate.incident.read import formats
from quorate.incident.read.unpack import HEAD, Stored
from quorate.site.read.source import Place

BLOCK, SAMPLE = 2**17, 2**14
"""Bytes of a block, and between two lines whose times stand for it. Pasted logs jump in time."""
MOST_SHAPES = 20_000


class Block(NamedTuple):
    """Whole lines of a file."""

    offset: int
    line: int
    from_s: float
    until_s: float


class Log:
    """Its times are those of its own clock."""

    def __init__(self, stored: Stored, calendar: formats.Calendar) -> None:
        self.name, self._path, self._calendar = stored.name, stored.path, calendar
        with self._path.open("rb") as stream:
            head = stream.read(HEAD)
        self.style = formats.style(head)
        self.first = next(line for line in self._lines(head) if line.node)
        self.blocks: list[Block] = []
        self.nodes = {self.first.node}
        self.has_stack = False

    def scan(self, words: Iterable[bytes], pattern: re.Pattern[bytes]) -> Iterator[Line]:
        """Note the blocks, and yield the lines with a word or the pattern, unnumbered."""
        offset, number = 0, 1
        with self._path.open("rb") as stream:
            while data := stream.read(BLOCK) + stream.readline(BLOCK):
                positions = [at for word in words for at in _find(data, word)]
                positions += (found.start() for found in pattern.finditer(data))
                hits = [*self._at(data, sorted(positions))]
                known = [*islice(self._lines(data[:SAMPLE]), 1), *hits]
                known += self._at(data, (*range(0, len(data), SAMPLE), len(data) - 1))
                if times_s := [line.at_s for line in known]:
                    self.blocks.append(Block(offset, number, min(times_s), max(times_s)))
                self.nodes.update(line.node for line in hits if line.node)
                self.has_stack = self.has_stack or b"pacemaker" in data or b"corosync" in data
                yield from hits
                offset, number = offset + len(data), number + data.count(b"\n")

    def between(
        self, from_s: float, until_s: float, is_dull: Callable[[Line], bool]
    ) -> Iterator[Line]:
        """Yield the lines of a period, but for the dull ones.

        After a dull line, those that differ from it only in their digits are not even parsed.
        """
        node, dull = self.first.node, set[bytes]()
        for block, data in self._read(from_s, until_s):
            shapes = data.translate(None, b"0123456789").split(b"\n")
            pairs = zip(data.split(b"\n"), shapes, strict=True)
            rest = b"\n".join(b"" if shape in dull else text for text, shape in pairs)
            if len(dull) > MOST_SHAPES:
                dull.clear()
            for line in self._lines(rest, block.line):
                node = line.node or node
                if not from_s <= line.at_s <= until_s:
                    continue
                if is_dull(line):
                    dull.add(shapes[line.place.line - block.line])
                else:
                    yield line if line.node else line._replace(node=node)

    def _read(self, from_s: float, until_s: float) -> Iterator[tuple[Block, bytes]]:
        with self._path.open("rb") as stream:
            for block in self.blocks:
                if block.from_s <= until_s and block.until_s >= from_s:
                    stream.seek(block.offset)
                    yield block, stream.read(BLOCK) + stream.readline(BLOCK)

    def _at(self, data: bytes, positions: Iterable[int]) -> Iterator[Line]:
        """Yield the message around each position. In a mail, it may have several lines."""
        for begin in dict.fromkeys(data.rfind(b"\n", 0, at) + 1 for at in positions):
            end = data.find(b"\n", begin) + 1 or len(data)
            if not data.startswith(data[begin : begin + 6], end):
                end = data.find(b"\n", end + 200) + 1 or len(data)
            at = begin
            for _ in range(formats.MOST_WRAPPED + 1):
                line = next(self._lines(data[at:end]), None)
                if line and line.place.line == 1:
                    yield line
                    break
                at = data.rfind(b"\n", 0, max(at - 1, 0)) + 1

    def _lines(self, data: bytes, number: int = 1) -> Iterator[Line]:
        return formats.lines(data, Place(self.name, number), self._calendar)


def _find(data: bytes, word: bytes) -> Iterator[int]:
    at = data.find(word)
    while at >= 0:
        yield at
        at = data.find(word, at + 1)

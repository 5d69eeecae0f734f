"""A log of any size. One quick pass notes the times of its blocks; few of them are parsed later."""

from collections.abc import Iterable, Iterator
from itertools import islice
from typing import NamedTuple

from quorate.incident.line import Line
from quorate.incident.read import formats
from quorate.incident.read.unpack import HEAD, Stored
from quorate.site.read.source import Place

BLOCK, SAMPLE = 2**17, 2**13
"""Bytes of a block, and between two lines whose times stand for it. Pasted logs jump in time."""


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

    def scan(self, words: Iterable[bytes]) -> Iterator[Line]:
        """Note the blocks, and yield the lines with one of the words, without their numbers."""
        offset, number = 0, 1
        with self._path.open("rb") as stream:
            while data := stream.read(BLOCK) + stream.readline(BLOCK):
                hits = [*self._at(data, sorted(at for word in words for at in _find(data, word)))]
                known = [*islice(self._lines(data[:SAMPLE]), 1), *hits]
                known += self._at(data, (*range(0, len(data), SAMPLE), len(data) - 1))
                if times_s := [line.at_s for line in known]:
                    self.blocks.append(Block(offset, number, min(times_s), max(times_s)))
                self.nodes.update(line.node for line in hits if line.node)
                self.has_stack = self.has_stack or b"pacemaker" in data or b"corosync" in data
                yield from hits
                offset, number = offset + len(data), number + data.count(b"\n")

    def between(self, from_s: float, until_s: float) -> Iterator[Line]:
        """Yield the lines of each block that reaches into a period."""
        node = self.first.node
        with self._path.open("rb") as stream:
            for block in self.blocks:
                if block.from_s <= until_s and block.until_s >= from_s:
                    stream.seek(block.offset)
                    data = stream.read(BLOCK) + stream.readline(BLOCK)
                    for line in self._lines(data, block.line):
                        node = line.node or node
                        yield line if line.node else line._replace(node=node)

    def _at(self, data: bytes, positions: Iterable[int]) -> Iterator[Line]:
        """Yield the message around each position. It may have begun some lines before."""
        for begin in dict.fromkeys(data.rfind(b"\n", 0, at) + 1 for at in positions):
            at = begin
            for _ in range(formats.MOST_WRAPPED + 1):
                end = data.find(b"\n", at + 400) + 1 or len(data)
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

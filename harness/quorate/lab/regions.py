"""Compares volumes on qcow2 disks. What both take from the same base is not read."""

import json
from bisect import bisect_right
from collections.abc import Mapping, Sequence
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from quorate.command import run
from quorate.lab.images.disk import SEE_LOG

BLOCK = 2**20
Pieces = dict[int, int | None]
"""By the offset in a volume at which a piece begins: its offset on the disk. Both in bytes. A piece
of a thin volume that was never written has none."""


class Region(NamedTuple):
    """The bytes from `begin` up to the next region."""

    begin: int
    file: str = ""
    """Empty if they are zeros."""
    offset: int = 0


def regions_of(disk: Path) -> list[Region]:
    """Return in which file of its chain each part of a disk lies."""
    how: list[str | Path] = ["-U", "--output=json", "-f", "qcow2", disk]
    chain = json.loads(run(["qemu-img", "info", "--backing-chain", *how], hint=SEE_LOG, logs=False))
    return [
        Region(one["start"], chain[one["depth"]]["filename"], one["offset"])
        if one["data"] and not one["zero"]
        else Region(one["start"])
        for one in json.loads(run(["qemu-img", "map", *how], hint=SEE_LOG, logs=False))
    ]


def of_volume(disk: Sequence[Region], pieces: Mapping[int, int | None], size: int) -> list[Region]:
    """Return the regions of a volume, given those of its disk."""
    found = []
    for begin, end in pairwise([*sorted(one for one in pieces if one < size), size]):
        if (at := pieces[begin]) is None:
            found.append(Region(begin))
        else:
            inside = [_from(disk, at), *disk[_next(disk, at) : _next(disk, at + end - begin - 1)]]
            found += (one._replace(begin=one.begin - at + begin) for one in inside)
    return found


def first_difference(one: Sequence[Region], other: Sequence[Region], *, size: int) -> int | None:
    """Return the offset of the first block of 1 MiB in which two volumes differ, or None."""
    for begin, end in pairwise(sorted({size, *(region.begin for region in (*one, *other))})):
        if _from(one, begin) != _from(other, begin):
            borders: list[int] = [begin, *range(begin - begin % BLOCK + BLOCK, end, BLOCK), end]
            for at, until in pairwise(borders):
                if _read(_from(one, at), until - at) != _read(_from(other, at), until - at):
                    return at - at % BLOCK
    return None


def _next(regions: Sequence[Region], at: int) -> int:
    return bisect_right(regions, at, key=lambda region: region.begin)


def _from(regions: Sequence[Region], at: int) -> Region:
    begin, file, offset = regions[_next(regions, at) - 1]
    return Region(at, file, offset + at - begin) if file else Region(at)


def _read(region: Region, length: int) -> bytes:
    if not region.file:
        return bytes(length)
    with Path(region.file).open("rb") as file:
        file.seek(region.offset)
        return file.read(length).ljust(length, b"\0")

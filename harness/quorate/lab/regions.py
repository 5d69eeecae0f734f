"""Compares volumes on qcow2 disks. What both take from the same base is not read."""

import json
import struct
from bisect import bisect_right
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from operator import ne
from pathlib import Path
from typing import NamedTuple

from quorate.command import run
from quorate.lab.images.disk import SEE_LOG

BLOCK = 2**20
PAGE = 4096
FEW_BYTES = PAGE // 16
"""A page that differs in fewer bytes may have been written again, and been changed in flight."""
SWAP = struct.Struct("<1028xI3054x10s")
"""The first page of a swap area: the number of its last page, and its signature."""
LARGEST_SWAP = 2**37
Pieces = dict[int, int | None]
"""By the offset in a volume at which a piece begins: its offset on the disk. Both in bytes. A piece
of a thin volume that was never written has none."""


class Region(NamedTuple):
    """The bytes from `begin` up to the next region."""

    begin: int
    file: str = ""
    """Empty if they are zeros."""
    offset: int = 0


class Replica(NamedTuple):
    """The regions of one copy of a volume."""

    now: Sequence[Region]
    saved: Sequence[Region]
    """As at the checkpoint."""


def regions_of(disk: Path, *, saved: bool = False) -> list[Region]:
    """Return the regions of the qcow2 `disk`, each with the file of its chain that holds it.

    `saved` leaves out the top file.
    """
    how: list[str | Path] = ["-U", "--output=json", "-f", "qcow2", disk]
    chain = json.loads(run(["qemu-img", "info", "--backing-chain", *how], hint=SEE_LOG, logs=False))
    if saved:
        return regions_of(Path(chain[1]["filename"])) if chain[1:] else [Region(0)]
    return [
        Region(extent["start"], chain[extent["depth"]]["filename"], extent["offset"])
        if extent["data"] and not extent["zero"]
        else Region(extent["start"])
        for extent in json.loads(run(["qemu-img", "map", *how], hint=SEE_LOG, logs=False))
    ]


def regions_of_volume(
    disk: Sequence[Region], pieces: Mapping[int, int | None], size: int
) -> list[Region]:
    """Return the regions of a volume, given those of its disk."""
    regions = []
    beginnings = sorted(begin for begin in pieces if begin < size)
    for begin, end in pairwise([*beginnings, size]):
        if (at := pieces[begin]) is None:
            regions.append(Region(begin))
        else:
            inside = [
                _region_from(disk, at),
                *disk[_index_after(disk, at) : _index_after(disk, at + end - begin - 1)],
            ]
            regions += (part._replace(begin=part.begin - at + begin) for part in inside)
    return regions


def first_difference(first: Sequence[Region], second: Sequence[Region], *, size: int) -> int | None:
    """Return the offset of the first block of 1 MiB in which two volumes differ, or None."""
    return next((at - at % BLOCK for at, _, _ in _differences(first, second, size)), None)


def missed_writes(replicas: Mapping[str, Replica], *, size: int) -> dict[int, str]:
    """Return the offsets of writes that only one of two `replicas` has, with the lacking node.

    These are pages that may have been missed. The node is "" if it is unknown.

    The node is known if it has the page as at the checkpoint. A page that is new on both was either
    missed after an earlier write, or changed in flight. Only in swap does that not matter.
    """
    missed, swap = {}, range(0)
    first, second = replicas.values()
    for begin, *both in _differences(first.now, second.now, size):
        for at in range(begin, begin + len(both[0]), PAGE):
            mine, theirs = (data[at - begin : at - begin + PAGE] for data in both)
            if mine == theirs:
                continue
            pages = zip(replicas.items(), (mine, theirs), strict=True)
            unchanged_on = [
                name
                for (name, replica), page in pages
                if page == _read_range(replica.saved, at, len(page))
            ]
            if len(unchanged_on) == 1 and not _may_be_rewritten(
                replicas[unchanged_on[0]], at, mine, theirs
            ):
                missed[at] = unchanged_on[0]
            elif len(unchanged_on) < 2:
                swap = swap if at in swap else _swap_before(first.now, at, since=swap.stop)
                if at not in swap:
                    missed[at] = ""
    return missed


def _swap_before(volume: Sequence[Region], at: int, *, since: int) -> range:
    """Return the nearest swap area that begins between `since` and `at`, at a whole MiB.

    If none reaches `at`, return an empty range there, so that the next search ends at it.
    """
    for begin in range(at - at % BLOCK, max(since - 1, at - LARGEST_SWAP), -BLOCK):
        last_page, signature = SWAP.unpack(_read_range(volume, begin, PAGE))
        if signature == b"SWAPSPACE2" and at < begin + (last_page + 1) * PAGE:
            return range(begin, begin + (last_page + 1) * PAGE)
    return range(at, at)


def _may_be_rewritten(unchanged: Replica, at: int, page: bytes, other: bytes) -> bool:
    """Return whether `page` may have been written again with its old content, as zeros in swap."""
    is_written_near = _region_from(unchanged.now, at) != _region_from(unchanged.saved, at)
    return is_written_near and sum(map(ne, page, other, strict=False)) < FEW_BYTES


def _differences(
    first: Sequence[Region], second: Sequence[Region], size: int
) -> Iterator[tuple[int, bytes, bytes]]:
    """Yield the offset and both contents of each piece that differs. A piece has at most 1 MiB."""
    for begin, end in pairwise(sorted({size, *(region.begin for region in (*first, *second))})):
        if _region_from(first, begin) != _region_from(second, begin):
            borders: list[int] = [begin, *range(begin - begin % BLOCK + BLOCK, end, BLOCK), end]
            for at, until in pairwise(borders):
                mine, theirs = (
                    _read(_region_from(volume, at), until - at) for volume in (first, second)
                )
                if mine != theirs:
                    yield at, mine, theirs


def _read_range(regions: Sequence[Region], at: int, length: int) -> bytes:
    """Return `length` bytes from the offset `at` of the volume that consists of `regions`."""
    inside = regions[_index_after(regions, at) : _index_after(regions, at + length - 1)]
    borders = pairwise([at, *(region.begin for region in inside), at + length])
    return b"".join(_read(_region_from(regions, begin), end - begin) for begin, end in borders)


def _index_after(regions: Sequence[Region], at: int) -> int:
    """Return the index of the first of `regions` that begins after the offset `at`."""
    return bisect_right(regions, at, key=lambda region: region.begin)


def _region_from(regions: Sequence[Region], at: int) -> Region:
    """Return the part of a region that begins at the offset `at`."""
    begin, file, offset = regions[_index_after(regions, at) - 1]
    return Region(at, file, offset + at - begin) if file else Region(at)


def _read(region: Region, length: int) -> bytes:
    """Return the first `length` bytes of `region`. Where no file has them, they are zeros."""
    if not region.file:
        return bytes(length)
    with Path(region.file).open("rb") as file:
        file.seek(region.offset)
        return file.read(length).ljust(length, b"\0")

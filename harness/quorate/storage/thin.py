"""Thin volumes of LVM: where their blocks lie in the pool. See thin_dump(8)."""

import re
from collections.abc import Iterator

from lxml import etree

POOL = "thin_pool"
"""The logical volume that has the space of all thin ones on a node of the lab."""
SECTOR = 512
DUMP = f"""pool=$(echo /dev/mapper/*-{POOL}-tpool)
dmsetup status $pool | grep -Eq ' [0-9]+/[0-9]+ - ' || dmsetup message $pool 0 release_metadata_snap
dmsetup message $pool 0 reserve_metadata_snap || exit
thin_dump --metadata-snap ${{pool%-tpool}}_tmeta; code=$?
dmsetup message $pool 0 release_metadata_snap; exit $code"""
"""The metadata of an active pool can be read only from a snapshot. Its status has `-` for none."""


def extents(dump: str, device_id: str) -> Iterator[tuple[int, int, int]]:
    """Yield each run of blocks of `device_id`: its offset there and in the pool, and its length.

    All are in bytes. What lies between them reads as zeros.
    """
    pool = etree.fromstring(re.sub(r"^[^<]*", "", dump).encode())
    block = int(pool.get("data_block_size", "")) * SECTOR
    shared = {definition.get("name"): definition for definition in pool.iterfind("def")}
    for entry in pool.iterfind(f"device[@dev_id='{device_id}']/*"):
        for run in shared[entry.get("name")] if entry.tag == "ref" else [entry]:
            origin, data = (
                int(run.get(f"{side}_begin", run.get(f"{side}_block", "")))
                for side in ("origin", "data")
            )
            yield origin * block, data * block, int(run.get("length", 1)) * block

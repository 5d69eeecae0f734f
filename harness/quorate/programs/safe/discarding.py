"""The check before a replica gives up its data."""

from __future__ import annotations

import os
import re
import struct
from collections.abc import Iterator
from pathlib import Path
from shlex import quote
from shutil import disk_usage

from quorate.programs.safe.members import Members
from quorate.programs.safe.shell import Unanswered, here, is_here


def generations(nodes: Members, name: str, node: str, peer: str) -> dict[str, list[int]]:
    """Return the UUIDs of each volume of DRBD `name` on `node`, the current one first.

    `peer` is a node id of DRBD 9. The last bit of a UUID is the role, and is dropped.
    """
    replica, by_volume = nodes.replicas(node)[name], {}
    for volume in replica.of("device"):
        which = f"{quote(name)} {peer} {volume['volume']}" if replica.is_drbd_9 else volume["minor"]
        uuids = re.findall(r"\b[0-9A-F]{16}\b", nodes.run(f"drbdsetup get-gi {which}", node))
        if not uuids:
            raise Unanswered(f"`drbdsetup get-gi {which}` on {node} prints no UUID")
        by_volume[volume["volume"]] = [int(uuid, 16) >> 1 for uuid in uuids]
    return by_volume


def kinship(nodes: Members, name: str, other: str) -> set[str]:
    """Return how this node's volumes of DRBD `name` relate to those on the node `other`.

    Each is "newer", "not newer", "split" or "unrelated".
    """

    def node_id(node: str) -> str:
        """Return the `node-id` of `node` in DRBD 9; "" in DRBD 8.4."""
        return "".join(re.findall(r"(?m)^\s*node-id\s+(\d+);", nodes.drbd_settings(name, node)))

    ours = generations(nodes, name, here(), node_id(other))
    theirs = generations(nodes, name, other, node_id(here()))
    relations = set()
    for volume in ours.keys() & theirs.keys():
        our_uuids, their_uuids = ours[volume], theirs[volume]
        if our_uuids[0] in their_uuids:
            relations.add("not newer")
        elif their_uuids[0] in our_uuids:
            relations.add("newer")
        elif (set(our_uuids) & set(their_uuids)) - {0}:
            relations.add("split")
        else:
            relations.add("unrelated")
    return relations or {"unrelated"}  # they have no volume in common


def copy_problems(nodes: Members, name: str, file: str, *, is_saved: bool) -> Iterator[str]:
    """Yield why `file` cannot take a copy of DRBD `name`; with `is_saved`, why it is no copy."""
    if (count := len(nodes.replicas(here())[name].of("device"))) > 1:
        yield f"DRBD {name} has {count} volumes; this step copies a resource with one"
        return
    size = int(nodes.run(f'blockdev --getsize64 "$(drbdadm sh-ll-dev {quote(name)})"'))
    path = Path(file)
    if is_saved:
        if not path.is_file() or path.stat().st_size != size or not is_copy(nodes, name, path):
            yield f"{file} is no copy of DRBD {name} as it is on this node; save the replica first"
    elif path.exists():
        yield f"{file} exists; choose a new file"
    elif not path.parent.is_dir() or disk_usage(path.parent).free < size:
        yield f"{path.parent} has no room for {size // 2**20} MiB"


def has_same_data(disk: str, copy: Path, size: int) -> bool:
    """Return whether the first `size` bytes of `disk` equal those of the file `copy`."""
    try:
        with Path(disk).open("rb") as ours, copy.open("rb") as saved:
            # DRBD writes past the disk's cache, which may still have what an earlier call has read.
            os.posix_fadvise(ours.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
            parts = (min(2**20, size - done) for done in range(0, size, 2**20))
            return all(ours.read(part) == saved.read(part) for part in parts)
    except OSError as error:
        raise Unanswered(f"{error.filename} cannot be compared: {error.strerror}") from None


def is_copy(nodes: Members, name: str, path: Path) -> bool:
    """Return whether the file `path` has all data of this node's replica of DRBD `name`.

    The UUID alone proves nothing: DRBD 8.4 keeps it when a parted replica is promoted again.

    Internal metadata may change without a write. It ends with a block of 4 KiB, which has the
    current UUID at byte 8, and the sectors of all metadata at byte 64.
    """
    disk = nodes.run(f"drbdadm sh-ll-dev {quote(name)}").strip()
    size = path.stat().st_size
    if re.search(r"meta-disk\s+internal;", nodes.drbd_settings(name, here())):
        peer = min(nodes.replicas(here())[name].peers())
        size = size // 4096 * 4096
        [uuids] = generations(nodes, name, here(), peer).values()
        with path.open("rb") as copy:
            copy.seek(size - 4096)
            uuid, sectors = struct.unpack(">8xQ48xI", copy.read(68))
        if uuid >> 1 != uuids[0]:
            return False
        size -= 512 * sectors
    return has_same_data(disk, path, size)


def may_discard(nodes: Members, name: str) -> Iterator[str]:
    """Yield why this node must not discard its replica of DRBD `name`.

    The replica must be unused, and have a split brain. DRBD 9 would discard it without one too.
    """
    holders = {node: holder for node, holder in nodes.holders(name).items() if holder.has_disk}
    others = [node for node in holders if not is_here(node)]
    if not others or len(others) == len(holders):
        yield f"DRBD {name} is not up both here and on another node"
        return
    replica = nodes.replicas(here())[name]
    if replica.is_primary:
        yield f"DRBD {name} is Primary here, so it is in use"
    if replica.peers("connection", "Connected") - replica.peers("peer-client", "yes"):
        yield f"DRBD {name} is connected to a replica, so it has no split brain with that one"
        return
    kinships = {other: kinship(nodes, name, other) for other in others}
    for other, kinds in kinships.items():
        if "newer" in kinds and "split" not in kinds:
            yield f"DRBD {name} has newer data here than on {other}, and no split brain"
        elif "unrelated" in kinds:
            yield f"DRBD {name} has no history in common with {other}"
    if all(kinds == {"not newer"} for kinds in kinships.values()):
        yield f"DRBD {name} has no split brain; repair the link, and run `drbdadm adjust {name}`"

"""A disk that both data nodes see. Each volume is a GPT partition with the volume's name.

There is one copy, and nothing is promoted: only fencing keeps a second node from writing.
"""

from collections.abc import Mapping

from quorate.plan.elements import Volume
from quorate.record.status import Replica
from quorate.storage.kind import Storage

NAME = "shared-disk"
DISK = "/dev/disk/by-id/virtio-shared"
"""On a node of the lab."""
SBD_DEVICE = f"{DISK}-part1"
VOLUMES = "/dev/disk/by-partlabel"
SURVEY = f"""
[ ! -S /run/libvirt/libvirt-sock ] ||
for link in {VOLUMES}/*; do [ ! -b "$link" ] || echo "{NAME} ${{link##*/}}"; done"""
"""Prints the volumes that a node can give to a guest. An arbitrator has the disk only for SBD."""
ATTACHED = Replica(role="Shared", disk="Attached", connection="Connected")


def device_of(volume: Volume) -> str:
    """Return the block device of a volume. It is the same on each node."""
    return f"{VOLUMES}/{volume.name}"


def read_volumes(text: str, volumes: Mapping[str, Volume]) -> dict[str, Replica]:
    """Return each of `volumes` that the survey's `text` lists, as attached.

    A volume that the node has lost is left out.
    """
    seen = text.splitlines()
    return {name: ATTACHED for name, volume in volumes.items() if volume.name in seen}


STORAGE = Storage(NAME, device_of=device_of, survey=SURVEY, read_survey=read_volumes)

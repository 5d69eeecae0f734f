"""What `drbdsetup events2` prints, for DRBD 8.4 and 9. See drbdsetup(8)."""

from __future__ import annotations

import re
from typing import NamedTuple

EVENT = re.compile(
    r"(?P<change>exists|create|change|destroy|call|response) (?P<what>[a-z-]+) name:(?P<name>\S+)"
    r"(?P<facts>.*)"
)
"""A line, as `change resource name:web role:Primary`."""
WORKING = {"suspended": "no", "force-io-failures": "no", "quorum": "yes"}
"""With any other value, a replica holds or refuses its writes."""


def facts_of(event: re.Match[str]) -> dict[str, str]:
    """Return the `key:value` pairs of `event`, a matched line of `drbdsetup events2`."""
    return dict(word.partition(":")[::2] for word in event["facts"].split())


class DrbdState(NamedTuple):
    """A DRBD resource on one node. Each line of `drbdsetup events2` has its words and a `kind`."""

    lines: list[dict[str, str]]

    def of(self, kind: str) -> list[dict[str, str]]:
        """Return the resource's lines of `drbdsetup events2` of one `kind`, such as "device"."""
        return [line for line in self.lines if line["kind"] == kind]

    def has(self, kind: str, key: str, value: str) -> bool:
        """Return whether any line of `kind` has `value` for `key`."""
        return any(line.get(key) == value for line in self.of(kind))

    def peers(self, key: str = "kind", value: str = "connection") -> set[str]:
        """Return the ids of the peers that have `value` for `key`; by default, of all peers."""
        lines = self.of("connection") + self.of("peer-device")
        return {line.get("peer-node-id", "0") for line in lines if line.get(key) == value}

    @property
    def is_primary(self) -> bool:
        """Whether the DRBD resource is primary on this node."""
        return self.has("resource", "role", "Primary")

    @property
    def has_disk(self) -> bool:
        """Whether this node is meant to have a disk, and so is no diskless client."""
        return not self.has("device", "client", "yes")

    @property
    def is_up_to_date(self) -> bool:
        """Whether the disks of all volumes on this node are UpToDate."""
        return all(volume.get("disk") == "UpToDate" for volume in self.of("device"))

    @property
    def is_drbd_9(self) -> bool:
        """Whether the lines come from DRBD 9: only that prints the key `client`."""
        return any("client" in volume for volume in self.of("device"))


def replicas_in(answer: str) -> dict[str, DrbdState]:
    """Return the state of each DRBD resource in `answer`, an output of `drbdsetup events2`."""
    replicas: dict[str, DrbdState] = {}
    for event in (match for match in EVENT.finditer(answer) if match["change"] == "exists"):
        line = {**facts_of(event), "kind": event["what"]}
        replicas.setdefault(event["name"], DrbdState([])).lines.append(line)
    for replica in replicas.values():
        if not replica.of("connection"):  # DRBD forgets it when its network settings are gone
            replica.lines.append({"kind": "connection", "connection": "StandAlone"})
    return replicas

"""The state of DRBD 8.4 and 9, from `drbdsetup events2`. See drbdsetup(8)."""

from collections import defaultdict
from collections.abc import Iterable, Mapping

from quorate.record.status import Peer, Replica
from quorate.survival.drbd_events import EVENT, WORKING, facts_of

ONLY_PEER = "peer"
"""What DRBD 8.4 calls its peer."""
GOOD = ("UpToDate", "Client")
"""A client of DRBD 9 is meant to have no disk."""
Facts = dict[str, str]
Parts = dict[tuple[str, str, str], Facts]
"""The parts of a resource by their kind, peer and volume."""


def disk_of(facts: Mapping[str, str]) -> str:
    """Return the state of the disk of a device or a peer device."""
    if "yes" in (facts.get("client"), facts.get("peer-client")):
        return "Client"
    return facts.get("disk") or facts.get("peer-disk") or "DUnknown"


def bad_states(facts: Mapping[str, str]) -> list[str]:
    """Return each of `facts` that a healthy replica does not have, as `disk:Failed`."""
    good = {**WORKING, "connection": "Connected", "replication": "Established"}
    if disk_of(facts) not in GOOD:
        good |= dict.fromkeys(("disk", "peer-disk"), "UpToDate")
    return [
        f"{key}:{state}"
        for key, state in facts.items()
        if state == "gone" or state != good.get(key, state)
    ]


def read_resources(text: str) -> dict[str, Replica]:
    """Return a node's replica of each resource after the lines of `drbdsetup events2` in `text`."""
    resources = defaultdict[str, Parts](dict)
    for event in EVENT.finditer(text):
        facts, parts = facts_of(event), resources[event["name"]]
        key = event["what"], facts.get("conn-name", ""), facts.get("volume", "")
        parts[key] = {} if event["change"] == "destroy" else parts.get(key, {}) | facts
    return {
        name: _make_replica(parts)
        for name, parts in resources.items()
        if _parts_of_kind(parts, "resource")
    }


def _make_replica(parts: Parts) -> Replica:
    """Return the replica that `parts` describe, with its worst disk and its worst peer."""
    peers = [_make_peer(parts, name) for name in dict.fromkeys(key[1] for key in parts) if name]
    alone = Peer("", "StandAlone", "DUnknown")
    worst = min(
        peers, key=lambda peer: (peer.disk in GOOD, peer.connection == "Connected"), default=alone
    )
    role, disks = (
        _parts_of_kind(parts, "resource")[0].get("role", "Unknown"),
        _parts_of_kind(parts, "device"),
    )
    local_parts = (*_parts_of_kind(parts, "resource"), *disks)
    held = set()
    for facts in local_parts:
        for key, state in facts.items():
            if state != WORKING.get(key, state):
                held.add(f"{key}:{state}")
    return Replica(
        role, _worst_disk(disks), worst.connection, worst.disk, tuple(peers), " ".join(sorted(held))
    )


def _make_peer(parts: Parts, name: str) -> Peer:
    """Return the state of the peer `name` from the `parts` of a resource.

    As in `drbdadm cstate` of 8.4, the state of a resync takes the place of `Connected`.
    """
    devices = _parts_of_kind(parts, "peer-device", name)
    state = parts.get(("connection", name, ""), {}).get("connection", "StandAlone")
    if state == "Connected":
        replications = (facts.get("replication", "Off") for facts in devices)
        state = next((word for word in replications if word != "Established"), state)
    if (name, state) == (ONLY_PEER, "Connecting"):
        state = "WFConnection"
    return Peer(name, state, _worst_disk(devices))


def _parts_of_kind(parts: Parts, what: str, peer: str = "") -> list[Facts]:
    """Return the facts of each of `parts` of the kind `what`, such as "device", for `peer`."""
    return [facts for key, facts in parts.items() if key[:2] == (what, peer) and facts]


def _worst_disk(devices: Iterable[Facts]) -> str:
    """Return the state of the first disk of `devices` that is not good, or else of the first."""
    return min(map(disk_of, devices), key=lambda state: state in GOOD, default="DUnknown")

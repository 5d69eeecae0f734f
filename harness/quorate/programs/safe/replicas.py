"""What a lost node or link does to DRBD's replicas."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from quorate.programs.safe.aftermath import Harm
from quorate.programs.safe.handlers import fencing_policies, handler_harms_after_cut
from quorate.programs.safe.members import Members
from quorate.survival.drbd_quorum import Reach, lack_of_drbd_quorum


def without_replicas(nodes: Members, name: str, gone: Collection[str]) -> Iterator[Harm]:
    """Yield a harm if DRBD `name` is in use, and lacks current data or quorum without `gone`."""
    holders = nodes.holders(name)
    if not any(replica.is_primary for replica in holders.values()):
        return
    left = {node: replica for node, replica in holders.items() if node not in gone}
    current = sum(replica.is_up_to_date for replica in holders.values())
    usable = [
        node
        for node, replica in left.items()
        if replica.is_up_to_date or len(replica.peers("peer-disk", "UpToDate")) > current
    ]
    in_step = [
        node for node in usable if left[node].is_primary or left[node].peers("role", "Primary")
    ]
    if not usable:
        yield Harm("data", name, f"no up-to-date replica of DRBD {name} would be left")
    elif not in_step:
        why = f"{usable[0]} is not connected to the primary, and would go on with old data"
        yield Harm("diverges", name, f"the replicas of DRBD {name} would diverge: {why}")
    elif all(keeps_drbd_quorum(nodes, name, node, gone) is False for node in in_step):
        yield Harm("data", name, f"DRBD {name} would lose its own quorum on {in_step[0]}")


def keeps_drbd_quorum(nodes: Members, name: str, node: str, lost: Collection[str]) -> bool | None:
    """Return whether DRBD `name` on `node` keeps its quorum without `lost`; None if it has none."""
    holders = nodes.holders(name)
    replica = holders[node]
    settings = nodes.drbd_settings(name, node) if replica.is_drbd_9 else ""
    rules = dict(re.findall(r"(?m)^\s*(quorum\S*)\s+(majority|all|\d+);", settings))
    if "quorum" not in rules:
        return None
    clients = replica.peers("peer-client", "yes")
    reached = replica.peers("connection", "Connected")
    disks, all_clients = len(replica.peers() - clients), len(clients)
    lost_disks = [holders[peer].has_disk for peer in lost if peer in holders]
    disks_left = len(reached - clients) - lost_disks.count(True)
    clients_left = len(reached & clients) - lost_disks.count(False)
    if replica.has_disk:  # the replica counts itself too
        disks += 1
        disks_left += 1
    else:
        all_clients += 1
        clients_left += 1
    reach = Reach(disks, disks_left, all_clients, clients_left)
    return not lack_of_drbd_quorum(
        reach, rules["quorum"], rules.get("quorum-minimum-redundancy", "")
    )


def peers_behind(settings: str, addresses: dict[str, str]) -> list[str]:
    """Return the nodes to which all paths in DRBD's `settings` lead through `addresses`."""
    peers = []
    for connection in re.split(r"(?m)^\s*connection {", settings):
        paths = re.findall(
            r"_remote_host\s+(?:{\s*address\s+)?\w+ \[?([^\s\]]+)\]?:\d+;", connection
        )
        if paths and all(address in addresses for address in paths):
            peers.append(addresses[paths[0]])
    return peers


def cut_replica_harms(
    nodes: Members, name: str, node: str, peers: list[str], fenced: list[str]
) -> Iterator[Harm]:
    """Yield the harms to DRBD `name` when `node` loses `peers`, and the nodes `fenced` go."""
    holders = nodes.holders(name)
    diverges = f"the replicas of DRBD {name} can diverge"
    for primary in (node, *peers):
        if primary not in holders:
            continue
        other_side = peers if primary == node else [node]
        lost = [peer for peer in other_side if peer in holders]
        if not holders[primary].is_primary or not any(holders[peer].has_disk for peer in lost):
            continue
        has_quorum = keeps_drbd_quorum(nodes, name, primary, lost)
        policy = fencing_policies(nodes, name, primary)
        if any(holders[peer].is_primary for peer in lost):
            yield Harm("diverges", name, f"{diverges}: the link is between two primaries")
        elif has_quorum is False and primary not in fenced:
            yield Harm("data", name, f"DRBD {name} would lose its own quorum on {primary}")
        elif has_quorum is None and not policy:
            yield Harm("diverges", name, f"{diverges}: it has neither `fencing` nor `quorum`")
        elif has_quorum is None and "resource-only" in policy and primary in fenced:
            why = f"with `fencing resource-only`, {primary} writes until it is fenced"
            yield Harm("diverges", name, f"{diverges}: {why}")
        if policy:
            yield from handler_harms_after_cut(
                nodes, name, primary, [peer for peer in lost if peer not in fenced]
            )

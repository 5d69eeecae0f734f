"""DRBD 9's own quorum. See `quorum` in drbd.conf(5), and calc_quorum() in its module."""

from __future__ import annotations

from typing import NamedTuple


class Reach(NamedTuple):
    """How many hosts of a resource one of them reaches, itself included."""

    disks: int
    disks_left: int
    clients: int
    """The hosts without a disk."""
    clients_left: int


def replicas_needed(rule: str, disks: int) -> int:
    """Return what `quorum` or `quorum-minimum-redundancy` asks for; 0 if it is off."""
    by_word = {"majority": disks // 2 + 1, "all": disks}
    return by_word.get(rule, int(rule[:9]) if rule.isdecimal() else 0)


def lack_of_drbd_quorum(reach: Reach, quorum: str, redundancy: str = "") -> str:
    """Return why a host has no quorum, or "".

    Hosts with a disk vote. If their number is even and one vote is missing, a majority of those
    without a disk breaks the tie.
    """
    if not (needed := replicas_needed(quorum, reach.disks)):
        return ""
    is_tie = reach.disks % 2 == 0 and reach.disks_left == needed - 1
    if is_tie and 2 * reach.clients_left > reach.clients:
        needed = reach.disks_left
    needed = max(needed, replicas_needed(redundancy, reach.disks))
    is_short = reach.disks_left < needed
    return f"{reach.disks_left} of {reach.disks} replicas, and needs {needed}" if is_short else ""

"""Who has quorum when some members are gone, by votequorum(5) and corosync-qdevice(8)."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import NamedTuple

from quorate.survival.corosync_outputs import Tally

TWO_NODE, TIE_BREAKER = "2Node", "AutoTieBreaker"
"""Flags, as `corosync-quorumtool` prints them."""


def tie_breaker_among(ids: Iterable[str], setting: str) -> str:
    """Return the id that wins a tie: the lowest, the highest, or the first member in a list."""
    known = sorted(ids, key=int)
    by_preference = {"": known, "lowest": known, "highest": known[::-1]}.get(
        setting, setting.split()
    )
    return next((node_id for node_id in by_preference if node_id in known), "")


class Votes(NamedTuple):
    """Corosync's votes before a loss."""

    of: Mapping[str, int]
    """The votes of each member, by its id."""
    expected: int
    size: int
    """The number of nodes, with those that are no members now."""
    flags: Collection[str]
    setting: Callable[[str], str]
    """Returns the value of a key such as `quorum.auto_tie_breaker_node`, or ""."""
    device: int = 0
    unbacked: Collection[str] = ()
    """The ids for which the quorum device does not vote."""
    quorum: int = 0
    """What Corosync needs now, if that is known."""

    @classmethod
    def counted(cls, tally: Tally, size: int, setting: Callable[[str], str]) -> Votes:
        """Return the `Votes` for `tally`, the vote count that a running Corosync has printed."""
        rest = tally.device_votes, tally.unbacked, tally.quorum
        return cls(tally.members, tally.expected, size, tally.flags, setting, *rest)

    @property
    def needed(self) -> int:
        """The number of votes that are needed for quorum."""
        is_pair = self.quorum == 1 if self.quorum else self.expected <= 2
        return 1 if TWO_NODE in self.flags and is_pair else max(self.quorum, self.expected // 2 + 1)

    def lack_without(self, gone: Collection[str], step: str = "lose", server: str = "") -> str:
        """Return why the cluster has no quorum without the node ids `gone`, or "" if it has.

        `step` says how they go: `lose`, `stop` or `cut`.

        `server` is the name of the node with qnetd, if that is among those that are gone.
        """
        side = {*self.of} - {*gone}
        has_device = self._gets_device(side, contested=step == "cut")
        lack = self.lack(side, device=has_device and not server, orderly=step == "stop")
        return f"{lack}, because qnetd runs on {server}" if lack and has_device and server else lack

    def lack(self, side: set[str], *, device: bool = False, orderly: bool = False) -> str:
        """Return why the ids in `side` have no quorum on their own, or "" if they have it.

        `device` adds the votes of the quorum device. `orderly` means that the others have stopped.
        """
        total, needed = sum(self.of.get(node_id, 0) for node_id in side), self.needed
        if device and side.difference(self.unbacked):
            total += self.device
        if orderly and "AllowDownscale" in self.flags:
            least = int(self.setting("runtime.votequorum.ev_barrier") or self.expected)
            needed = max(least, len(side), total) // 2 + 1
        if total >= needed:
            return ""
        why = f"{total} of the {needed} votes that are needed"
        is_tie = total == self.expected // 2 and len(self.of) - len(side) < needed
        if is_tie and TIE_BREAKER in self.flags:
            winner = tie_breaker_among(self.of, self.setting("quorum.auto_tie_breaker_node"))
            preferred = f"id {winner}" if winner else "no member"
            return "" if winner in side else f"{why}, and auto_tie_breaker prefers {preferred}"
        return why

    def _gets_device(self, side: set[str], *, contested: bool) -> bool:
        """Return whether the quorum device may vote for the node ids in `side`.

        If `contested`, the other side asks it too.
        """
        if not self.device:
            return False
        is_last_man = self.setting("quorum.device.net.algorithm") == "lms"
        rivals = len({*self.of}.difference(side, self.unbacked)) if contested else 0
        if len(side) < rivals or (not is_last_man and 2 * len(side) < self.size):
            return False
        if len(side) > rivals or self.setting("quorum.device.heuristics.mode") in ("on", "sync"):
            return True
        return tie_breaker_among(self.of, self.setting("quorum.device.net.tie_breaker")) in side

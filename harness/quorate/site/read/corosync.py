"""What a corosync.conf means. The defaults are those of corosync.conf(5) and votequorum(5)."""

import re
from collections.abc import Collection

from quorate.site.read.sections import Directive


class Corosync:
    """The membership of a site."""

    def __init__(self, file: Directive) -> None:
        self.file = file
        self.totem, self.quorum = file["totem"], file["quorum"]
        self.nodes = file["nodelist"].all("node")
        self.device = self.quorum["device"]
        self.two_node = bool(self.quorum["two_node"].number(0))

    @property
    def rings(self) -> int:
        """The number of rings."""
        own = (len(addresses(node)) for node in self.nodes)
        return max(1, len(self.totem.all("interface")), *own)

    @property
    def token_ms(self) -> int:
        """The token in effect. Before Corosync 3.1, the default was 1000."""
        more = max(0, len(self.nodes) - 2) * self.totem["token_coefficient"].number(650)
        return self.totem["token"].number(3000) + more

    @property
    def device_votes(self) -> int:
        """The votes of the quorum device."""
        usual = len(self.nodes) - 1 if self.device["net"]["algorithm"].value == "lms" else 1
        return self.device["votes"].number(usual) if self.device else 0

    @property
    def votes(self) -> int:
        """All votes; 0 if the file does not say."""
        listed = sum(node["quorum_votes"].number(1) for node in self.nodes)
        return listed + self.device_votes if listed else self.quorum["expected_votes"].number(0)

    def is_quorate_without(self, names: Collection[str]) -> bool:
        """Return whether the others have quorum when one node is lost, given its name and id."""
        own = [node for node in self.nodes if {name_of(node), node["nodeid"].value} & {*names}]
        left = self.votes - (own[0]["quorum_votes"].number(1) if own else 1)
        if self.quorum["auto_tie_breaker"].number(0) and 2 * left == self.votes and own:
            ids = sorted(node["nodeid"].number(0) for node in self.nodes)
            chosen = self.quorum["auto_tie_breaker_node"]
            winner = chosen.number(ids[-1] if chosen.value == "highest" else ids[0])
            return own[0]["nodeid"].number(0) != winner
        return 2 * left > self.votes or (self.two_node and self.votes <= 2)


def addresses(node: Directive) -> list[Directive]:
    """Return a node's address on each ring."""
    return [entry for entry in node.entries if re.fullmatch(r"ring\d_addr", entry.name)]


def name_of(node: Directive) -> str:
    """Return a node's name, or else its first address."""
    return node["name"].value or node["ring0_addr"].value

"""What a corosync.conf means. The defaults are those of corosync.conf(5) and votequorum(5)."""

import re

from quorate.plan.corosync import CONSENSUS
from quorate.site.read.sections import Directive
from quorate.survival.votes import tie_breaker_among


class Corosync:
    """The settings of one corosync.conf, with Corosync's defaults."""

    def __init__(self, file: Directive) -> None:
        self.file = file
        self.totem, self.quorum = file["totem"], file["quorum"]
        self.nodes = file["nodelist"].all("node")
        self.device = self.quorum["device"]
        self.two_node = bool(self.quorum["two_node"].number(0))

    @property
    def rings(self) -> int:
        """The number of rings."""
        address_counts = (len(addresses(node)) for node in self.nodes)
        return max(1, len(self.totem.all("interface")), *address_counts)

    @property
    def token_ms(self) -> int:
        """The token in effect. Before Corosync 3.1, the default was 1000."""
        more = max(0, len(self.nodes) - 2) * self.totem["token_coefficient"].number(650)
        return self.totem["token"].number(3000) + more

    @property
    def consensus_ms(self) -> float:
        """The consensus timeout in effect."""
        return self.totem["consensus"].number(0) or CONSENSUS * self.token_ms

    @property
    def device_votes(self) -> int:
        """The votes of the quorum device."""
        default = len(self.nodes) - 1 if self.device["net"]["algorithm"].value == "lms" else 1
        return self.device["votes"].number(default) if self.device else 0

    @property
    def votes(self) -> int:
        """The sum of the votes of all nodes and the quorum device; 0 if the file does not say."""
        listed = sum(node["quorum_votes"].number(1) for node in self.nodes)
        return listed + self.device_votes if listed else self.quorum["expected_votes"].number(0)

    @property
    def tie_breaker(self) -> int | None:
        """With `auto_tie_breaker`, the id of the node whose half has quorum."""
        ids = [str(node["nodeid"].number(0)) for node in self.nodes]
        if not (ids and self.quorum["auto_tie_breaker"].number(0)):
            return None
        return int(tie_breaker_among(ids, self.quorum["auto_tie_breaker_node"].value) or -1)


def addresses(node: Directive) -> list[Directive]:
    """Return the `ringN_addr` entries of the section `node`."""
    return [entry for entry in node.entries if re.fullmatch(r"ring\d_addr", entry.name)]


def name_of(node: Directive) -> str:
    """Return the name in the section `node`, or else its first address."""
    return node["name"].value or node["ring0_addr"].value

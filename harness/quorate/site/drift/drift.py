"""One difference. A rule reports it, and the forecast says when it shows."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from typing import Literal

from quorate.site.read.source import Place
from quorate.site.remedy import Names


@dataclass(frozen=True)
class Drift:
    """Something on a node that is not as it should be."""

    place: Place
    node: str
    text: str
    names: Names = field(default_factory=dict)
    """The values for the words in capitals of the remedy, beside NODE."""
    at_boot: str = ""
    """What follows when this node boots."""
    caveat: str = ""
    """What follows when `resource` moves, or without one, when another node is lost."""
    resource: str = ""
    on_arrival: bool = False
    """Whether it matters only if the resource moves to this node."""
    fails: Literal["no", "maybe", "yes"] = "no"
    """Whether the caveat leaves clients without their service."""
    owner: str = ""
    """The resource, or the DRBD resource, that the text names."""
    part: str = ""
    """What differs: an option, a path, a unit."""
    state: str = ""
    """How it differs, if that can be in several ways."""
    value: float | None = None
    """By how much it differs."""

    def shows(self, lost: str, moves: Mapping[str, Collection[str]]) -> bool:
        """Return whether this drift affects the failover after the loss of the node `lost`.

        `moves` has the new nodes of each resource that then moves.
        """
        if not self.resource:
            return lost not in ("", self.node)
        return self.resource in moves and (self.node in moves[self.resource] or not self.on_arrival)

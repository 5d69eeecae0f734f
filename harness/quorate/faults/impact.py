"""What a fault must cause. `Effects` has what it may cause."""

from dataclasses import dataclass
from typing import Literal


@dataclass(frozen=True)
class Impact:
    """What a sound cluster does about a fault of some nodes.

    Example:
        IMPACT = Impact("power_cut", member="fenced", guests="leave")
    """

    limits: str = ""
    """Its class in the objectives. Without one, all guests must be unaffected."""
    member: Literal["stays", "leaves", "fenced", "may be fenced", "one is fenced"] = "stays"
    """What becomes of the nodes."""
    guests: Literal["stay", "wait", "leave", "may leave"] = "stay"
    """What becomes of their guests. With "wait", those with a replica there are hit as well."""
    outdates: bool = False
    """Whether a replica falls behind, so that its guest cannot fail over until the revert."""
    nodes: tuple[str, ...] = ()
    """By default the victims."""
    only: tuple[str, ...] = ()
    """The guests that it is about; by default the fault's `guest`, or else all."""
    destination: str = ""
    """Where the guests must go, if the fault says that."""


HARMLESS = Impact()
NODE_LOST = Impact("power_cut", member="fenced", guests="leave")
NODE_LEAVES = Impact("planned_move", member="leaves", guests="leave")
GUESTS_MOVE = Impact("planned_move", guests="leave")
LAN_LOST = Impact("lan_loss", guests="leave")

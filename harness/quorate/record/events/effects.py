"""What a fault can cause. The fault states it, and the judge excuses nothing else."""

from typing import Literal

from quorate.record.events.base import Part


class Effects(Part):
    """What a fault can do to its victims, within its `may_be_fenced` and `disturbs_guests`."""

    guest: str | None = None
    """The only guest that it disturbs; None for all on its victims."""
    stops_guests: bool = True
    """Whether a guest that it disturbs may also stop."""
    leave: tuple[str, ...] = ()
    """The nodes that Corosync may drop."""
    fencing: Literal["none", "by the cluster", "by hand"] = "by the cluster"
    """Who may ask for the fencing of a node of `may_be_fenced`."""
    power: Literal["kept", "may be cut", "cut", "shut down"] = "kept"
    """What the fault itself does to the power of its victims."""
    lingers: bool = True
    """Whether a node that stayed a member under it may still be lost after the lift."""

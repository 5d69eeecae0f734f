"""Which nodes answer, and what of the cluster runs on each. It also works without Pacemaker."""

from collections.abc import Iterable, Mapping
from datetime import timedelta
from typing import NamedTuple

from quorate.cluster.snapshot import VIEW, parse_pacemaker
from quorate.plan.elements import Node
from quorate.record.status import Pacemaker
from quorate.target.shell import Unreachable
from quorate.target.target import Shell

UNITS = ("corosync", "corosync-qdevice", "corosync-notifyd", "pacemaker", "pcsd")
"""They may run without being enabled at boot. Corosync's unit starts that of SBD."""
QUERY = f"""cat /proc/sys/kernel/random/boot_id
echo $(systemctl is-active {" ".join(UNITS)})
timeout 15 {VIEW}"""
DEADLINE = timedelta(seconds=30)


class Presence(NamedTuple):
    """A node's boot id, its active cluster units, and its view of Pacemaker."""

    boot: str
    units: tuple[str, ...]
    """Those that are active."""
    view: Pacemaker

    @property
    def start(self) -> str:
        """The command that starts the node's active units again."""
        return f"systemctl --no-block start {' '.join(self.units)}"


Present = Mapping[str, Presence]
"""The nodes that answer."""


def look(shell: Shell, nodes: Iterable[Node]) -> Present:
    """Return boot id, active units and Pacemaker's view of each of `nodes` that answers."""

    def ask(node: Node) -> Presence | None:
        """Return the presence of `node`, or None if it is silent."""
        try:
            boot, states, view = shell.run(node, QUERY, deadline=DEADLINE).stdout.split("\n", 2)
        except Unreachable:
            return None
        pairs = zip(UNITS, states.split(), strict=False)
        active = tuple(unit for unit, state in pairs if state == "active")
        return Presence(boot, active, parse_pacemaker(view))

    return {name: answer for name, answer in shell.each(nodes, ask).items() if answer}


def best_view(present: Present) -> Pacemaker:
    """Return the view of a node with quorum, or else of one with a DC."""
    views = (node.view for node in present.values() if node.view.dc)
    return max(views, key=lambda view: view.quorate, default=Pacemaker())


def lost(before: Present, now: Present) -> list[str]:
    """Return the nodes of `before` that are `now` silent, or have booted in between."""
    return [name for name in before if name not in now or now[name].boot != before[name].boot]

"""The node attributes that a node lacks for a while after its return.

DRBD's agent sets a promotion score at its next monitor after a resync, and the attribute of ping is
dampened. Until then, no VM can fail over to that node.
"""

from __future__ import annotations

from collections.abc import Iterator

from quorate.programs.safe.layout import Layout
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import PROMOTED, placement
from quorate.survival.fence_setup import is_false

DRBD = ("ocf", "linbit", "drbd")
PING = ("ocf", "pacemaker", "ping")


def unset_attributes(nodes: Members) -> Iterator[str]:
    """Yield each attribute of DRBD or ping that a failover needs, and that is not set yet."""
    layout, runs = Layout(nodes.cib), placement(nodes.status)
    for name in sorted(runs.keys() & layout.resources.keys()):
        settings = layout.settings(name, "instance_attributes")
        if layout.agent(name) == PING:
            attribute = settings.get("name", "pingd")
            for node in _nodes_behind(nodes, attribute, runs[name]):
                yield f"{name} has not set {attribute} on {node} yet"
        elif layout.agent(name) == DRBD:
            secondaries = [node for node in runs[name] if node not in runs.get(name + PROMOTED, ())]
            behind = _nodes_behind(nodes, f"master-{name}", runs[name])
            keeps_score = is_false(settings.get("remove_master_score_if_peer_primary", "false"))
            # One secondary with a score is enough: a tiebreaker never gets one.
            if keeps_score and behind and behind == secondaries:
                yield f"{name} has no promotion score on {' or '.join(behind)} yet"


def _nodes_behind(nodes: Members, attribute: str, among: list[str]) -> list[str]:
    """Return the nodes of `among` that lack `attribute`, if another of them has it."""
    path = f"node_attributes/node/attribute[@name='{attribute}']/.."
    having = {node.get("name") for node in nodes.status.iterfind(path)}
    return [] if having.isdisjoint(among) else [node for node in among if node not in having]

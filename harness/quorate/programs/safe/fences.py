"""The fence devices and levels of the running cluster."""

from __future__ import annotations

import re
from functools import partial
from xml.etree.ElementTree import Element

from quorate.programs.safe.hindrances import INFINITY, number
from quorate.programs.safe.layout import Layout
from quorate.programs.safe.members import Members
from quorate.programs.safe.outputs import pairs, plain_id
from quorate.survival.fence_setup import FenceSetup, is_false, matches_pattern

SBD_FILES = "cat /etc/sysconfig/sbd /etc/default/sbd 2>/dev/null || true"


class FenceDevice:
    """A primitive of the class stonith, with what it inherits."""

    def __init__(self, layout: Layout, name: str) -> None:
        self.id, self.type = name, layout.agent(name)[2]
        self._parameters = layout.settings(name, "instance_attributes")
        role = layout.settings(name, "meta_attributes").get("target-role", "")
        self.is_stopped = role.lower() == "stopped"

    def param(self, name: str) -> str:
        """Return the device's parameter `name`, or ""."""
        return self._parameters.get(name, "")


def sbd_setting(nodes: Members, name: str, node: str | None = None) -> str:
    """Return the value of `name` in SBD's file on `node`, or "". Its last line counts."""
    values = re.findall(rf"(?m)^\s*(?:export +)?{name}=(.*)", nodes.run(SBD_FILES, node))
    return values[-1].strip("\"' ") if values else ""


def fence_setup(nodes: Members) -> FenceSetup[FenceDevice]:
    """Return the running cluster's fence devices, levels, bans and options."""
    layout = Layout(nodes.cib)
    primitives = [name for name, element in layout.resources.items() if element.tag == "primitive"]
    devices = [
        FenceDevice(layout, name) for name in primitives if layout.agent(name)[0] == "stonith"
    ]
    entries = {node: nodes.corosync_node(node_id) for node, node_id in nodes.ids.items()}

    def sbd_options(node: str) -> str:
        """Return SBD_OPTS of `node`; "" if it is offline."""
        return sbd_setting(nodes, "SBD_OPTS", node) if node in nodes.online else ""

    return FenceSetup(
        nodes=[*nodes.ids],
        configured=devices,
        levels=nodes.cib.findall("configuration/fencing-topology/*"),
        option=nodes.stated,
        ban=partial(_ban_of_device, nodes, layout),
        attributes={
            node: pairs(nodes.status, f"node_attributes/node[@name='{node}']/attribute")
            for node in nodes.ids
        },
        addresses={
            node: [value for key, value in entry.items() if key.startswith("ring")]
            for node, entry in entries.items()
        },
        sbd_options=sbd_options,
    )


def _ban_of_device(nodes: Members, layout: Layout, device: str, node: str) -> str:
    """Return what keeps `node` from using the fence `device`, such as a constraint; or "".

    A node uses a device if it may run it, also in standby. crm_mon has evaluated the rules.
    """
    running = nodes.status.iterfind(f"resources//resource/node[@name='{node}']/..")
    if any(plain_id(element) == device and element.get("failed") != "true" for element in running):
        return ""
    ids = layout.around(device)
    bans = [
        ban
        for ban in nodes.status.iterfind(f"bans/ban[@node='{node}']")
        if ban.get("resource") in ids
    ]
    locations = nodes.cib.iterfind("configuration/constraints/rsc_location")
    scores = [score for location in locations if (score := _score_on(location, ids, node))]
    if bans and not _outweighs(scores, [number(ban.get("weight", "0")) for ban in bans]):
        return bans[0].get("id", "a constraint")
    if nodes.status.find(f"failures/*[@op_key='{device}_start_0'][@node='{node}']") is not None:
        return "a failed start"
    is_opt_in = is_false(nodes.stated("symmetric-cluster"))
    return "symmetric-cluster=false" if is_opt_in and not scores and not bans else ""


def _score_on(constraint: Element, ids: list[str], node: str) -> str:
    """Return the score by which a constraint allows one of some resources on a node, or "".

    crm_mon lists no rule that allows, so any such rule counts as a score of 0.
    """
    pattern = constraint.get("rsc-pattern", "")
    named_ids = {
        constraint.get("rsc"),
        *(member.get("id") for member in constraint.iter("resource_ref")),
    }
    if named_ids.isdisjoint(ids) and not (pattern and matches_pattern(pattern, ids[0])):
        return ""
    if constraint.get("node", "").lower() == node.lower():
        score = constraint.get("score", "0")
        return "" if score.startswith("-") else score
    rules = constraint.iterfind("rule")
    return "0" if any(not rule.get("score", "0").startswith("-") for rule in rules) else ""


def _outweighs(scores: list[str], bans: list[int]) -> bool:
    """Return whether the allowing `scores` make up for the `bans`, of which none is infinite."""
    return min(bans) > -INFINITY and sum(map(number, scores)) + sum(bans) >= 0

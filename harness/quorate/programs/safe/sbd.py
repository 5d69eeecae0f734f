"""Whether SBD on a node would obey its fencing, and no other node's."""

from __future__ import annotations

import re
from collections.abc import Iterator

from quorate.programs.safe.fences import fence_setup
from quorate.programs.safe.members import Members
from quorate.survival.fence_device import plug
from quorate.survival.sbd_name import RUNNING_NAMES, wrong_sbd_name

PROCESSES = "ps -ww -eo args"


def sbd_slots(nodes: Members, node: str) -> set[tuple[str, str]]:
    """Return the number of each slot that a node watches, with the UUID of its disk."""
    return {*re.findall(r"sbd: watcher: .* slot: (\d+) - uuid: (\S+)", nodes.run(PROCESSES, node))}


def sbd_problems(nodes: Members, node: str, absent: str) -> Iterator[str]:
    """Yield why SBD on `node` would ignore its own fencing, or obey that of another node.

    fence_sbd succeeds once it has written, even if its target does not read that slot.
    """
    agents = {resource.get("resource_agent") for resource in nodes.status.iter("resource")}
    has_watchdog = nodes.stated("have-watchdog") == "true"
    if not (has_watchdog or agents & {"stonith:fence_sbd", "stonith:external/sbd"}):
        return
    setup = fence_setup(nodes)
    devices = [
        device for device in setup.devices if "sbd" in device.type and setup.accepts(device, node)
    ]
    if devices and "sbd: watcher: /" not in nodes.run(PROCESSES, node):
        yield "SBD watches no disk, so the node would ignore its fencing; see /etc/default/sbd"
    plugs = [name for device in devices if (name := plug(device, node))]
    if wrong := wrong_sbd_name(node, setup.sbd_options(node), plugs):
        yield f"{wrong}, so the node would ignore its fencing; correct SBD_OPTS in /etc/default/sbd"
    elif devices and (wrong := wrong_sbd_name(node, nodes.run(RUNNING_NAMES, node), plugs)):
        yield f"{wrong}, which it had at its start; take {node} out, and reboot it"
    for other in nodes.online:
        if other not in (node, absent) and sbd_slots(nodes, node) & sbd_slots(nodes, other):
            yield f"SBD watches the same slot as on {other}, so one fencing would reset both"

"""One fence device of a site: its delays, beside what decides whether it fences."""

import re

from quorate.site.read.cib import Resource
from quorate.survival.fence_device import (
    HELPERS,
    NEED_HELP,
    SOCKETS,
    address,
    host_map,
    is_for_one_machine,
    is_on_board,
    listed,
    outlets,
    plug,
    wants_number,
)

__all__ = [
    "HELPERS",
    "NEED_HELP",
    "PRETEND",
    "RESERVATIONS",
    "SOCKETS",
    "address",
    "delay_s",
    "host_map",
    "is_for_one_machine",
    "is_on_board",
    "listed",
    "longest_delay_s",
    "outlets",
    "plug",
    "wants_number",
]

RESERVATIONS = ("fence_scsi", "fence_mpath")
"""Agents that take a node's key from the shared disks."""
PRETEND = ("null", "fence_dummy")


def delay_s(device: Resource, node: str) -> float:
    """Return the fixed delay before `device` fences `node`.

    pcmk_delay_base may have a delay for each node, as in `east:0s;west:15s`.
    """
    base = device.params["pcmk_delay_base"]
    if ":" in base.text:
        by_node = dict(re.findall(r"([^\s;:]+):([^\s;]+)", base.text.lower()))
        base = base._replace(text=by_node.get(node.lower(), ""))
    return device.params["delay"].seconds() + base.seconds()


def longest_delay_s(device: Resource, node: str) -> float:
    """Return the longest delay before `device` fences `node`, with all of its random part.

    pcmk_delay_max includes pcmk_delay_base.
    """
    maximum_s = device.params["pcmk_delay_max"].seconds()
    return device.params["delay"].seconds() + maximum_s if maximum_s else delay_s(device, node)

"""What the agent and the parameters of one fence device mean."""

from __future__ import annotations

import re
from typing import Protocol

from quorate.survival.names import QUOTES, quotable

ON_BOARD = re.compile(r"ipmi|ilo(?!_moonshot)|drac|imm|redfish|irmc|rs[ab]|amt|alom")
"""Agents for a controller that takes its power from the node."""
SOCKETS = re.compile(
    r"apc|pdu|cdu|wti|eaton|emerson|raritan|netio|tripplite|cyberpower|_eps|baytech"
)
"""Agents for switched sockets."""
BY_NUMBER = re.compile(r"pve|blade|moonshot|intelmodular|brocade|sanbox|aws|aliyun|mpath|openstack")
"""Other agents that know a machine by a number or an id, not by a name."""
NO_REBOOT = re.compile(r"fence_(scsi|mpath|brocade|sanbox2|cisco_mds|ifmib|kdump)")
"""Agents that have no `reboot`. Most cut a node off from its disks, and leave it running."""
HELPERS = ("fence_kdump", "external/kdumpcheck", "fence_heuristics_ping")
"""Agents that switch nothing off. They belong in a level before or beside a real device."""
NEED_HELP = ("ssh", "external/ssh", "fence_ssh", "suicide", "meatware", "fence_manual")
"""Agents that need the lost node, or the administrator."""
IDLE_ACTIONS = ("diag", "monitor", "status", "list", "metadata", "validate-all", "on", "enable")
"""Actions of an agent that succeed while the node runs. `diag` only sends an interrupt."""
SELECTORS = ("ipport", "udpport", "target", "managed", "systems_uri", "suborg", "switch")
"""Parameters that choose among the machines behind one address, beside the plug."""


class Device(Protocol):
    """A fence device, from a file or from a running cluster."""

    id: str
    type: str
    is_stopped: bool

    def param(self, name: str) -> str:
        """Return a parameter, or ""."""


def host_map(device: Device) -> dict[str, str]:
    """Return the device's name for each node, by the node's name in small letters."""
    pairs = re.findall(
        r"([^\s;,:=]+)[:=]((?:\\.|[^\s;,]|,(?![^\s;,]*[:=]))+)", device.param("pcmk_host_map")
    )
    return {QUOTES.sub("", node).lower(): plug for node, plug in pairs}


def host_list(device: Device) -> list[str]:
    """Return the names in a device's list of hosts, in small letters."""
    of_glue = () if device.type.startswith("fence_") else ("hostname", "hostlist")
    values = (device.param(name) for name in ("pcmk_host_list", *of_glue))
    text = " ".join(quotable(QUOTES.sub("", value)) for value in values)
    return [word.partition(":")[0] for word in re.findall(r"[^\s,;…]+", text.lower())]


def listed(device: Device) -> list[str]:
    """Return the nodes in the host list and the host map of `device`, in small letters."""
    return [*dict.fromkeys((*host_list(device), *host_map(device)))]


def quoted_parameter(device: Device, node: str) -> str:
    """Return a parameter in which a quote sticks to the node's name, its plug or the address."""
    for name in ("pcmk_host_list", "pcmk_host_map"):
        for entry in filter(QUOTES.search, re.split(r"[\s;,]+", device.param(name).lower())):
            if re.split("[:=]", QUOTES.sub("", entry))[0] == node.lower():
                return name
    names = ("ip", "ipaddr", "plug", "port")
    return next((name for name in names if QUOTES.search(device.param(name).strip('"'))), "")


def address(device: Device) -> str:
    """Return the address that the agent connects to, or ""."""
    return (device.param("ip") or device.param("ipaddr")).lower()


def fixed_plug(device: Device) -> str:
    """Return the plug that a device switches whichever node is meant, or ""."""
    if not device.type.startswith("fence_"):  # for cluster-glue, `port` is that of the network
        return ""
    return device.param("plug") or device.param("port")


def plug(device: Device, node: str) -> str:
    """Return the plug of a node; "" if the agent gets the node's name."""
    if re.search("ipmilan|redfish|ilo[2-5]|idrac", device.type) and address(device):
        return ""  # these have no plugs
    return fixed_plug(device) or host_map(device).get(node.lower(), "")


def is_on_board(device: Device) -> bool:
    """Return whether `device` is a node's own controller. fence_drac5 with plugs is none."""
    of_chassis = device.type == "fence_drac5" and (fixed_plug(device) or host_map(device))
    return bool(ON_BOARD.search(device.type)) and not of_chassis


def is_for_one_machine(device: Device) -> bool:
    """Return whether `device` switches the same machine, whichever node is meant."""
    return bool(fixed_plug(device)) or (is_on_board(device) and not host_map(device))


def wants_number(device: Device) -> bool:
    """Return whether the agent is unlikely to know a node by its name."""
    numbered = SOCKETS.search(device.type) or BY_NUMBER.search(device.type)
    return bool(numbered) and device.type.startswith("fence_") and not device.param("key")


def outlets(device: Device, node: str) -> set[tuple[str, ...]]:
    """Return a key for each outlet or machine that `device` switches to fence `node`.

    There is none if the agent finds the machine by the node's name.
    """
    plugs = plug(device, node)
    if device.param("pcmk_host_argument") and host_map(device):
        plugs = host_map(device).get(node.lower(), "")
    if not plugs and not (is_on_board(device) and address(device)):
        return set()
    switch = (address(device) or device.id, *(device.param(name) for name in SELECTORS))
    return {(*switch, single) for single in plugs.split(",")}

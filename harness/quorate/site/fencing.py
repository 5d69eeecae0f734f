"""Which device of a site can fence which node. crm_simulate takes each fencing for a success."""

import re

from quorate.site.read.cib import Resource
from quorate.site.site import Site, short

ON_BOARD = re.compile(r"ipmi|ilo|drac|imm|redfish|irmc|rsa|amt")
"""Agents for a controller that takes its power from the node."""


def is_on(site: Site) -> bool:
    """Return whether Pacemaker fences."""
    return not site.options["stonith-enabled"].off


def devices(site: Site) -> list[Resource]:
    """Return all fence devices, or none if fencing is off."""
    return [one for one in site.resources if one.is_fence_device and is_on(site)]


def by_watchdog(site: Site) -> bool:
    """Return whether a lost node is trusted to reset itself: SBD without a disk."""
    return bool(site.options["stonith-watchdog-timeout"].seconds())


def host_map(device: Resource) -> dict[str, str]:
    """Return the device's name for each node."""
    return dict(re.findall(r"([^\s;,:=]+)[:=]([^\s;]+)", device.params["pcmk_host_map"].text))


def listed(device: Resource) -> list[str]:
    """Return the nodes that a device's parameters name."""
    of_glue = () if device.type.startswith("fence_") else ("hostname", "hostlist")
    text = " ".join(device.params[name].text for name in ("pcmk_host_list", *of_glue))
    return [*(word.partition(":")[0] for word in re.findall(r"[^\s,;]+", text)), *host_map(device)]


def targets(site: Site, device: Resource) -> list[str]:
    """Return the nodes that a device is for: by its parameters, else by its id, else all."""
    if names := {name.lower() for name in listed(device)}:
        return [node for node in site.nodes if node.lower() in names or not site.cib.nodes]
    own = [n for n in site.nodes if re.search(rf"{re.escape(short(n))}(?!\w)", device.id.lower())]
    return own or site.nodes


def devices_for(site: Site, node: str) -> list[Resource]:
    """Return the devices that are meant for a node."""
    return [device for device in devices(site) if node in targets(site, device)]


def users(site: Site, device: Resource, victim: str) -> list[str]:
    """Return the other nodes that may use a device. One in standby may, a banned one may not."""
    others = (node for node in site.nodes if node != victim)
    return [node for node in others if not site.constraints.ban(device.id, node)]


def working(site: Site, node: str) -> list[Resource]:
    """Return the devices that will fence a node: with levels, those of each level that is whole."""
    able = {d.id: d for d in devices_for(site, node) if not d.is_stopped and users(site, d, node)}
    own = [one for one in site.cib.find("fencing-topology/*") if one.get("target") in (node, "*")]
    own.sort(key=lambda level: level.get("index", ""))
    levels = [level.get("devices", "").split(",") for level in own] or [[*able]]
    return [able[name] for level in levels if {*level} <= able.keys() for name in level]


def shares_power(site: Site, node: str) -> bool:
    """Return whether each device for a node loses power with it."""
    own = working(site, node)
    return bool(own) and all(ON_BOARD.search(one.type) for one in own) and not by_watchdog(site)

"""The lab's fence device in the place of each of the site's. What is wrong stays wrong."""

import re
from math import ceil

from lxml import etree

from quorate.site import fence_device, fencing, locations, sbd
from quorate.site.names import node_named
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.twin.notes import Notes
from quorate.site.twin.syntax import set_agent

AGENT = "stonith:fence_virt"
KEY = "/etc/cluster/fence_xvm.key"
KEPT = re.compile(
    r"pcmk_(delay_(base|max)|action_limit|[a-z]+_(timeout|retries))=[\w.:; -]+"
    r"|pcmk_(reboot|off)_action=(off|reboot|monitor|metadata|status)"
)
NO_PLUG = "no-such-plug"
ADDED, ADDED_DELAY_S = "lab-fence", 5


def replace(site: Site, device: Resource, primitive: Element, address: str, notes: Notes) -> None:
    """Make a primitive the lab's fence device, which listens at an address."""
    params = {n: v.text for n, v in device.params.items() if KEPT.fullmatch(f"{n}={v.text}")}
    if delay_s := device.params["delay"].seconds():
        params["delay"] = str(ceil(delay_s))
    hosts = _hosts(site, device, notes)
    plugs = {node: _switched(site, device, node) for node in hosts if node in site.nodes}
    if any(node != plug for node, plug in plugs.items()):
        params["pcmk_host_map"] = ";".join(f"{node}:{plug}" for node, plug in plugs.items())
        notes.replaced.add("Fence devices that fail or hit another node, as yours do", device.id)
    if device.type in (*fence_device.PRETEND, "fence_heuristics_ping"):
        params |= {"pcmk_reboot_action": "monitor", "pcmk_off_action": "monitor"}
    set_agent(primitive, AGENT, _common(address, hosts) | params)
    notes.replaced.add(
        "fence_virt, with the same targets and delays", f"{device.id} ({device.type})"
    )
    if fence_device.is_on_board(device):
        notes.left_out.add(
            "That a BMC loses power with its node; the lab's still answers", device.id
        )


def add_missing(site: Site, root: Element, address: str, notes: Notes) -> None:
    """Add a device for a watchdog, or if the files do not show how nodes are fenced."""
    if fencing.by_watchdog(site):
        notes.replaced.add("fence_virt after stonith-watchdog-timeout, for the watchdog", ADDED)
        delay = f"{ceil(sbd.waited_s(site) or 10)}s"
    elif fencing.is_on(site) and not fencing.devices(site):
        notes.replaced.add("The files show no fencing, so a working device is assumed", ADDED)
        delay = f"{site.nodes[0]}:{ADDED_DELAY_S}s"
    else:
        return
    primitive = etree.SubElement(root.findall("configuration/resources")[0], "primitive", id=ADDED)
    set_agent(primitive, AGENT, _common(address, site.nodes) | {"pcmk_delay_base": delay})
    for level in root.iter("fencing-level"):
        names = level.get("devices", "").split(",")
        level.set("devices", ",".join(ADDED if one == "watchdog" else one for one in names))


def _common(address: str, hosts: list[str]) -> dict[str, str]:
    listed = {"pcmk_host_check": "static-list", "pcmk_host_list": " ".join(hosts) or NO_PLUG}
    return {"ipaddr": address, "key_file": KEY} | listed


def _hosts(site: Site, device: Resource, notes: Notes) -> list[str]:
    """Return the host list, with the names in it that are no node's."""
    targets, listed = fencing.targets(site, device), fence_device.listed(device)
    if not listed:
        notes.replaced.add("A host list is assumed, since only the device knows it", device.id)
        if fence_device.is_for_one_machine(device) and targets[1:]:
            return [n for n in targets if n not in locations.allowed(site, device.id)] or targets
    strays = [name for name in listed if name not in map(str.lower, targets)]
    return targets + [name for name in strays if re.fullmatch(r"[a-z][\w.-]*", name)]


def _switched(site: Site, device: Resource, node: str) -> str:
    """Return the machine that the device switches off when it is asked to fence a node."""
    if device.type in fence_device.NEED_HELP or "kdump" in device.type:
        return NO_PLUG
    if not any(fencing.misdirected(site, device, node)):
        return node
    owners = (fencing.owners(site).get(one, "") for one in fence_device.outlets(device, node))
    others = (node_named(fence_device.plug(device, node), site.nodes), *sorted(owners))
    return next((other for other in others if other not in ("", node)), NO_PLUG)

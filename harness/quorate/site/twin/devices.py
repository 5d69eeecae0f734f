"""The lab's fence device in the place of each of the site's. What is wrong stays wrong."""

import re
from math import ceil

from lxml import etree

from quorate.plan.plan import Plan
from quorate.site.fencing import device as fence_device, levels as fencing
from quorate.site.names import node_named
from quorate.site.pacemaker import locations, sbd
from quorate.site.read.cib import Resource
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.twin.notes import Notes
from quorate.site.twin.syntax import set_agent
from quorate.storage.shared_disk import SBD_DEVICE
from quorate.survival.fence_device import IDLE_ACTIONS

KEY = "/etc/cluster/fence_xvm.key"
KEPT = re.compile(
    r"pcmk_(delay_(base|max)|action_limit|[a-z]+_(timeout|retries))=[\w.:; -]+"
    r"|pcmk_(reboot|off)_action=(off|reboot|monitor|metadata|status)"
)
REPLACED = re.compile(
    r"pcmk_host_(list|map)|host(name|list)|plug|port|ip(addr|port)?|devices|sbd_device"
    r"|login|user(name|id)|passw(or)?d|delay|power_wait"
)
"""The parameters that the lab's device has in another form."""
LONGEST_MSGWAIT_S = 120
NO_PLUG = "no-such-plug"
ADDED, ADDED_DELAY_S = "lab-fence", 5


def has_only_sbd(site: Site) -> bool:
    """Return whether `site` fences only by SBD on a disk, with timers that the lab's SBD takes."""
    waits_s = [sbd.msgwait_s(site, device) for device in fencing.devices(site)]
    most_s = min(LONGEST_MSGWAIT_S, site.options["stonith-timeout"].seconds(60) - 1)
    return (
        bool(waits_s)
        and all(4 <= wait_s <= most_s for wait_s in waits_s)
        and not sbd.is_trusted(site)
    )


def replace_fence_device(
    site: Site, device: Resource, primitive: Element, plan: Plan, notes: Notes
) -> None:
    """Turn `primitive` into the lab's fence device, with the targets and delays of `device`."""
    params = _timing_params(site, device, plan, notes)
    hosts = _host_list(site, device, notes)
    plugs = _plug_by_node(site, device, hosts)
    if any(node != plug for node, plug in plugs.items()):
        params["pcmk_host_map"] = ";".join(f"{node}:{plug}" for node, plug in plugs.items())
        notes.replaced.add("These fence devices fail or hit another node, as yours do", device.id)
    params |= _idle_actions(device)
    if device.type in (*fence_device.PRETEND, "fence_heuristics_ping"):
        params |= {"pcmk_reboot_action": "monitor", "pcmk_off_action": "monitor"}
    _set_fence_agent(primitive, plan, hosts, params)
    notes.replaced.add(
        f"{primitive.get('type')}, with the same targets and delays", f"{device.id} ({device.type})"
    )
    if fence_device.is_on_board(device):
        notes.left_out.add(
            "Your BMCs lose power with their node, but these devices still answer in the lab",
            device.id,
        )


def _idle_actions(device: Resource) -> dict[str, str]:
    """Return the value `monitor` for each action parameter of `device` that switches nothing off.

    The lab's agent has no `diag`.
    """
    return {
        name: "monitor"
        for name in ("pcmk_reboot_action", "pcmk_off_action")
        if (device.params[name] or device.params["action"]).is_(*IDLE_ACTIONS)
    }


def _timing_params(site: Site, device: Resource, plan: Plan, notes: Notes) -> dict[str, str]:
    """Return the delays, timeouts and actions of `device`. Note each other parameter."""
    params = {
        name: value.text
        for name, value in device.params.items()
        if KEPT.fullmatch(f"{name}={value.text}")
    }
    if msgwait_s := sbd.msgwait_s(site, device):
        notes.replaced.add(f"A msgwait of {msgwait_s} s is assumed", device.id)
    if wait_s := device.params["power_wait"].seconds():
        notes.replaced.add(
            "A delay before the fencing stands in for power_wait after it", device.id
        )
    for name in device.params:
        if name not in params and not REPLACED.fullmatch(name):
            notes.left_out.add("These parameters are not copied", f"{name} of {device.id}")
    wait_s += 0 if "sbd" in plan.stack else msgwait_s
    if delay_s := device.params["delay"].seconds() + wait_s:
        params["delay"] = str(ceil(delay_s))
    return params


def add_missing_device(site: Site, root: Element, plan: Plan, notes: Notes) -> None:
    """Add a fence device to the twin's CIB if `site` fences by watchdog, or shows no device."""
    if fencing.by_watchdog(site):
        notes.replaced.add(
            "Instead of the watchdog, fence_virt fences after stonith-watchdog-timeout", ADDED
        )
        delay = f"{ceil(sbd.waited_s(site) or 10)}s"
    elif fencing.is_on(site) and not fencing.devices(site):
        notes.replaced.add("The files show no fencing, so a working device is assumed", ADDED)
        delay = f"{site.nodes[0]}:{ADDED_DELAY_S}s"
    else:
        return
    primitive = etree.SubElement(root.findall("configuration/resources")[0], "primitive", id=ADDED)
    _set_fence_agent(primitive, plan, site.nodes, {"pcmk_delay_base": delay})
    for level in root.iter("fencing-level"):
        names = level.get("devices", "").split(",")
        level.set("devices", ",".join(ADDED if name == "watchdog" else name for name in names))


def _set_fence_agent(
    primitive: Element, plan: Plan, hosts: list[str], params: dict[str, str]
) -> None:
    """Give `primitive` the agent fence_sbd or fence_virt, for `hosts` and with `params`."""
    listed = {"pcmk_host_check": "static-list", "pcmk_host_list": " ".join(hosts) or NO_PLUG}
    if "sbd" in plan.stack:
        set_agent(primitive, "stonith:fence_sbd", {"devices": SBD_DEVICE} | listed | params)
    else:
        where = {"ipaddr": str(plan.gateway("mgmt")), "key_file": KEY}
        set_agent(primitive, "stonith:fence_virt", where | listed | params)


def _host_list(site: Site, device: Resource, notes: Notes) -> list[str]:
    """Return the host list of `device`, also with the names that are no node's."""
    targets, listed = fencing.targets(site, device), fence_device.listed(device)
    if not listed:
        notes.replaced.add("A host list is assumed, since only the device knows it", device.id)
        if fence_device.is_for_one_machine(device) and targets[1:]:
            return [
                node for node in targets if node not in locations.allowed(site, device.id)
            ] or targets
    strays = [name for name in listed if name not in map(str.lower, targets)]
    return targets + [name for name in strays if re.fullmatch(r"[a-z][\w.-]*", name)]


def _plug_by_node(site: Site, device: Resource, hosts: list[str]) -> dict[str, str]:
    """Return the machine that the lab's device switches off for each node.

    Pacemaker takes each plug of a map for a target too (`build_port_aliases` in its fencer).
    The lab's plugs are names of nodes, so for such a node it must do what that node's device does.
    """
    plugs = {
        node: _machine_switched_off(site, device, node) for node in hosts if node in site.nodes
    }
    while unmapped := [plug for plug in plugs.values() if plug not in (*plugs, NO_PLUG)]:
        plugs[unmapped[0]] = _switched_by_any_device(site, unmapped[0])
    return {node: plug for node, plug in plugs.items() if node in hosts or plug != node}


def _switched_by_any_device(site: Site, node: str) -> str:
    """Return the machine that the first working fence device of `node` switches off."""
    for device in fencing.devices(site):
        if node in fencing.targets(site, device):
            machine = _machine_switched_off(site, device, node)
            if machine != NO_PLUG:
                return machine
    return NO_PLUG


def _machine_switched_off(site: Site, device: Resource, node: str) -> str:
    """Return the machine that the device switches off when it is asked to fence a node."""
    if device.type in fence_device.NEED_HELP or "kdump" in device.type:
        return NO_PLUG
    if not any(fencing.misdirected(site, device, node)):
        return node
    owners = (fencing.owners(site).get(outlet, "") for outlet in fence_device.outlets(device, node))
    others = (node_named(fence_device.plug(device, node), site.nodes), *sorted(owners))
    return next((other for other in others if other not in ("", node)), NO_PLUG)

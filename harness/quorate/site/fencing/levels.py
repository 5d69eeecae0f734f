"""A site's fence devices and levels, and what its nodes have shown of them."""

from collections.abc import Collection, Iterator
from functools import partial

from quorate.site.fencing import device as fence_device, status as fence_status
from quorate.site.once import once
from quorate.site.pacemaker import locations, sbd
from quorate.site.read.cib import Resource, Value
from quorate.site.read.corosync import addresses, name_of
from quorate.site.read.source import Place
from quorate.site.read.xml import Element
from quorate.site.site import Site
from quorate.site.takeover import unmet_requirements
from quorate.survival import fencing as rules
from quorate.survival.fence_setup import FenceSetup
from quorate.survival.fencing import Defect, Fencing


@once
def _setup(site: Site) -> FenceSetup[Resource]:
    """Return all that decides a fencing in `site`, in the form that `survival/` reads."""
    attributes = {
        name: {value.name: value.text for value in node.attributes.values()}
        for name, node in site.cib.nodes.items()
    }
    ring_addresses = {
        name_of(node): [address.value for address in addresses(node)]
        for node in site.corosync.nodes
    }
    return FenceSetup(
        nodes=site.nodes,
        configured=[resource for resource in site.resources if resource.is_fence_device],
        levels=site.cib.find("fencing-topology/*"),
        option=lambda name: site.options[name].text,
        ban=partial(locations.ban, site),
        attributes=attributes,
        addresses=ring_addresses,
        sbd_options=lambda node: sbd.running_options(site, node).text,
        has_sure_names=has_sure_names(site),
        place=partial(_place_of_setting, site),
    )


def _place_of_setting(site: Site, owner: Resource | Element | None, setting: str) -> Place:
    """Return the line of a device's `setting`, of a level, or for None of the cluster's options."""
    if owner is None:
        return site.options.place
    if not isinstance(owner, Resource):
        return site.cib.at(owner)
    settings = owner.meta if setting == "target-role" else owner.params
    return settings[setting].place


def is_on(site: Site) -> bool:
    """Return whether Pacemaker fences."""
    return not site.options["stonith-enabled"].off


def devices(site: Site) -> list[Resource]:
    """Return all fence devices, or none if fencing is off."""
    return _setup(site).devices


def by_watchdog(site: Site) -> bool:
    """Return whether a lost node is trusted to reset itself: SBD without a disk."""
    return is_on(site) and sbd.is_trusted(site)


def has_sure_names(site: Site) -> bool:
    """Return whether the files have Pacemaker's own names for the nodes."""
    corosync_names = [node["name"].value for node in site.corosync.nodes]
    return bool(site.cib.nodes) or site.nodes == corosync_names


def accepts(site: Site, device: Resource, node: str) -> bool:
    """Return whether Pacemaker may use a device for a node."""
    return _setup(site).accepts(device, node)


def targets(site: Site, device: Resource) -> list[str]:
    """Return the nodes that a device is meant for."""
    return _setup(site).targets(device)


def levels_of(site: Site, node: str) -> list[Element]:
    """Return a node's fencing levels."""
    return _setup(site).levels_of(node)


def owners(site: Site) -> dict[tuple[str, ...], str]:
    """Return the node that each outlet of a fence device belongs to: the first that has it."""
    return _setup(site).owners


def timeout_s(site: Site, device: Resource) -> float:
    """Return how long the agent of a device may take."""
    return _setup(site).timeout_s(device)


def own_timeout(site: Site, device: Resource) -> str:
    """Return the name of the parameter that replaces stonith-timeout for a device, or ""."""
    name = _setup(site).timeout_name(device)
    return name if device.params[name] else ""


def too_slow(site: Site, device: Resource) -> Iterator[Defect]:
    """Yield a defect if the agent of `device` is told to wait as long as its timeout, or longer."""
    return rules.too_slow(_setup(site), device)


def misdirected(site: Site, device: Resource, node: str) -> Iterator[Defect]:
    """Yield a defect if `device` would switch off another machine than `node`, or none at all."""
    return rules.misdirected(_setup(site), device, node)


def idle_devices(site: Site, fencing: Fencing[Resource]) -> list[tuple[Resource, Value]]:
    """Return the devices in `fencing` that switch nothing off, each with the setting at fault.

    They report a successful fencing all the same.
    """
    idle = rules.idle_devices(_setup(site), fencing)
    return [(device, device.params[parameter]) for device, parameter in idle]


@once
def of_each(site: Site) -> dict[str, Fencing[Resource]]:
    """Return how each node is fenced while all others are online; nothing if fencing is off."""
    return {node: of(site, node, site.nodes) for node in _setup(site).victims if is_on(site)}


def of(site: Site, node: str, online: Collection[str]) -> Fencing[Resource]:
    """Return how `node` is fenced by the nodes that are `online`."""
    return rules.fencing_of(_setup(site), node, online, partial(_observed_defects, site, node))


def _observed_defects(site: Site, node: str, device: Resource, able: list[str]) -> list[Defect]:
    """Return what the running nodes have shown against fencing `node` with `device`.

    `able` are the nodes that may use the device. What they lack comes before its answers to them.
    """
    victim = site.running.get(node)
    if "sbd" in device.type and victim and "sbd-slots" in victim.outputs:
        watches_disk = any(victim.lines("sbd-slots", "watches"))
        if not watches_disk:
            return [Defect("other", victim.place("sbd-slots"), f"SBD on {node} watches no disk")]
    if lacks := [*_missing_parts(site, device, able)]:
        return lacks
    return [
        Defect("no status", answer.place, fence_status.complaint(site, answer))
        for answer in fence_status.refusals(site, device.id, node, able)
    ]


def _missing_parts(site: Site, device: Resource, able: list[str]) -> Iterator[Defect]:
    """Yield what all nodes in `able` lack for `device`: its agent, a file, or SBD's disks."""
    lacks_by_node = [unmet_requirements.every(site).get((device, node), []) for node in able]
    if all(lacks_by_node):
        for first_lack, *_ in lacks_by_node:
            yield Defect("not installed", first_lack.place, first_lack.why)
    if "sbd" not in device.type:
        return
    yield from _sbd_disk_defects(site, device, able)
    if not (device.params["devices"] or device.params["sbd_device"]):
        for settings in sbd.settings(site):
            if not settings["SBD_DEVICE"]:
                yield Defect("other", settings.place, f"{device.id} has no SBD_DEVICE")


def _sbd_disk_defects(site: Site, device: Resource, able: list[str]) -> Iterator[Defect]:
    """Yield a defect if SBD's disks cannot be read, or their msgwait outlasts the timeout."""
    if able and all(sbd.cannot_write(site, node) for node in able):
        text = f"{' and '.join(able)} cannot read enough of SBD's disks"
        yield Defect("no disk", site.running[able[0]].place("sbd-dump"), text)
    for wait in sbd.on_disks(site, "msgwait")[:1]:
        if wait.number >= (limit_s := timeout_s(site, device)):
            text = f"{device.id} waits {wait.number} s (timeout {limit_s:g} s)"
            yield Defect("slow", wait.place, text, wait_s=wait.number)


def gets_name_for_number(device: Resource, node: str) -> bool:
    """Return whether an agent that wants a number gets the node's name."""
    plug = fence_device.plug(device, node).lower()
    by_name = not plug or (plug == node.lower() and "pve" in device.type)
    return bool(device.params) and by_name and fence_device.wants_number(device)


def is_doubtful(site: Site, device: Resource, node: str) -> bool:
    """Return whether a device probably fails for a node, though the files do not prove it."""
    return node not in targets(site, device) or gets_name_for_number(device, node)


def as_services(site: Site) -> list[Resource]:
    """Return the resources with a fence agent that lack the class `stonith`."""
    return [
        resource for resource in site.resources if resource.agent.startswith("ocf:heartbeat:fence_")
    ]

"""A cluster's fence devices and levels, and which of them are meant for a node."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, Generic, TypeVar

from quorate.survival.durations import seconds_in
from quorate.survival.fence_device import (
    IDLE_ACTIONS,
    NO_REBOOT,
    Device,
    fixed_plug,
    is_for_one_machine,
    listed,
    outlets,
)
from quorate.survival.names import node_named

D = TypeVar("D", bound=Device)
CLASSES = {"digit": "0-9", "alpha": "a-zA-Z", "alnum": "a-zA-Z0-9", "lower": "a-z", "upper": "A-Z"}


def is_false(text: str) -> bool:
    """Return whether an option of Pacemaker is set, and off."""
    return text.lower() in ("false", "no", "off", "n", "0")


def trusts_watchdog(option: Callable[[str], str]) -> bool:
    """Return whether a lost node counts as fenced after a wait. The cluster sets have-watchdog."""
    waits = seconds_in(option("stonith-watchdog-timeout"))
    return bool(waits) and not is_false(option("have-watchdog"))


@dataclass
class FenceSetup(Generic[D]):
    """All that decides a fencing, from files or from running nodes."""

    nodes: list[str]
    configured: list[D]
    levels: list[Any]
    """The elements <fencing-level>, of lxml or of ElementTree."""
    option: Callable[[str], str]
    """Returns a cluster option by its name in Pacemaker 2.1, or ""."""
    ban: Callable[[str, str], str]
    """Takes the id of a device and a node. Returns what keeps it from that node, or ""."""
    attributes: Mapping[str, Mapping[str, str]]
    addresses: Mapping[str, Collection[str]]
    """Those of each node in Corosync."""
    sbd_options: Callable[[str], str]
    """Returns a node's SBD_OPTS."""
    has_sure_names: bool = True
    """Whether `nodes` are Pacemaker's own names."""
    place: Callable[[Any, str], Any] = lambda _owner, _setting: None
    """Returns where a level or a device's setting is written; for None, the cluster's options."""

    @cached_property
    def devices(self) -> list[D]:
        """All fence devices, or none if fencing is off."""
        return [] if is_false(self.option("stonith-enabled")) else self.configured

    @cached_property
    def victims(self) -> list[str]:
        """The nodes that may have to be fenced: the members, or else those that devices list.

        A script may name the members only in its fence devices.
        """
        return self.nodes or [
            *dict.fromkeys(name for device in self.devices for name in listed(device))
        ]

    def accepts(self, device: D, node: str) -> bool:
        """Return whether Pacemaker may use a device for a node."""
        names, check = listed(device), device.param("pcmk_host_check").lower()
        if check in ("none", "status", "dynamic-list") or not (names or check == "static-list"):
            return True
        return self._is_among(node, names)

    def _is_among(self, node: str, names: Collection[str]) -> bool:
        """Return whether `node` is one of `names`. Without sure names, an unknown one may be it."""
        if self.has_sure_names:
            return node.lower() in names
        meant = {node_named(name, self.nodes) for name in names}
        return node in meant or "" in meant

    def targets(self, device: D) -> list[str]:
        """Return the nodes that a device is meant for. For one of one machine, its id may tell."""
        nodes = [node for node in self.victims if self.accepts(device, node)]
        if not is_for_one_machine(device):
            return nodes
        if names := listed(device):
            return [node for node in nodes if self._is_among(node, names)]
        words = f"{device.id} {fixed_plug(device)}".lower()
        hosts = {node: re.escape(node.lower().partition(".")[0]) for node in nodes}
        return [node for node in nodes if re.search(rf"{hosts[node]}(?![a-z\d])", words)] or nodes

    def levels_of(self, node: str) -> list[Any]:
        """Return the levels of `node`. Those by name win over those by pattern or by attribute."""
        levels = sorted(self.levels, key=lambda level: level.get("index", "").strip().zfill(9))
        names, attributes = (node.lower(), "*"), self.attributes.get(node, {}).items()
        by_name = [level for level in levels if level.get("target", "").lower() in names]
        by_pattern = [
            level for level in levels if matches_pattern(level.get("target-pattern", ""), node)
        ]
        by_attribute = [
            level
            for level in levels
            if (level.get("target-attribute"), level.get("target-value")) in attributes
        ]
        return by_name or by_pattern or by_attribute

    def attempts(self, node: str) -> list[tuple[Any, list[str]]]:
        """Return the place and the device ids of each fencing level that is tried for `node`.

        Without levels, each device is one.
        """
        if levels := self.levels_of(node):
            return [(self.place(level, ""), _devices_in_level(level)) for level in levels]
        return [(self.place(device, ""), [device.id]) for device in self._devices_for(node)]

    def _devices_for(self, node: str) -> list[D]:
        """Return the devices that are meant for `node`, or else all that accept it."""
        accepting = [
            device
            for device in self.devices
            if self.accepts(device, node) and device.type != "fence_watchdog"
        ]
        meant = [device for device in accepting if node in self.targets(device)]
        # Of devices without a host list, the locations tell which one is for this node.
        others = [other for other in self.nodes if other != node]
        usable = [
            device for device in meant if not all(self.ban(device.id, other) for other in others)
        ]
        if usable:
            return [device for device in meant if device in usable or listed(device)]
        return meant or accepting

    def requested_action(self, device: D) -> str:
        """Return what Pacemaker asks of a device to fence a node: `off` or `reboot`.

        Pacemaker makes `off` of a reboot if the agent has none, or if a level has several devices.
        """
        sizes = [len(ids) for ids in map(_devices_in_level, self.levels) if device.id in ids]
        is_remapped = bool(NO_REBOOT.fullmatch(device.type)) or min(sizes, default=1) > 1
        is_off = is_remapped or self.option("stonith-action").lower() in ("off", "poweroff")
        return "off" if is_off else "reboot"

    def idle_parameter(self, device: D) -> str:
        """Return the parameter that makes a device's fencing switch nothing off, or ""."""
        name = f"pcmk_{self.requested_action(device)}_action"
        if not device.param(name):
            name = "action"  # Pacemaker takes this old parameter for both
        return name if device.param(name).lower() in IDLE_ACTIONS else ""

    def timeout_name(self, device: D) -> str:
        """Return the parameter that limits a device's fencing, whatever pcmk_reboot_action is."""
        return f"pcmk_{self.requested_action(device)}_timeout"

    def timeout_s(self, device: D) -> float:
        """Return how long the agent of a device may take."""
        stated = device.param(self.timeout_name(device))
        return seconds_in(stated or self.option("stonith-timeout"), 60)

    @cached_property
    def owners(self) -> dict[tuple[str, ...], str]:
        """The node that each power outlet of a fence device belongs to: the first that has it.

        A stopped device comes last.
        """
        owners: dict[tuple[str, ...], str] = {}
        for device in sorted(self.configured, key=lambda device: device.is_stopped):
            for node in self.victims:
                if node.lower() in listed(device):
                    for outlet in outlets(device, node):
                        owners.setdefault(outlet, node)
        return owners


def _devices_in_level(level: Any) -> list[str]:
    """Return the ids in a <fencing-level>."""
    return re.findall(r"[^,\s]+", level.get("devices", ""))


def matches_pattern(pattern: str, name: str) -> bool:
    """Return whether a name matches a regular expression of POSIX."""
    plain = re.sub(r"\[:(\w+):\]", lambda posix_class: CLASSES.get(posix_class[1], r"\w"), pattern)
    try:
        return bool(plain and re.search(plain, name))
    except re.error:
        return False

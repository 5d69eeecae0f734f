"""Who can fence whom after a power cut. crm_simulate takes each fencing for a success."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Generic, Literal, NamedTuple

from quorate.survival.durations import seconds_in
from quorate.survival.fence_device import (
    HELPERS,
    NEED_HELP,
    address,
    host_list,
    host_map,
    is_on_board,
    listed,
    outlets,
    plug,
    quoted_parameter,
)
from quorate.survival.fence_setup import D, FenceSetup, is_false, trusts_watchdog
from quorate.survival.names import node_named, quotable
from quorate.survival.sbd_name import name_in_options, wrong_sbd_name

Cause = Literal[
    "absent",
    "stopped",
    "banned",
    "swapped",
    "no plug",
    "for tests",
    "slow",
    "helper",
    "quotes",
    "not installed",
    "no disk",
    "no status",
    "sbd name",
    "other",
]


class Defect(NamedTuple):
    """Why a device does not fence a node."""

    cause: Cause
    place: Any
    text: str
    device: str = ""
    ban: str = ""
    """The constraint that keeps the device from the other nodes."""
    wait_s: float = 0
    switched: str = ""
    """The other node that the device switches instead."""


@dataclass
class Fencing(Generic[D]):
    """How one node is fenced."""

    levels: list[list[D]]
    """Those that work, in the order in which they are tried. Each needs all of its devices."""
    defects: list[Defect]
    """Why the others do not."""
    watchdog: bool

    @property
    def devices(self) -> list[D]:
        """The devices that switch the node off."""
        in_any_level = dict.fromkeys(device for level in self.levels for device in level)
        return [device for device in in_any_level if device.type not in HELPERS]

    @property
    def works(self) -> bool:
        """Whether the node gets fenced."""
        return bool(self.levels) or self.watchdog

    @property
    def why_not(self) -> str:
        """Why the node does not get fenced."""
        return (
            "; ".join(dict.fromkeys(defect.text for defect in self.defects))
            or "it has no fence device"
        )

    @property
    def shares_power(self) -> bool:
        """Whether each level has a device that loses power with the node."""
        all_on_board = all(any(map(is_on_board, level)) for level in self.levels)
        return bool(self.levels) and all_on_board and not self.watchdog


def fencing_of(
    setup: FenceSetup[D],
    node: str,
    online: Collection[str],
    seen: Callable[[D, list[str]], Iterable[Defect]] = lambda _device, _able: (),
) -> Fencing[D]:
    """Return how `node` is fenced by the nodes that are `online`. One in standby can fence, too.

    `seen` yields what else is known against a device, on the nodes that may use it.
    """
    others = [other for other in setup.nodes if other in online and other != node]
    fencing = _fencing_by_watchdog(setup, node, others)
    resets_itself = fencing.watchdog
    # Pacemaker falls back to the watchdog only without levels. A failed last level ends a fencing.
    fencing.watchdog = resets_itself and not setup.levels_of(node)
    by_id = {device.id: device for device in setup.devices}
    for place, names in setup.attempts(node):
        waits_for_watchdog = resets_itself and "watchdog" in names
        level = [by_id[name] for name in names if name in by_id]
        defects = [
            Defect("absent", place, f"there is no fence device {name}")
            for name in names
            if name not in by_id and not (name == "watchdog" and waits_for_watchdog)
        ]
        for device in level:
            if setup.accepts(device, node):
                defects += _device_defects(setup, device, node, others, seen)
            else:
                text = f"{device.id} in its level is not for {node}"
                defects.append(Defect("other", place, text, device.id))
        only_helps = all(device.type in (*HELPERS, "fence_watchdog") for device in level)
        if level and only_helps and not waits_for_watchdog:
            defects.append(Defect("helper", place, f"{level[0].type} switches nothing off"))
        elif any("kdump" in device.type for device in level):
            defects.append(Defect("other", place, "its level succeeds only after a kernel dump"))
        fencing.defects += defects
        if waits_for_watchdog and only_helps and not defects:
            fencing.watchdog = True
        elif level and not defects:
            fencing.levels.append(level)
    if resets_itself and not fencing.works:
        text = f"no level of {node} falls back to the device watchdog"
        last_place, _ = setup.attempts(node)[-1]
        fencing.defects.append(Defect("other", last_place, text))
    return fencing


def _device_defects(
    setup: FenceSetup[D],
    device: D,
    node: str,
    others: list[str],
    seen: Callable[[D, list[str]], Iterable[Defect]],
) -> list[Defect]:
    """Return why the `others` cannot fence `node` with `device`."""
    able = [other for other in others if not setup.ban(device.id, other)]
    defects = (
        *_reasons_against_use(setup, device, others),
        *seen(device, able),
        *misdirected(setup, device, node),
        *_sbd_name_defects(setup, [device], node, others),
    )
    return [defect._replace(device=device.id) for defect in defects]


def idle_devices(setup: FenceSetup[D], fencing: Fencing[D]) -> Iterator[tuple[D, str]]:
    """Yield the devices of each level that succeeds while the node runs, each with its parameter.

    A level is sound if any of its devices switches off. Others may switch a supply on again.
    """
    for level in fencing.levels:
        switches = [device for device in level if device.type not in HELPERS]
        parameters = [setup.idle_parameter(device) for device in switches]
        if all(parameters):
            yield from zip(switches, parameters)


def _fencing_by_watchdog(setup: FenceSetup[D], node: str, others: list[str]) -> Fencing[D]:
    """Return the fencing of `node` by its watchdog alone: whether that works, and any defects.

    It works if the lost node resets itself, and Pacemaker may wait for that.
    """
    watchdog_devices = (device for device in setup.configured if device.type == "fence_watchdog")
    is_on = trusts_watchdog(setup.option) and not is_false(setup.option("stonith-enabled"))
    if not (is_on and all(setup.accepts(device, node) for device in watchdog_devices)):
        return Fencing([], [], watchdog=False)
    defects = [*_sbd_name_defects(setup, [], node, others)]
    return Fencing([], defects, watchdog=not defects)


def _sbd_name_defects(
    setup: FenceSetup[D], devices: list[D], node: str, others: list[str]
) -> Iterator[Defect]:
    """Yield a defect unless SBD answers to the name of `node` there, and on none of `others`.

    Without `devices`, it is about the watchdog.
    """
    if not all("sbd" in device.type for device in devices):
        return
    plugs = [mapped for device in devices if (mapped := plug(device, node))]
    place = setup.place(devices[0] if devices else None, "")
    if wrong := wrong_sbd_name(node, setup.sbd_options(node), plugs):
        yield Defect("sbd name", place, f"{wrong}, and ignores its own fencing")
    for other in others:
        name = name_in_options(setup.sbd_options(other))
        if name.lower() in (victim_name.lower() for victim_name in plugs or [node]):
            text = f"SBD on {other} takes the name {name}, and resets {other} with {node}"
            yield Defect("sbd name", place, text)


def too_slow(setup: FenceSetup[D], device: D) -> Iterator[Defect]:
    """Yield a defect if `delay` and `power_wait` of `device` add up to its timeout, or more.

    Pacemaker's own delays extend the timeout.
    """
    names = [name for name in ("delay", "power_wait") if device.param(name)]
    wait_s = sum(seconds_in(device.param(name)) for name in names)
    if wait_s >= (limit_s := setup.timeout_s(device)) > 0:
        text = f"{device.id} waits {wait_s:g} s (timeout {limit_s:g} s)"
        yield Defect("slow", setup.place(device, names[0]), text, wait_s=wait_s)


def _reasons_against_use(setup: FenceSetup[D], device: D, others: list[str]) -> Iterator[Defect]:
    """Yield why none of `others` can use `device`, whichever node it is asked to fence."""
    name, place = device.id, setup.place(device, "")
    if device.is_stopped:
        yield Defect("stopped", setup.place(device, "target-role"), f"{name} is stopped")
    bans = dict.fromkeys(setup.ban(name, other) for other in others)
    if bans and all(bans):
        text = f"{' and '.join(bans)} keeps {name} from {' and '.join(others)}"
        yield Defect("banned", place, text, ban=next(iter(bans)))
    if device.type in NEED_HELP:
        yield Defect("for tests", place, f"{device.type} cannot fence a dead node by itself")
    yield from too_slow(setup, device)


def misdirected(setup: FenceSetup[D], device: D, node: str) -> Iterator[Defect]:
    """Yield why `device` switches another machine than `node`, or no machine at all."""
    if name := quoted_parameter(device, node):
        yield Defect("quotes", setup.place(device, name), f"{name} of {device.id} holds quotes")
    elif node.lower() in listed(device):
        yield from _wrong_plug(setup, device, node)
    at_node = address(device) in (node.lower(), *setup.addresses.get(node, ()))
    if at_node and not is_on_board(device):  # a controller may share the address
        yield Defect("other", setup.place(device, ""), f"{device.id} logs in to {node} itself")


def _wrong_plug(setup: FenceSetup[D], device: D, node: str) -> Iterator[Defect]:
    """Yield a defect if the plug that `device` has for `node` is another node's, or is missing."""
    node_plug, plugs, place = plug(device, node), host_map(device), setup.place(device, "")
    if (other := node_named(node_plug, setup.nodes)) not in ("", node):
        text = f"{device.id} fences {other} instead of {node}"
        yield Defect("swapped", place, text, switched=other)
    for other in {setup.owners[outlet] for outlet in outlets(device, node)} - {node}:
        what = "plug" if node_plug else "address"
        yield Defect("swapped", place, f"{device.id}: {node} has the {what} of {other}")
    unknown_names = plugs.keys() - {*host_list(device), *map(str.lower, setup.nodes)}
    needs_plug = unknown_names or all(name[0].isdigit() for name in plugs.values())
    if plugs and needs_plug and not node_plug and not is_on_board(device):
        text = f'pcmk_host_map="{quotable(device.param("pcmk_host_map"))}" has no plug for {node}'
        yield Defect("no plug", setup.place(device, "pcmk_host_map"), f"{device.id}: {text}")
